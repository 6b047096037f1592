import unittest

from cdk8s_patterns.engine.controller import bootstrap
from postgresql.situations import EMPTY, REPLICA, decide, member, member_name, want, without_leader

OLD, BOOTSTRAPPED, NEW, NEWER = ('2026-01-0%dT00:00:00Z' % day for day in (1, 2, 3, 4))
MARK = {'name': 'orders-config', 'version': '17', 'made': BOOTSTRAPPED, 'finished': True}
UNFINISHED = {**MARK, 'finished': False}


def claims(*made, **others):
    """The creation time of each member's claim, by ordinal, and of other claims by number."""
    return {**{'data-' + member_name(number): when for number, when in enumerate(made)},
            **{'data-orders-' + number.lstrip('n'): when for number, when in others.items()}}


def wait(reason):
    return 'wait', 'no member has data, ' + reason


BOOTSTRAP = ('bootstrap', '17')
OLDER = 'although %s existed at the bootstrap: the wrong volume may be mounted. To start empty, delete the ConfigMap orders-config'
REMOVED = 'but claims of removed members may have (%s): scale up again, or delete them'

# the bootstrap marker, the claims; the step if all declared members respond and are empty
SITUATIONS = {
    'all claims are newer than the marker': (MARK, claims(NEW, NEW, NEWER), BOOTSTRAP),
    'one claim is older': (MARK, claims(NEW, OLD, NEW), wait(OLDER % 'data-orders-1')),
    'all claims are older': (MARK, claims(OLD, OLD, OLD), wait(OLDER % 'data-orders-0, data-orders-1, data-orders-2')),
    'one claim was created in the same second': (MARK, claims(NEW, NEW, BOOTSTRAPPED), wait(OLDER % 'data-orders-2')),
    'one claim is missing, though its member responds': (MARK, claims(NEW, NEW), wait(OLDER % 'data-orders-2')),
    'a removed member has a claim': (MARK, claims(NEW, NEW, NEW, n3=OLD), wait(REMOVED % 'data-orders-3')),
    'a removed member has a newer claim': (MARK, claims(NEW, NEW, NEW, n4=NEWER), wait(REMOVED % 'data-orders-4')),
    'the bootstrap was interrupted: no member ever had data': (UNFINISHED, claims(OLD, OLD, OLD), BOOTSTRAP),
    'interrupted, and a removed member has a claim': (UNFINISHED, claims(OLD, OLD, OLD, n3=OLD), wait(REMOVED % 'data-orders-3')),
}


class BootstrapAgain(unittest.TestCase):
    def test_a_new_bootstrap_requires_complete_information(self):
        for title, (mark, found, step) in SITUATIONS.items():
            with self.subTest(title):
                self.assertEqual(step, bootstrap.rebootstrap(want(), mark, found))

    def test_a_new_bootstrap_is_the_next_step_if_all_members_are_empty(self):
        for title, (mark, found, step) in SITUATIONS.items():
            with self.subTest(title):
                self.assertEqual(step, decide(want(), without_leader(EMPTY, EMPTY, EMPTY, mark=mark, claims=found)))

    def test_a_database_with_snapshots_waits_for_a_restore(self):
        def step(location, mark):
            return bootstrap.rebootstrap({**want(), 'backupStatus': {'location': location}}, mark, claims(NEW, NEW, NEW))

        self.assertRegex(step('volume snapshots', MARK)[1], 'by restoreFrom. To start empty, delete the ConfigMap orders-config$')
        self.assertEqual([BOOTSTRAP] * 2, [step('volume snapshots', UNFINISHED), step('https://store/bucket/path', MARK)])

    def test_a_new_bootstrap_is_not_considered_if_a_member_has_data_or_does_not_respond(self):
        # test_engine.py tests that there is no marker then
        for other in (None, member(), REPLICA):
            self.assertNotEqual('bootstrap', decide(want(), without_leader(EMPTY, EMPTY, other))[0])


if __name__ == '__main__':
    unittest.main()
