"""Lets a transfer outlast an outage of the store. pgBackRest itself gives up on a request after `io-timeout`."""
import time
from typing import Callable, TypeVar

from ...common import logger
from .repository import Damaged, Repository, Unavailable

Result = TypeVar('Result')

OUTAGE_SECONDS, PAUSE_SECONDS = 360, 10
# One object that always fails looks like a new outage in each long attempt.
MAX_OUTAGES = 4


def outlast(repository: Repository, attempt: Callable[[], Result]) -> Result:
    """Repeats `attempt` while the store fails. Use it after the store has responded once, so that a wrong endpoint fails early."""
    deadline, outages = 0.0, 0
    while True:
        began = time.monotonic()
        try:
            return attempt()
        except OSError as error:
            # an attempt that ran this long has met a new outage
            if not outages or time.monotonic() - began > OUTAGE_SECONDS:
                deadline = time.monotonic() + OUTAGE_SECONDS
                outages += 1
            if began >= deadline or outages > MAX_OUTAGES or not is_of_store(repository, error):
                raise
            logger.warning('waiting for the store: %s' % error)
        time.sleep(PAUSE_SECONDS)


def is_of_store(repository: Repository, error: OSError) -> bool:
    if isinstance(error, (Damaged, Unavailable)):
        return isinstance(error, Unavailable)
    try:
        repository.all_stanzas()
    except OSError:
        return True
    return False
