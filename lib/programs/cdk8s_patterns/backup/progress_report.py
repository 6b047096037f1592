"""Publishes the progress of a restore in the log, and in an annotation of the pod, which `cdk8s-patterns status` shows."""
import contextlib
import os
import threading
import time
from typing import Iterator, Optional

from ..common import kube_api, logger
from . import restore_progress

ANNOTATION = 'cdk8s-patterns/restore-progress'
INTERVAL_SECONDS = 5


@contextlib.contextmanager
def published() -> Iterator[None]:
    """An outage of the API server doesn't stop the restore."""
    restore_progress.step(str)
    finished = threading.Event()
    thread = threading.Thread(target=repeat, args=(finished,), daemon=True)
    thread.start()
    try:
        yield
    finally:
        finished.set()
        thread.join()
        with contextlib.suppress(OSError):
            annotate(None)


def repeat(finished: threading.Event) -> None:
    previous = ''
    while not finished.wait(INTERVAL_SECONDS):
        with contextlib.suppress(OSError):
            text = restore_progress.describe()
            if text != previous:
                logger.info(text)
                annotate(text)
                previous = text


def annotate(text: Optional[str]) -> None:
    path = '/api/v1/namespaces/%s/pods/%s' % (kube_api.read('namespace'), os.environ.get('HOSTNAME', ''))
    # the time shows that an annotation is that of a killed container
    annotations = {ANNOTATION: text, ANNOTATION + '-at': text and time.strftime('%Y-%m-%dT%H:%M:%SZ', time.gmtime())}
    kube_api.call('PATCH', path, {'metadata': {'annotations': annotations}}, kube_api.MERGE_PATCH)
