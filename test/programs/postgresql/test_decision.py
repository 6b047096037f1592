import copy
import unittest
from unittest import mock

from cdk8s_patterns.engine.scale_down import ordinal
from cdk8s_patterns.postgresql import patroni_state
from cdk8s_patterns.postgresql.controller import dynamic_config
from postgresql.situations import CONFIG, EMPTY, LEADER, REPLICA, STARTING, cluster, decide, pod, seen, want


def silent(outdated=(), broken=(0, 1, 2), members=3, **changes):
    """A cluster where no Patroni responds."""
    return seen({i: pod(i in outdated, i not in broken) for i in range(members)}, dict.fromkeys(range(members)), **changes)


def leaderless(outdated=(), broken=(), states=(REPLICA, REPLICA, REPLICA)):
    """A cluster where Patroni responds and no member is the primary."""
    return seen({i: pod(i in outdated, i not in broken) for i in range(3)}, dict(enumerate(states)))


def with_member(number, member, **options):
    found = cluster(**options)
    found['members']['orders-%d' % number] = member
    return found


def leaving(number, finalizers=(), **options):
    found = cluster(**options)
    found['pods']['orders-%d' % number].update(leaving=True, finalizers=list(finalizers))
    return found


def stuck(number):
    found = with_member(number, None)
    found['pods']['orders-%d' % number] = pod(ready=False, stuck='ErrImagePull: no such image')
    return found


def unschedulable(number):
    found = with_member(number, None)
    found['pods']['orders-%d' % number] = pod(ready=False, node=None, unschedulable='0/3 nodes are available: 3 Insufficient memory.')
    return found


def pending(*numbers, **options):
    found = copy.deepcopy(cluster(**options))
    for i in numbers:
        found['members']['orders-%d' % i]['pending_restart'] = True
    return found


def lagging(number, **options):
    found = cluster(**options)
    found['pods']['orders-%d' % number]['ready'] = False
    return found


def receivers(*numbers):
    return 'configure', {'cdk8s_patterns': {'receivers': ['orders-%d' % i for i in numbers]}}


def configured(**parameters):
    """The declared settings, with other parameters."""
    return {**CONFIG, 'postgresql': {'use_slots': True, 'parameters': {**CONFIG['postgresql']['parameters'], **parameters}}}


def patch(**parameters):
    return 'configure', {'postgresql': {'parameters': parameters}}


def unready(number):
    return 'wait', 'orders-%d is running but not ready: it lags behind, or its readiness probe is blocked' % number


def no_primary(reason):
    return 'wait', 'no primary: ' + reason


QUOTA_EXCEEDED = 'pods "orders-2" is forbidden: exceeded quota: team, requested: memory=1Gi'
BLOCKS_2 = ('wait', 'orders-2 blocks the rollout: damaged; revert the change, or, if its data is damaged, replace its volume: '
                    'kubectl --namespace shop delete pvc/data-orders-2 pod/orders-2 --wait=false')
NO_LEADER = no_primary('the last primary is unknown, and may have acknowledged writes alone, as durability allows: all members have to run')
MAY_LEAD = no_primary('another member may still hold the leader lock, according to orders-0: it expires within 20 s')
PAUSED = ('wait', 'Patroni is paused, and no pod is replaced meanwhile: patronictl resume')
BEHIND = 'orders-%d doesn\'t stream from the primary (starting): see its log'
BEHIND_2 = ('wait', BEHIND % 2)
BEHIND_1_2 = ('wait', '%s; %s' % (BEHIND % 1, BEHIND % 2))
UNKNOWN = ('wait', 'the Secret orders-system is missing, and only the running members have its passwords: '
                   'no pod can start until you restore it from a member')
LOST = 'could not open file "global/pg_filenode.map": No such file or directory'
SHUT = 'psql: FATAL:  ' + LOST
BLIND = ('wait', 'orders-0 is running, but the controller can\'t query it: ' + SHUT)
DONE = ('done', None)
WITHOUT_PARAMETERS = {**CONFIG, 'postgresql': {'use_slots': True}}
FIVE = ['orders-%d' % i for i in range(5)]
STALE = ['orders_1', 'orders_2', 'orders_3']

