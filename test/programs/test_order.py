import unittest
from unittest import mock

from cdk8s_patterns.engine import hooks
from cdk8s_patterns.engine.controller import order
from cdk8s_patterns.postgresql.controller import engine
from postgresql import situations
from postgresql.situations import pod

QUOTA = 'exceeded quota: team'


class SampleEngine(hooks.Engine):
    """An engine whose hooks return the observed values."""

    def available(self, seen):
        return seen['leader'] is not None

    def healthy(self, member):
        return member is not None and member['state'] == 'well'

    def diagnose(self, name, seen):
        return '%s is %s' % (name, seen['members'][name]['state'])

    def heal(self, want, seen):
        return seen.get('heal', ('wait', 'there is no primary'))

    def record_state(self, want, seen):
        return seen.get('record_state')

    def switchover(self, want, seen):
        return seen.get('switchover')

    def reconcile(self, want, seen):
        return seen.get('reconcile')

    def can_provision(self, seen):
        return seen.get('confirmed', True)

    def reinitialize(self, want, seen):
        return seen.get('reinitialize')

    def finish(self, want, seen):
        return seen.get('finish')


def member(state='well', empty=False, role='follower'):
    return {'state': state, 'empty': empty, 'role': role}


class Sample:
    """An engine and the status of a member in each state, for the tables below."""

    def __init__(self, engine, leader, follower, ill, empty, has_leader=True):
        self.engine, self.leader, self.follower, self.ill, self.empty, self.has_leader = engine, leader, follower, ill, empty, has_leader

    def seen(self, leader=0, members=3, outdated=(), ill=(), absent=(), empty=(), **changes):
        """Members, of which only those with the given ordinals have a problem."""
        states = {i: None if i in absent else self.empty if i in empty else self.ill if i in ill else self.leader if i == leader else self.follower
                  for i in range(members)}
        pods = {i: pod(i in outdated, i not in (*ill, *empty)) for i in range(members) if i not in absent}
        return situations.seen(pods, states, **changes)

    def decide(self, found, declared=None):
        return order.decide(self.engine, declared or situations.want(), found)


SAMPLES = {
    'minimal engine': Sample(SampleEngine('ns'), member(role='leader'), member(), member('ill'), member('empty', True)),
    'PostgreSQL': Sample(engine.Engine('ns'), situations.LEADER, situations.REPLICA, situations.STARTING, situations.EMPTY),
    'engine with default hooks': Sample(hooks.Engine('ns'), member(), member(), None, member(empty=True), has_leader=False),
}


def stop(found, number, **changes):
    found['pods']['orders-%d' % number].update(leaving=True, **changes)
    return found


def unschedulable(found, number):
    """A member that can't be scheduled, because one with a newer claim runs on the node of its volume."""
    claims = {i: {'bound': True, 'created': '2026-01-0%dT00:00:00Z' % (9 - i), 'node': 'node-1'} for i in range(3)}
    for i in range(3):
        found['pods']['orders-%d' % i].update(node='node-%d' % i, claim=claims[i])
    found['pods']['orders-%d' % number] = pod(ready=False, node=None, unschedulable='0/3 nodes', pending=True, claim=claims[number])
    found['members']['orders-%d' % number] = None
    return found


WAIT = ('wait', mock.ANY)
DONE = ('done', None)
GONE = {'orders-system': ('lost', None), 'orders-db-a': ('renewable', None), 'orders-db-b': ('known', None)}


UNFIT = {**situations.want(), 'unfit': ['one is empty', 'one is short']}


def gone(*kinds):
    return {name: what for name, what in GONE.items() if what[0] in kinds}


