"""Starts the first backup with rights that the ClusterRole `admin` can grant, and that change no pod template.

The controller writes `backup.request` to the status, and scales the ReplicaSet `<name>-backup-now` to one. Its pod
takes the request, runs once, and is idle without one (backup_job.py). The controller then scales back to zero.
"""
import time
from typing import Optional

from ...common import kube_api
from ...engine.objects import find
from .. import backup_status
from ..backup_metrics import is_alive
from .first_backup import FirstBackup, status_path

# For the pod to be scheduled and to pull its image. The next attempt gets a new pod, with the newest template.
START_SECONDS = 900
# A scheduled backup that fails also removes the heartbeat of this pod, until its next one.
AFTER_FAILURE_SECONDS = 2 * backup_status.HEARTBEAT_SECONDS
# A new ReplicaSet has one pod, because its manifest leaves the number to the controller.
CHECK_SECONDS = 60


class BackupPod(FirstBackup):
    def __init__(self, cluster: str, cron_job: str, on_demand: dict) -> None:
        super().__init__(cron_job, on_demand)
        self.cluster = cluster
        self.next_check = 0.0

    def start(self, now: float) -> bool:
        scheduled = find(status_path(self.cron_job))
        if not scheduled or scheduled['spec'].get('suspend') or scheduled.get('status', {}).get('active'):
            return False
        self.next_check = 0.0
        if self.pods() != 0:
            return False
        backup_status.patch(self.cluster, 'backup', request=backup_status.entry('the first backup'))
        self.scale(1)
        return True

    def clean_up(self, status: dict) -> None:
        now = time.time()
        if now < self.next_check or is_needed(status, now):
            return
        if self.pods():
            if is_needed(backup_status.read(self.cluster), now):
                return
            backup_status.patch(self.cluster, 'backup', request=None)
            self.scale(0)
        self.next_check = now + CHECK_SECONDS

    def pods(self) -> Optional[int]:
        """Returns None until the ReplicaSet exists."""
        found = find(self.scale_path())
        return max(found['spec'].get('replicas', 0), found['status']['replicas']) if found else None

    def scale(self, replicas: int) -> None:
        kube_api.call('PATCH', self.scale_path(), {'spec': {'replicas': replicas}}, kube_api.MERGE_PATCH)

    def scale_path(self) -> str:
        name = self.on_demand['replicaSet']
        return '/apis/apps/v1/namespaces/%s/replicasets/%s/scale' % (kube_api.read('namespace'), name)


def is_needed(status: dict, now: float) -> bool:
    limits = {'backup.request': START_SECONDS, 'backup.failure': AFTER_FAILURE_SECONDS}
    is_recent = any(now - status[key]['at'] < seconds for key, seconds in limits.items() if status.get(key))
    return is_recent or is_alive(status.get('backup.running'))
