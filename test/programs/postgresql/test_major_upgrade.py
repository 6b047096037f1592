"""What the controller does and reports during a major upgrade. The simulation runs the members' steps."""
import unittest

from postgresql.situations import cluster, decide, want, without_leader

UPGRADING = {**want(), 'major': 18, 'upgradeFrom': 17}
CHECKED, REFUSED = 'UpgradeChecked: ready', 'UpgradeRefused: a column is unfit'
STATEFULSET = {'name': 'orders', 'namespace': 'shop', 'generation': 2}
RETURNED = {'phase': 'returned', 'generation': 2, 'reason': 'no space'}
DONE = {'phase': 'done', 'major': 18}
ALL = (0, 1, 2)


def reporting(*reports, **changes):
    found = cluster(statefulset=STATEFULSET, **changes)
    for pod, report in zip(found['pods'].values(), reports):
        pod['reported'] = report
    return found


CASES = [
    ('a replica gets the new pod first', UPGRADING, reporting(outdated=ALL), 'evict orders-2'),
    ('its check is awaited', UPGRADING, reporting(outdated=(0, 1)), "wait .*orders-2 hasn't passed"),
    ('a failed check stops the rollout', UPGRADING, reporting(None, None, REFUSED, outdated=(0, 1)), 'wait .*a column is unfit'),
    ('a corrected image is rolled out', UPGRADING, reporting(None, None, REFUSED, outdated=ALL), 'evict orders-2'),
    ('a passed check continues it', UPGRADING, reporting(None, None, CHECKED, outdated=(0, 1)), 'evict orders-1'),
    ('new pods are not the end', UPGRADING, reporting(CHECKED, CHECKED, CHECKED), 'wait major upgrade: PostgreSQL 17 still serves$'),
    ('a wrong upgradeFrom replaces no pod', UPGRADING, reporting(outdated=ALL, major=16), 'wait .*the data is of PostgreSQL 16'),
    ('nor does an unknown version', UPGRADING, reporting(outdated=ALL, major=None), "wait .*can't query"),
    ('the pause is no outage to heal', UPGRADING, without_leader(None, None, None, upgrade={'phase': 'proving', 'primary': 'orders-0'}),
     'wait major upgrade: clients wait while orders-0 is proving'),
    ('a return names the way on', UPGRADING, reporting(upgrade=RETURNED), 'wait .*no space.*annotate configmap orders-config'),
    ('a revert ends that report', want(), reporting(upgrade=RETURNED), 'done'),
    ('statistics are awaited', UPGRADING, reporting(major=18, upgrade={**DONE, 'phase': 'upgraded'}), 'wait .*ANALYZE'),
    ('the prop may remain', UPGRADING, reporting(major=18, upgrade=DONE, outdated=(0, 1)), 'evict orders-1'),
    ('a warning is shown', UPGRADING, reporting(major=18, upgrade={**DONE, 'warning': 'no statistics'}), 'wait .*complete.*no statistics'),
    ('until the prop is removed', {**want(), 'major': 18}, reporting(major=18, upgrade={**DONE, 'warning': 'no statistics'}), 'done'),
    ('a new cluster may have it', UPGRADING, reporting(major=18), 'done'),
    ('a late revert is refused', want(), reporting(major=18, upgrade=DONE, outdated=ALL), 'wait .*PostgreSQL 18: set version to it'),
    ('so is an early removal of the prop', {**want(), 'major': 18}, reporting(CHECKED, outdated=ALL), 'wait .*PostgreSQL 17: set version or'),
]


class Controller(unittest.TestCase):
    def test_each_state_has_its_step(self):
        for name, declared, found, expected in CASES:
            with self.subTest(name):
                self.assertRegex('%s %s' % decide(declared, found), '^' + expected)
