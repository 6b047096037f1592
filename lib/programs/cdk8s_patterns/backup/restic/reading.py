"""The arguments with which the commands read a path, in a pod without volumes and without the API server."""
import signal
import sys
from typing import Callable, List, NoReturn

from ...daemon import main_loop
from . import listing, settings


def run(action: str, arguments: List[str], dump: Callable[..., None]) -> NoReturn:
    """`idle` keeps the pod for `kubectl exec` with `dump`, because data must not reach its log."""
    try:
        if action == 'idle':
            main_loop.exit_on_sigterm()
            signal.pause()
        elif action == 'list':
            listing.print_listing(settings.read())
        else:
            dump(settings.read(), *arguments)
    except OSError as error:
        sys.exit(str(error))
    sys.exit(0)