# the observed state, what is declared (by default three members with CONFIG), the next step
STEPS = {
    'everything is as declared': (cluster(), want(), DONE),
    'another member is the primary': (cluster(leader=2), want(), DONE),
    'a single member is as declared': (cluster(members=1), want(1), DONE),

    'the StatefulSet controller has not observed the latest change yet': (
        cluster(outdated=[2], settled=False), want(), ('wait', 'the StatefulSet controller hasn\'t observed the latest generation yet')),
    'a pod is missing': (
        seen({0: pod(), 1: pod(True)}, {0: LEADER, 1: REPLICA, 2: None}), want(), ('wait', 'orders-2 has no pod yet')),
    'a quota or an admission webhook rejects a pod': (
        seen({0: pod(), 1: pod(True)}, {0: LEADER, 1: REPLICA, 2: None}, refused={'orders-2': QUOTA_EXCEEDED}), want(),
        ('wait', 'orders-2 has no pod, because the API server rejects it (%s)' % QUOTA_EXCEEDED)),
    'a removed pod is still terminating': (
        cluster(members=5, outdated=[4]), want(3), ('wait', 'scaling down, these members stop when they are no longer needed: orders-3, orders-4')),
    'there are no pods': (seen({}, dict.fromkeys(range(3))), want(), NO_LEADER),
    'a pod is terminating': (leaving(2, outdated=[0, 1, 2]), want(), ('wait', 'orders-2 is terminating')),
    'a terminating pod is not evicted again': (leaving(2, outdated=[2], broken=[2]), want(), ('wait', 'orders-2 is terminating')),

    'no primary, all pods are up to date': (silent(), want(), NO_LEADER),
    'no primary, and an outdated pod is ready': (
        silent(outdated=[1], broken=[0, 2]), want(), NO_LEADER),
    'no primary, Patroni responds: an election is running': (leaderless(outdated=[0, 1, 2]), want(), MAY_LEAD),
    'no Patroni responds: an outdated pod that is not ready is evicted': (silent(outdated=[0]), want(), ('evict', 'orders-0')),
    'no Patroni responds: the highest ordinal is evicted first': (silent(outdated=[0, 1, 2]), want(), ('evict', 'orders-2')),
    'no primary, Patroni responds: a pod whose server is not running is evicted': (
        leaderless(outdated=[0, 1], broken=[0, 1, 2], states=(STARTING, STARTING, STARTING)), want(), ('evict', 'orders-1')),
    'no primary, the unready replicas are running: they only lag behind': (leaderless(outdated=[0, 1], broken=[0, 1, 2]), want(), MAY_LEAD),
    'no primary, the settings differ: there is no primary to configure': ({**leaderless(), 'config': {}}, want(), MAY_LEAD),
    'a single member that is not running is evicted': (silent(outdated=[0], broken=[0], members=1), want(1), ('evict', 'orders-0')),

    'the bootstrap is not complete': (cluster(config={}), want(), ('wait', 'orders-0 hasn\'t stored Patroni\'s configuration yet')),
    'a setting differs': (cluster(config={**CONFIG, 'ttl': 30}), want(), ('configure', {'ttl': 20})),
    'a setting is missing': (cluster(config={k: CONFIG[k] for k in CONFIG if k != 'ttl'}), want(), ('configure', {'ttl': 20})),
    'a nested setting differs': (cluster(config={**CONFIG, 'postgresql': {**CONFIG['postgresql'], 'use_slots': False}}), want(),
                                 ('configure', {'postgresql': {'use_slots': True}})),
    'a parameter differs': (cluster(config=configured(max_connections='50')), want(), patch(max_connections='100')),
    'a parameter is no longer declared': (
        cluster(config={**configured(work_mem='4MB'), 'cdk8s_patterns': {'managed': {'parameters': ['work_mem'], 'slots': []}}}), want(),
        ('configure', {**patch(work_mem=None)[1], 'cdk8s_patterns': {'managed': {'parameters': ['max_connections', 'wal_level']}}})),
    'a parameter is no longer declared, and the previous controller kept no record': (
        cluster(config={**configured(work_mem='4MB'), 'cdk8s_patterns': {}}), want(),
        ('configure', {**patch(work_mem=None)[1], 'cdk8s_patterns': CONFIG['cdk8s_patterns']})),
    'a parameter that was set manually is preserved': (cluster(config=configured(work_mem='4MB')), want(), DONE),
    'no parameters are known': (cluster(config=WITHOUT_PARAMETERS), want(), patch(**CONFIG['postgresql']['parameters'])),
    'a setting that is not declared is preserved': (cluster(config={**CONFIG, 'slots': {'backup': {}}}), want(), DONE),
    'settings are changed before databases and pods': (cluster(config={**CONFIG, 'ttl': 30}, provisioned=None, outdated=[1, 2]), want(),
                                                ('configure', {'ttl': 20})),
    'settings are changed even while Patroni is paused': (cluster(config={**CONFIG, 'ttl': 30}, paused=True), want(),
                                                            ('configure', {'ttl': 20})),

    'nothing was provisioned yet': (cluster(provisioned=None), want(), ('provision', 'abc')),
    'a password has changed': (cluster(provisioned='old'), want(), ('provision', 'abc')),
    'provisioning comes before healthy outdated pods': (cluster(provisioned=None, outdated=[0, 1, 2]), want(), ('provision', 'abc')),

    'a terminating replica does not delay provisioning, which only needs the primary': (
        leaving(2, provisioned=None), want(), ('provision', 'abc')),
    'a terminating replica does not delay settings': (leaving(2, config={**CONFIG, 'ttl': 30}), want(), ('configure', {'ttl': 20})),
    'provisioning waits if no standby can confirm its commits': (cluster(broken=[1, 2], provisioned=None), want(), BEHIND_1_2),
    'commits need no confirmation': (cluster(broken=[1, 2], provisioned=None, config={**CONFIG, 'synchronous_mode_strict': False}),
                                      want(config={**CONFIG, 'synchronous_mode_strict': False}), ('provision', 'abc')),
    'an invalid password is reported when everything else is done': (
        cluster(), {**want(), 'unfit': ['it is empty']}, ('wait', 'it is empty')),
    'all problems with Secrets are reported': (
        cluster(), {**want(), 'unfit': ['one is empty', 'another isn\'t there']}, ('wait', 'one is empty; another isn\'t there')),

    'a deleted Secret with known passwords is restored first, even without a primary': (
        silent(outdated=[0], gone={'orders-system': ('known', None), 'orders-db-shop': ('known', None)}), want(),
        ('restore_secret', 'orders-db-shop')),
    'a deleted Secret does not wait for terminating pods': (leaving(2, gone={'orders-system': ('known', None)}, config={**CONFIG, 'ttl': 30}), want(),
                                   ('restore_secret', 'orders-system')),
    'a deleted Secret with unknown passwords gets new ones if there is a primary': (
        cluster(gone={'orders-db-shop': ('renewable', None)}, provisioned=None), want(), ('restore_secret', 'orders-db-shop')),
    'new passwords wait for a primary': (silent(gone={'orders-db-shop': ('renewable', None)}), want(), NO_LEADER),
    'a primary that rejects connections is reported when everything else is done': (
        cluster(sql_error='too many clients'), want(), ('wait', 'orders-0 is running, but the controller can\'t query it: too many clients')),
    'a Secret that cannot be restored does not block other steps': (
        cluster(gone={'orders-system': ('refused', 'exceeded quota')}, provisioned=None), want(), ('provision', 'abc')),
    'a Secret that cannot be restored is reported when everything else is done': (
        cluster(gone={'orders-system': ('refused', 'exceeded quota')}), want(),
        ('wait', 'the Secret orders-system is missing, and can\'t be restored: exceeded quota')),
    'a deleted Secret with unknown passwords requires manual action': (cluster(gone={'orders-system': ('lost', None)}), want(), UNKNOWN),
    'a deleted Secret with unknown passwords blocks provisioning and updates': (
        cluster(gone={'orders-system': ('lost', None), 'orders-db-shop': ('renewable', None)}, provisioned=None, outdated=[1]), want(), UNKNOWN),
    'a deleted Secret with unknown passwords is reported without a primary too': (silent(gone={'orders-system': ('lost', None)}), want(), UNKNOWN),

    'a pod cannot start: reports the reason of the kubelet': (
        stuck(2), want(), ('wait', 'orders-2 can\'t start (ErrImagePull: no such image)')),
    'a pod cannot be scheduled: reports the reason of the scheduler': (
        unschedulable(2), want(), ('wait', "orders-2 can't be scheduled (0/3 nodes are available: 3 Insufficient memory.)")),
    'a finalizer keeps a terminating pod': (
        leaving(2, finalizers=['example.com/hold']), want(), ('wait', 'orders-2 is terminating and blocked by the finalizer example.com/hold')),
    'a replica is being initialized': (with_member(2, EMPTY), want(), ('wait', 'orders-2 has no data yet: see its log for the progress')),

    'paused: no pod is evicted': (cluster(paused=True, outdated=[0, 1, 2]), want(), PAUSED),
    'paused: not even an unready pod is evicted': (cluster(paused=True, outdated=[2], broken=[2]), want(), PAUSED),

    'an outdated unready replica is evicted before ready ones': (cluster(outdated=[0, 1, 2], broken=[1]), want(), ('evict', 'orders-1')),
    'two unready replicas: the highest ordinal is evicted first': (cluster(outdated=[1, 2], broken=[1, 2]), want(), ('evict', 'orders-2')),
    'an unready pod of the current revision pauses the rollout': (cluster(outdated=[0, 1], broken=[2]), want(), BEHIND_2),
    'an unready primary pauses the rollout': (cluster(outdated=[0, 1, 2], broken=[0]), want(), unready(0)),
    'a member that does not stream yet pauses the rollout': (with_member(2, STARTING, outdated=[0, 1]), want(), BEHIND_2),
    'a member whose Patroni does not respond pauses the rollout': (
        with_member(2, None, outdated=[0, 1]), want(), ('wait', 'orders-2 doesn\'t respond: check its log and its node')),

    'replicas are evicted first, by descending ordinal': (cluster(outdated=[0, 1, 2]), want(), ('evict', 'orders-2')),
    'the next replica is evicted': (cluster(outdated=[0, 1]), want(), ('evict', 'orders-1')),
    'a primary with a middle ordinal is skipped': (cluster(leader=2, outdated=[0, 1, 2]), want(), ('evict', 'orders-1')),
    'ordinals are compared as numbers': (cluster(members=11, outdated=[2, 9, 10]), want(11), ('evict', 'orders-10')),
    'the primary is evicted last: it switches over as it stops': (cluster(outdated=[0]), want(), ('evict', 'orders-0')),
    'the primary is evicted last whatever its ordinal': (cluster(leader=2, outdated=[2]), want(), ('evict', 'orders-2')),
    'the old primary is evicted as a replica': (cluster(leader=1, outdated=[0, 1]), want(), ('evict', 'orders-0')),
    'a single member is evicted': (cluster(members=1, outdated=[0]), want(1), ('evict', 'orders-0')),

    'a replica that is catching up is not evicted': (
        lagging(2, outdated=[0, 1, 2]), want(), unready(2)),
    'a member that cannot follow the primary is reinitialized': (cluster(broken=[2], unrecoverable={'orders-2': 'forked'}), want(),
                                                             ('reinitialize', {'member': 'orders-2', 'because': 'forked'})),
    'two members are reinitialized one after the other': (cluster(members=5, broken=[3, 4], unrecoverable={'orders-4': 'a', 'orders-3': 'b'}),
                                                          want(5),
                              ('reinitialize', {'member': 'orders-3', 'because': 'b'})),
    'a member is not reinitialized if the majority needs it': (
        cluster(broken=[1, 2], unrecoverable={'orders-2': 'forked'}), want(),
        ('wait', "orders-2 can't replicate: forked; too few members are healthy to delete its data: check that they have all of it, "
                 "then run patronictl reinit")),
    'no member is reinitialized while Patroni is paused': (cluster(broken=[2], unrecoverable={'orders-2': 'forked'}, paused=True), want(), PAUSED),
    'an outdated unready pod is evicted before its data is reinitialized': (
        cluster(outdated=[2], broken=[2], unrecoverable={'orders-2': 'forked'}), want(), ('evict', 'orders-2')),

    'a member whose server fails to start is reinitialized': (
        cluster(broken=[2], failing={'orders-2': 'damaged'}), want(),
        ('reinitialize', {'member': 'orders-2', 'because': 'damaged'})),
    'a changed shared parameter may be the cause of a failing member': (pending(0, broken=[2], failing={'orders-2': 'damaged'}), want(), BLOCKS_2),
    'the slots or the backlog of a replica cannot be read': (
        cluster(query_errors={'orders-1': 'too many clients'}), want(),
        ('wait', "orders-1 is running, but the controller can't query it: too many clients")),
    'a member that cannot follow a removed primary is reinitialised': (
        cluster(leader=2, broken=[0], unrecoverable={'orders-0': 'forked'}), want(1),
        ('reinitialize', {'member': 'orders-0', 'because': 'forked'})),
    'without a majority, a removed primary waits for that member': (
        cluster(leader=2, broken=[0, 1], unrecoverable={'orders-0': 'forked'}), want(1),
        ('wait', "orders-2 is the primary and is being removed: it switches over as soon as orders-0 follows it; "
                 "orders-0 can't replicate: forked; scale up again, so that it is reinitialised")),
    'a removed primary rejects the connection of its successor': (
        cluster(leader=2, broken=[0], sql_error='no file'), want(1),
        ('wait', "orders-2 is the primary and is being removed: it switches over as soon as orders-0 follows it; "
                 "no remaining member follows orders-2, which the controller can't query (no file): if that lasts, scale up again")),
    'a rollout may be the cause of a failing member': (cluster(outdated=[0], broken=[2], failing={'orders-2': 'damaged'}), want(), BLOCKS_2),

    'a primary that rejects connections because of missing files switches over': (
        cluster(sql_error=SHUT, damaged=LOST), want(), ('switchover', {'member': 'orders-0', 'because': 'it rejects connections: ' + LOST})),
    'the switchover comes before all steps that need the primary': (
        cluster(sql_error=SHUT, damaged=LOST, provisioned=None, settled=False, leader=1), want(), ('switchover', mock.ANY)),
    'a replica that runs without streaming has a way out': (
        seen({i: pod() for i in range(3)}, dict(enumerate([LEADER, REPLICA, {**REPLICA, 'state': 'running'}]))), want(),
        ('wait', "orders-2 doesn't stream from the primary (running): see its log, "
                 "and if it can't catch up, run patronictl reinit")),
    'no switchover without a majority of streaming members': (
        cluster(sql_error=SHUT, damaged=LOST, broken=[2]), want(),
        ('wait', "orders-2 doesn't stream from the primary, and the controller can't query orders-0 (%s): if its files are damaged, "
                 'delete its pod' % SHUT)),
    'members without data do not count for that majority': (
        seen({i: pod() for i in range(5)}, dict(enumerate([LEADER, REPLICA, REPLICA, EMPTY, EMPTY])), sql_error=SHUT, damaged=LOST), want(5),
        ('switchover', mock.ANY)),
    'a member that cannot copy a damaged primary is reported': (
        with_member(2, EMPTY, sql_error=SHUT, damaged=LOST), want(),
        ('wait', "orders-2 has no data, and can't copy orders-0 (%s): if its files are damaged, delete its pod" % LOST)),
    'a replica that streams through another one is reported': (
        cluster(streaming=['orders-1']), want(), ('wait', 'orders-2 streams, but not from orders-0: check that it reaches the API server')),
    'no switchover without a replica': (cluster(members=1, sql_error=SHUT, damaged=LOST), want(1), BLIND),
    'no switchover while Patroni is paused': (cluster(sql_error=SHUT, damaged=LOST, paused=True), want(), PAUSED),
    'no switchover without missing files': (cluster(sql_error=SHUT), want(), BLIND),

    'the WAL receivers are recorded first': (cluster(receivers=[]), want(), receivers(0, 1, 2)),
    'a new member is recorded before it streams': (cluster(members=5, broken=[3, 4], receivers=['orders-0', 'orders-1', 'orders-2']),
                                                        want(5), receivers(0, 1, 2, 3, 4)),
    'a removed member stays recorded until all others stream': (
        cluster(broken=[2], receivers=FIVE), want(), BEHIND_2),
    'a removed member is deleted from the record once all others stream': (cluster(receivers=FIVE), want(), receivers(0, 1, 2)),
    'the record does not change while the primary has other synchronous standbys': (
        cluster(receivers=FIVE, sync={'leader': 'orders-0', 'standbys': [], 'quorum': 0}), want(), DONE),
    'a WAL receiver that is not a member is recorded': (cluster(broken=[2], streaming=['archive', 'orders-1']), want(),
                                              ('configure', {'cdk8s_patterns': {'receivers': ['archive', 'orders-0', 'orders-1', 'orders-2']}})),
    'a WAL receiver confirms nothing if all standbys are synchronous': (cluster(streaming=['archive', 'orders-1', 'orders-2']), want(), DONE),
    'a WAL receiver is recorded while pods are terminating and Patroni is paused': (
        cluster(broken=[2], streaming=['archive'], settled=False, paused=True), want(), ('configure', mock.ANY)),

    'a pending restart waits for outdated pods': (pending(0, 1, outdated=[2]), want(), ('evict', 'orders-2')),
    'the primary is restarted first': (pending(0, 1, 2), want(), ('restart', 'orders-0')),
    'the primary is restarted first whatever its ordinal': (pending(0, 1, 2, leader=2), want(), ('restart', 'orders-2')),
    'the replicas are restarted next': (pending(1, 2), want(), ('restart', 'orders-1')),

    'unready standbys are evicted before provisioning, whose commits would wait for them': (
        cluster(outdated=[1, 2], broken=[1, 2], provisioned=None), want(), ('evict', 'orders-2')),
    'the replication slot of a removed member is dropped': (cluster(slots=STALE), want(), ('configure', {'member_slots_ttl': 0})),
    'the replication slot is kept while a member is missing': (with_member(2, STARTING, slots=STALE), want(), BEHIND_2),
    'member_slots_ttl is restored': (cluster(config={**CONFIG, 'member_slots_ttl': 0}), want(), ('configure', {'member_slots_ttl': 1800})),
    'member_slots_ttl remains 0 until the slots are gone': (cluster(config={**CONFIG, 'member_slots_ttl': 0}, slots=STALE), want(), DONE),
    'a slot of the user with a similar name is preserved': (cluster(slots=['orders_1', 'orders_2', 'orders_backup']), want(), DONE),
    'a slot of other software is preserved': (cluster(slots=['orders_1', 'orders_2', 'backup']), want(), DONE),
}


