"""Pure functions of the observed state: commands for members, scale-down steps, and feature flags to enable.

A terminating member polls the global parameter "orders" for a command under its pod's UID. Members are removed one after the other, so that every
Raft group keeps its majority: the remaining members get a replica of each queue, the removed member is marked as drained so that it gets no new
replicas, its replicas are deleted, and it leaves the cluster.

The management API adds and deletes replicas of quorum queues. Streams need a CLI tool, so members do that on command.
"""
from typing import Dict, List, Optional

from ...engine import hooks
from ...engine.approval import request
from ...engine.controller.diagnosis import unreachable
from ...engine.controller.order import wait
from ...engine.hooks import Problem, Step
from ...engine.scale_down import ordinal
from . import bootstrap_permit, earlier_claims, forgotten, hibernation, membership, settings
from .broker_state import Cluster, Feature, Member, Queue, Seen, Want
from .leaders import leader_problems
from .membership import running

HOLD, DRAIN, SHED, LEAVE, RETURN, END = 'hold', 'drain', 'shed', 'leave', 'return', 'end'


class Decisions(hooks.Engine[Want, Seen]):
    """The hooks that depend only on their arguments."""

    def available(self, seen: Seen) -> bool:
        return seen['orders'] is not None

    def heal(self, want: Want, seen: Seen) -> Step:
        silent = [name for name in want['members'] if seen['members'].get(name) is None]
        advice = bootstrap_permit.advice(want, seen) or membership.boot_advice(seen)
        reason = ': ' + unreachable(silent, seen) + advice if silent else ''
        return bootstrap_permit.next_step(want, seen) or ('wait', 'the management API is unavailable' + reason)

    def healthy(self, member: Optional[Member]) -> bool:
        return member is not None and member['serves']

    def record_state(self, want: Want, seen: Seen) -> Optional[Step]:
        awake = hibernation.postponed(seen)
        held = {seen['pods'][name]['uid']: HOLD for name in terminating(seen) if name in remaining(awake)}
        commands, lost = {**orders(awake), **held}, membership.lost_majority(seen)
        if lost:
            return 'wait', lost
        commands.update(forgotten.records(commands, seen))
        commands.update(earlier_claims.records(seen))
        return ('order', commands) if commands != seen['orders'] else None

    def problems(self, want: Want, seen: Seen) -> List[Problem]:
        source = [Problem('RestoreSourceChanged', seen['changed_source'])] if seen['changed_source'] else []
        return [*settings.fallback_problems(seen), *settings.feature_problems(seen), *settings.plugin_problems(seen),
                *membership.join_problems(seen), *membership.majority_problems(seen), *membership.split_problems(seen),
                *leader_problems(seen), *source]

    def reconcile(self, want: Want, seen: Seen) -> Optional[Step]:
        """Returns the controller's next step of a scale-down, or None."""
        seen = hibernation.postponed(seen)
        name, lost, blocker = next_to_leave(seen), node_to_forget(seen), forget_blocker(seen)
        if lost and needed_vote(lost, seen) and lost not in seen['shrunk'] and not shrink_blocker(lost, seen):
            return 'shrink', lost
        if blocker and leaving_nodes(seen):
            return 'wait', blocker  # they are held for it
        if name is None or seen['queues'] is None or not all(running(other, seen) for other in declared(seen)):
            return None
        without = lacking_queue_replica(seen)
        if without:
            return grow(without[0], seen)
        if is_copying(seen):
            return lagging(seen) or wait(seen['failed_check'])
        why = unconfirmed(name, seen)
        if why:
            return 'wait', why
        if not seen['nodes'][name]['drained']:
            return None
        if has_replicas(name, seen):
            # only its leader deletes a replica of a queue
            return None if seen['lacks_leader'] else ('shrink', name)
        alone = unreplicated_queues(name, seen)
        if not alone:
            return None
        return 'wait', '%s has the only replica of %s: consume its messages, delete it, or scale up again' % (name, alone[0])

    def can_provision(self, seen: Seen) -> bool:
        return membership.has_majority(seen['nodes'], seen)

    def reinitialize(self, want: Want, seen: Seen) -> Optional[Step]:
        return forgotten.next_step(want, seen)

    def finish(self, want: Want, seen: Seen) -> Optional[Step]:
        """Returns the next step once all pods are up to date and healthy."""
        return (enable(seen) or set_links(seen) or remove(seen) or waiting(seen) or replicate(seen) or disconnected(seen) or lagging(seen)
                or wait(seen['failed_check']) or wait(earlier_claims.reason_to_wait(seen)) or wait(in_use(seen)))

    def needs_claim(self, name: str, want: Want, seen: Seen) -> Optional[str]:
        if earlier_claims.is_unrecorded(name, seen):
            return 'it may be of an earlier cluster'
        return 'it hasn\'t left the cluster' if name in seen['nodes'] else None

    def needs_removed_members(self, want: Want, seen: Seen) -> Optional[str]:
        removed = sorted(set(seen['nodes']) - {*want['members'], *terminating(seen)})
        return next(filter(None, (needed_until(name, seen) for name in removed)), super().needs_removed_members(want, seen))

    def is_apply_done(self, want: Want, seen: Seen, why: Optional[str]) -> bool:
        """The consumers of a removed queue may be updated only after the broker is done."""
        return why is None or why == in_use(seen)


