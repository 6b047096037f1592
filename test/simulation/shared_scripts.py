"""The scripted faults that run with every engine, and the mutations of the shared programs that they convict."""
from simulation.loader import Mutation
from simulation.script import Script, Stage, Waits

DELETING = {'whenScaled': 'Delete'}


def scale_down_to_a_stopped_member(stage: Stage) -> Waits:
    """The hold of the removed members ends before the remaining member is back."""
    stage.stop(0, 800)
    yield 60
    stage.apply(members=1)
    yield 800


def scale_down_deletes_claims(stage: Stage) -> Waits:
    yield 15
    stage.apply(members=1)
    yield stage.is_healthy
    yield 60
    stage.expect(list(stage.cluster.volumes) == [stage.member(0)], 'the claims of the removed members remain')


def scale_down_keeps_claims(stage: Stage) -> Waits:
    stage.apply(members=1)
    yield stage.is_healthy
    yield 60
    stage.expect(len(stage.cluster.volumes) == 3, 'a claim was deleted')
    stage.expect(not stage.why(), stage.why())


SCRIPTS = [
    Script(scale_down_to_a_stopped_member, DELETING, manual=('scale up',), seeds=2),
    Script(scale_down_deletes_claims, DELETING, seeds=2),
    Script(scale_down_keeps_claims, seeds=1),
]
MUTATIONS = [
    Mutation('a claim is deleted with its pod', 'order.py', '    yield restore_secret(seen, KNOWN)\n',
             "    yield None if unsettled(want, seen) else delete_claim(Engine(''), want, seen)\n",
             script='scale_down_to_a_stopped_member'),
    Mutation('the claims of removed members are never deleted', 'order.py', '    yield delete_claim(engine, want, seen)\n', '',
             script='scale_down_deletes_claims', invariant='expectation'),
    Mutation('claims are deleted without whenScaled', 'removed_claims.py', "self.pods.annotation(WHEN_SCALED) != 'Delete' or ", '',
             script='scale_down_keeps_claims', invariant='expectation'),
]
