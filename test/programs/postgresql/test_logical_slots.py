import unittest

from cdk8s_patterns.postgresql.controller import dynamic_config, logical_slots
from postgresql.situations import CONFIG, cluster, decide, want

LOGICAL = {**CONFIG, 'postgresql': {'use_slots': True, 'parameters': {'max_connections': '100', 'wal_level': 'logical'}}}
DECLARED = {'name': 'cdc', 'anchor': 'cdc_anchor', 'database': 'shop', 'plugin': 'pgoutput'}
WANT = {**want(config=LOGICAL), 'logicalSlots': [DECLARED], 'synchronizesSlots': True}
PLAIN = {'database': 'shop', 'plugin': 'pgoutput', 'active': False, 'failover': False, 'synced': False, 'lost': False, 'restart': 5, 'confirmed': 9}
FAILOVER = {**PLAIN, 'failover': True}
PRIMARY = {'cdc': FAILOVER, 'cdc_anchor': PLAIN}
REPLICA = {'cdc': {**FAILOVER, 'synced': True}, 'cdc_anchor': PLAIN}


def state(primary=PRIMARY, replica=REPLICA, **changes):
    return cluster(**{'config': LOGICAL, 'wal_level': 'logical', 'logical': {'orders-0': primary, 'orders-1': replica, 'orders-2': replica},
                      **changes})


class SlotMaintenance(unittest.TestCase):
    # the observed state, the action, the reasons of the problems
    CASES = {
        'everything exists': (state(), None, []),
        'nothing exists': (state({}, {}), 'create', []),
        'the primary still runs with another wal_level': (state({}, {}, wal_level='replica'), None, []),
        'the database does not exist yet': (state({}, {}, databases=[]), None, []),
        'the primary cannot be queried': (state(logical={}), None, []),
        'the last action failed': (state({}, {}, slot_errors={'cdc': 'no plugin'}), None, ['SlotFailed']),
        'the slot was created manually': (state({'cdc': PLAIN}, {}), 'adopt', []),
        'a replica was promoted without the slot': (state({'cdc_anchor': PLAIN}), 'restore', []),
        'the slot is no failover slot': (state({**PRIMARY, 'cdc': PLAIN}), 'enable failover', []),
        'the consumer is far ahead of the anchor': (state({**PRIMARY, 'cdc': {**FAILOVER, 'restart': 1 << 30}}), 'advance', []),
        'the anchor was advanced recently': (state({**PRIMARY, 'cdc': {**FAILOVER, 'restart': 1 << 30}}, advanced=['cdc']), None, []),
        'only the anchor is invalidated': (state({**PRIMARY, 'cdc_anchor': {**PLAIN, 'lost': True}}), 'replace anchor', ['SlotNotReplicated']),
        'an old primary has its original': (state(replica=PRIMARY), 'resynchronize', []),
        'the slot has another plugin': (state({'cdc': {**PLAIN, 'plugin': 'wal2json'}}), None, ['SlotFailed']),
        'the slot is invalidated': (state({**PRIMARY, 'cdc': {**FAILOVER, 'lost': True}}), None, ['SlotFailed']),
        'a replica lacks the anchor': (state(replica={}), None, ['SlotNotReplicated']),
        'the primary has a slot of the user': (state({**PRIMARY, 'mine': PLAIN}), None, []),
        'only a replica has a failover slot of the user': (state(replica={**REPLICA, 'mine': FAILOVER}), None, ['SlotUnused']),
    }

    def test_returns_the_next_action_and_the_problems(self):
        for title, (seen, action, reasons) in self.CASES.items():
            with self.subTest(title):
                step = logical_slots.next_step(WANT, seen)
                self.assertEqual(action, step and step[1]['action'])
                self.assertEqual(reasons, [problem.reason for problem in logical_slots.problems(WANT, seen)])

    def test_only_a_creation_waits_for_a_standby(self):
        self.assertIsNone(logical_slots.next_step(WANT, state({}, {}), False))
        self.assertEqual('restore', logical_slots.next_step(WANT, state({'cdc_anchor': PLAIN}), False)[1]['action'])

    def test_rollout_waits_until_every_replica_has_the_anchor(self):
        config = dynamic_config.shared_config(WANT, state())
        self.assertEqual('evict', decide(WANT, state(config=config, outdated=[0]))[0])
        self.assertEqual('wait', decide(WANT, state(replica={}, config=config, outdated=[0]))[0])


class NewAnchor(unittest.TestCase):
    HALF = {'orders-0': PRIMARY, 'orders-1': REPLICA, 'orders-2': {}}
    # the observed state, the replica that is restarted, whether Patroni gets the slot
    CASES = {
        'no replica has it': (state(replica={}, copied=[]), 'orders-1', False),
        'the first replica is starting': (state(logical={'orders-0': PRIMARY, 'orders-2': {}}, copied=['orders-1']), None, False),
        'it confirms no writes yet': (state(logical=HALF, copied=['orders-1'], sync={'standbys': ['orders-2']}), None, False),
        'it is back': (state(logical=HALF, copied=['orders-1']), 'orders-2', False),
        'all replicas have it': (state(copied=[]), None, True),
        'the copies have failed': (state(replica={}, copied=['orders-1', 'orders-2']), None, True),
        'the time is over': (state(replica={}), None, True),
        'it is permanent already': (state(replica={}, copied=[], config={**LOGICAL, 'slots': {'cdc_anchor': {}}}), None, True),
    }

    def test_restarts_one_replica_at_a_time(self):
        for title, (seen, member, permanent) in self.CASES.items():
            with self.subTest(title):
                self.assertEqual(member and ('copy_slots', {'member': member, 'anchors': ['cdc_anchor']}), logical_slots.next_step(WANT, seen))
                self.assertEqual(permanent, bool(logical_slots.permanent_slots(WANT, seen)))


class PatroniConfiguration(unittest.TestCase):
    def parameters(self, declared, seen):
        return dynamic_config.shared_config(declared, seen)['postgresql']['parameters']

    def test_has_an_anchor_only_when_it_exists(self):
        self.assertNotIn('slots', dynamic_config.shared_config(WANT, state({}, {})))
        self.assertEqual(['cdc_anchor'], list(dynamic_config.shared_config(WANT, state())['slots']))

    def test_removes_only_slots_that_were_declared(self):
        config = {**LOGICAL, 'slots': {'old': {}, 'mine': {}}, 'ignore_slots': [{'name': 'x'}],
                  'cdk8s_patterns': {'managed': {'parameters': [], 'slots': ['old']}}}
        _, patch = decide(want(config=LOGICAL), state(config=config))
        self.assertEqual(({'old': None}, [{'name': 'x'}, {'type': 'logical'}]), (patch['slots'], patch['ignore_slots']))

    def test_keeps_consumers_behind_the_streaming_standbys_and_behind_all_if_none_streams(self):
        for streaming, slots in ((['orders-1', 'orders-2', 'app'], 'orders_1,orders_2'), (['orders-2'], 'orders_2'), ([], 'orders_1,orders_2')):
            self.assertEqual(slots, self.parameters(WANT, state(streaming=streaming))['synchronized_standby_slots'])

    def test_lowers_wal_level_only_if_no_member_can_have_a_slot(self):
        for seen, level in ((state({}), 'logical'), (state(logical={'orders-0': {}}), 'logical'), (state({}, {}), 'replica')):
            self.assertEqual(level, self.parameters(want(), seen)['wal_level'])
