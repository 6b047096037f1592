import os
import tempfile
import unittest
from unittest import mock

from cdk8s_patterns.mysql.member import start
from mysql import entered
from mysql.test_settings import use_settings

PASSWORDS = {'SUPERUSER_PASSWORD': 'a', 'ACTOR_PASSWORD': 'b', 'REPLICATION_PASSWORD': 'c', 'PROVISIONER_PASSWORD': 'd'}


class StartServer(unittest.TestCase):
    def setUp(self):
        volume = entered(self, tempfile.TemporaryDirectory())
        self.data, self.making, self.statements = (os.path.join(volume, name) for name in ('mysql', 'making', 'accounts.sql'))
        self.socket, self.pid = (os.path.join(volume, name) for name in ('mysqld.sock', 'mysqld.pid'))
        for name, value in [('DATA', self.data), ('INITIALIZING', self.making), ('STATEMENTS', self.statements), ('SOCKET', self.socket),
                            ('PID', self.pid), ('VOLUME', volume), ('TEMPORARY', os.path.join(volume, 'tmp'))]:
            entered(self, mock.patch.object(start, name, value))
        self.done, self.config = [], use_settings(self, declared='default_time_zone=Europe/Berlin\n', accepted='default_time_zone=Europe/Berlin\n')
        entered(self, mock.patch.object(start, 'password_rotation'))
        entered(self, mock.patch.object(start.time_zones, 'read', dict))
        entered(self, mock.patch.object(start.volume_lock, 'hold'))
        entered(self, mock.patch.object(start.shutdown, 'remove_record', lambda name, data: self.done.append('take back')))
        entered(self, mock.patch.object(start.shutdown, 'write_record', lambda name, had, _: self.done.append('%s had %s' % (name, had))))
        entered(self, mock.patch.dict(os.environ, {'HOSTNAME': 'shop-2', 'DOMAIN': 'shop-headless.default.svc', **PASSWORDS}))

    def test_initializes_the_data_directory_once(self):
        def initialize(command, check):
            os.mkdir(command[2].partition('=')[2])
        with mock.patch.object(start.subprocess, 'run', side_effect=initialize) as run:
            start.initialize()
            start.initialize()
        run.assert_called_once()
        self.assertTrue(os.path.isdir(self.data))

    def test_starts_again_if_the_initialization_was_interrupted(self):
        def initialize(command, check):
            self.assertFalse(os.path.exists(self.making))
            os.mkdir(self.making)
        os.mkdir(self.making)
        with mock.patch.object(start.subprocess, 'run', side_effect=initialize):
            start.initialize()
        self.assertEqual((True, False), (os.path.isdir(self.data), os.path.exists(self.making)))

    def test_deletes_the_lock_files_of_a_killed_server(self):
        os.mkdir(self.data)
        left = [self.socket + '.lock', self.socket, self.pid]
        for file in left:
            with open(file, 'w') as opened:
                opened.write('44')

        def supervised(*_, **__):
            self.done.append([os.path.exists(file) for file in left])
            return 1
        with mock.patch.object(start.supervise, 'supervise', supervised), mock.patch.object(start.signals, 'catch'), self.assertRaises(SystemExit):
            start.main()
        self.assertEqual([False, False, False], self.done[-1])

    def test_restarts_the_server_after_a_clone(self):
        os.mkdir(self.data)
        with mock.patch.object(start.supervise, 'supervise', side_effect=[16, 16, 1]) as supervised, mock.patch.object(start.signals, 'catch'), \
                self.assertRaises(SystemExit) as ended:
            start.main()
        self.assertEqual((3, 1), (supervised.call_count, ended.exception.code))
        command = supervised.call_args.args[0]
        self.assertIn('--server-id=3', command)
        self.assertIn('--report-host=shop-2.shop-headless.default.svc', command)

    def test_restarts_a_server_that_was_stopped_on_purpose_and_resets_the_request(self):
        os.mkdir(self.data)
        wanted = os.path.join(os.path.dirname(self.data), 'again')

        def supervised(*_, ends, **__):
            self.done.append(ends())
            start.shutdown.request_restart()
            self.done.append(ends())
            return start.supervise.ENDED if len(self.done) < 5 else 1
        with mock.patch.object(start.shutdown, 'RESTART_REQUESTED', wanted), mock.patch.object(start.supervise, 'supervise', supervised), \
                mock.patch.object(start.signals, 'catch'), self.assertRaises(SystemExit) as ended:
            start.main()
        self.assertEqual((['take back', False, True, False, True], 1), (self.done, ended.exception.code))

    def test_sets_the_passwords_of_the_secret_at_each_start(self):
        os.mkdir(self.data)
        given = []

        def supervised(command, *_, **__):
            path = next(word for word in command if word.startswith('--init-file=')).partition('=')[2]
            with open(path) as file:
                given.append(file.read())
            os.environ['ACTOR_PASSWORD'] = 'another'
            return 16 if len(given) == 1 else 0

        with mock.patch.object(start.supervise, 'supervise', supervised), mock.patch.object(start.signals, 'catch'), \
                self.assertRaises(SystemExit):
            start.main()
        self.assertIn("ALTER USER 'actor'@'%' IDENTIFIED BY 'b';", given[0])
        self.assertIn("ALTER USER 'actor'@'%' IDENTIFIED BY 'another';", given[1])

    def steps(self, code, had):
        """What is done before and after a server that is stopped."""
        def supervised(*_, before_stop, ends):
            self.done.append('serve')
            before_stop()
            return code
        os.makedirs(self.data, exist_ok=True)
        self.done.clear()
        with mock.patch.object(start.supervise, 'supervise', supervised), mock.patch.object(start.signals, 'catch'), \
                mock.patch.object(start.shutdown, 'prepare_record', lambda: had and start.shutdown.Record(had, False)), \
                self.assertRaises(SystemExit):
            start.main()
        return self.done

    def test_records_its_transactions_after_it_stopped_cleanly(self):
        self.assertEqual(['take back', 'serve', 'shop-2 had set:1-9'], self.steps(0, 'set:1-9'))

    def test_records_nothing_if_the_transactions_are_unknown_or_the_server_is_killed(self):
        for code, had in [(0, None), (137, 'set:1-9')]:
            self.assertEqual(['take back', 'serve'], self.steps(code, had))

    def test_previous_settings_do_not_use_more_memory_than_the_new_pod_has(self):
        use_settings(self, declared='innodb_buffer_pool_size=89M\ntemptable_max_ram=1G\nloose_group_replication_message_cache_size=128M\n',
                     accepted='innodb_buffer_pool_size=4G\ntemptable_max_ram=512M\nloose_group_replication_message_cache_size=512M\n')
        declared, accepted = (start.command('shop-2', file) for file in (start.settings.DECLARED, start.settings.ACCEPTED))
        self.assertEqual(['--loose-innodb_buffer_pool_size=89M', '--loose-group_replication_message_cache_size=128M'], accepted[len(declared):])

    def test_passwords_file_is_only_readable_by_its_owner(self):
        start.write_statements(self.config)
        self.assertEqual(0o600, os.stat(self.statements).st_mode & 0o777)

    def test_sets_the_default_time_zone_in_the_init_file(self):
        start.write_statements(self.config)
        with open(self.statements) as file:
            self.assertIn("SET GLOBAL time_zone = 'Europe/Berlin';", file.read())
        self.assertIn('--default-time-zone=SYSTEM', start.command('shop-2', self.config))
