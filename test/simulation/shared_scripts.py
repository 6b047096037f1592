"""The scripted faults that run with every engine, and the mutations of the shared programs that they convict."""
from simulation.deletions import APPROVED
from simulation.loader import Mutation
from simulation.script import Script, Stage, Waits
from simulation.statefulset import CONFIRMS

DELETING = {'whenScaled': 'Delete'}
# The controller's record of an earlier, larger cluster under that policy.
COVERED = 'cdk8s-patterns/when-scaled-members'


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


def retained_claims_outlast_a_new_policy(stage: Stage) -> Waits:
    yield from scale_down_keeps_claims(stage)
    stage.apply(**DELETING)
    yield 90
    stage.expect(len(stage.cluster.volumes) == 3, 'a retained claim was deleted')


def each_call_is_refused(stage: Stage) -> Waits:
    """One kind of the controller's calls after the other, on all members. A new controller has no results of earlier checks."""
    stage.annotate(COVERED, '5')
    stage.faults.replace_controller_at = stage.world.now
    yield 60
    calls = stage.faults.refusable_calls()
    for kind in dict.fromkeys(what for _, what in calls):
        stage.world.refused = [call for call in calls if call[1] == kind]
        stage.faults.record('refused_calls', kind)
        stage.faults.replace_controller_at = stage.world.now
        yield 45
    stage.world.refused = []


def deletions_wait_for_confirmations(stage: Stage) -> Waits:
    stage.apply(members=1)
    yield stage.is_healthy
    stage.annotate(CONFIRMS, 'true')
    stage.apply(**DELETING)
    stage.annotate(COVERED, '3')
    yield 90
    stage.annotate(APPROVED, 'delete_claim.00000000')
    yield 30
    stage.expect(len(stage.cluster.volumes) == 3, 'the confirmation of another deletion was accepted')


def member_with_data_occupies_a_node(stage: Stage) -> Waits:
    """Its claim is newer than that of the member that needs the node."""
    yield 30
    stage.fault('lost_claim', on=2)
    yield stage.is_healthy
    yield 30
    own_node = stage.pod(2).node
    stage.move(2, stage.pod(1).node)
    stage.fault('delete_pod', on=1)
    yield lambda: any(pod.unschedulable for pod in stage.cluster.pods.values())
    yield 30
    stage.move(2, own_node)


def update_with_a_terminating_claim(stage: Stage) -> Waits:
    """The claim is deleted right before the eviction."""
    yield 15
    stage.fault('new_revision')
    stage.faults.replace_controller_at = stage.world.now + 45
    yield 9
    pod = stage.pod(0)
    pod.volume.deleted = True
    yield 120
    stage.expect('the claim data-%s is Terminating' % pod.name in stage.why(), stage.why())
    # as if the user had retained the volume, and bound it again
    pod.volume.deleted = False
    stage.cluster.terminate(pod)


def scale_down_to_a_terminating_claim(stage: Stage) -> Waits:
    yield 15
    stage.pod(0).volume.deleted = True
    yield 90
    stage.expect('kubectl patch pv pvc-' in stage.why(), stage.why())
    stage.apply(members=1)
    yield stage.is_healthy
    yield 30
    stage.expect(len(stage.cluster.volumes) == 3, 'a claim was deleted')
    stage.pod(0).volume.deleted = False


SCRIPTS = [
    Script(update_with_a_terminating_claim, {'members': 1}, seeds=2),
    Script(scale_down_to_a_terminating_claim, DELETING, seeds=1),
    Script(deletions_wait_for_confirmations, manual=('confirmation',), seeds=1),
    Script(member_with_data_occupies_a_node, seeds=2),
    Script(each_call_is_refused, DELETING, seeds=1),
    Script(scale_down_to_a_stopped_member, DELETING, manual=('scale up',), seeds=2),
    Script(scale_down_deletes_claims, DELETING, seeds=2),
    Script(scale_down_keeps_claims, seeds=1),
    Script(retained_claims_outlast_a_new_policy, seeds=1),
]
MUTATIONS = [
    Mutation('an eviction relies on an earlier look at the claims', 'controller.py', 'self.deleted_claims.confirm()', 'pass',
             script='update_with_a_terminating_claim'),
    Mutation('a terminating claim counts as a copy', 'order.py', "if seen.get('deleted_claims') else", 'if False else',
             script='scale_down_to_a_terminating_claim', invariant='expectation'),
    Mutation('no step needs a confirmation', 'order.py', 'if loss is None:', 'if True:',
             script='deletions_wait_for_confirmations', invariant='confirmation'),
    Mutation('any value confirms a deletion', 'approval.py', 'annotations.get(APPROVED) == value', 'annotations.get(APPROVED)',
             script='deletions_wait_for_confirmations', invariant='confirmation'),
    Mutation('a confirmation is valid more than once', 'controller.py', 'self.pods.withdraw_approval()', 'pass',
             script='deletions_wait_for_confirmations', invariant='confirmation'),
    Mutation('a member with data is deleted for its node', 'placement.py', "bool(member['empty']) if member", 'True if member',
             script='member_with_data_occupies_a_node', invariant='deletion', guards=('free_node',)),
    Mutation('claims that cannot be read are not reported', 'controller.py', ', *self.removed_claims.problems, *self.deleted_claims.errors', '',
             script='each_call_is_refused', invariant='done'),
    Mutation('a claim is deleted with its pod', 'order.py', '    yield restore_secret(seen, KNOWN)\n',
             "    yield None if unsettled(want, seen) else delete_claim(Engine(''), want, seen)\n",
             script='scale_down_to_a_stopped_member', invariant='deletion', guards=('delete_claim',)),
    Mutation('the claims of removed members are never deleted', 'order.py', '    yield delete_claim(engine, want, seen)\n', '',
             script='scale_down_deletes_claims', invariant='expectation'),
    Mutation('whenScaled applies to earlier scale-downs', 'removed_claims.py', '[declared:covered]', '[declared:]',
             script='retained_claims_outlast_a_new_policy', invariant='expectation'),
    Mutation('claims are deleted without whenScaled', 'removed_claims.py', "self.pods.annotation(WHEN_SCALED) == 'Delete'", 'True',
             script='scale_down_keeps_claims', invariant='expectation'),
]
