"""Scripted faults of RabbitMQ."""
from typing import Any

from simulation.allowance import LAST_COPY
from simulation.script import Script, Stage, Waits
from simulation.statefulset import CONFIRMS


def queue(stage: Stage, name: str) -> Any:
    return next((one for one in stage.model.broker.queues if one.name == name), None)


def scale_down_without_controller(stage: Stage) -> Waits:
    stage.fault('controller_down')
    yield 6
    stage.apply(members=1)
    yield 300


def scale_down_during_a_restart(stage: Stage) -> Waits:
    """Both members have got the command to restart, and wait for the quorum."""
    stage.stop(1, 45)
    stage.stop(2, 45)
    stage.fault('delete_pod', on=3)
    stage.fault('delete_pod', on=4)
    yield 21
    stage.apply(members=3)
    yield lambda: len(stage.cluster.pods) == 3
    stage.expect(all(stage.cluster.volumes[stage.member(ordinal)].data.left for ordinal in (3, 4)), 'a member has stopped without leaving')


def hibernation_during_a_scale_down(stage: Stage) -> Waits:
    stage.apply(members=1)
    yield stage.world.random.choice((0, 6, 12))
    stage.fault('hibernate')
    yield 180
    stage.expect(not stage.cluster.pods, 'the members still run')


def removal_with_an_outdated_member(stage: Stage) -> Waits:
    """The first member has never heard of the queue, and for a while the controller reaches no other."""
    stage.model.clients.finish()
    stage.cut(stage.member(0), stage.member(1), stage.member(2))
    stage.apply(old='declared')
    yield lambda: queue(stage, 'old')
    stage.cut('controller', stage.member(1), stage.member(2))
    stage.apply(old='removed')
    yield 120


def late_creation_of_a_removed_queue(stage: Stage) -> Waits:
    """A request of the previous controller takes effect after the first check."""
    stage.model.clients.finish()
    stage.fault('controller_down')
    yield 12
    stage.repair()
    yield 15
    stage.model.broker.declare(stage.pod(0).server, 'old', 'quorum')


def removal_of_a_busy_queue(stage: Stage) -> Waits:
    """Its consumers keep it empty."""
    stage.model.clients.finish()
    stage.apply(old='removed')
    for _ in range(30):
        stage.expect(queue(stage, 'old'), 'a queue was deleted while it was in use')
        stage.model.clients.publish(stage.pod(0).server, queue(stage, 'old'))
        stage.model.clients.consume(queue(stage, 'old'))
        yield 3


def first_member_fails_requests(stage: Stage) -> Waits:
    stage.world.refused.append((stage.member(0), 'GET queues'))
    stage.apply(stream=True)
    yield 60
    stage.expect(queue(stage, 'log'), 'the sound members have not got the new stream')
    stage.world.refused.clear()


def empty_member_beside_an_outdated_one(stage: Stage) -> Waits:
    """Together they would be a majority."""
    group = queue(stage, 'work').group
    group.stalled.add(stage.member(1))
    yield 30
    group.copy_seconds = (60,)
    stage.fault('emptied_volume', on=2)
    yield 21
    stage.stop(0, 30)
    yield 30
    group.stalled.clear()


def empty_member_beside_removed_ones(stage: Stage) -> Waits:
    yield 15
    stage.apply(members=1)
    stage.fault('emptied_volume', on=0)


def queue_without_a_leader(stage: Stage) -> Waits:
    """The only volume with the queue is lost before new members have copied it."""
    group = queue(stage, 'work').group
    group.copy_seconds = (1000,)
    stage.apply(members=3)
    yield lambda: len(group.current().members) == 3
    stage.fault('emptied_volume', on=0)


def messages_in_a_classic_queue(stage: Stage) -> Waits:
    """One is there before the scale-down, and one arrives after the command to leave."""
    model, removed = stage.model, stage.pod(2)

    def must_leave() -> bool:
        return model.scripts.command_for(removed.server, removed.uid) == 'leave'
    model.clients.publishes = model.clients.consumes = 0
    while model.clients.declare_classic_queue() != 'replies on ' + removed.name:
        model.broker.delete(removed.server, queue(stage, 'replies'))
    model.clients.publish(removed.server, queue(stage, 'replies'))
    stage.apply(members=1)
    for _ in range(20):
        yield 3
        stage.expect(not must_leave(), 'the controller gives up a message')
    model.clients.consume(queue(stage, 'replies'))
    yield must_leave
    model.clients.publish(removed.server, queue(stage, 'replies'))
    yield 30
    model.clients.finish()


def scale_down_waits_for_a_confirmation(stage: Stage) -> Waits:
    stage.annotate(CONFIRMS, 'true')
    stage.apply(members=1)
    yield 90
    stage.expect(len(queue(stage, 'log').group.current().members) == 3, 'a replica was deleted')


