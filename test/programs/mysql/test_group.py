import json
import os
import unittest
from unittest import mock

from cdk8s_patterns.mysql import group, sql
from mysql import entered

ROWS = [['u0', 'shop-0', 'ONLINE', 'PRIMARY'], ['u1', 'shop-1', 'ONLINE', 'SECONDARY'], ['u2', 'shop-2', 'UNREACHABLE', 'SECONDARY']]
STATUS = {
    'uuid': 'u1', 'name': 'g', 'executed': 'g:1-3,\nh:1', 'received': '', 'purged': '', 'members': ROWS, 'view': '17:3', 'read_only': 1, 'offline': 0,
    'cloning': 0, 'cloned': 0, 'expel_timeout': 0, 'transaction_limit': 0, 'cache_size': 4096, 'bootstrap_settings': {},
    'versions': {},
}


class ParseStatus(unittest.TestCase):
    def test_contains_the_member_itself_and_the_other_members(self):
        answer = group.parse_status(STATUS)
        self.assertEqual(('ONLINE', 'SECONDARY', True, 'shop-0', 'g:1-3,h:1', True, False),
                         tuple(answer[key] for key in ('state', 'role', 'majority', 'primary', 'executed', 'read_only', 'partial_clone')))
        self.assertEqual({'shop-0': 'ONLINE', 'shop-1': 'ONLINE', 'shop-2': 'UNREACHABLE'}, answer['group'])

    def test_reports_offline_without_a_group(self):
        answer = group.parse_status(dict(STATUS, members=[]))
        self.assertEqual(('OFFLINE', '', False, {}), (answer['state'], answer['role'], answer['majority'], answer['group']))

    def test_half_of_the_group_is_no_majority(self):
        rows = [[*row[:2], 'UNREACHABLE' if row[1] != 'shop-1' else 'ONLINE', row[3]] for row in ROWS[:2]]
        self.assertFalse(group.parse_status(dict(STATUS, members=rows))['majority'])

    def test_recovering_members_count_for_the_majority(self):
        rows = [ROWS[1], [*ROWS[0][:2], 'UNREACHABLE', 'PRIMARY'], ['u2', 'shop-2', 'RECOVERING', 'SECONDARY']]
        self.assertTrue(group.parse_status(dict(STATUS, members=rows))['majority'])

    def test_clone_is_incomplete_until_the_member_has_joined(self):
        self.assertTrue(group.parse_status(dict(STATUS, cloning=1, members=[]))['partial_clone'])
        self.assertFalse(group.parse_status(dict(STATUS, cloning=1))['partial_clone'])

    def test_clone_is_complete_after_the_server_restarted_with_it(self):
        self.assertFalse(group.parse_status(dict(STATUS, cloning=1, cloned=1, members=[]))['partial_clone'])

    def test_primary_requires_a_majority(self):
        leader = dict(STATUS, uuid='u0')
        self.assertTrue(group.is_primary(group.parse_status(leader)))
        self.assertFalse(group.is_primary(group.parse_status(STATUS)))
        self.assertFalse(group.is_primary(group.parse_status(dict(leader, members=[ROWS[0], [*ROWS[1][:2], 'UNREACHABLE', 'SECONDARY']]))))
        self.assertFalse(group.is_primary(None))


class LostMembers(unittest.TestCase):
    def test_detects_that_other_members_left(self):
        alone, both = (group.parse_status(dict(STATUS, members=ROWS[:number])) for number in (1, 2))
        for title, before, mine, lost in [
            ('the other members left', 3, alone, True),
            ('one of the other members left', 3, both, True),
            ('first check, and it is the only member', None, alone, True),
            ('first check', None, both, False),
            ('it was the only member before', 1, alone, False),
            ('it bootstraps the group', 0, alone, False),
            ('another member joined', 1, both, False),
        ]:
            with self.subTest(title):
                self.assertEqual(lost, group.has_shrunk(before, mine))

    def test_group_is_complete_if_all_members_are_online(self):
        for state, whole in [('ONLINE', True), ('RECOVERING', False), ('UNREACHABLE', False)]:
            members = [ROWS[0], [*ROWS[1][:2], state, 'SECONDARY']]
            self.assertEqual(whole, group.all_online(group.parse_status(dict(STATUS, members=members))))


class ExpelTimeout(unittest.TestCase):
    def test_is_zero_once_a_second_member_has_all_data(self):
        for states, seconds in [
            (['ONLINE'], 5),
            (['ONLINE', 'RECOVERING'], 5),
            (['ONLINE', 'RECOVERING', 'RECOVERING'], 5),
            (['ONLINE', 'ONLINE', 'RECOVERING'], 0),
            (['UNREACHABLE', 'ONLINE', 'RECOVERING'], 0),
            (['ONLINE', 'ONLINE', 'ONLINE'], 0),
        ]:
            with self.subTest(states):
                members = [['u%d' % i, 'shop-%d' % i, state, ''] for i, state in enumerate(states)]
                self.assertEqual(seconds, group.expel_timeout(group.parse_status(dict(STATUS, members=members))))


