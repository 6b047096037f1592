"""Retries with a fixed pause."""
import itertools
import time
from typing import Any, Callable, Optional, TypeVar

from . import logger

Result = TypeVar('Result')


def retry(attempt: Callable[[], Result], *, attempts: Optional[int] = None, seconds: float = 1,
          pause: Optional[Callable[[float], Any]] = None, errors: Any = OSError) -> Result:
    """Returns the result of the first call of `attempt` that raises none of `errors`, and logs each failure.

    Raises the last error after `attempts` calls; by default there is no limit. `pause` replaces `time.sleep`.
    """
    for _ in itertools.count() if attempts is None else range(attempts - 1):
        try:
            return attempt()
        except errors as error:
            logger.warning('trying again: %s' % error)
        (pause or time.sleep)(seconds)
    return attempt()
