import unittest

from cdk8s_patterns.backup.job import retention

# by their age in days
BACKUPS = {str(age): -age * retention.DAY_SECONDS for age in (5, 30, 2, 10)}


class Retention(unittest.TestCase):
    def test_a_backup_expires_only_if_no_rule_keeps_it(self):
        for days, count, expired in ((None, None, []), (None, 2, ['30', '10']), (None, 9, []), (7, None, ['30']), (7, 1, ['30']), (3, 3, ['30'])):
            with self.subTest(days=days, count=count):
                self.assertEqual(expired, retention.expired(BACKUPS, days, count, now=0))

    def test_the_newest_backup_never_expires(self):
        self.assertEqual(['30', '10', '5'], retention.expired(BACKUPS, days=1, count=0, now=0))
