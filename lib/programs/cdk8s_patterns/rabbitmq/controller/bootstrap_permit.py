"""Permits the empty first member to start a new cluster, if no other member can have data (permit.sh).

Members can't see claims. The rule ignores the declared number of members, which can be outdated on either side.
"""
from typing import Dict, List, Optional

from ...engine.controller.diagnosis import listed, pod_problem
from ...engine.controller.pods import claimed
from ...engine.controller.state import Pod
from ...engine.hooks import Step
from ...engine.observation import poll
from . import empty_port
from .broker_state import Seen, Want

ASKS, YES = b'asks', b'yes'


def obstacles(namespace: str, want: Want, pods: Dict[str, Pod], hosts: Dict[str, str]) -> Optional[List[str]]:
    """Returns the other members that have a volume and don't report it as empty, or None unless the first one requests the permit."""
    first = want['members'][0]
    if first not in pods or not pods[first]['node'] or empty_port.exchange(hosts[first]) != ASKS:
        return None
    others = sorted(claim.partition('-')[2] for claim in claimed(namespace, want['claims'][1:]))
    is_empty = poll(lambda _, host: empty_port.responds(host), {name: hosts[name] for name in others if name in pods})
    return [name for name in others if not is_empty.get(name)]


def next_step(want: Want, seen: Seen) -> Optional[Step]:
    names = seen.get('bootstrap_obstacles')
    if names == []:
        return 'permit_bootstrap', want['members'][0]
    if not names or any(name in want['members'] or name in seen['pods'] for name in names):
        return None
    return 'wait', ('no member has data, but claims of removed members may have: scale up again, or start empty: '
                    'kubectl --namespace %s delete pvc %s'
                    % (seen['statefulset']['namespace'], ' '.join('data-' + name for name in names)))


def advice(want: Want, seen: Seen) -> str:
    """A member that began to join a lost cluster never boots. From outside, it looks like one with the last copy."""
    names = seen.get('bootstrap_obstacles')
    if not names or not all(name in want['members'] and name in seen['pods'] and not pod_problem(name, seen)
                            for name in names):
        return ''
    return ('. No new cluster starts while %s may have data. Only if the other volumes are lost and no member ever '
            'boots: delete all claims and pods, which loses all messages (docs/how-to/troubleshooting.md)'
            % listed(names))


def permit(host: str) -> None:
    if empty_port.exchange(host, YES) != ASKS:
        raise OSError('it doesn\'t respond on port %d' % empty_port.PORT)
