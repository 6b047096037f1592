"""Scripted faults of PostgreSQL."""
from typing import Any

from simulation.scaling_scripts import added_member_takes_a_node
from simulation.script import Script, Stage, Waits

# Longer than the leader lock, and than a failover by the controller.
OUTAGE_SECONDS = 120
# Far below the hold of a removed member.
REPAIR_SECONDS = 120
BULK_BYTES = 4 << 20


def primary(stage: Stage) -> Any:
    return stage.model.patroni(stage.model.primary())


def replicas(stage: Stage) -> list:
    return [pod.server for name, pod in sorted(stage.cluster.running.items()) if name != stage.model.primary()]


def kill(stage: Stage, *members: Any, seconds: float = OUTAGE_SECONDS) -> None:
    for member in members:
        stage.stop(int(member.name[-1]), seconds)


def settle(stage: Stage, leader: int) -> Waits:
    """Switches over to a member, and waits until all others confirm its writes."""
    stage.model.store.write('failover', member=stage.member(leader))
    yield lambda: stage.model.primary() == stage.member(leader) and stage.is_healthy()
    yield 15


def follow(replica: Any, source: Any) -> None:
    """Without waiting for the next loop of Patroni."""
    replica.server.upstream = source.name
    replica.server.receive(lag=0)


def commit(stage: Stage, confirming: Any) -> None:
    leader = primary(stage)
    leader.server.commit()
    follow(confirming, leader)
    leader.server.acknowledge()
    stage.expect(not leader.server.waiting, 'the write is not acknowledged')


def fail_over(stage: Stage, fault: str) -> Waits:
    """From the first member. It ends before the first loop of the new primary."""
    yield from settle(stage, 0)
    stage.fault(fault, on=0)
    yield lambda: stage.model.primary()
    stage.expect(stage.model.primary() != stage.member(0), 'the crashed primary has kept the lock')


def outage_just_after_a_promotion(stage: Stage) -> Waits:
    yield from fail_over(stage, 'server_crash')
    commit(stage, replicas(stage)[1])
    kill(stage, primary(stage), replicas(stage)[1])
    yield OUTAGE_SECONDS


def outage_while_the_old_primary_follows(stage: Stage) -> Waits:
    """It has the new timeline, but not the last write."""
    yield from fail_over(stage, 'server_crash')
    old, other = replicas(stage)
    old.rewind()
    old.start_server()
    follow(old, primary(stage))
    commit(stage, other)
    kill(stage, primary(stage), other)
    yield OUTAGE_SECONDS


def crash_of_the_successor_after_a_bulk_load(stage: Stage) -> Waits:
    """The old primary has the highest position, on the old timeline."""
    yield from fail_over(stage, 'unconfirmed_bulk')
    commit(stage, replicas(stage)[1])
    kill(stage, primary(stage))
    yield OUTAGE_SECONDS


def crash_between_the_record_and_the_promotion(stage: Stage) -> Waits:
    yield from settle(stage, 0)
    stage.fault('interrupted_promotion')
    stage.fault('node_down', on=0)
    yield OUTAGE_SECONDS
    stage.expect(stage.model.primary(), 'two of three members elect no primary')


def hibernation_just_after_the_bootstrap(stage: Stage) -> Waits:
    yield lambda: stage.model.primary()
    stage.fault('hibernate')
    yield lambda: not stage.cluster.pods


def hibernation_during_a_scale_down(stage: Stage) -> Waits:
    yield from settle(stage, 2)
    stage.apply(members=1)
    stage.fault('hibernate')
    yield REPAIR_SECONDS
    stage.expect(not stage.cluster.pods, 'members wait for each other')


def asynchronous_primary_is_removed(stage: Stage) -> Waits:
    """No sync state names it, and a forced failover would give up its writes."""
    yield from settle(stage, 1)
    stage.stop(0, 60)
    stage.model.store.write('failover', member=stage.member(2))
    yield 30
    kill(stage, primary(stage), *replicas(stage))
    stage.apply(members=1)