# for every engine: the observed state, the step, what is declared (by default three members)
COMMON = {
    'all is as declared': (lambda of: of.seen(), DONE),
    'a single member is as declared': (lambda of: of.seen(members=1), DONE, situations.want(1)),
    'the StatefulSet controller has not observed the latest change yet': (
        lambda of: of.seen(settled=False, outdated=[2]), ('wait', 'the StatefulSet controller hasn\'t observed the latest generation yet')),
    'a pod is missing': (lambda of: of.seen(absent=[2], outdated=[1]), ('wait', 'orders-2 has no pod yet')),
    'a pod is rejected': (
        lambda of: of.seen(absent=[2], refused={'orders-2': QUOTA}), ('wait', 'orders-2 has no pod, because the API server rejects it (%s)' % QUOTA)),
    'a pod is terminating': (lambda of: stop(of.seen(outdated=[0, 1, 2]), 2), ('wait', 'orders-2 is terminating')),
    'a finalizer keeps a terminating pod': (
        lambda of: stop(of.seen(), 2, finalizers=['a', 'b']), ('wait', 'orders-2 is terminating and blocked by the finalizer a and b')),
    'a scale-down reports the pods of the remaining members': (
        lambda of: stop(of.seen(members=5), 2),
        ('wait', 'scaling down, these members stop when they are no longer needed: orders-3, orders-4; orders-2 is terminating')),
    'removed pods are still terminating': (
        lambda of: of.seen(members=5, outdated=[4]),
        ('wait', 'scaling down, these members stop when they are no longer needed: orders-3, orders-4')),

    'a deleted Secret with known passwords is restored first': (
        lambda of: of.seen(gone=gone('lost', 'renewable', 'known'), settled=False), ('restore_secret', 'orders-db-b')),
    'a deleted Secret with unknown passwords blocks the next steps': (lambda of: of.seen(gone=gone('lost', 'renewable'), outdated=[2]), WAIT),
    'a deleted Secret that can get new passwords waits for no pod': (
        lambda of: of.seen(gone=gone('renewable'), settled=False, provisioned=None), ('restore_secret', 'orders-db-a')),
    'a Secret that cannot be restored does not block other steps': (
        lambda of: of.seen(gone={'orders-system': ('refused', QUOTA)}, outdated=[2]), ('evict', 'orders-2')),
    'a Secret that cannot be restored is reported when everything else is done': (
        lambda of: of.seen(gone={'orders-system': ('refused', QUOTA)}),
        ('wait', 'the Secret orders-system is missing, and can\'t be restored: ' + QUOTA)),
    'problems with Secrets are reported when everything else is done': (
        lambda of: of.seen(), ('wait', 'one is empty; one is short'), UNFIT),
    'problems with Secrets do not block other steps': (lambda of: of.seen(outdated=[2]), ('evict', 'orders-2'), UNFIT),

    'provisioning waits for no pod': (lambda of: of.seen(provisioned=None, outdated=[1, 2], settled=False), ('provision', 'abc')),
    'an outdated unready pod is evicted before ready ones': (lambda of: of.seen(outdated=[1, 2], ill=[1]), ('evict', 'orders-1')),
    'an unready pod of the current revision pauses the rollout': (lambda of: of.seen(outdated=[1], ill=[2]), WAIT),
    'the highest ordinal is evicted first': (lambda of: of.seen(outdated=[1, 2]), ('evict', 'orders-2')),
    'ordinals are compared as numbers': (
        lambda of: of.seen(members=11, outdated=[9, 10]), ('evict', 'orders-10'), situations.want(11)),
    'a member without data frees the node of a volume that cannot move': (
        lambda of: unschedulable(of.seen(empty=[1]), 2), ('free_node', 'orders-1')),
}

# for engines with a leader
WITH_LEADER = {
    'the leader is evicted last whatever its ordinal': (lambda of: of.seen(leader=2, outdated=[0, 2]), ('evict', 'orders-0')),
    'the leader is evicted when it is the only outdated pod': (lambda of: of.seen(leader=2, outdated=[2]), ('evict', 'orders-2')),
    'an unready leader pauses the rollout': (
        lambda of: {**of.seen(outdated=[0, 2]), 'pods': {'orders-0': pod(True, False), 'orders-1': pod(), 'orders-2': pod(True)}}, WAIT),
    'a removed leader is waited for': (
        lambda of: of.seen(leader=3, members=5),
        ('wait', 'orders-3 is the primary and is being removed: it switches over as soon as orders-0 or orders-1 or orders-2 follows it')),
    'a removed leader has no successor that can start': (
        lambda of: stop(stop(stop(of.seen(leader=3, members=5), 0), 1), 2),
        ('wait', 'orders-3 is the primary and is being removed: it switches over as soon as orders-0 or orders-1 or orders-2 follows it; '
                 'orders-0 is terminating; orders-1 is terminating; orders-2 is terminating: if that lasts, scale up again')),
    'without a leader, an outdated unready pod is evicted': (
        lambda of: of.seen(leader=None, outdated=[1], ill=[1]), ('evict', 'orders-1')),
    'without a leader, no pod is evicted while another is terminating': (lambda of: stop(of.seen(leader=None, outdated=[1], ill=[1]), 2), WAIT),
    'without a leader, everything else depends on the engine': (lambda of: of.seen(leader=None, outdated=[1], provisioned=None), WAIT),
}