class GroupCommands(unittest.TestCase):
    def setUp(self):
        self.statements = []
        entered(self, mock.patch.dict(os.environ, {'REPLICATION_PASSWORD': "it's"}))
        entered(self, mock.patch.object(sql, 'run', lambda text, **_: self.statements.append(text)))
        self.status = entered(self, mock.patch.object(group, 'query_status', return_value=None))

    def test_discards_relay_logs_before_a_start_only_if_all_of_them_are_applied(self):
        for begin in (group.join, group.bootstrap):
            for received in ('g:2-9', 'g:1-3:5', 'g:2-10', 'h:1', ''):
                with self.subTest(begin=begin.__name__, received=received):
                    self.statements.clear()
                    self.status.return_value = {'executed': 'g:1-9', 'received': received}
                    begin('g', ['a'])
                    self.assertEqual(['stop', *(['reset'] if received in ('g:2-9', 'g:1-3:5') else []), 'change'],
                                     [text.split()[0] for text in self.statements if not text.startswith('set')])

    def test_starts_although_the_relay_logs_remain(self):
        self.status.return_value = {'executed': 'g:1-9', 'received': 'g:9'}
        with mock.patch.object(sql, 'run', side_effect=['', OSError('denied'), '']) as run:
            with mock.patch.object(group.logger, 'warning') as warning:
                group.join('g', ['a'])
        self.assertIn('start group_replication', run.call_args.args[0])
        warning.assert_called_once_with('cannot discard the relay logs: denied')

    def test_leaves_the_group_before_a_clone_and_records_that_it_began(self):
        group.clone('a')
        self.assertEqual('stop group_replication', self.statements[0])
        self.assertEqual("set persist group_replication_clone_threshold = 1; set global super_read_only = off; "
                         "set global clone_valid_donor_list = 'a:3306';"
                         "clone instance from 'replication'@'a':3306 identified by 'it''s' require ssl", self.statements[1])

    def test_is_read_only_again_after_a_failed_clone_and_reports_the_error_of_the_clone(self):
        for last in ['', OSError('the server is down')]:
            with self.subTest(last), mock.patch.object(sql, 'run', side_effect=['', OSError('the donor is busy'), last]) as run:
                self.assertRaisesRegex(OSError, 'the donor is busy', group.clone, 'a')
                self.assertEqual(('set global super_read_only = on',), run.call_args.args)

    def test_joins_by_incremental_recovery(self):
        group.join('g', ['a', 'b'])
        self.assertIn('group_replication_clone_threshold = 9223372036854775807;', self.statements[1])
        self.assertIn("group_replication_group_seeds = 'a:3306,b:3306'", self.statements[1])
        self.assertIn("password = 'it''s'", self.statements[1])

    def test_drops_connections_to_members_that_have_left(self):
        group.drop_stale_connections()
        self.assertEqual(group.KEPT_CONFIGURATIONS, self.statements[0].count('set_write_concurrency(group_replication_get_write_concurrency())'))

    def test_sets_an_expel_timeout_when_it_starts(self):
        for begin in (group.join, group.bootstrap):
            self.statements.clear()
            begin('g', ['a'])
            self.assertIn('set global group_replication_member_expel_timeout = 5; start', self.statements[1])

    def test_bootstraps_only_once(self):
        group.bootstrap('g', ['a'])
        self.assertIn('bootstrap_group = on', self.statements[1])
        self.assertEqual('set global group_replication_bootstrap_group = off', self.statements[-1])

    def test_does_not_stay_in_bootstrap_mode_if_the_start_fails(self):
        def run(text, **_):
            self.statements.append(text)
            if 'start' in text:
                raise OSError('refused')
        with mock.patch.object(sql, 'run', run), self.assertRaises(OSError):
            group.bootstrap('g', ['a'])
        self.assertEqual('set global group_replication_bootstrap_group = off', self.statements[-1])


class ClientSession(unittest.TestCase):
    """With a shell instead of the MySQL client."""
    ANSWERS = 'while read line; do case "$line" in query*) echo "[1]";; fail*) echo "ERROR 1290 (HY000): shut"; exit 1;; slow*) sleep 9;; esac; done'

    def setUp(self):
        entered(self, mock.patch.dict(os.environ, {'ACTOR_PASSWORD': 'secret'}))
        self.starts = []
        self.session = sql.Session(self.start)
        self.addCleanup(lambda: self.session.process and self.session.end())

    def start(self):
        self.starts.append(1)
        return ['sh', '-c', self.ANSWERS]

    def test_session_is_reused(self):
        self.assertEqual([[1], [1]], [json.loads(self.session.line('query')) for _ in range(2)])
        self.assertEqual(1, len(self.starts))

    def test_session_is_replaced_after_an_error(self):
        with self.assertRaisesRegex(OSError, 'ERROR 1290'):
            self.session.line('fail')
        self.assertEqual('[1]', self.session.line('query'))
        self.assertEqual(2, len(self.starts))

    def test_session_has_a_timeout(self):
        with self.assertRaisesRegex(OSError, 'no response'):
            self.session.line('slow', 0.1)
        self.assertEqual('[1]', self.session.line('query'))

    def test_session_ends_with_the_server(self):
        self.session.line('query')
        self.session.process.kill()
        with self.assertRaises(OSError):
            self.session.line('query', 1)


class HiddenPasswords(unittest.TestCase):
    def test_are_removed_from_error_messages_of_the_server(self):
        with mock.patch.dict(os.environ, {'REPLICATION_PASSWORD': 'secret'}):
            self.assertEqual("near '***' at line 1", sql.redacted("near 'secret' at line 1"))