def definitions_blocker(seen: Cluster, members: List[str]) -> Optional[str]:
    """Returns why queues, exchanges and policies have to wait, or None. Accounts never wait, because clients need a rotated password."""
    if not seen['plugins_enabled']:
        return 'definitions wait until all members have the new plugins'
    if seen['streams'] and not all(running(name, seen) for name in members):
        return 'definitions wait for all members, because a stream gets its replicas when it is created'
    return None


def orders(seen: Seen) -> Dict[str, str]:
    """Returns commands by the UID of each terminating pod, and by the name of the member that has to forget a node or add stream replicas."""
    commands = {**release_orphans(seen), **stop_commands(seen)}
    available = [name for name in sorted(remaining(seen), key=ordinal) if running(name, seen)]
    lost, incomplete = node_to_forget(seen), [name for name in available if name in lacking_stream_replica(seen)]
    if available and lost and not forget_blocker(seen):
        commands[available[0]] = 'forget ' + lost
    elif incomplete:
        commands[available[0]] = 'copy streams to ' + incomplete[0]
    return commands


def stop_commands(seen: Seen) -> Dict[str, str]:
    """The StatefulSet is read before its pods, so the scale-down that has just deleted a pod may appear only in the next loop."""
    commands = {seen['pods'][name]['uid']: command_for(name, seen) for name in terminating(seen)}
    return {uid: command for uid, command in commands.items() if command != RETURN or uid not in seen['just_deleted']}


def release_orphans(seen: Seen) -> Dict[str, str]:
    """The hook of a force-deleted pod would wait as long as those that are held for it. Only its last command still has its UID.

    A hook that has never had a command looks under the name of its member.
    """
    orphans = membership.orphans(seen)
    previous = (seen['orders'] or {}) if orphans else {}
    uids = [uid for uid, command in previous.items() if command in (HOLD, DRAIN, SHED, RETURN)]
    return dict.fromkeys([*uids, *orphans], RETURN)


def command_for(name: str, seen: Seen) -> str:
    # members that return need the removed ones for a majority, until these have left
    if not remaining(seen) and not leaving_nodes(seen):
        return END
    if ordinal(name) < seen['declared']:
        return RETURN
    member = seen['members'].get(name)
    if member and member['empty'] and name not in seen['nodes']:
        return END
    if name != next_to_leave(seen) or not running(name, seen) or not is_safe(seen) or unconfirmed(name, seen):
        return HOLD
    if not seen['nodes'][name]['drained']:
        return DRAIN
    if any(name in queue['members'] for queue in streams(seen)):
        return SHED
    return HOLD if has_replicas(name, seen) or unreplicated_queues(name, seen) else LEAVE


def unconfirmed(name: str, seen: Seen) -> Optional[str]:
    """Returns the request to confirm the data deletion of a member that leaves the cluster, or None."""
    return request(seen['statefulset'], 'the data of %s, which leaves the cluster,' % name, name, 'leave', seen['pods'][name]['uid'])


