"""The record of a major upgrade in each phase, as e2e04b37 has written it."""
import unittest

from cdk8s_patterns.postgresql import upgrade_record
from postgresql.situations import cluster, decide, want, without_leader
from stored_data.samples import sample

ANNOTATIONS = sample('e2e04b37/major-upgrade.json')
UPGRADING = {**want(), 'major': 18, 'upgradeFrom': 17}
STATEFULSET = {'name': 'orders', 'namespace': 'shop', 'generation': 1}


def step(phase, declared=UPGRADING, **changes):
    record = upgrade_record.parse(ANNOTATIONS[phase])
    if phase in upgrade_record.OFFLINE:
        return '%s %s' % decide(declared, without_leader(None, None, None, upgrade=record))
    return '%s %s' % decide(declared, cluster(statefulset=STATEFULSET, upgrade=record, **changes))


class FirstFormat(unittest.TestCase):
    def test_has_only_fields_that_the_members_know(self):
        for phase, annotations in ANNOTATIONS.items():
            record = upgrade_record.parse(annotations)
            self.assertEqual(phase, record['phase'])
            self.assertLessEqual(set(record), set(upgrade_record.Record.__annotations__))

    def test_the_controller_continues_in_each_phase(self):
        for phase in ('stopping', 'converting', 'proving'):
            self.assertEqual('wait major upgrade: clients wait while orders-0 is ' + phase, step(phase))
        self.assertIn('returned to the old version: the change was reverted', step('returned'))
        self.assertIn('ANALYZE runs', step('upgraded', major=18))
        self.assertEqual('done None', step('done', major=18))

    def test_a_finished_upgrade_is_never_reverted(self):
        self.assertIn('the data is of PostgreSQL 18', step('done', want(), outdated=(0, 1, 2)))
