"""The role label that the Services select, and the rule for taking the primary label from another pod.

A primary that was frozen or partitioned reports for a few seconds that it is still the primary. Its view ID is older than that of the new primary,
so each primary records its view ID in an annotation.
"""
from typing import Callable, Collection, Optional

from ...engine.member import role_label
from ...engine.member.role_label import PRIMARY
from ..member_status import Status

REPLICA = 'replica'
VIEW = 'cdk8s-patterns/view'
TIMEOUT_SECONDS = 3


def role(status: Optional[Status]) -> Optional[str]:
    if not status or status['state'] != 'ONLINE' or not status['majority']:
        return None
    return PRIMARY if status['role'] == 'PRIMARY' else REPLICA


def parse_view(view: Optional[str]) -> tuple[int, ...]:
    """Parses a view ID into the time of the group's bootstrap and a counter. A missing ID is the lowest."""
    parts = view.split(':') if view else []
    return tuple(int(part) for part in parts) if len(parts) == 2 and all(part.isdigit() for part in parts) else (0, 0)


def may_take(view: str, holder: str, is_primary: Callable[[], bool]) -> bool:
    """Returns whether a primary with the view ID `view` may take the label from a pod with the view ID `holder`.

    Within one bootstrap, the newer view wins. In the same view (a switchover), or after a restart of the group, `is_primary()` decides: whether the
    holder reports that it is the primary.
    """
    mine, other = parse_view(view), parse_view(holder)
    return mine > other if mine[0] == other[0] and mine != other else not is_primary()


def put(namespace: str, name: str, role: Optional[str], view: Optional[str] = None,
        timeout: float = TIMEOUT_SECONDS) -> None:
    role_label.put(namespace, name, role, timeout, annotations={VIEW: view})


def stale_replicas(namespace: str, cluster: str, group: Collection[str]) -> list[str]:
    """Returns the pods with the replica label that have left the group. A partitioned member can't remove its own label."""
    pods = role_label.holders(namespace, cluster, TIMEOUT_SECONDS, REPLICA)
    return [name for name in (pod['metadata']['name'] for pod in pods) if name not in group]


def holders(namespace: str, cluster: str) -> dict[str, str]:
    """Returns the view ID of each pod that has the primary label."""
    pods = role_label.holders(namespace, cluster, TIMEOUT_SECONDS)
    return {pod['metadata']['name']: pod['metadata'].get('annotations', {}).get(VIEW) or '' for pod in pods}