def lost_node_waits_for_a_confirmation(stage: Stage) -> Waits:
    stage.annotate(CONFIRMS, 'true')
    stage.apply(members=3)
    stage.stop(3, 0)
    stage.stop(4, 0)
    yield 90
    stage.expect(len(stage.pod(0).server.metadata.members) == 5, 'a node was forgotten')


def force_deletion_before_any_command(stage: Stage) -> Waits:
    """The kubelet lets the hook finish."""
    stage.fault('controller_down')
    yield 6
    stage.apply(members=1)
    yield 6
    del stage.cluster.pods[stage.member(2)]
    yield 45


def volume_on_a_lost_node(stage: Stage) -> Waits:
    stage.cluster.spare_nodes = 3
    node = stage.pod(2).node
    assert node is not None
    stage.stop(2, 0)
    stage.cluster.down[node] = stage.world.now
    stage.fault('force_delete', on=2)
    yield 30


def volume_is_lost_in_an_interrupted_scale_down(stage: Stage) -> Waits:
    stage.apply(members=3)
    stage.stop(3, 0)
    stage.stop(4, 0)
    stage.fault('emptied_volume', on=1)
    yield 120


def restart_after_an_interrupted_scale_down(stage: Stage) -> Waits:
    stage.apply(members=1)
    for ordinal in range(3):
        stage.stop(ordinal, 0)
    yield 60


def classic_queue_on_a_stopped_member(stage: Stage) -> Waits:
    model, removed = stage.model, stage.pod(4)
    model.clients.finish()
    while model.clients.declare_classic_queue() != 'replies on ' + removed.name:
        model.broker.delete(removed.server, queue(stage, 'replies'))
    model.clients.publish(removed.server, queue(stage, 'replies'))
    stage.apply(members=3)
    stage.stop(4, 0)
    yield 3


def forgotten_member_is_added_again(stage: Stage) -> Waits:
    stage.apply(members=3)
    stage.stop(4, 0)
    yield stage.is_healthy
    stage.apply(members=5)


def forgotten_member_returns_with_another_claim(stage: Stage) -> Waits:
    """As after the restore of a snapshot."""
    yield from forgotten_member_is_added_again(stage)
    volume = stage.cluster.volumes[stage.member(4)]
    volume.uid = stage.world.api.uid()
    yield 240
    stage.expect(not volume.deleted, 'an unknown volume was deleted')


def empty_member_beside_the_last_copies(stage: Stage, loss: str = 'lost_claim') -> Waits:
    yield 15
    stage.apply(members=1)
    stage.stop(1, 0)
    stage.stop(2, 0)
    yield 6
    stage.fault(loss, on=0)
    stage.cluster.shares_nodes = True
    yield 150


def last_copies_are_recalled_for_an_empty_member(stage: Stage) -> Waits:
    yield from empty_member_beside_the_last_copies(stage, 'emptied_volume')


def force_bootstrap(stage: Stage, loss: str) -> Waits:
    """The user runs the command in the member's log."""
    yield from empty_member_beside_the_last_copies(stage, loss)
    stage.model.given_up = [stage.cluster.volumes[stage.member(ordinal)] for ordinal in (1, 2)]
    stage.world.ledger.forgive(stage.world.ledger.stored(), *ACCEPTED)
    stage.pod(0).server.is_permitted = True
    yield stage.is_healthy


def removed_members_return_beside_a_new_cluster(stage: Stage) -> Waits:
    yield from force_bootstrap(stage, 'lost_claim')
    stage.apply(members=3)


def new_cluster_beside_the_last_copies(stage: Stage, loss: str = 'lost_claim') -> Waits:
    yield from force_bootstrap(stage, loss)
    stage.faults.replace_controller_at = stage.world.now
    yield 90
    stage.expect(len(stage.cluster.volumes) == 3, 'the last copies were deleted')
    stage.expect('delete pvc data-orders-1 data-orders-2' in stage.why(), stage.why())


def new_cluster_on_an_emptied_volume(stage: Stage) -> Waits:
    yield from new_cluster_beside_the_last_copies(stage, 'emptied_volume')


def scale_down_while_a_member_copies(stage: Stage) -> Waits:
    yield 15
    group = queue(stage, 'work').group
    group.copy_seconds = (150,)
    stage.fault('emptied_volume', on=0)
    yield lambda: stage.pod(0).ready
    stage.apply(members=3)
    yield 90
    stage.expect(len(group.current().members) == 5, 'a replica was deleted while another one was empty')
    stage.expect('is still copying' in stage.why(), stage.why())


def quick_changes_of_members(stage: Stage) -> Waits:
    yield 15
    stage.apply(members=1)
    yield lambda: 'step shrink' in stage.world.counted
    for members in (5, 3, 1):
        yield stage.world.random.choice((0, 3, 6, 9, 15, 21))
        stage.apply(members=members)
    yield 60
    stage.expect('has stopped' not in stage.why() or 'scale up again' in stage.why(), stage.why())


