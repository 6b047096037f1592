"""Takes one backup as VolumeSnapshots, and deletes expired backups. The argument is the file with the settings (snapshot-job.ts)."""
import contextlib
import json
import time
from typing import Collection, Dict, List, Optional

from ...common import kube_api, logger
from ..job import retention
from . import snapshot_hooks, snapshot_task

GROUP = 'snapshot.storage.k8s.io'
API = GROUP + '/v1'
# Labels: the construct, and the backup that a snapshot is part of.
OWNER, BACKUP = 'cdk8s-patterns/backup-of', 'cdk8s-patterns/backup'
# An annotation: JSON with the UID of the `claim` and its `size`, and with the time (`at`) and the number of `snapshots` of the backup.
DETAILS = 'cdk8s-patterns/snapshot'
# How long a program may remain frozen for the driver. The upload, which can take hours, comes after `after`.
CUT_SECONDS = 300
POLL_SECONDS = 0.5
MAX_POLL_SECONDS = 15


def back_up(settings: dict) -> str:
    backup = Backup(settings)
    backup.take()
    backup.delete_expired()
    return '%s is complete' % backup.name


class Backup:
    def __init__(self, settings: dict) -> None:
        self.settings = settings
        self.started = int(time.time())
        self.name = '%s-%s' % (settings['name'], time.strftime('%Y%m%d-%H%M%S', time.gmtime(self.started)))
        self.claims = {claim: details_of(claim) for group in settings['groups'] for claim in group}
        self.created: List[str] = []

    def take(self) -> None:
        """Takes one group of claims at a time, so that only one member is frozen. A failed backup leaves no snapshots."""
        try:
            for group in self.settings['groups']:
                with snapshot_hooks.around(group, self.settings['hooks']):
                    wait_for([self.create(claim, self.name + suffix) for claim, suffix in group.items()], 'creationTime', CUT_SECONDS)
            wait_for(self.created, 'readyToUse', self.settings['deadlineSeconds'])
        except BaseException:
            for name in self.created:
                with contextlib.suppress(OSError):
                    kube_api.call('DELETE', snapshots_path('/' + name))
            raise

    def create(self, claim: str, name: str) -> str:
        details = json.dumps({**self.claims[claim], 'at': self.started, 'snapshots': len(self.claims)})
        kube_api.call('POST', snapshots_path(), {
            'apiVersion': API, 'kind': 'VolumeSnapshot',
            'metadata': {'name': name, 'labels': {OWNER: self.settings['name'], BACKUP: self.name}, 'annotations': {DETAILS: details}},
            'spec': {'source': {'persistentVolumeClaimName': claim}, 'volumeSnapshotClassName': self.settings.get('snapshotClass')},
        }, timeout=30)
        self.created.append(name)
        return name

    def delete_expired(self) -> None:
        snapshots, uids = snapshots_of(self.settings['name']), [details['claim'] for details in self.claims.values()]
        for name in expired(snapshots, uids, self.settings.get('retentionDays'), self.settings['retentionCount']):
            kube_api.call('DELETE', snapshots_path('/' + name), timeout=30)
            logger.info('deleted the expired snapshot %s' % name)


def expired(snapshots: List[dict], uids: Collection[str], days: Optional[int], count: int, now: Optional[float] = None) -> List[str]:
    """Returns the snapshots that are older than all complete backups which the retention keeps.

    Backups of none of the current claims never expire: an app that was recreated with empty volumes must not replace the backups of its data.
    """
    current = {name: parts for name, parts in by_backup(snapshots).items() if any(part['claim'] in uids for part in parts)}
    complete = complete_backups(current)
    kept = complete.keys() - retention.expired(complete, days, count, now)
    oldest_kept = min((complete[name] for name in kept), default=0)
    return [part['name'] for parts in current.values() for part in parts if part['at'] < oldest_kept]


def snapshots_of(owner: str) -> List[dict]:
    return kube_api.call('GET', snapshots_path('?labelSelector=%s%%3D%s' % (OWNER, owner)), timeout=30)['items']


def by_backup(snapshots: List[dict]) -> Dict[str, List[dict]]:
    """Returns the DETAILS, the `name` and the state (`ready`) of the snapshots of each backup. Omits those that were created manually."""
    backups: Dict[str, List[dict]] = {}
    for snapshot in snapshots:
        metadata = snapshot['metadata']
        if BACKUP in metadata['labels'] and DETAILS in metadata.get('annotations', {}) and 'deletionTimestamp' not in metadata:
            part = {**json.loads(metadata['annotations'][DETAILS]), 'name': metadata['name'], 'ready': snapshot.get('status', {}).get('readyToUse')}
            backups.setdefault(metadata['labels'][BACKUP], []).append(part)
    return backups


def complete_backups(backups: Dict[str, List[dict]]) -> Dict[str, float]:
    """Returns the time of each backup whose snapshots all exist and are ready."""
    return {name: parts[0]['at'] for name, parts in backups.items() if sum(bool(part['ready']) for part in parts) == parts[0]['snapshots']}


def wait_for(names: List[str], field: str, seconds: float) -> None:
    """Waits until a field is set in the status of all snapshots. Their errors aren't final: the snapshot controller retries."""
    started = time.monotonic()
    for name in names:
        logged = None
        while not (status := status_of(name)).get(field):
            error = status.get('error', {}).get('message')
            waited = time.monotonic() - started
            if waited > seconds:
                raise TimeoutError('%s has no %s after %d s: %s' % (name, field, seconds, error or 'check the snapshot controller and the driver'))
            if error not in (None, logged):
                logger.warning('waiting for %s: %s' % (name, error))
                logged = error
            time.sleep(min(POLL_SECONDS + waited / 20, MAX_POLL_SECONDS))


def status_of(name: str) -> dict:
    try:
        return kube_api.call('GET', snapshots_path('/' + name)).get('status', {})
    except OSError as error:
        return {'error': {'message': str(error)}}


def details_of(name: str) -> Dict[str, str]:
    claim = kube_api.call('GET', '/api/v1/namespaces/%s/persistentvolumeclaims/%s' % (kube_api.read('namespace'), name), timeout=30)
    if claim['status'].get('phase') != 'Bound':
        raise OSError('the claim %s isn\'t bound to a volume' % name)
    return {'claim': claim['metadata']['uid'], 'size': claim['status']['capacity']['storage']}


def snapshots_path(suffix: str = '') -> str:
    return '/apis/%s/namespaces/%s/volumesnapshots%s' % (API, kube_api.read('namespace'), suffix)


if __name__ == '__main__':
    snapshot_task.run('backup', back_up)
