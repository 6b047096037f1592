"""The Job of `shell --at`: restores a copy, and serves it until it is unused. It only reads the store.

The command shows the log lines that begin with MARK, and opens its client after the one that begins with READY.
"""
import signal
import sys
import threading
import time
from typing import Callable, ContextManager, List, NamedTuple, NoReturn

from ...common import logger
from ...common.retries import retry
from .. import restore_progress

MARK, READY = 'copy: ', 'ready'
IDLE_SECONDS = 30 * 60
CHECK_SECONDS = 5
# A write reaches the store within two minutes, and a restore needs one more after its time.
ARCHIVE_SECONDS = 240
# The NetworkPolicy of a new pod can take effect late.
FIRST_ATTEMPTS = 5


class Server(NamedTuple):
    # What it has, for the user.
    summary: str
    # Returns a value that changes whenever a client uses the server.
    activity: Callable[[], str]


def run(at: str, windows: Callable[[], List[dict]], serving: Callable[[], ContextManager[Server]]) -> NoReturn:
    """`at` is a time in UTC, as the listing has them. `windows` returns those of the listing."""
    # process 1 has no default handler
    signal.signal(signal.SIGTERM, lambda *_: sys.exit('the pod was terminated'))
    is_restored = threading.Event()
    try:
        await_time(at, windows)
        threading.Thread(target=report_progress, args=(is_restored,), daemon=True).start()
        with serving() as server:
            is_restored.set()
            logger.info(MARK + READY + server.summary)
            await_idleness(server)
    except (Exception, SystemExit) as error:
        logger.error(MARK + (str(error) or repr(error)))
        sys.exit(1)
    sys.exit(0)


def await_time(at: str, windows: Callable[[], List[dict]]) -> None:
    """Returns when the backups reach a time, and raises OSError if they never will."""
    found, is_announced = retry(windows, attempts=FIRST_ATTEMPTS), False
    while not any(reaches(window, at) for window in found):
        is_recent = at > time.strftime('%Y-%m-%dT%H:%M:%S', time.gmtime(time.time() - ARCHIVE_SECONDS))
        if not is_recent or any(at < window['from'][:-1] for window in found):
            ranges = ', and '.join('from %(from)s to %(to)s' % window for window in found) or 'no time yet'
            raise OSError('the backups don\'t reach %s: they have %s' % (at, ranges))
        if not is_announced:
            logger.info(MARK + 'waiting for the archive to reach this time, which takes up to two minutes')
        time.sleep(CHECK_SECONDS)
        found, is_announced = windows(), True


def reaches(window: dict, at: str) -> bool:
    """Without the Z, a time sorts before the same second with a fraction."""
    return window['from'][:-1] <= at[:-1] <= window['to'][:-1]


def report_progress(is_restored: threading.Event) -> None:
    previous = ''
    while not is_restored.wait(CHECK_SECONDS):
        try:
            text = restore_progress.describe()
        except OSError:  # a file was renamed meanwhile
            continue
        if text != previous:
            logger.info(MARK + text)
        previous = text


def await_idleness(server: Server) -> None:
    activity, since = '', time.monotonic()
    while time.monotonic() - since < IDLE_SECONDS:
        previous, activity = activity, server.activity()
        if activity != previous:
            since = time.monotonic()
        time.sleep(CHECK_SECONDS)
