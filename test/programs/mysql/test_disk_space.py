import contextlib
import io
import signal
import unittest
from unittest import mock

from cdk8s_patterns.mysql import group
from cdk8s_patterns.mysql.member import disk_space
from mysql import entered
from mysql.test_healing import PRIMARY

THREE_MEMBERS = {'shop-0': 'ONLINE', 'shop-1': 'ONLINE', 'shop-2': 'ONLINE'}
FREE = disk_space.free
HEALTHY = {**PRIMARY, 'state': 'ONLINE', 'majority': True, 'primary': 'shop-1', 'group': THREE_MEMBERS}


class MayRestart(unittest.TestCase):
    def test_restarts_the_primary_first_and_then_one_secondary_after_another(self):
        for name, seconds in (('shop-1', 5), ('shop-0', 15), ('shop-2', 30)):
            self.assertEqual([False, True], [disk_space.may_kill(name, HEALTHY, passed) for passed in (seconds - 1, seconds)], name)

    def test_does_not_restart_a_member_that_the_quorum_needs(self):
        for title, changed in {
            'one of two': {'group': {'shop-0': 'ONLINE', 'shop-1': 'ONLINE'}},
            'one of three, and another is unreachable': {'group': {**THREE_MEMBERS, 'shop-0': 'UNREACHABLE'}},
            'one of three, and another is recovering': {'group': {**THREE_MEMBERS, 'shop-0': 'RECOVERING'}},
            'the only member': {'group': {'shop-1': 'ONLINE'}},
            'a member without a quorum': {'majority': False},
            'a member outside the group': {'state': 'ERROR'},
        }.items():
            with self.subTest(title):
                self.assertFalse(disk_space.may_kill('shop-1', {**HEALTHY, **changed}, 1000))

    def test_does_not_restart_a_server_that_does_not_respond(self):
        self.assertFalse(disk_space.may_kill('shop-1', None, 1000))

    def test_restarts_one_of_five_while_another_is_unreachable(self):
        five = {'shop-%d' % number: 'ONLINE' if number else 'UNREACHABLE' for number in range(5)}
        self.assertTrue(disk_space.may_kill('shop-1', {**HEALTHY, 'group': five}, 5))


class FreeSpace(unittest.TestCase):
    def setUp(self):
        self.now, self.free, self.looks = 0, 0, 0
        entered(self, mock.patch.object(disk_space.time, 'monotonic', lambda: self.now))
        entered(self, mock.patch.object(disk_space, 'free', lambda _: self.free))
        entered(self, mock.patch.object(group, 'query_status', self.look))
        entered(self, contextlib.redirect_stdout(io.StringIO()))
        self.room = disk_space.DiskWatch('shop-1', '/data')

    def look(self):
        self.looks += 1
        return HEALTHY

    def restarts(self, now, free=0):
        self.now, self.free = now, free
        return self.room.should_kill()

    def test_restarts_a_server_whose_disk_has_been_full_for_several_seconds(self):
        self.assertEqual([False, False, True], [self.restarts(now) for now in (0, 4, 5)])

    def test_counts_from_the_last_moment_with_free_space(self):
        self.assertEqual([False] * 4, [self.restarts(0), self.restarts(4), self.restarts(5, disk_space.FULL), self.restarts(9)])

    def test_does_not_query_the_server_while_there_is_free_space(self):
        self.assertEqual([False] * 3, [self.restarts(now, disk_space.FULL) for now in (0, 100, 200)])
        self.assertEqual(0, self.looks)

    def test_treats_a_file_system_without_a_reported_size_as_having_free_space(self):
        for blocks, answer in ((100, 5 * 4096), (0, disk_space.ENOUGH)):
            with mock.patch.object(disk_space.os, 'statvfs', return_value=mock.Mock(f_bavail=5, f_frsize=4096, f_blocks=blocks)):
                self.assertEqual(answer, FREE('/data'))

    def test_waits_for_free_space_before_the_server_starts(self):
        spaces = [0, disk_space.FULL, disk_space.ENOUGH]
        entered(self, mock.patch.object(disk_space, 'free', lambda _: spaces.pop(0)))
        with mock.patch.object(disk_space.signals, 'pause') as paused:
            self.room.wait()
        self.assertEqual(2, paused.call_count)

    def test_exits_on_sigterm_while_it_waits(self):
        with mock.patch.object(disk_space.signals, 'received', [signal.SIGTERM]), self.assertRaises(SystemExit) as ended:
            self.room.wait()
        self.assertEqual(0, ended.exception.code)
