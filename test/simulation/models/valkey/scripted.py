"""Scripted faults of Valkey. Each begins with member 0 as the primary."""
import copy
from typing import Any, Callable

from simulation.allowance import LAST_COPY
from simulation.script import Script, Stage, Waits
from simulation.world import API


def server(stage: Stage, ordinal: int) -> Any:
    pod = stage.cluster.running.get(stage.member(ordinal))
    return pod and pod.server.server


def kill(stage: Stage, ordinal: int, container: str, seconds: float) -> None:
    stage.pod(ordinal).server.end(container, back_off=seconds)
    stage.faults.record('killed_' + container, stage.member(ordinal))


def cut_off_first(stage: Stage, *others: str) -> None:
    stage.cut(stage.member(0), *(name for name in stage.cluster.pods if name != stage.member(0)), *others)


def snapshot_of_first(stage: Stage) -> Callable[[], None]:
    data = copy.deepcopy(stage.pod(0).volume.data)
    return lambda: stage.model.roll_back(stage.pod(0), data)


def lose_volume(stage: Stage, ordinal: int, seconds: float) -> None:
    stage.stop(ordinal, seconds)
    stage.fault('emptied_volume', on=ordinal)


def expect_kept(stage: Stage, writes: int) -> Waits:
    yield stage.is_healthy
    stage.expect(writes and not writes & ~stage.model.primary_server().writes, 'the primary lacks writes that a member had')


def sync_with_long_rewrite(stage: Stage) -> Waits:
    """Afterwards member 1 has all keys, but only in its memory."""
    yield 15
    stage.model.rewrite_seconds = 30
    lose_volume(stage, 1, 0)
    yield lambda: server(stage, 1) and server(stage, 1).rewritten_at
    stage.model.rewrite_seconds = None
    yield 5


def link_ends_before_the_rewrite(stage: Stage) -> Waits:
    yield 15
    stage.stop(2, 120)
    yield from sync_with_long_rewrite(stage)
    lose_volume(stage, 0, 60)
    writes = server(stage, 1).writes
    yield 40
    stage.stop(1, 0)
    yield from expect_kept(stage, writes)


def keys_without_a_record(stage: Stage) -> Waits:
    yield from sync_with_long_rewrite(stage)
    kill(stage, 1, 'agent', 50)
    yield 40
    kill(stage, 1, 'server', 40)
    lose_volume(stage, 0, 0)
    lose_volume(stage, 2, 0)
    yield 60


def promotion_before_the_rewrite(stage: Stage) -> Waits:
    """The new primary returns with an empty file."""
    yield from sync_with_long_rewrite(stage)
    server(stage, 1).rewritten_at += 1000
    stage.stop(2, 0)
    stage.stop(0, 0)
    yield stage.is_healthy
    stage.expect(stage.model.primary() == stage.member(1), 'another member was promoted')
    yield 20
    for ordinal in range(3):
        stage.stop(ordinal, 0)


def promotion_unknown_to_the_others(stage: Stage) -> Waits:
    """The Sentinel that promotes its own member is cut off before its announcement, and the old primary resumes."""
    yield 15
    stage.stop(0, 12)
    yield lambda: any(server(stage, one).upstream is None for one in (1, 2))
    promoted = 1 if server(stage, 1).upstream is None else 2
    stage.cut(stage.member(promoted), stage.member(0), stage.member(3 - promoted), 'api')
    stage.stop(3 - promoted, 0)
    yield 120


def damaged_last_primary(stage: Stage) -> Waits:
    yield 15
    for ordinal in range(3):
        stage.stop(ordinal, 0)
    stage.pod(0).volume.data.is_damaged = True
    yield 60
    stage.expect(stage.model.primary(), 'the sound members have no primary')
    stage.fault('lost_claim', on=0)


def late_last_primary(stage: Stage) -> Waits:
    """Its last writes have reached no replica."""
    yield 15
    cut_off_first(stage)
    yield 2
    writes = server(stage, 0).writes
    for ordinal, seconds in enumerate((40, 0, 0)):
        stage.stop(ordinal, seconds)
    stage.repair()
    yield from expect_kept(stage, writes)


def newest_replica_stays_away(stage: Stage) -> Waits:
    yield 15
    stage.stop(2, 40)
    yield 30
    stage.stop(1, 120)
    lose_volume(stage, 0, 0)
    yield 120


def only_a_cut_off_replica_remains(stage: Stage) -> Waits:
    yield 15
    stage.cut(stage.member(0), stage.member(2))
    yield 50
    kill(stage, 1, 'server', 40)
    kill(stage, 0, 'server', 40)
    yield 40