def terminating(seen: Seen) -> List[str]:
    return [name for name, pod in seen['pods'].items() if pod['leaving']]


def remaining(seen: Seen) -> List[str]:
    """Returns the declared pods that aren't terminating."""
    return [name for name, pod in seen['pods'].items() if ordinal(name) < seen['declared'] and not pod['leaving']]


def leaving_nodes(seen: Seen) -> List[str]:
    """Returns the terminating, scaled-down members of the cluster."""
    return [name for name in terminating(seen) if name in seen['nodes'] and ordinal(name) >= seen['declared'] > 0]


def next_to_leave(seen: Seen) -> Optional[str]:
    """Returns the terminating, scaled-down cluster member with the highest ordinal, or None until each node without a pod is forgotten."""
    return None if membership.nodes_without_pod(seen) else max(leaving_nodes(seen), key=ordinal, default=None)


def node_to_forget(seen: Seen) -> Optional[str]:
    """Returns a scaled-down member whose pod was killed before it could leave the cluster, or None."""
    return next(iter(membership.lost_nodes(seen)), None)


def forget_blocker(seen: Seen) -> Optional[str]:
    """Returns why a lost member isn't forgotten, or None. Forgetting a node deletes its queues and replicas."""
    name, orphans = node_to_forget(seen), membership.orphans(seen)
    if orphans and not name:
        return '%s still runs, although its pod was force-deleted: the scale-down continues when it has stopped' % orphans[0]
    return name and (shrink_blocker(name, seen) or needed_vote(name, seen))


def needed_vote(name: str, seen: Seen) -> Optional[str]:
    """The server forgets a node even if a queue fails to remove its replica, whose vote is then missing for good."""
    for queue in quorum_queues(seen):
        if name in queue['members'] and len(queue['members']) > 1:
            return '%s has stopped, and %s in %s hasn\'t removed its replica yet: if that lasts, scale up again' % (
                name, queue['name'], queue['vhost'])
    return None


def shrink_blocker(name: str, seen: Seen) -> Optional[str]:
    """Returns why the replicas of a lost member aren't deleted, or None."""
    alone = unreplicated_queues(name, seen)
    if alone:
        return '%s has stopped with the only replica of %s: scale up again, or %s' % (name, alone[0], forget_advice(name, seen))
    loss = 'the cluster membership of %s, with its queue replicas,' % name
    return membership.queue_without_majority(name, seen) or request(seen['statefulset'], loss, name, 'forget')


def forget_advice(name: str, seen: Seen) -> str:
    return 'delete the queue with kubectl exec -n %s %s-0 -- rabbitmqctl forget_cluster_node %s' % (
        seen['statefulset']['namespace'], seen['statefulset']['name'], seen['nodes'][name]['node'])


def needed_until(name: str, seen: Seen) -> Optional[str]:
    """Returns what has to be true before a removed member can leave or be forgotten, or None."""
    alone = unreplicated_queues(name, seen)
    if running(name, seen):
        return '%s is empty, which only %s has: consume its messages, or delete it' % (alone[0], name) if alone else None
    if alone:
        return '%s runs, which has the only replica of %s: if its volume is lost, %s' % (name, alone[0], forget_advice(name, seen))
    has_majorities = membership.has_majority(seen['nodes'], seen) and not membership.queue_without_majority(name, seen)
    return None if has_majorities else 'the cluster and each queue have a majority'


def is_safe(seen: Seen) -> bool:
    """Whether all declared members are running, and have a replica of each stream, and a current one of each quorum queue."""
    return (seen['queues'] is not None and all(running(name, seen) for name in declared(seen))
            and not lacking_queue_replica(seen) and not lacking_stream_replica(seen) and not is_copying(seen))


def is_copying(seen: Seen) -> bool:
    return bool(seen['lagging']) or seen['may_lag']


def declared(seen: Seen) -> List[str]:
    return [name for name in sorted({*seen['nodes'], *seen['pods']}) if ordinal(name) < seen['declared']]


