"""Frees a node for a member that can't be scheduled, because a member without data runs on the node of its volume.

This can happen when all pods were deleted and one of the PersistentVolumeClaims is new. The pod with the new claim may go to any node, also to one
that has the volume of another member. That member then can't be scheduled, and its volume may not be able to move.

Only fields of the API decide. The scheduler's message is written for people: a newer Kubernetes words it differently. From its namespace the
controller sees neither nodes nor PersistentVolumes, so it can't tell a node that is gone for good from one that returns, nor a volume of a node from
one of a zone. So it deletes only the newer of two claims on one node, if that is empty, or at most the copy of an unfinished scale-up. Otherwise
`advice` names the command that does it manually.
"""
from typing import Any, Callable, Dict, List, Optional, cast

from ..hooks import Step
from .state import Claim, Seen, Want

# What a member reports on its pod while it waits, without data, before its server starts.
WAITS_EMPTY = ('BootstrapMarkerMissing', 'NodeNeeded')
SHARE_NODE = ('%s runs on the node that has the volume of %s, and both may have data: to start both, apply '
              'scheduling.hostSpread PREFERRED, and delete their pods')


def free_node(want: Want, seen: Seen) -> Optional[Step]:
    """Returns the step that frees a node, `('free_node', member)`, or None. A pure function."""
    for name, claim in pending([*want['members'], *seen.get('recalled', [])], seen).items():
        empty = [other for other in want['members'] if occupies(other, name, claim, seen) and replaceable(other, claim, seen)]
        if empty:
            return 'free_node', empty[-1]
    return None


def move_added(want: Want, seen: Seen, healthy: Callable[[Any], bool]) -> Optional[Step]:
    """Returns the step for an added member that has lost its node to the older volume there, before `free_node` could run. A pure function."""
    names = [name for name in older_occupants(want, seen) if is_replicated(name, want, seen, healthy)]
    return ('move_added', names[0]) if names else None


def older_occupants(want: Want, seen: Seen) -> Dict[str, str]:
    """Returns, for each added member that can't be scheduled, the member that runs on its node with an older volume of that node."""
    found = {}
    for name, claim in pending(seen.get('added', []), seen).items():
        for other in want['members']:
            older = occupies(other, name, claim, seen) and seen['pods'][other]['claim']
            if older and older['node'] == claim['node'] and older['created'] < claim['created']:
                found[name] = other
    return found


def is_replicated(name: str, want: Want, seen: Seen, healthy: Callable[[Any], bool]) -> bool:
    """Whether all other members are healthy, and have the data of this one."""
    others = [other for other in want['members'] if other != name]
    # only an engine without a leader has this key
    has_source = seen['leader'] or name in cast(dict, seen).get('replicated_elsewhere', [])
    return bool(has_source and others) and all(healthy(seen['members'].get(other)) for other in others)


def advice(want: Want, seen: Seen, healthy: Callable[[Any], bool]) -> Optional[str]:
    """Returns what can be done manually about a member that can't be scheduled, or None. A pure function."""
    for name, claim in pending(want['members'], seen).items():
        others = [other for other in want['members'] if other != name]
        if any(occupies(other, name, claim, seen) for other in seen['pods'] if other not in want['members']):
            continue  # a removed member frees the node
        if is_replicated(name, want, seen, healthy):
            node = claim['node']
            return 'the volume of %s is kept, as its node%s may return: if the volume can\'t be used any more, replace it: %s' % (
                name, ' ' + node if node else '', delete_command(name, seen))
        empty = [other for other in others if replaceable(other, claim, seen)]
        occupant = next((other for other in others if occupies(other, name, claim, seen) and other not in empty), None)
        if occupant:
            return SHARE_NODE % (occupant, name)
        if empty:
            return '%s has no data, and may occupy the node that %s needs: if so, move it: %s' % (empty[-1], name, delete_command(empty[-1], seen))
    return next((SHARE_NODE % (other, name) for name, claim in pending(seen.get('recalled', []), seen).items()
                 for other, pod in sorted(seen['pods'].items()) if occupies(other, name, claim, seen) and not pod['leaving']), None)


def pending(names: List[str], seen: Seen) -> Dict[str, Claim]:
    """Returns the claim of each of these members that has a volume and can't be scheduled."""
    claims = {name: seen['pods'][name]['claim'] for name in names if name in seen['pods'] and seen['pods'][name]['pending']}
    return {name: claim for name, claim in claims.items() if claim and claim['bound']}


def occupies(other: str, name: str, claim: Claim, seen: Seen) -> bool:
    """Whether a member runs on the node of another member's volume, and the two can't share a node."""
    pods, node = seen['pods'], claim['node']
    return node is not None and pods[name]['own_node'] and other in pods and pods[other]['node'] == node


def replaceable(other: str, claim: Claim, seen: Seen) -> bool:
    """Whether a member has no data, and a newer claim than `claim`. An older volume without readable data may be damaged."""
    pod, member = seen['pods'].get(other), seen['members'].get(other)
    if not (pod and pod['node'] and not pod['leaving'] and pod['claim'] and pod['claim']['created'] > claim['created']):
        return False
    return bool(member['empty']) if member else (pod.get('reported') or '').startswith(WAITS_EMPTY)


def delete_command(name: str, seen: Seen) -> str:
    """Returns the command that replaces a member's volume. The StatefulSet recreates the claim and the pod."""
    return 'kubectl --namespace %s delete pvc/data-%s pod/%s --wait=false' % (seen['statefulset']['namespace'], name, name)