def update_beside_a_cut_off_replica(stage: Stage) -> Waits:
    yield 15
    stage.cut(stage.member(1), stage.member(0), stage.member(2))
    yield 9
    stage.fault('new_revision')
    last = stage.pod(2)
    yield 45
    stage.expect(not last.leaving, 'the only replica that acknowledges writes was evicted')


def empty_member_beside_removed_claims(stage: Stage) -> Waits:
    yield 15
    stage.apply(members=1)
    stage.stop(1, 0)
    stage.stop(2, 0)
    lose_volume(stage, 0, 10)
    yield 60


def replaced_primary_reaches_the_api(stage: Stage) -> Waits:
    yield 15
    cut_off_first(stage)
    yield lambda: 'role' not in stage.pod(0).labels
    for _ in range(30):
        yield 1
        stage.expect('role' not in stage.pod(0).labels, 'the replaced primary has the role label again')


def shrink_to_old_primary(stage: Stage) -> Waits:
    cut_off_first(stage)
    yield 30
    stage.apply(members=1)
    yield 30


def return_with_new_addresses(stage: Stage) -> Waits:
    stage.model.prunes = True
    cut_off_first(stage)
    yield 30
    stage.apply(members=1)
    stage.stop(1, 0)
    stage.stop(2, 0)
    yield 3
    stage.repair()
    stage.cut(stage.member(0), API)
    stage.apply(members=3)
    yield 90


def shrink_to_cut_replica(stage: Stage) -> Waits:
    stage.stop(0, 0)
    yield 1
    yield stage.is_healthy
    cut_off_first(stage)
    stage.apply(members=1)
    yield 60


def cut_after_shrink(stage: Stage) -> Waits:
    yield 10
    stage.apply(members=3)
    yield lambda: stage.pod(0).server.agent.status()['members'] == 3
    cut_off_first(stage)
    yield 60


def grow_without_agent(stage: Stage) -> Waits:
    kill(stage, 0, 'agent', 40)
    stage.apply(members=3)
    yield 15
    cut_off_first(stage)
    yield 60


def grow_around_cut_primary(stage: Stage) -> Waits:
    cut_off_first(stage, API)
    yield 1
    stage.apply(members=5)
    yield 60


def rollback_without_agent(stage: Stage) -> Waits:
    yield 15
    kill(stage, 0, 'agent', 40)
    restore = snapshot_of_first(stage)
    yield 30
    stage.stop(1, 0)
    stage.stop(2, 0)
    restore()


def rollback_with_stale_replica(stage: Stage) -> Waits:
    yield 15
    stage.stop(1, 40)
    restore = snapshot_of_first(stage)
    yield 30
    stage.stop(2, 0)
    restore()
    yield 5
    stage.stop(2, 40)


def primary_is_cut_off_twice(stage: Stage) -> Waits:
    """The network returns for a second, while the other replica still follows the old primary."""
    yield 15
    cut_off_first(stage, API)
    yield lambda: any(server(stage, ordinal).upstream is None for ordinal in (1, 2))
    stage.faults.repair(float('inf'))
    yield 1
    cut_off_first(stage)
    yield 30


def hibernation_while_the_primary_is_removed(stage: Stage) -> Waits:
    stage.fault('drain', on=0)
    yield stage.is_healthy
    yield 15
    stage.apply(members=1)
    yield 1
    stage.fault('hibernate')
    yield lambda: not stage.cluster.pods


SCALE_UP = ('scale up',)
SCRIPTS = [
    Script(primary_is_cut_off_twice, seeds=20),
    Script(promotion_unknown_to_the_others),
    Script(hibernation_while_the_primary_is_removed),
    Script(link_ends_before_the_rewrite, allowances=(LAST_COPY.name,)),
    Script(keys_without_a_record),
    Script(promotion_before_the_rewrite),
    Script(damaged_last_primary),
    Script(late_last_primary),
    Script(newest_replica_stays_away),
    Script(only_a_cut_off_replica_remains),
    Script(update_beside_a_cut_off_replica),
    Script(empty_member_beside_removed_claims, manual=SCALE_UP),
    Script(replaced_primary_reaches_the_api),
    Script(shrink_to_old_primary, manual=SCALE_UP),
    Script(return_with_new_addresses),
    Script(shrink_to_cut_replica, manual=SCALE_UP),
    Script(cut_after_shrink, {'members': 5}, seeds=10),
    Script(grow_without_agent, {'members': 1}),
    Script(grow_around_cut_primary),
    Script(rollback_without_agent),
    Script(rollback_with_stale_replica),
]
