"""The controller of a backup by restic: keeps the path, reports the results, and starts restores and first backups.

For these, it scales the ReplicaSet of a group, which changes no pod template, and needs only a namespace's `admin`.
"""
import time
from typing import Dict, List, Optional

from ...common import kube_api, logger
from ...common.log_once import LogOnce
from ...common.watches import Watches
from ...daemon import main_loop
from ...engine.objects import find
from .. import backup_metrics, backup_status
from . import app_pods, results, settings
from .path_keeper import PathKeeper

LOOP_SECONDS = 2
# A new ReplicaSet has one pod, because its manifest leaves the number to this controller.
RECHECK_SECONDS = 60
# As in restic-jobs.ts.
TEMPLATE = 'cdk8s-patterns/template'


def needs_pod(config: dict, status: dict, group: int, pods: List[dict]) -> bool:
    """`pods`: those of the app with the group's volumes."""
    lacks_backup = settings.needs_first_backup(config, status, group)
    if 'pods' not in config:
        return lacks_backup
    return (settings.task_of(config, 'volumes', group) + '.ready' not in status or any(map(app_pods.is_at_gate, pods))
            or (lacks_backup and any(map(app_pods.is_running, pods))))


def is_in_the_way(config: dict, replica_set: dict, own: dict, pods: List[dict]) -> bool:
    """Whether the pod of a ReplicaSet has an earlier template, or keeps the volume from the app's node."""
    wanted, found = (one['metadata']['annotations'][TEMPLATE] for one in (replica_set['spec']['template'], own))
    return wanted != found or app_pods.on_other_node(config, pods, own['spec'].get('nodeName')) is not None


class Controller:
    def __init__(self, keeper: PathKeeper) -> None:
        self.keeper, self.watches, self.log = keeper, Watches(), LogOnce('WARNING')
        self.metrics = ''
        # until when each ReplicaSet is known to have no pod
        self.idle_until: Dict[str, float] = {}

    def step(self) -> float:
        try:
            self.reconcile(settings.read())
            self.log(None)
        except (OSError, KeyError) as error:
            self.log('can\'t check the backups: %r' % error)
        return LOOP_SECONDS

    def reconcile(self, config: dict) -> None:
        self.watches.begin_loop(is_idle=True)
        status = backup_status.entries(self.watched(backup_status.path(config['name'])))
        pods = self.watched(app_pods.path_of(config['pods']))['items'] if 'pods' in config else []
        entries = results.derived(config, status, self.keeper.problem)
        changes = {key: value for key, value in entries.items() if value != status.get(key)}
        if changes and self.watches.are_current():
            backup_status.write(config['name'], changes)
        self.metrics = results.metrics(config, status)
        for group, name in enumerate(config['replicaSets']):
            own = app_pods.of_group(config, pods, group)
            self.scale(config, name, own if needs_pod(config, status, group, own) else None)

    def watched(self, path: str) -> dict:
        return self.watches.watched(path, lambda: kube_api.call('GET', path))

    def scale(self, config: dict, name: str, pods: Optional[List[dict]]) -> None:
        """`pods` is None if the ReplicaSet needs no pod."""
        if pods is None and time.monotonic() < self.idle_until.get(name, 0):
            return
        path = '/apis/apps/v1/namespaces/%s/replicasets/%s' % (kube_api.read('namespace'), name)
        replica_set = find(path)
        if replica_set is None:
            return
        selector = ','.join('%s=%s' % pair for pair in replica_set['spec']['selector']['matchLabels'].items())
        own = filter(app_pods.is_active, kube_api.call('GET', app_pods.path_of(selector))['items'])
        replicas = int(pods is not None and not any(is_in_the_way(config, replica_set, one, pods) for one in own))
        if replicas != replica_set['spec']['replicas']:
            kube_api.call('PATCH', path + '/scale', {'spec': {'replicas': replicas}}, kube_api.MERGE_PATCH)
            logger.info('scaled %s to %d' % (name, replicas))
        self.idle_until[name] = time.monotonic() + RECHECK_SECONDS if pods is None else 0


if __name__ == '__main__':
    main_loop.exit_on_sigterm()
    controller = Controller(PathKeeper())
    controller.keeper.start()
    backup_metrics.serve(settings.read()['metricsPort'], lambda: controller.metrics)
    main_loop.run(controller.step)