class Decide(unittest.TestCase):
    def test_returns_the_next_step(self):
        for title, (found, declared, step) in STEPS.items():
            with self.subTest(title):
                self.assertEqual(step, decide(declared, found))

    def test_does_not_depend_on_the_order_of_the_observed_state(self):
        for title, (found, declared, step) in STEPS.items():
            with self.subTest(title):
                backwards = {key: dict(reversed(value.items())) if isinstance(value, dict) else value for key, value in found.items()}
                backwards['slots'] = found['slots'][::-1]
                self.assertEqual(step, decide(declared, backwards))

    def test_does_not_modify_its_arguments(self):
        for title, (found, declared, _) in STEPS.items():
            with self.subTest(title):
                before = copy.deepcopy((found, declared))
                decide(declared, found)
                self.assertEqual(before, (found, declared))

    def test_rollout_evicts_each_pod_once_and_switches_over_once(self):
        for size in (1, 3, 5, 7):
            for leader in range(size):
                with self.subTest(size=size, leader=leader):
                    self.assertEqual((size, min(size - 1, 1)), self.rollout(size, leader))

    def rollout(self, size, leader):
        """Simulates a rollout until it is complete. Returns the number of evicted pods and of switchovers."""
        outdated, evicted, moves = set(range(size)), 0, 0
        for _ in range(2 * size):
            step, argument = decide(want(size), cluster(leader, size, outdated))
            if step == 'done':
                return evicted, moves
            self.assertEqual('evict', step)
            number = ordinal(argument)
            self.assertIn(number, outdated)
            outdated.remove(number)
            evicted += 1
            if number == leader and size > 1:
                leader = 0 if leader else 1
                moves += 1
        self.fail('the rollout does not end')


