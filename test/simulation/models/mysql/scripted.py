"""Scripted faults of MySQL. In a new cluster, member 0 is the primary."""
from simulation.allowance import LAST_COPY
from simulation.scaling_scripts import add_member_beside
from simulation.script import Script, Stage, Waits
from simulation.world import API


def await_hibernation(stage: Stage) -> Waits:
    stage.fault('hibernate')
    yield lambda: not stage.cluster.pods


def leave_member_0_behind(stage: Stage) -> Waits:
    stage.stop(0, 60)
    yield 55


def restart_without_the_newest_members(stage: Stage) -> Waits:
    yield from leave_member_0_behind(stage)
    stage.fault('node_down', on=1)
    stage.fault('node_down', on=2)
    yield 90


def newest_volumes_are_lost(stage: Stage) -> Waits:
    yield from leave_member_0_behind(stage)
    stage.fault('lost_claim', on=1)
    stage.fault('lost_claim', on=2)


def only_removed_members_have_data(stage: Stage) -> Waits:
    stage.apply(members=1)
    yield stage.is_healthy
    stage.fault('lost_claim', on=0)


def only_removed_members_have_data_without_a_marker(stage: Stage) -> Waits:
    yield from only_removed_members_have_data(stage)
    stage.fault('deleted_marker')


def given_up_members_return(stage: Stage) -> Waits:
    """The group has used their GTIDs for other transactions by then."""
    yield from leave_member_0_behind(stage)
    stage.stop(1, 60)
    stage.stop(2, 60)
    stage.apply(members=1)
    yield lambda: 'accept-loss-of: "orders-1 orders-2"' in stage.why()
    stage.model.accept_loss('orders-1 orders-2')
    yield stage.is_healthy
    yield 120
    stage.apply(members=3)


def wrong_volumes_are_mounted(stage: Stage) -> Waits:
    for ordinal in range(3):
        stage.fault('emptied_volume', on=ordinal)
    yield 120
    stage.expect('step bootstrap' not in stage.world.counted, 'the bootstrap marker is deleted')


def old_volume_without_data_occupies_a_node(stage: Stage) -> Waits:
    """Its data may only be unreadable."""
    stage.cut(stage.member(2), stage.member(0), stage.member(1))
    stage.fault('emptied_volume', on=2)
    yield 30
    own_node = stage.pod(2).node
    stage.move(2, stage.pod(1).node)
    stage.fault('delete_pod', on=1)
    yield 150
    stage.expect('step free_node' not in stage.world.counted, 'the volume is deleted')
    stage.move(2, own_node)


def member_is_away_for_long(stage: Stage) -> Waits:
    """The others keep neither messages nor binary logs for it, so it has to clone."""
    yield 30
    stage.fault('node_down', on=2)
    yield 60
    stage.expect(len(stage.model.groups[-1].seats) == 2, 'the group still waits for the member')
    stage.fault('purged_logs')


def clone_after_another_confirmation(stage: Stage) -> Waits:
    """The controller has recorded a used confirmation, which the member doesn't read."""
    stage.annotate('cdk8s-patterns/used-approval', 'delete_claim.0123abcd')
    yield from member_is_away_for_long(stage)


def hibernation_during_a_scale_down(stage: Stage) -> Waits:
    """The remaining member has just started, and lacks writes."""
    yield from leave_member_0_behind(stage)
    stage.apply(members=1)
    yield lambda: stage.pod(0).server
    yield from await_hibernation(stage)


def crash_before_the_marker_follows_a_scale_down(stage: Stage) -> Waits:
    yield 60
    stage.cut(stage.member(0), API)
    yield 30
    stage.apply(members=1)
    yield lambda: len(stage.cluster.pods) == 1
    stage.fault('crash', on=0)


def drain_during_a_scale_down(stage: Stage) -> Waits:
    """The removed members are released, and slow to leave. The drained one returns after they have left."""
    stage.model.slow_to_leave = {stage.member(1): 30, stage.member(2): 30}
    removed = [stage.pod(1).server, stage.pod(2).server]
    stage.apply(members=1)
    yield lambda: all(one.hook and one.hook.is_done for one in removed)
    stage.model.late[stage.member(0)] = 60
    stage.fault('drain', on=0)


def scale_down_while_the_servers_start(stage: Stage) -> Waits:
    yield from leave_member_0_behind(stage)
    for ordinal in (1, 2):
        stage.model.late[stage.member(ordinal)] = 90
        stage.stop(ordinal, 0)
    yield 5
    stage.apply(members=1)
    yield 90


def scale_down_before_the_bootstrap(stage: Stage) -> Waits:
    stage.model.late[stage.member(0)] = 90
    yield lambda: len(stage.cluster.running) == 3
    stage.apply(members=1)
    yield 90


def server_is_damaged_in_a_hibernation(stage: Stage) -> Waits:
    """It removes its shutdown record, and then never responds."""
    yield from await_hibernation(stage)
    stage.model.late = {stage.member(0): 30, stage.member(1): 30}
    stage.model.damaged.add(stage.member(2))
    stage.repair()
    yield 240
    stage.expect(stage.model.primary(), 'the sound members wait for the damaged one')
    stage.model.damaged.clear()