def quorum_queues(seen: Seen) -> List[Queue]:
    return [queue for queue in seen['queues'] or [] if queue['type'] == 'quorum']


def streams(seen: Seen) -> List[Queue]:
    return [queue for queue in seen['queues'] or [] if queue['type'] == 'stream']


def lacking_stream_replica(seen: Seen) -> List[str]:
    """Returns the declared members that lack a replica of a stream."""
    return [name for name in declared(seen) if any(name not in queue['members'] for queue in streams(seen))]


def lacking_queue_replica(seen: Seen) -> List[str]:
    """Returns the declared members that lack a replica of a quorum queue."""
    return [name for name in declared(seen) if any(name not in queue['members'] for queue in quorum_queues(seen))]


def has_replicas(name: str, seen: Seen) -> bool:
    return any(name in queue['members'] for queue in quorum_queues(seen))


def unreplicated_queues(name: str, seen: Seen) -> List[str]:
    """Returns the queues whose messages are only on this member. A queue without statistics can have messages."""
    return ['%s in %s' % (queue['name'], queue['vhost']) for queue in seen['queues'] or []
            if queue['members'] == [name] and queue['messages'] != 0]


def set_links(seen: Seen) -> Optional[Step]:
    return ('link', seen['links']['wrong']) if seen['links']['wrong'] else None


def remove(seen: Seen) -> Optional[Step]:
    """Returns the step that deletes the first removed definition that isn't in use."""
    free = [{'what': one['what'], 'paths': one['delete']} for one in seen['removals'] if one['held'] is None]
    return ('remove', free[0]) if free else None


def waiting(seen: Seen) -> Optional[Step]:
    """Reports why a node can't be forgotten and links can't be created, together with the removed definitions that are in use."""
    reasons = [forget_blocker(seen), *seen['links']['waits']]
    return ('wait', '; '.join(filter(None, [*reasons, in_use(seen)]))) if any(reasons) else None


def in_use(seen: Seen) -> str:
    """Returns why removed definitions can't be deleted yet."""
    return '; '.join(filter(None, (removal['held'] for removal in seen['removals'])))


def replicate(seen: Seen) -> Optional[Step]:
    """The server adds replicas to new members too, but only within minutes. Until then, fewer members confirm each message."""
    queues, of_streams = lacking_queue_replica(seen), lacking_stream_replica(seen)
    if queues:
        return grow(queues[0], seen)
    return ('wait', '%s has no replica of each stream yet' % of_streams[0]) if of_streams else None


def disconnected(seen: Seen) -> Optional[Step]:
    """A member that is cut off from the others still responds and is ready, but its queues may lack their majority."""
    names = [name for name in declared(seen) if name in seen['nodes'] and not running(name, seen)]
    message = '%s responds, but isn\'t connected to the other members: check the network between them'
    return ('wait', message % names[0]) if names else None


def lagging(seen: Seen) -> Optional[Step]:
    message = '%s is still copying %s: replace no other volume until it has finished'
    return ('wait', message % min(seen['lagging'].items())) if seen['lagging'] else None


def grow(name: str, seen: Seen) -> Step:
    """Only its leader adds a replica to a queue, and the request succeeds without one, or for a member of another cluster."""
    is_futile = seen['lacks_leader'] or name not in seen['nodes']
    return ('wait', '%s has no replica of each quorum queue yet' % name) if is_futile else ('grow', name)


def enable(seen: Seen) -> Optional[Step]:
    """Enables the feature flags of a new release series once all members run it. Older members can't start after that."""
    names = features_to_enable(seen['features'])
    if not names or not all(node['running'] for node in seen['nodes'].values()):
        return None
    versions = sorted({str(version) for version in seen['versions'].values()})
    if len(versions) > 1:
        return 'wait', 'members run %s: feature flags are enabled when all run the same version' % ' and '.join(versions)
    return 'enable', names


def features_to_enable(features: List[Feature]) -> List[str]:
    """Returns the disabled feature flags that all members support, except experimental ones."""
    return sorted(feature['name'] for feature in features if feature['state'] == 'disabled' and feature['stability'] in ('stable', 'required'))