class NextStep(unittest.TestCase):
    def check(self, table, sample):
        for title, (found, step, *declared) in table.items():
            with self.subTest(title):
                self.assertEqual(step, sample.decide(found(sample), *declared))

    def test_the_decision_is_the_same_for_all_engines(self):
        for name, sample in SAMPLES.items():
            with self.subTest(name):
                self.check(COMMON, sample)

    def test_the_decision_is_the_same_for_all_engines_with_a_leader(self):
        for name, sample in SAMPLES.items():
            if sample.has_leader:
                with self.subTest(name):
                    self.check(WITH_LEADER, sample)

    def test_the_decision_calls_the_hooks_of_the_engine_in_order(self):
        """All steps are due at once: which one comes first, and which one next when it is done."""
        of = SAMPLES['minimal engine']
        found = stop(of.seen(outdated=[1, 2], ill=[2], gone=gone('renewable'), provisioned=None, confirmed=False), 1)
        found.update({hook: (hook, 1) for hook in ('record_state', 'switchover', 'reconcile', 'reinitialize', 'finish')})
        one_stops, both_wait, one_waits = found['pods'], of.seen(outdated=[1, 2])['pods'], of.seen(outdated=[1])['pods']
        one_is_terminating, all_healthy = {**both_wait, 'orders-2': one_stops['orders-2']}, of.seen()['members']
        for step, done in (
                ('record_state', {'record_state': None}), ('switchover', {'switchover': None}), ('restore_secret', {'gone': {}}),
                ('reconcile', {'reconcile': None}),
                # provisioning waits while no commit would be confirmed
                ('wait', {'pods': one_is_terminating}), ('evict', {'pods': {**one_is_terminating, 'orders-2': pod(ready=False)}}),
                ('reinitialize', {'reinitialize': None}), ('wait', {'members': all_healthy, 'pods': one_waits}),
                ('evict', {'pods': of.seen()['pods']}),
                ('finish', {'finish': None}), ('done', {'confirmed': True}), ('provision', {'provisioned': 'abc'}), ('done', {})):
            self.assertEqual(step, of.decide(found)[0])
            found.update(done)

    def test_the_decision_reports_the_problem_of_a_member_as_the_engine_describes_it(self):
        of = SAMPLES['minimal engine']
        self.assertEqual(('wait', 'orders-1 is ill; orders-2 doesn\'t respond: check its log and its node'),
                         of.decide({**of.seen(ill=[1]), 'members': {'orders-0': of.leader, 'orders-1': of.ill, 'orders-2': None}}))


class ReportedProblems(unittest.TestCase):
    SAMPLE = SAMPLES['minimal engine']

    def decide(self, problems=(), provision_error=None, **state):
        return order.decide(self.SAMPLE.engine, situations.want(), self.SAMPLE.seen(**state), problems, provision_error)

    def test_a_problem_is_reported_with_every_wait(self):
        problems = [hooks.Problem('SettingRejected', 'bad')]
        self.assertEqual(('wait', 'bad'), self.decide(problems))
        self.assertEqual(('wait', 'there is no primary; bad'), self.decide(problems, leader=None))
        self.assertEqual(('evict', 'orders-2'), self.decide(problems, outdated=[2]))

    def test_a_held_rollout_keeps_healthy_pods_and_continues_to_heal(self):
        problems = [hooks.Problem('BootstrapSettingChanged', 'bad', holds_rollout=True)]
        self.assertEqual(('wait', 'the rolling update is paused; bad'), self.decide(problems, outdated=[2], finish=('finish', 1)))
        self.assertEqual(('evict', 'orders-1'), self.decide(problems, outdated=[1, 2], ill=[1]))
        self.assertEqual(('copy', 1), self.decide(problems, outdated=[2], reinitialize=('copy', 1)))

    def test_failed_provisioning_postpones_only_final_steps_that_delete(self):
        with mock.patch.object(SampleEngine, 'DELETES', {'remove': '%s'}):
            self.assertEqual(('restart', 'a'), self.decide(provision_error='failed', provisioned=None, finish=('restart', 'a')))
            self.assertEqual(('wait', 'failed'), self.decide(provision_error='failed', provisioned=None, finish=('remove', 'a')))