def asynchronous_primary_returns_behind_an_old_timeline(stage: Stage) -> Waits:
    yield from settle(stage, 0)
    primary(stage).server.append(BULK_BYTES)
    kill(stage, primary(stage), seconds=60)
    yield lambda: stage.model.primary()
    yield 9
    kill(stage, *replicas(stage))
    stage.cluster.stop(primary(stage).pod, clean=True, back_off=OUTAGE_SECONDS)


def last_primary_returns_behind_an_old_timeline(stage: Stage) -> Waits:
    """The old primary is still a voter, and the only other member with the new timeline loses its volume."""
    yield from settle(stage, 0)
    primary(stage).server.append(BULK_BYTES)
    kill(stage, primary(stage), seconds=60)
    yield lambda: stage.model.primary()
    [other] = [replica for replica in replicas(stage) if replica.name != stage.member(0)]
    commit(stage, other)
    stage.fault('lost_claim', on=other.name)
    stage.cluster.stop(primary(stage).pod, clean=True, back_off=OUTAGE_SECONDS)


def primary_without_its_label(stage: Stage) -> Waits:
    yield from settle(stage, 0)
    stage.cut(stage.member(0), 'api')
    stage.pod(0).labels = {key: value for key, value in stage.pod(0).labels.items() if key != 'role'}
    yield 45
    stage.expect('the label role' in stage.why(), 'the controller is done')


def fall_behind(stage: Stage, *ordinals: int) -> Waits:
    """The members miss more WAL than the others retain."""
    for ordinal in ordinals:
        stage.stop(ordinal, 30)
    yield 15
    stage.fault('removed_wal')


def scale_down_to_a_member_that_cannot_follow(stage: Stage) -> Waits:
    yield from settle(stage, 2)
    yield from fall_behind(stage, 0)
    stage.apply(members=1)
    yield REPAIR_SECONDS
    stage.expect(stage.is_healthy(), 'the primary still waits for a successor')


def reverted_scale_down_without_a_successor(stage: Stage) -> Waits:
    yield from settle(stage, 2)
    stage.pod(0).volume.data.damage = 'rejects'
    stage.stop(0, 0)
    stage.stop(1, 2 * REPAIR_SECONDS)
    stage.apply(members=1)
    yield REPAIR_SECONDS
    stage.expect('scale up again' in stage.why(), stage.why())
    stage.cut(stage.member(1), stage.member(2))
    stage.apply(members=3)
    yield REPAIR_SECONDS
    stage.expect('patronictl reinit' in stage.why(), stage.why())


def scale_down_to_a_diverged_member(stage: Stage) -> Waits:
    """With `confirmDataDeletion` it isn't rewound, and the removed primary alone is no majority."""
    yield from settle(stage, 0)
    primary(stage).server.append(BULK_BYTES)
    stage.stop(0, 90)
    yield lambda: stage.model.primary() not in (None, stage.member(0))
    stage.apply(members=1)
    stage.stop(2 if stage.model.primary() == stage.member(1) else 1, 0)
    yield 60


def member_is_removed_while_it_waits_empty(stage: Stage) -> Waits:
    yield from added_member_takes_a_node(stage)
    stage.apply(members=3)
    yield 30
    stage.expect(stage.member(3) not in stage.cluster.pods, 'the empty member holds its node')


def both_replicas_beyond_the_wal_limit(stage: Stage) -> Waits:
    yield from settle(stage, 0)
    yield from fall_behind(stage, 1, 2)


def lost_node_and_a_replica_that_cannot_follow(stage: Stage) -> Waits:
    """The pod on the lost node stays Terminating, and no write is confirmed until the other replica is copied."""
    yield from settle(stage, 0)
    yield from fall_behind(stage, 1)
    stage.fault('node_down', on=2)
    stage.fault('delete_pod', on=2)
    yield REPAIR_SECONDS
    stage.expect(primary(stage).server.confirming(), 'writes wait for the lost node')


def damaged_replica_without_a_majority(stage: Stage) -> Waits:
    """Its files may be all that is left if the primary fails too."""
    yield from settle(stage, 0)
    stage.fault('damaged_files', on=1)
    data = stage.pod(1).volume.data
    stage.stop(1, 0)
    stage.fault('node_down', on=2)
    yield 3 * REPAIR_SECONDS
    stage.expect(stage.pod(1).volume.data is data, 'its data is deleted')


