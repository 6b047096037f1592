"""Nothing older than the backup path serves, and a sound backup is restored, in seeded histories of disasters."""
import collections
import unittest
from unittest import mock

from cdk8s_patterns.backup.lease_keeper import LeaseKeeper
from cdk8s_patterns.backup.path_lease import Lease
from cdk8s_patterns.mysql import bootstrap_marker
from cdk8s_patterns.mysql.backup import own_path, repository
from mysql.path_model import FORK, History

SEEDS = range(500)
OLDER, UNRESTORED = 'older than the path', 'not restored'
Repository = repository.Repository
contents, ends = own_path.contents, Repository.ends


def with_contents(**changes):
    return mock.patch.object(own_path, 'contents', lambda path: contents(path)._replace(**changes))


MUTATIONS = {
    'each lease is free': ('a copy has changed', mock.patch.object(Lease, 'check_free', lambda *_, **__: None)),
    'a lease is not renewed': ('a copy has changed', mock.patch.object(LeaseKeeper, 'renew', lambda *_: None)),
    'an unreadable path counts as empty': (OLDER, with_contents(error=None)),
    'an archive without a backup counts as empty': (OLDER, with_contents(logs=False)),
    'a restored marker counts as the original': (OLDER, mock.patch.object(bootstrap_marker.Marker, 'seal', str)),
    'a segment without a description is overlooked': (OLDER, mock.patch.object(Repository, 'undescribed_end', lambda _: '')),
    'a backup ahead of the archive is overlooked': (OLDER, mock.patch.object(Repository, 'ends', lambda path: ('', ends(path)[1]))),
    'only the last segment is used': (UNRESTORED, mock.patch.object(Repository, 'segments_after', lambda path, *_: path.names('binlogs/')[-1:])),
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
        for name, (violation, patch) in MUTATIONS.items():
            with self.subTest(name), patch, self.assertRaisesRegex(AssertionError, violation):
                for seed in SEEDS:
                    History(seed).run()
