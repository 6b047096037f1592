"""The Job of `shell --at`, on a virtual clock."""
import calendar
import contextlib
import io
import time
import unittest
from unittest import mock

from cdk8s_patterns.backup.past import copy_job

NOW = calendar.timegm((2027, 1, 3, 10, 0, 0))
EARLIER = [{'from': '2027-01-02T00:00:00Z', 'to': '2027-01-03T09:59:00Z'}]
LATER = [{**EARLIER[0], 'to': '2027-01-03T10:00:00Z'}]


class CopyJob(unittest.TestCase):
    def setUp(self):
        self.seconds = 0
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        stack.enter_context(contextlib.redirect_stdout(io.StringIO()))
        stack.enter_context(mock.patch.multiple(
            time, sleep=self.sleep, monotonic=lambda: self.seconds, time=lambda: NOW + self.seconds))

    def sleep(self, seconds):
        self.seconds += seconds

    def test_waits_for_a_late_network_policy_and_then_for_the_archive(self):
        windows = mock.Mock(side_effect=[OSError('timed out'), EARLIER, EARLIER, LATER])
        copy_job.await_time('2027-01-03T09:59:30Z', windows)
        self.assertEqual(4, windows.call_count)

    def test_gives_up_on_a_store_that_stays_away(self):
        windows = mock.Mock(side_effect=OSError('timed out'))
        self.assertRaisesRegex(OSError, 'timed out', copy_job.await_time, '2027-01-03T09:00:00Z', windows)
        self.assertEqual(5, windows.call_count)

    def test_names_the_range_for_a_time_before_it_and_for_one_that_the_archive_never_reaches(self):
        for at in ('2027-01-01T00:00:00Z', '2027-01-03T09:59:00.5Z'):
            with self.subTest(at), self.assertRaisesRegex(OSError, 'from 2027-01-02T00:00:00Z to 2027-01-03T09:59:00Z'):
                copy_job.await_time(at, lambda: EARLIER)

    def test_ends_half_an_hour_after_the_last_use(self):
        copy_job.await_idleness(copy_job.Server('', lambda: str(min(self.seconds, 3600))))
        self.assertEqual(3600 + 1800, self.seconds)
