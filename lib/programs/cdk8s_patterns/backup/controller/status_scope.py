"""Keeps only the results that are about the current store, path and data. Without a successful backup among them, the controller starts one."""
from typing import Dict, Optional, Set, Tuple

from ...common import kube_api
from ...common.watches import Watches
from ...engine.controller.pods import claimed
from .. import backup_status
from .first_backup import is_ready


class StatusScope:
    def __init__(self, cluster: str, watches: Watches) -> None:
        self.cluster, self.watches = cluster, watches
        self.pod_uids: Set[str] = set()
        self.claims: Dict[str, str] = {}

    def read(self, location: str, seen: dict) -> dict:
        if self.watches.is_idle:
            path = backup_status.path(self.cluster)
            found = self.watches.watched(path, lambda: kube_api.call('GET', path))
            status, changes = self.scoped(backup_status.entries(found), location, seen)
            if not changes:
                return status
        status, changes = self.scoped(backup_status.read(self.cluster), location, seen)
        if changes:
            backup_status.write(self.cluster, changes)
        return status

    def scoped(self, stored: dict, location: str, seen: dict) -> Tuple[dict, dict]:
        """Returns the status, and its differences from the stored one."""
        claims = self.current_claims(seen) if is_ready(seen) else stored.get('claims')
        # after a major upgrade, the new version can't restore the earlier backups
        major = seen.get('major') or stored.get('major')
        is_upgraded = stored.get('major') not in (None, major)
        is_outdated = is_upgraded or stored.get('location', location) != location or are_all_new(claims, stored.get('claims'))
        # a Job that started before a change of the location may finish after it
        status = {} if is_outdated else {key: value for key, value in stored.items() if not is_elsewhere(value, location)}
        status.update({'location': location, 'claims': claims, 'major': major,
                       'backup.first': status.get('backup.first') or status.get('backup.success')})
        changes = {key: status.get(key) for key in {*stored, *status} if status.get(key) != stored.get(key)}
        return status, changes

    def current_claims(self, seen: dict) -> Dict[str, str]:
        """Returns the creation time of each member's claim, which changes only with its pod."""
        uids = {pod['uid'] for pod in seen['pods'].values()}
        if uids != self.pod_uids:
            self.claims, self.pod_uids = claimed(kube_api.read('namespace'), ['data-' + name for name in seen['pods']]), uids
        return self.claims


def are_all_new(claims: Optional[dict], previous: Optional[dict]) -> bool:
    """If no claim remains from when the cluster was last ready, it was bootstrapped or restored since. An error only costs one more backup."""
    return bool(claims and previous and all(name not in previous or previous[name] != claims[name] for name in claims))


def is_elsewhere(entry: object, location: str) -> bool:
    return isinstance(entry, dict) and entry.get('location', location) != location
