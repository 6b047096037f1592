"""The pods of the app whose volumes are backed up."""
import calendar
import time
from typing import List, Optional
from urllib.parse import quote

from ...common import kube_api

# The init container that waits for the marker (restore-gate.ts).
GATE = 'await-files'
# With the marker, that container ends at once.
GATE_SECONDS = 3


def path_of(selector: str) -> str:
    return '/api/v1/namespaces/%s/pods?labelSelector=%s' % (kube_api.read('namespace'), quote(selector))


def of_group(config: dict, pods: List[dict], group: int) -> List[dict]:
    """Returns those that have the group's volumes, or are about to."""
    return [pod for pod in pods if is_active(pod)
            and (not config.get('hasMembers') or pod['metadata']['name'] == '%s-%d' % (config['name'], group))]


def read(config: dict, group: int) -> List[dict]:
    return of_group(config, kube_api.call('GET', path_of(config['pods']))['items'], group)


def is_active(pod: dict) -> bool:
    return 'deletionTimestamp' not in pod['metadata'] and pod['status'].get('phase') in ('Pending', 'Running')


def is_running(pod: dict) -> bool:
    return pod['status']['phase'] == 'Running'


def is_at_gate(pod: dict) -> bool:
    starts = [one['state']['running']['startedAt'] for one in pod['status'].get('initContainerStatuses', [])
              if one['name'] == GATE and 'running' in one['state']]
    return any(time.time() - calendar.timegm(time.strptime(at, '%Y-%m-%dT%H:%M:%SZ')) > GATE_SECONDS for at in starts)


def on_other_node(config: dict, pods: List[dict], node: Optional[str]) -> Optional[str]:
    """Returns a pod that can't get its volume while a backup has it on this node."""
    others = [pod['metadata']['name'] for pod in pods if pod['spec'].get('nodeName', node) != node]
    return others[0] if others and node and not config.get('isShared') else None
