import base64
import contextlib
import os
import shutil
import tempfile
import unittest
from unittest import mock

from cdk8s_patterns.common import kube_api
from cdk8s_patterns.engine.member import password_rotation
from programs import Messages

VARIABLES = {'ADMIN': 'admin', 'REPLICATION': 'replication'}
OLD = {'ADMIN': 'a', 'REPLICATION': 'r'}


class PasswordRotation(unittest.TestCase):
    def setUp(self):
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        enter = stack.enter_context
        enter(mock.patch.object(password_rotation, 'FOLDER', enter(tempfile.TemporaryDirectory()) + '/passwords'))
        enter(mock.patch.dict(os.environ, OLD))
        enter(mock.patch.object(kube_api, 'read'))
        self.call, self.clock = enter(mock.patch.object(kube_api, 'call')), enter(mock.patch('time.time', return_value=3))
        self.printed, self.apply = enter(contextlib.redirect_stdout(Messages())), mock.Mock()
        password_rotation.reset(VARIABLES)
        self.rotation = password_rotation.Rotation('orders-system', VARIABLES, self.apply, {'replication': 4})

    def poll(self, seconds=5, admin=b'a', replication=b'r'):
        self.clock.return_value += seconds
        self.call.return_value = {'data': {'admin': base64.b64encode(admin), 'replication': base64.b64encode(replication)}}
        self.rotation.poll()

    def in_another_process(self):
        with mock.patch.dict(os.environ, OLD):
            password_rotation.load(VARIABLES)
            return os.environ['ADMIN']

    def test_the_server_is_repaired_periodically_and_only_with_the_passwords_of_the_secret(self):
        repair = mock.Mock(side_effect=[OSError('no'), OSError('no'), None])
        with mock.patch('time.monotonic', self.clock):
            self.rotation = password_rotation.Rotation('orders-system', VARIABLES, self.apply, repair=repair)
            for _ in range(8):
                self.poll()
            self.assertEqual([mock.call(OLD)] * 2, repair.call_args_list)
            self.assertEqual(1, self.printed.getvalue().count('can\'t compare'))
            self.apply.side_effect = OSError('the server is down')
            self.poll(60, admin=b'new')
            self.call.side_effect = OSError('the API server is down')
            self.poll(60)
        self.assertEqual(2, repair.call_count)

    def test_a_container_with_all_variables_starts_without_the_api_server(self):
        password_rotation.await_secret('orders-system', VARIABLES, self.fail)
        self.call.assert_not_called()

    def test_a_container_without_a_variable_waits_until_the_secret_has_all_keys(self):
        del os.environ['REPLICATION']
        partial, whole = ({'data': {key: base64.b64encode(b'new') for key in keys}} for keys in (['admin'], VARIABLES.values()))
        self.call.side_effect, pauses = [OSError('not found')] * 60 + [{}, partial, whole], []
        password_rotation.await_secret('orders-system', VARIABLES, pauses.append)
        self.assertEqual(['new', 'new'], [os.environ[variable] for variable in VARIABLES])
        self.assertEqual([0.2] * 50 + [5] * 12, pauses)
        self.assertEqual(['not found', "it has no 'admin'", "it has no 'replication'"],
                         [line.partition('orders-system: ')[2] for line in self.printed.getvalue().splitlines()])

    def test_a_changed_password_is_applied_once_and_reaches_the_other_processes(self):
        for admin in ('a', ' nëw ', ' nëw '):
            self.poll(admin=admin.encode())
        self.apply.assert_called_once_with(OLD, {**OLD, 'ADMIN': ' nëw '})
        self.assertEqual((' nëw ', ' nëw '), (os.environ['ADMIN'], self.in_another_process()))
        self.assertEqual('applied the passwords of the Secret orders-system\n', self.printed.getvalue())
        self.assertEqual(0o600, os.stat(password_rotation.FOLDER + '/admin').st_mode & 0o777)

    def test_invalid_passwords_are_not_applied(self):
        for value in (b'', b'x\n', b'\xff', b'12345'):
            self.poll(replication=value)
        self.apply.assert_not_called()

    def test_a_failed_rotation_is_repeated_even_if_the_secret_is_reverted(self):
        self.apply.side_effect = [OSError('read-only'), None]
        self.poll(admin=b'new')
        self.assertEqual('a', self.in_another_process())
        self.poll()
        self.poll()
        self.assertEqual([mock.call(OLD, {**OLD, 'ADMIN': 'new'}), mock.call(OLD, OLD)], self.apply.call_args_list)

    def test_a_restarted_sidecar_knows_the_old_password_of_the_server(self):
        os.environ['ADMIN'] = 'new'
        self.poll(admin=b'new')
        self.apply.assert_called_once_with(OLD, {**OLD, 'ADMIN': 'new'})

    def test_an_outage_of_the_api_server_is_logged_once_and_changes_nothing(self):
        self.call.side_effect = OSError('timed out')
        self.poll()
        self.poll()
        self.assertEqual((1, 0), (self.printed.getvalue().count('timed out'), self.apply.call_count))

    def test_the_secret_is_read_at_multiples_of_the_period(self):
        for requests in (1, 2, 2, 2, 2, 2, 3):
            self.poll(seconds=1)
            self.assertEqual(requests, self.call.call_count)

    def test_a_restarted_container_takes_only_the_valid_passwords(self):
        for value in ('', 'x\n', '\udcff', '12345'):
            os.environ.update(ADMIN='new', REPLICATION=value)
            password_rotation.reset(VARIABLES, max_bytes={'replication': 4})
            self.assertEqual(('new', 'r'), (self.in_another_process(), os.environ['REPLICATION']))

    def test_a_new_pod_refuses_only_a_password_that_has_become_empty(self):
        def start(password):
            shutil.rmtree(password_rotation.FOLDER)
            os.environ['ADMIN'] = password
            password_rotation.reset(VARIABLES, os.path.dirname(password_rotation.FOLDER))
            return self.in_another_process()
        for password in ('', '', 'a', 'a\n'):
            self.assertEqual(password, start(password))
        self.assertRaisesRegex(SystemExit, 'admin in the system Secret is empty', start, '')