class SettingsDifference(unittest.TestCase):
    CASES = {
        'no difference': ({'a': 1}, {'a': 1}, {}),
        'no setting is declared': ({}, {'a': 1}, {}),
        'another value': ({'a': 1}, {'a': 2}, {'a': 1}),
        'only the differences': ({'a': 1, 'b': 2}, {'a': 1}, {'b': 2}),
        'false is a value': ({'a': False}, {}, {'a': False}),
        'zero is a value': ({'a': 0}, {'a': 1800}, {'a': 0}),
        'nested setting': ({'a': {'b': {'c': 1}}}, {'a': {'b': {'c': 2, 'd': 3}}}, {'a': {'b': {'c': 1}}}),
        'nested setting without a parent': ({'a': {'b': 1}}, {'a': None}, {'a': {'b': 1}}),
        'a parameter is removed': ({'parameters': {'a': '1', 'b': None}}, {'parameters': {'a': '1', 'b': '2'}}, {'parameters': {'b': None}}),
        'all parameters': ({'parameters': {'a': None, 'b': None}}, {'parameters': {'b': '2'}}, {'parameters': {'b': None}}),
        'a number instead of a string': ({'parameters': {'a': '1'}}, {'parameters': {'a': 1}}, {'parameters': {'a': '1'}}),
    }

    def test_contains_the_settings_to_patch(self):
        for title, (declared, have, changes) in self.CASES.items():
            with self.subTest(title):
                self.assertEqual(changes, dynamic_config.difference(declared, have))

    def test_is_empty_after_the_patch(self):
        for title, (declared, have, changes) in self.CASES.items():
            with self.subTest(title):
                self.assertEqual({}, dynamic_config.difference(declared, patched(have, changes)))