def damaged_primary_and_empty_member(stage: Stage) -> Waits:
    """The empty members can't copy the primary, so only a switchover helps."""
    yield from settle(stage, 0)
    primary(stage).data.damage = 'rejects'
    stage.fault('emptied_volume', on=3)
    stage.fault('emptied_volume', on=4)


def scale_down_of_an_empty_member(stage: Stage) -> Waits:
    yield from settle(stage, 0)
    kill(stage, primary(stage), replicas(stage)[0])
    stage.fault('emptied_volume', on=2)
    yield 15
    stage.apply(members=1)
    yield 30
    stage.expect(stage.member(2) not in stage.cluster.pods, 'the empty member holds its node')


def scale_down_of_a_damaged_primary(stage: Stage) -> Waits:
    yield from settle(stage, 2)
    primary(stage).data.damage = 'rejects'
    stage.stop(0, 0)
    stage.apply(members=1)
    yield 60
    stage.expect('scale up again' in stage.why(), stage.why())
    stage.apply(members=3)


def replica_misses_a_switchover(stage: Stage) -> Waits:
    yield from settle(stage, 0)
    stage.cut(stage.member(2), 'api')
    stage.model.store.write('failover', member=stage.member(1))
    yield 90
    stage.expect('streams, but not from' in stage.why(), stage.why())


def only_a_removed_member_has_confirmed(stage: Stage) -> Waits:
    yield from settle(stage, 0)
    stage.stop(1, 45)
    stage.stop(2, 45)
    yield 30
    kill(stage, *replicas(stage))
    stage.fault('node_down', on=0)
    stage.apply(members=3)
    yield OUTAGE_SECONDS


def lost_volume_of_the_only_confirming_replica(stage: Stage) -> Waits:
    yield from settle(stage, 0)
    stage.stop(1, 60)
    yield 30
    stage.stop(2, 30)
    yield 15
    stage.fault('node_down', on=0)
    stage.fault('emptied_volume', on=2)
    yield OUTAGE_SECONDS


def statefulset_precedes_the_restored_claims(stage: Stage) -> Waits:
    stage.annotate('cdk8s-patterns/restores-snapshots', 'nightly')
    yield 120
    stage.expect(not stage.model.primary(), 'an empty database has started')
    stage.expect('apply the claims first' in stage.why(), stage.why())
    stage.annotate('cdk8s-patterns/restores-snapshots', '')


SCRIPTS = [
    Script(statefulset_precedes_the_restored_claims, from_start=True, seeds=1),
    Script(outage_just_after_a_promotion),
    Script(outage_while_the_old_primary_follows),
    Script(crash_of_the_successor_after_a_bulk_load),
    Script(crash_between_the_record_and_the_promotion),
    Script(hibernation_just_after_the_bootstrap, from_start=True),
    Script(hibernation_during_a_scale_down),
    Script(member_is_removed_while_it_waits_empty, seeds=2),
    Script(scale_down_to_a_diverged_member, {'confirmDataDeletion': True}, manual=('confirmation',), recalls=True),
    Script(asynchronous_primary_is_removed, {'durability': 'best-effort'}, manual=('scale up',)),
    Script(asynchronous_primary_returns_behind_an_old_timeline, {'durability': 'best-effort'},
           allowances=('a failover without synchronous replication',)),
    Script(last_primary_returns_behind_an_old_timeline),
    Script(primary_without_its_label),
    Script(scale_down_to_a_member_that_cannot_follow),
    Script(reverted_scale_down_without_a_successor),
    Script(both_replicas_beyond_the_wal_limit, {'durability': 'available'}),
    Script(lost_node_and_a_replica_that_cannot_follow),
    Script(damaged_replica_without_a_majority),
    Script(damaged_primary_and_empty_member, {'members': 5}),
    Script(scale_down_of_an_empty_member),
    Script(scale_down_of_a_damaged_primary),
    Script(replica_misses_a_switchover),
    Script(only_a_removed_member_has_confirmed, {'members': 5}),
    Script(lost_volume_of_the_only_confirming_replica),
]
