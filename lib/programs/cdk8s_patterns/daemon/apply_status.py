"""Records on the StatefulSet that an apply is done, and makes the controller's pod ready from then on.

Helm, Flux and kubectl don't wait for a StatefulSet with the strategy OnDelete, but they all wait for a Deployment.
The synthesis gives both objects the same digest, because they are applied one by one, and either can be rejected.
"""
import json
import os
import time
from typing import Callable, Dict, NamedTuple, Optional, Sequence

from ..common import logger, reports
from ..common.reports import DECLARED
from . import http_server
from .status_report import MAX_LENGTH

# The digest and the generation. A cluster that wakes from hibernation has its previous digest again.
APPLIED = 'applied'
FAILED = 'apply-failed'
DIGEST_VARIABLE = 'CDK8S_PATTERNS_DECLARED'
PORT = 18480
# Until the pods of the previous apply have withdrawn their reports.
FAILURE_SECONDS = 20


class Failure(NamedTuple):
    """A problem of this apply that only the user can correct."""

    reason: str
    message: str
    # how long it has to last
    seconds: int = FAILURE_SECONDS


class ApplyStatus:
    def __init__(self, namespace: str, call: Callable) -> None:
        self.namespace = namespace
        self.call = call
        self.digest = os.environ.get(DIGEST_VARIABLE)
        self.is_ready = False
        # of the StatefulSet
        self.metadata: dict = {}
        # the value of APPLIED that this loop and the previous one have found to be true
        self.found: Optional[str] = None
        self.found_before: Optional[str] = None
        self.failing_since: Dict[str, float] = {}

    def observe(self, statefulset: dict) -> None:
        """Called before the step of each loop. Removes the record of another digest, or a rollback would look done."""
        self.metadata = statefulset['metadata']
        self.found_before, self.found = self.found, None
        recorded = self.reported(APPLIED) or ''
        is_own = recorded.partition('/')[0] == self.digest
        self.is_ready = is_own and (self.is_ready or recorded == self.expected())
        if not is_own:
            self.set(APPLIED, None)

    def is_pending(self) -> bool:
        """Whether the StatefulSet has the digest of this controller, and its generation isn't recorded as done."""
        return self.expected() not in (None, self.reported(APPLIED))

    def record(self, is_done: bool, failures: Sequence[Failure]) -> None:
        """Two consecutive loops have to find the apply done, because members report a pending restart with a delay."""
        self.record_failure(failures)
        self.found = self.expected() if is_done else None
        if self.found and self.found == self.found_before and self.set(APPLIED, self.found):
            self.is_ready = True

    def record_failure(self, failures: Sequence[Failure]) -> None:
        now = time.monotonic()
        self.failing_since = {one.reason: self.failing_since.get(one.reason, now) for one in failures}
        lasting = [one for one in failures if now - self.failing_since[one.reason] >= one.seconds]
        if lasting:
            report = {'declared': self.digest, 'reason': lasting[0].reason, 'message': lasting[0].message[:MAX_LENGTH]}
            self.set(FAILED, json.dumps(report))
        elif not failures:
            self.set(FAILED, None)

    def expected(self) -> Optional[str]:
        if self.digest is None or self.reported(DECLARED) != self.digest:
            return None
        return '%s/%d' % (self.digest, self.metadata['generation'])

    def reported(self, key: str) -> Optional[str]:
        return reports.of(self.metadata).get(key)

    def set(self, key: str, value: Optional[str]) -> bool:
        """Returns whether the report has the value now. A rejection must not stop the healing of the cluster."""
        try:
            if self.reported(key) != value:
                reports.write(self.namespace, self.metadata['name'], {key: value}, self.call)
        except OSError as error:
            logger.warning('can\'t change the report %s: %s' % (key, error))
            return False
        return True

    def serve(self, port: int = PORT) -> http_server.Server:
        """Responds to the readiness probe."""
        return http_server.Server(port, lambda _: (200 if self.is_ready else 503, '')).start()