def volume_is_lost_in_a_hibernation(stage: Stage) -> Waits:
    """The claim of the restart replaces the final GTID set, so `why` can ask about the loss until the group has started."""
    yield 30
    yield from await_hibernation(stage)
    stage.cluster.volumes[stage.member(0)].data = None
    stage.repair()
    was_final = False
    yield lambda: stage.cluster.pods
    while not stage.is_healthy():
        pod = stage.pod(0)
        stage.expect(pod.volume.data and pod.volume.data.log or not (pod.ready or pod.labels.get('role')), 'the empty member gets clients')
        marker = stage.world.api.get('configmaps', 'orders-founded')
        has_final_set = bool(marker and marker['data'].get('restarts', '').startswith('after '))
        stage.expect('accept-loss-of' not in stage.why() or was_final and not has_final_set, stage.why())
        was_final |= has_final_set
        yield 1


def primary_cannot_set_its_label(stage: Stage) -> Waits:
    stage.cut(stage.member(1), API)
    stage.cut(stage.member(2), API)
    stage.stop(0, 0)
    yield 300


def kubelet_stops_the_primary(stage: Stage) -> Waits:
    stage.fault('kubelet_stop', on=0)
    yield 3


def restart_waits_for_an_added_member_without_a_node(stage: Stage) -> Waits:
    yield 15
    add_member_beside(stage, 0)
    for ordinal in range(3):
        stage.stop(ordinal, 0)


def statefulset_precedes_the_restored_claims(stage: Stage) -> Waits:
    stage.annotate('cdk8s-patterns/restores-snapshots', 'nightly')
    yield 120
    stage.expect(not stage.model.primary(), 'an empty database has started')
    # the thread that publishes it isn't modelled
    stage.expect('apply the claims first' in stage.pod(0).server.actor.gate.reason(), 'the member gives no reason')
    stage.annotate('cdk8s-patterns/restores-snapshots', '')


def logs_are_purged_during_a_recovery(stage: Stage) -> Waits:
    """Group Replication then clones by itself."""
    def recovering() -> list:
        return [seat for seat in stage.model.groups[-1].seats if seat.state == 'RECOVERING']
    yield 15
    while 'model clone within the group' not in stage.world.counted:
        stage.expect(stage.world.now < 2000, 'no recovery has lasted long enough')
        stage.stop(2, 40)
        yield 30
        yield lambda: recovering() or stage.is_healthy()
        stage.fault('purged_logs')
        yield stage.is_healthy


def clone_before_it_joins(stage: Stage) -> Waits:
    """No client writes after the copy, so the clone has all transactions before it has ever joined."""
    yield 30
    stage.model.write = lambda: None
    yield 10
    stage.fault('purged_logs')
    stage.fault('lost_claim', on=0)
    yield lambda: any(one.name == stage.member(0) and one.data.clone_state == 'Completed' for one in stage.model.servers())
    stage.fault('deleted_marker')
    del stage.model.write


def clone_restarts_the_group_without_a_marker(stage: Stage) -> Waits:
    yield from clone_before_it_joins(stage)
    stage.stop(1, 20)
    stage.stop(2, 20)


def clone_is_the_last_copy_without_a_marker(stage: Stage) -> Waits:
    yield from clone_before_it_joins(stage)
    stage.fault('lost_claim', on=1)
    stage.fault('lost_claim', on=2)


SCRIPTS = [
    Script(clone_restarts_the_group_without_a_marker, seeds=2),
    Script(clone_is_the_last_copy_without_a_marker, seeds=2, manual=('accept a loss',)),
    Script(statefulset_precedes_the_restored_claims, from_start=True, seeds=1),
    Script(logs_are_purged_during_a_recovery, seeds=2),
    Script(restart_waits_for_an_added_member_without_a_node),
    Script(restart_without_the_newest_members),
    Script(newest_volumes_are_lost, manual=('accept a loss',), allowances=(LAST_COPY.name,)),
    Script(only_removed_members_have_data, manual=('scale up', 'accept a loss'), allowances=(LAST_COPY.name,)),
    Script(only_removed_members_have_data_without_a_marker, manual=('scale up', 'accept a loss'), allowances=(LAST_COPY.name,)),
    Script(given_up_members_return, allowances=('the user accepts a loss',)),
    Script(wrong_volumes_are_mounted, manual=('start empty',), allowances=(LAST_COPY.name,)),
    Script(old_volume_without_data_occupies_a_node),
    Script(member_is_away_for_long, {'confirmDataDeletion': True}, manual=('confirmation',)),
    Script(clone_after_another_confirmation, {'confirmDataDeletion': True}, manual=('confirmation',), seeds=1),
    Script(hibernation_during_a_scale_down),
    Script(crash_before_the_marker_follows_a_scale_down),
    Script(drain_during_a_scale_down),
    Script(scale_down_while_the_servers_start),
    Script(scale_down_before_the_bootstrap, from_start=True),
    Script(server_is_damaged_in_a_hibernation),
    Script(volume_is_lost_in_a_hibernation),
    Script(primary_cannot_set_its_label),
    Script(kubelet_stops_the_primary),
]
