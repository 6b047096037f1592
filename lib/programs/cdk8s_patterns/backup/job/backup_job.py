"""Runs the work of a backup Job or a drill Job, and records its result (backup_status.py)."""
import contextlib
import json
import os
import signal
import sys
import threading
from typing import Any, Callable, Iterator, NoReturn, Optional

from ...common import logger
from ...common.retries import retry
from .. import backup_status

API_ATTEMPTS = 20
CONFIG = '/etc/backup/config.json'
# Only the pod of the ReplicaSet `<name>-backup-now` has these variables (backup_pod.py).
DEADLINE, REQUEST = 'BACKUP_DEADLINE_SECONDS', 'BACKUP_REQUEST'


def run(cluster: str, task: str, work: Callable[[], Optional[str]]) -> NoReturn:
    """`work` returns a summary, or raises. Exits with 0 after a success, otherwise with 1."""
    # process 1 has no default handler. The exception aborts an upload, and is recorded.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit('the pod was terminated'))
    if DEADLINE in os.environ:
        take_request(cluster)
    location = configured_location()
    try:
        with heartbeats(cluster, task):
            summary = work() or ''
    except (Exception, SystemExit) as error:
        logger.error('%s failed: %s' % (task, describe(error)))
        record(cluster, task, error=describe(error), location=location)
        sys.exit(1)
    logger.info('%s succeeded: %s' % (task, summary))
    record(cluster, task, summary=summary, location=location)
    sys.exit(0)


def take_request(cluster: str) -> None:
    """The kubelet restarts the container after its run, and then finds no request for the variable."""
    if REQUEST not in os.environ:
        logger.info('no backup is requested, so the controller will remove this pod')
        threading.Event().wait()
    running = backup_status.entry(os.environ.get('HOSTNAME', ''))
    retry(lambda: backup_status.patch(cluster, 'backup', request=None, running=running), attempts=API_ATTEMPTS)
    signal.signal(signal.SIGALRM, lambda *_: sys.exit('it took longer than backup.deadline'))
    signal.alarm(int(os.environ[DEADLINE]))


def configured_location() -> Optional[str]:
    """Returns the location in the form that the controller has (backup-monitor.ts)."""
    try:
        with open(CONFIG, 'rb') as file:
            return '%(endpoint)s/%(bucket)s/%(path)s' % json.load(file)['backup']['location']
    except (OSError, KeyError):
        return None


def record(cluster: str, task: str, **result: Any) -> None:
    """An outage of the API server doesn't change the result of the Job."""
    try:
        retry(lambda: backup_status.record(cluster, task, **result), attempts=API_ATTEMPTS)
    except OSError as error:
        logger.warning('can\'t record the result: %s' % error)


@contextlib.contextmanager
def heartbeats(cluster: str, task: str) -> Iterator[None]:
    """A Job that is killed records no result. The controller detects that its heartbeats have stopped."""
    def beat() -> None:
        backup_status.heartbeat(cluster, task, os.environ.get('HOSTNAME', ''))

    def repeat() -> None:
        while not finished.wait(backup_status.HEARTBEAT_SECONDS):
            with contextlib.suppress(OSError):
                beat()

    # also waits for the NetworkPolicy of a new pod to take effect
    with contextlib.suppress(OSError):
        retry(beat, attempts=API_ATTEMPTS)
    finished, thread = threading.Event(), threading.Thread(target=repeat, daemon=True)
    thread.start()
    try:
        yield
    finally:
        finished.set()
        thread.join()


def describe(error: BaseException) -> str:
    return repr(error) if isinstance(error, LookupError) or not str(error) else str(error)