def patched(have, changes):
    """The settings after Patroni applied a patch: null removes a key."""
    result = dict(have)
    for key, value in changes.items():
        if value is None:
            result.pop(key, None)
        else:
            result[key] = patched(result.get(key) or {}, value) if isinstance(value, dict) else value
    return result


class SharedConfig(unittest.TestCase):
    def ttl(self, found, declared=None):
        return dynamic_config.shared_config(declared or want(), found)['member_slots_ttl']

    def test_equals_the_declared_settings(self):
        self.assertEqual(CONFIG, dynamic_config.shared_config(want(), cluster()))

    def test_drops_slots_only_if_all_members_are_streaming(self):
        self.assertEqual(0, self.ttl(cluster(slots=STALE)))
        self.assertEqual(1800, self.ttl(with_member(1, STARTING, slots=STALE)))
        self.assertEqual(1800, self.ttl(with_member(1, None, slots=STALE)))
        self.assertEqual(1800, self.ttl({**leaderless(states=[STARTING, REPLICA, REPLICA]), 'slots': STALE}))

    def test_keeps_the_slots_of_members(self):
        self.assertEqual(1800, self.ttl(cluster(slots=['orders_0', 'orders_1', 'orders_2'])))
        self.assertEqual(1800, self.ttl(cluster(slots=[])))

    def test_replaces_dashes_in_slot_names_as_patroni_does(self):
        declared = {**want(1), 'name': 'my-db', 'members': ['my-db-0']}
        found = {'members': {'my-db-0': LEADER}, 'slots': ['my_db_0', 'my_db_1'], 'settled': True, 'pods': {'my-db-0': pod()},
                 'logical': {}, 'leader': 'my-db-0', 'config': CONFIG, 'sync': {'leader': 'my-db-0', 'standbys': [], 'quorum': 0}}
        self.assertEqual(0, self.ttl(found, declared))
        self.assertEqual(1800, self.ttl({**found, 'slots': ['my_db_0', 'my_dbs_1']}, declared))


class HealthyMember(unittest.TestCase):
    def test_is_a_running_primary_or_a_streaming_replica(self):
        self.assertTrue(patroni_state.is_healthy(LEADER))
        self.assertTrue(patroni_state.is_healthy(REPLICA))
        self.assertFalse(patroni_state.is_healthy({'role': 'leader', 'state': 'starting'}))
        self.assertFalse(patroni_state.is_healthy({'role': 'replica', 'state': 'running'}))
        self.assertFalse(patroni_state.is_healthy(None))


if __name__ == '__main__':
    unittest.main()
