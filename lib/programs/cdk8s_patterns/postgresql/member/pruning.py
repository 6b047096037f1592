"""Keeps Argo CD from pruning Patroni's ConfigMaps.

They have the label `app.kubernetes.io/instance`, by which an Application of the same name may track its objects.
Patroni can't annotate them, and keeps annotations that it doesn't know.
"""
import time

from ...common import kube_api
from ..patroni_state import Store

NO_PRUNING = {'argocd.argoproj.io/sync-options': 'Prune=false',
              'argocd.argoproj.io/compare-options': 'IgnoreExtraneous'}
INTERVAL_SECONDS = 60
# Process 1 handles no signal meanwhile.
TIMEOUT_SECONDS = 1


class Protection:
    def __init__(self, store: Store, member: str) -> None:
        self.store, self.member = store, member
        self.due = time.monotonic() + INTERVAL_SECONDS

    def poll(self) -> None:
        if time.monotonic() < self.due:
            return
        self.due = time.monotonic() + INTERVAL_SECONDS
        try:
            self.protect()
        except OSError:
            pass  # the next check repeats it

    def protect(self) -> None:
        """Only on the primary: during an election, a change of the leader lock would make a candidate fail."""
        if annotations_at(self.store.path('leader')).get('leader') != self.member:
            return
        # only a cluster with synchronous replication has the last one
        for suffix in ('leader', 'config', 'sync'):
            path = self.store.path(suffix)
            if not NO_PRUNING.keys() <= annotations_at(path).keys():
                patch = {'metadata': {'annotations': NO_PRUNING}}
                kube_api.call('PATCH', path, patch, kube_api.MERGE_PATCH, TIMEOUT_SECONDS)


def annotations_at(path: str) -> dict:
    return kube_api.call('GET', path, timeout=TIMEOUT_SECONDS)['metadata'].get('annotations') or {}
