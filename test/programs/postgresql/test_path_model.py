"""Nothing older than the backup path serves, and a sound backup is restored, in seeded histories of disasters."""
import collections
import unittest
from unittest import mock

from cdk8s_patterns.backup.lease_keeper import LeaseKeeper
from cdk8s_patterns.backup.path_lease import Lease
from cdk8s_patterns.postgresql.backup import wal_archive
from cdk8s_patterns.postgresql.backup.member import restore
from postgresql.path_model import FORK, History, ignore, recovery, routes

SEEDS = range(1000)
OLDER, UNRESTORED = 'older than the path', 'not restored'
decide, first_success = restore.path_history.decide, routes.first_success


def with_contents(**changes):
    return mock.patch.object(restore.path_history, 'decide', lambda config, contents: decide(config, contents._replace(**changes)))


MUTATIONS = {
    'each lease is free': ('a copy has changed', mock.patch.object(Lease, 'check_free', lambda *_, **__: None)),
    'a lease is not renewed': ('a copy has changed', mock.patch.object(LeaseKeeper, 'renew', lambda *_: None)),
    'an unreadable path counts as empty': (OLDER, with_contents(error=None)),
    'WAL without a backup counts as empty': (OLDER, with_contents(logs=False)),
    'old volumes are not compared': (OLDER, mock.patch.object(wal_archive.Archive, 'is_ahead_of', ignore)),
    'a hole ends the archive': (OLDER, mock.patch.object(wal_archive.Archive, 'hole', ignore), mock.patch.object(recovery, 'check_complete', ignore)),
    'the replay stays on its timeline': (UNRESTORED, mock.patch.object(wal_archive.Archive, 'target_timeline', lambda *_: 'current')),
    'only the newest backup is tried': (UNRESTORED, mock.patch.object(
        routes, 'first_success', lambda path, backups, *rest: first_success(path, backups[:1], *rest))),
}


class Disasters(unittest.TestCase):
    def test_the_invariants_hold_and_every_outcome_occurs(self):
        counts = collections.Counter()
        for seed in SEEDS:
            with self.subTest(seed=seed):
                counts += History(seed).run()
        print('forgiven in %d of %d histories: %s' % (counts[FORK], len(SEEDS), FORK))
        self.assertLessEqual(counts[FORK], len(SEEDS) // 100)
        self.assertEqual(6, sum(count > 100 for count in counts.values()), counts)

    def test_a_history_fails_without_each_guard(self):
        for name, (violation, *patches) in MUTATIONS.items():
            for patch in patches:
                patch.start()
                self.addCleanup(patch.stop)
            with self.subTest(name), self.assertRaisesRegex(AssertionError, violation):
                for seed in SEEDS:
                    History(seed).run()
            self.doCleanups()