def both_voters_lose_their_volumes(stage: Stage) -> Waits:
    """As after quick changes of `members`. The only other replica has the messages, but isn't promoted yet."""
    yield 60
    group, names = queue(stage, 'work').group, [stage.member(ordinal) for ordinal in range(5)]
    for name in names[3:]:
        stage.model.broker.delete_replicas(stage.pod(0).server, name, 'quorum')
    group.commit(names[0], lambda last: last._replace(voters=frozenset(names[:2])))
    for ordinal in (0, 1):
        stage.fault('emptied_volume', on=ordinal)
    yield 60


def queue_loses_its_leader_in_a_scale_down(stage: Stage) -> Waits:
    group = queue(stage, 'work').group
    group.copy_seconds = (1000,)
    stage.apply(members=3)
    yield lambda: len(group.current().members) == 3
    stage.apply(members=1)
    yield lambda: stage.model.broker.is_drained(stage.pod(0).server, stage.member(2))
    stage.fault('emptied_volume', on=0)
    yield 150
    stage.expect('rabbitmqctl delete_queue' in stage.why(), stage.why())


def all_data_is_lost_while_a_member_joins(stage: Stage) -> Waits:
    stage.fault('emptied_volume', on=1)
    yield lambda: stage.pod(1).volume.data and stage.pod(1).volume.data.seed
    for ordinal in (0, 2):
        stage.fault('emptied_volume', on=ordinal)
    yield 150
    stage.expect('while orders-1 may have data' in stage.why(), stage.why())


def recalled_members_find_no_node(stage: Stage) -> Waits:
    yield 15
    stage.apply(members=1)
    for ordinal in (1, 2):
        stage.stop(ordinal, 0)
        stage.pod(ordinal).volume.node = stage.pod(0).node


ACCEPTED = ('the user accepts a loss',)
SCALE_UP = ('scale up',)
SCRIPTS = [
    Script(all_data_is_lost_while_a_member_joins, manual=('replacement of a claim',), allowances=(LAST_COPY.name,),
           seeds=2),
    Script(both_voters_lose_their_volumes, {'members': 5, 'old': 'removed'}, manual=('force-join',),
           allowances=ACCEPTED, seeds=2),
    Script(queue_loses_its_leader_in_a_scale_down, {'members': 1}, manual=('delete_queue',),
           allowances=(LAST_COPY.name, *ACCEPTED), seeds=2),
    Script(empty_member_beside_the_last_copies, {'whenScaled': 'Delete'}, manual=SCALE_UP, seeds=2),
    Script(last_copies_are_recalled_for_an_empty_member, {'whenScaled': 'Delete'}, seeds=2, recalls=True),
    *(Script(play, {'whenScaled': 'Delete'}, manual=(*SCALE_UP, 'replacement of a claim'), allowances=ACCEPTED, seeds=1)
      for play in (new_cluster_beside_the_last_copies, new_cluster_on_an_emptied_volume)),
    Script(scale_down_while_a_member_copies, {'members': 5}, seeds=2),
    Script(recalled_members_find_no_node, manual=('sharing of a node',), seeds=1, recalls=True),
    Script(quick_changes_of_members, manual=SCALE_UP, recalls=True),
    Script(scale_down_without_controller, {'whenScaled': 'Delete'}),
    Script(scale_down_during_a_restart, {'members': 5}),
    Script(hibernation_during_a_scale_down, {'stream': True}),
    Script(removal_with_an_outdated_member, {'old': 'removed'}),
    Script(late_creation_of_a_removed_queue, {'old': 'removed'}),
    Script(removal_of_a_busy_queue),
    Script(first_member_fails_requests),
    Script(empty_member_beside_an_outdated_one),
    Script(empty_member_beside_removed_ones),
    Script(queue_without_a_leader, {'members': 1}, manual=('delete_queue',), allowances=(LAST_COPY.name, 'the user accepts a loss')),
    Script(scale_down_waits_for_a_confirmation, {'stream': True}, manual=('confirmation',)),
    Script(lost_node_waits_for_a_confirmation, {'members': 5}, manual=('confirmation',)),
    Script(messages_in_a_classic_queue),
    Script(force_deletion_before_any_command),
    Script(volume_on_a_lost_node, manual=('replacement of a claim',)),
    Script(volume_is_lost_in_an_interrupted_scale_down, {'members': 5}, manual=SCALE_UP),
    Script(restart_after_an_interrupted_scale_down, manual=SCALE_UP),
    Script(classic_queue_on_a_stopped_member, {'members': 5}, seeds=2, recalls=True),
    Script(removed_members_return_beside_a_new_cluster, manual=('replacement of a claim',), seeds=2, allowances=ACCEPTED),
    Script(forgotten_member_is_added_again, {'members': 5}, seeds=2),
    Script(forgotten_member_returns_with_another_claim, {'members': 5}, manual=('replacement of a claim',), seeds=1),
]
