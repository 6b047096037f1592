"""Explains why members can't leave or join the cluster, with the way out. Pure functions of the observed state."""
from typing import Collection, Dict, List, Optional

from ...engine.controller.diagnosis import listed
from ...engine.controller.state import Pod
from ...engine.hooks import Problem
from ...engine.scale_down import is_scaled_down, ordinal
from . import forgotten
from .broker_state import Cluster, Seen

# A member that has a seed joins within seconds.
JOIN_SECONDS = 120


def running(name: str, seen: Cluster) -> bool:
    return name in seen['nodes'] and seen['nodes'][name]['running']


def has_majority(names: Collection[str], seen: Cluster) -> bool:
    return 2 * sum(running(name, seen) for name in names) > len(names)


def nodes_without_pod(seen: Seen) -> List[str]:
    """Returns the scaled-down members of the cluster whose pods are gone. After a force deletion, a server may still run."""
    return [name for name in sorted(seen['nodes']) if is_scaled_down(name, seen['declared']) and name not in seen['pods']]


def orphans(seen: Seen) -> List[str]:
    return [name for name in nodes_without_pod(seen) if running(name, seen)]


def lost_nodes(seen: Seen) -> List[str]:
    """Returns the scaled-down members whose pods have ended before they could leave the cluster."""
    return [name for name in nodes_without_pod(seen) if not running(name, seen)]


def lost_majority(seen: Seen) -> Optional[str]:
    """Without Khepri's majority, nothing can be written and no node can be forgotten."""
    lost = lost_nodes(seen)
    if not lost or 2 * len(lost) < len(seen['nodes']):
        return None
    return ('%s stopped before leaving the cluster, which has no majority now: scale up again, and scale down when all '
            'members are ready' % listed(lost))


def majority_problems(seen: Seen) -> List[Problem]:
    """The declared members could be a majority, so the other steps continue. But one with a new volume joins only with a majority."""
    lost = lost_nodes(seen)
    if not lost or has_majority(seen['nodes'], seen) or lost_majority(seen):
        return []
    return [Problem('ScaleDownBlocked', '%s stopped before leaving the cluster, which has no majority now: start the other members, '
                    'or, if a volume was lost, scale up again' % listed(lost))]


def queue_without_majority(name: str, seen: Seen) -> Optional[str]:
    """Only its leader can remove a replica from a queue."""
    for queue in seen['queues'] or []:
        if name in queue['members'] and len(queue['members']) > 1 and not has_majority(queue['members'], seen):
            return '%s has stopped, and %s in %s has no majority without it: start the other members, or scale up again' % (
                name, queue['name'], queue['vhost'])
    return None


def replicated_elsewhere(pods: Dict[str, Pod], seen: Cluster) -> List[str]:
    """Returns the members that can't be scheduled, and without which Khepri and each queue have a majority.

    A queue without statistics may have no leader, because its other replicas are still empty.
    """
    queues = seen['queues']
    if queues is None or not has_majority(seen['nodes'], seen):
        return []
    return [name for name, pod in pods.items() if pod['pending'] and not running(name, seen)
            and all(has_majority(queue['members'], seen) and queue['messages'] is not None
                    for queue in queues if name in queue['members'])]


def boot_advice(seen: Seen) -> str:
    """A member boots only with a majority, and until then it doesn't report which members it waits for."""
    if not seen['kept_claims']:
        return ''
    return '. If a scale-down was interrupted, they wait for the removed members: scale up again'


def join_problems(seen: Seen) -> List[Problem]:
    """A node that was forgotten keeps its data, and waits for a cluster that no longer knows it."""
    message = ('{0} doesn\'t join the cluster. If it runs, and was removed by an earlier scale-down, its volume is outdated. '
               'This deletes its data: kubectl --namespace {1} delete pvc/data-{0} pod/{0}')
    names = [name for name in seen['outsiders'] if name not in forgotten.outdated(seen)]
    return [Problem('MemberNotJoining', message.format(name, seen['statefulset']['namespace'])) for name in names]


def split_problems(seen: Seen) -> List[Problem]:
    """After a forced bootstrap, removed members that are added again continue the old cluster."""
    if not has_majority(seen['nodes'], seen) or all(ordinal(name) for name in seen['nodes']):
        return []
    others = [name for name, pod in sorted(seen['pods'].items())
              if name not in seen['nodes'] and seen['members'].get(name) and pod['ready'] and not pod['leaving']]
    if not others:
        return []
    names = sorted(seen['nodes'])
    objects = ' '.join('pvc/data-{0} pod/{0}'.format(name) for name in names)
    return [Problem('ClusterSplit', 'there are two clusters: an earlier one with %s, and one with %s. If rabbitmqctl cluster_status confirms that, '
                    'move the messages of the second one, and then delete its data: kubectl --namespace %s delete %s' % (
                        listed(others), listed(names), seen['statefulset']['namespace'], objects))]
