"""The scripted faults of all engines in which the controller recalls removed members or moves added ones, with their mutations."""
from simulation.api_server import timestamp
from simulation.loader import Mutation
from simulation.script import Script, Stage, Waits
from simulation.statefulset import Volume

# Several times what the controller waits before it scales.
LONG_SECONDS = 150


def strand(stage: Stage) -> Waits:
    """The removed members stop before the remaining one has the last writes."""
    yield 15
    stage.stop(0, 75)
    yield 60
    stage.apply(members=1)
    stage.stop(1, 0)
    stage.stop(2, 0)


def await_recall(stage: Stage) -> Waits:
    yield from strand(stage)
    yield lambda: stage.cluster.replicas == 3


def removed_members_have_the_last_writes(stage: Stage) -> Waits:
    # only Valkey has Services for its members
    stage.model.prunes = True
    yield from strand(stage)


def controller_is_replaced_during_a_recall(stage: Stage) -> Waits:
    yield from await_recall(stage)
    stage.fault('controller_down')
    yield 30


def self_heal_reverts_a_recall(stage: Stage) -> Waits:
    yield from await_recall(stage)
    stage.cluster.apply(stage.world.variant)
    yield 30
    stage.expect('pause the self-heal' in stage.why(), stage.why())


def apply_declares_the_recalled_members(stage: Stage) -> Waits:
    """The previous controller runs on, as if the change of its Deployment were rejected."""
    yield from await_recall(stage)
    stage.apply(members=3)
    stage.faults.replace_controller_at = stage.world.now + LONG_SECONDS
    yield LONG_SECONDS


def kubectl_scale_stops_all_members(stage: Stage) -> Waits:
    yield from strand(stage)
    stage.cluster.scale(0)
    for _ in range(LONG_SECONDS // 3):
        yield 3
        stage.expect(stage.cluster.replicas == 0, 'the controller has overruled kubectl scale')
    stage.cluster.scale(1)


def outage_after_a_finished_scale_down(stage: Stage) -> Waits:
    yield 15
    stage.apply(members=1)
    yield stage.is_healthy
    yield 60
    stage.stop(0, LONG_SECONDS)
    yield LONG_SECONDS
    stage.expect(stage.cluster.replicas == 1, 'members with outdated data were started')


def add_member_beside(stage: Stage, ordinal: int) -> None:
    """Scales up. The volume of the first added member is on the node of this member."""
    stage.cluster.volumes[stage.member(3)] = Volume(stage.world.api.uid(), timestamp(), stage.pod(ordinal).node)
    stage.apply(members=5)


def replica(stage: Stage) -> int:
    return 2 if stage.model.primary() == stage.member(1) else 1


def added_member_takes_a_node(stage: Stage) -> Waits:
    yield 15
    stage.fault('controller_down')
    owner = replica(stage)
    add_member_beside(stage, owner)
    yield 3
    while stage.pod(3).node is None:
        stage.stop(owner, 0)
        stage.fault('delete_pod', on=owner)
        yield 6
    yield 40


def added_member_loses_a_node(stage: Stage) -> Waits:
    """Its volume is kept while another member is down."""
    yield 15
    stage.stop(replica(stage), LONG_SECONDS)
    add_member_beside(stage, 0)
    volume = stage.cluster.volumes[stage.member(3)]
    yield LONG_SECONDS
    stage.expect(not volume.deleted, 'a volume was deleted while a member was down')


def established_member_loses_a_node(stage: Stage) -> Waits:
    yield 15
    stage.apply(members=5)
    yield stage.is_healthy
    yield 30
    volume, node = stage.pod(3).volume, stage.pod(3).node
    volume.node = stage.pod(0).node
    stage.fault('delete_pod', on=3)
    yield LONG_SECONDS
    stage.expect(not volume.deleted, 'the volume of a finished scale-up was deleted')
    volume.node = node


SCRIPTS = [
    Script(removed_members_have_the_last_writes, {'whenScaled': 'Delete'}, seeds=3, recalls=True),
    Script(controller_is_replaced_during_a_recall, seeds=1, recalls=True),
    Script(self_heal_reverts_a_recall, seeds=1, recalls=True),
    Script(apply_declares_the_recalled_members, seeds=1, recalls=True),
    Script(kubectl_scale_stops_all_members, seeds=1, recalls=True),
    Script(outage_after_a_finished_scale_down, seeds=1, recalls=True),
    Script(added_member_takes_a_node, seeds=2),
    Script(added_member_loses_a_node, seeds=1),
    Script(established_member_loses_a_node, seeds=1),
]
MUTATIONS = [
    Mutation('removed members are never recalled', 'recall.py', 'self.with_data(want) if reason else []', '[]',
             script='removed_members_have_the_last_writes', invariant='manual step'),
    Mutation('a recall has no record', 'recall.py', 'record(self.pods.statefulset, members, needed)', 'None',
             script='controller_is_replaced_during_a_recall'),
    Mutation('a reverted recall is not reported', 'recall.py', "if self.was_reverted else ''", "if False else ''",
             script='self_heal_reverts_a_recall', invariant='expectation'),
    Mutation('the record of a recall outlasts an apply', 'recall_record.py', '.get(reports.DECLARED)', ".get('')",
             script='apply_declares_the_recalled_members', invariant='scale'),
    Mutation('a recall overrules kubectl scale', 'recall.py', 'replicas == declared', 'bool(declared)',
             script='kubectl_scale_stops_all_members', invariant='expectation'),
    Mutation('the members of a finished scale-down are recalled', 'recall.py', ':most or None]', ':]',
             script='outage_after_a_finished_scale_down', invariant='expectation'),
    Mutation('an added member without a node is never moved', 'order.py', '    yield move_added(want, seen, engine.healthy)\n', '',
             script='added_member_loses_a_node', invariant='manual step'),
    Mutation('an added member is moved while another one is down', 'placement.py', ' if is_replicated(name, want, seen, healthy)]',
             ']', script='added_member_loses_a_node', invariant='expectation', guards=('move_added',)),
    Mutation('an established member is moved like an added one', 'recall.py', "want['members'][finished:]", "want['members']",
             script='established_member_loses_a_node', invariant='expectation', guards=('move_added',)),
]
