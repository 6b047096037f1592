import unittest
from unittest import mock

from cdk8s_patterns.engine.controller import order
from cdk8s_patterns.valkey.controller import engine, sync_loop
from valkey.statuses import member, named

NAMES = ['kv-0', 'kv-1', 'kv-2']
WANT = {'name': 'kv', 'members': NAMES, 'hosts': [name + '.kv' for name in NAMES], 'revision': 'r',
        'digest': 'd', 'unfit': [], 'memory': 2**28, 'persistent': True}
POD = {'uid': 'u', 'outdated': False, 'ready': True, 'leaving': False, 'pending': False, 'unschedulable': None,
       'stuck': None, 'last_exit': None, 'claim': None}
PRIMARY = member('primary', names=2)
REPLICA = member('replica', names=2, linked=True, promotable=True)
SYNCING = member('replica', names=2)


def step(members, **pod):
    statuses, hooks = named(*members), engine.Engine('shop')
    pods = {name: {**POD, **pod} for name in NAMES}
    with mock.patch.object(engine.member_status, 'fetch', lambda host: statuses[host.split('.')[0]]):
        seen = hooks.observe(WANT, pods)
    seen.update(pods=pods, settled=True, refused={}, gone={}, provisioned='d')
    return order.decide(hooks, WANT, seen, hooks.problems(WANT, seen))


class Controller(unittest.TestCase):
    def test_restarts_the_primary_last(self):
        self.assertEqual(('done', None), step((REPLICA, REPLICA, PRIMARY)))
        self.assertEqual(('evict', 'kv-1'), step((REPLICA, REPLICA, PRIMARY), outdated=True))
        restart = {'needs_restart': True}
        self.assertEqual(('evict', 'kv-0'), step(({**REPLICA, **restart}, REPLICA, {**PRIMARY, **restart})))

    def test_holds_a_rolling_update_and_reports_why(self):
        for first, reason in [
            (None, 'kv-0 doesn\'t respond'),
            (SYNCING, 'kv-0 is synchronising with kv-2'),
            ({**SYNCING, 'tls': True}, 'delete all pods of the members at once'),
            ({**REPLICA, 'sentinel': False}, 'kv-0 has no running Sentinel'),
            ({**REPLICA, 'upstream': 'kv-1'}, 'kv-0 isn\'t ready'),
            (member('primary', epoch=4), 'kv-0 isn\'t ready'),
            (member('loading', names=2), 'kv-0 is loading its data'),
        ]:
            with self.subTest(reason):
                action, argument = step((first, REPLICA, PRIMARY), outdated=True)
                self.assertEqual('wait', action)
                self.assertIn(reason, argument)

    def test_reports_what_a_person_has_to_know(self):
        for members, pod, reason in [
            ((SYNCING, SYNCING, member(names=2, why='waits for x')), {}, '^there is no primary: kv-2 waits for x$'),
            ((REPLICA, REPLICA, {**PRIMARY, 'revision': 'q'}), {}, 'configuration of kv-2'),
            ((REPLICA, {**REPLICA, 'declared': 5}, PRIMARY), {}, 'number of members hasn.t reached kv-1'),
            ((REPLICA, REPLICA, {**PRIMARY, 'why': 'waits for kv-3'}), {}, '^kv-2 waits for kv-3$'),
            ((REPLICA, REPLICA, {**PRIMARY, 'rejected': {'hz': ['x', 'ERR']}}), {}, 'rejects the parameter hz'),
            ((REPLICA, REPLICA, {**PRIMARY, 'write_fails': True}), {}, '^kv-2 .* set storage.expansion$'),
            ((None, None, member('down', names=2)),
             {'ready': False, 'last_exit': 'Bad file format reading the append only file'},
             'delete pvc/data-kv-2 pod/kv-2'),
            ((None, None, member('down', names=2, free_bytes=0)),
             {'ready': False, 'last_exit': 'Error trying to write the temporary AOF manifest file: No space left on device'},
             'data-kv-2, which has 0 MiB free: if it is full, set storage.expansion$'),
            ((REPLICA, REPLICA, {**PRIMARY, 'memory_limit': 2**30, 'used_bytes': 2**28}), {'outdated': True},
             '^the rolling update is paused; the data of kv-2 doesn.t fit into pods with 256 MiB'),
        ]:
            with self.subTest(reason):
                self.assertRegex(step(members, **pod)[1], reason)


class RepeatedSyncs(unittest.TestCase):
    def report(self, *checks):
        """Each check has the primary's number of full syncs, and the UID of the pod of kv-0 while that isn't in sync."""
        loop = sync_loop.SyncLoop()
        for syncs, uid in checks:
            primary = {**PRIMARY, 'full_syncs': syncs, 'buffer_overflows': 7, 'replicas': ['kv-1'] if uid else ['kv-0', 'kv-1']}
            members = named({**SYNCING, 'free_bytes': 3 * 2**20}, REPLICA, primary)
            problems = loop.check(members['kv-2'], members, {'kv-0': {'uid': uid}}, persistent=True)
        return ''.join(one.message for one in problems)

    def test_name_the_volume_if_no_buffer_has_overflowed(self):
        self.assertRegex(self.report((5, None), (8, 'a')), '^the full sync of kv-0 starts again.* data-kv-0, which has 3 MiB free$')

    def test_are_not_those_that_have_ended_or_those_of_new_pods(self):
        self.assertEqual('', self.report((5, None), (8, 'a'), (8, None), (10, 'a')))
        self.assertEqual('', self.report((5, None), (6, 'a'), (7, 'b'), (8, 'c')))