class GroupEngine(hooks.Engine):
    """Members that a majority keeps together, and one of which restarts the group if there is none, as in MySQL. `has`: the transactions of
    each member."""

    def available(self, seen):
        return seen['leader'] is not None

    def healthy(self, member):
        return member is not None and member['state'] == 'online'

    def diagnose(self, name, seen):
        return '%s is %s' % (name, seen['members'][name]['state'])

    def reconcile(self, want, seen):
        out = sorted(name for name, member in seen['members'].items() if member and member['state'] == 'offline')
        return ('join', out[0]) if out else None

    def heal(self, want, seen):
        members = {name: seen['members'][name] for name in want['members']}
        silent = sorted(name for name, member in members.items() if member is None)
        if silent:
            return 'wait', 'no group, and no answer from ' + ' and '.join(silent)
        survivors = sorted(name for name, member in members.items() if member['state'] == 'online')
        if survivors:
            return 'stop', survivors[0]
        if seen['bootstrapped'] and any(member['empty'] for member in members.values()):
            return 'wait', 'no group, and a volume is empty that may have held the newest rows'
        fullest = [name for name in sorted(members) if all(other['has'] <= members[name]['has'] for other in members.values())]
        return ('restart', fullest[0]) if fullest else ('wait', 'no member has what all others have')


def group_member(state='online', has='ab', role='follower'):
    return {'state': state, 'has': set(has), 'empty': not has, 'role': role}


PRIMARY, SECONDARY, OFFLINE = group_member(role='leader'), group_member(), group_member('offline')
BOOTSTRAPPED, NEW = True, False

GROUPS = {
    'all are in the group': ((PRIMARY, SECONDARY, SECONDARY), BOOTSTRAPPED, DONE),
    'one member is outside the group': ((PRIMARY, OFFLINE, SECONDARY), BOOTSTRAPPED, ('join', 'orders-1')),
    'an empty member is outside the group': ((PRIMARY, SECONDARY, group_member('offline', '')), BOOTSTRAPPED, ('join', 'orders-2')),
    'one member is recovering': ((PRIMARY, group_member('recovering'), SECONDARY), BOOTSTRAPPED, ('wait', 'orders-1 is recovering')),
    'no group, one member does not respond': ((OFFLINE, None, OFFLINE), BOOTSTRAPPED, ('wait', 'no group, and no answer from orders-1')),
    'no group, one member is still online': ((OFFLINE, SECONDARY, OFFLINE), BOOTSTRAPPED, ('stop', 'orders-1')),
    'no group, one member is the most up to date': ((OFFLINE, group_member('offline', 'abc'), OFFLINE), BOOTSTRAPPED, ('restart', 'orders-1')),
    'no group, all members have the same data': ((OFFLINE, OFFLINE, OFFLINE), BOOTSTRAPPED, ('restart', 'orders-0')),
    'no group, no member has all data': ((group_member('offline', 'abd'), group_member('offline', 'abc'), OFFLINE), BOOTSTRAPPED, WAIT),
    'not bootstrapped yet': ((group_member('offline', ''),) * 3, NEW, ('restart', 'orders-0')),
    'no group, one volume is empty': ((group_member('offline', ''), OFFLINE, OFFLINE), BOOTSTRAPPED, WAIT),
}


class NextStepOfAGroup(unittest.TestCase):
    def test_the_controller_restores_the_group_before_pods_are_evicted(self):
        for title, (members, bootstrapped, step) in GROUPS.items():
            with self.subTest(title):
                found = situations.seen({i: pod(ready=bool(one) and one['state'] == 'online') for i, one in enumerate(members)},
                                        dict(enumerate(members)), bootstrapped=bootstrapped)
                self.assertEqual(step, order.decide(GroupEngine('ns'), situations.want(), found))

    def test_the_controller_evicts_no_pod_while_a_member_is_outside_the_group(self):
        found = situations.seen({i: pod(outdated=True) for i in range(3)}, {0: PRIMARY, 1: SECONDARY, 2: OFFLINE})
        self.assertEqual(('join', 'orders-2'), order.decide(GroupEngine('ns'), situations.want(), found))


if __name__ == '__main__':
    unittest.main()
