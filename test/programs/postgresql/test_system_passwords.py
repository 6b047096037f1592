import unittest
from unittest import mock

from cdk8s_patterns.postgresql import password_hash, psql
from cdk8s_patterns.postgresql.member import runtime_config, system_passwords

USERS = system_passwords.ROLES.values()
VARIABLES = {variable: 'password of ' + user for variable, user in system_passwords.ROLES.items()}


class SetSystemPasswords(unittest.TestCase):
    def run_with(self, stored, failures=0):
        """The users whose password is set, on a server that has these verifiers and first rejects writes."""
        given, errors = {}, [OSError('cannot execute ALTER ROLE in a read-only transaction')] * failures

        def sql(text, variables):
            if text == password_hash.STORED:
                return stored.get(variables['USER_NAME'], '') + '\n'
            if errors:
                raise errors.pop()
            given[variables['USER_NAME']] = variables['VERIFIER']
            return ''
        with mock.patch('time.sleep') as self.sleep, mock.patch.dict('os.environ'), mock.patch('builtins.print'), \
                mock.patch('cdk8s_patterns.engine.member.password_rotation.load', lambda _: system_passwords.os.environ.update(VARIABLES)):
            system_passwords.after_promotion(sql)
        return given

    KNOWN = {user: password_hash.verifier('password of ' + user) for user in USERS}

    def test_changes_nothing_if_the_server_has_the_current_passwords(self):
        self.assertEqual({}, self.run_with(self.KNOWN))

    def test_changes_only_passwords_that_differ(self):
        for user in USERS:
            with self.subTest(user):
                name = user
                given = self.run_with({**self.KNOWN, name: password_hash.verifier('one before')})
                self.assertEqual([name], list(given))
                self.assertTrue(password_hash.matches('password of ' + user, given[name]))

    def test_retries_while_the_server_is_read_only(self):
        self.assertEqual(set(self.KNOWN), set(self.run_with({}, failures=2)))
        self.assertEqual(2, self.sleep.call_count)

    def test_gives_up_if_the_server_remains_read_only(self):
        with self.assertRaisesRegex(OSError, 'read-only'):
            self.run_with({}, failures=1000)


class Rotate(unittest.TestCase):
    def rotate(self, status, error=None):
        self.calls = mock.Mock(**{'roles.side_effect': error})
        with mock.patch.object(system_passwords.patroni_api, 'call', side_effect=[status]), mock.patch('os.kill', self.calls.reload), \
                mock.patch.object(system_passwords, 'set_roles', self.calls.roles), \
                mock.patch.object(runtime_config, 'write_passwords', self.calls.file):
            system_passwords.rotate(None, VARIABLES)
        return [call[0] for call in self.calls.method_calls]

    def test_primary_changes_the_roles_before_patroni_uses_the_passwords(self):
        self.assertEqual(['roles', 'file', 'reload'], self.rotate({'role': 'primary', 'state': 'running'}))

    def test_replica_only_reloads(self):
        self.assertEqual(['file', 'reload'], self.rotate({'role': 'replica', 'state': 'running'}))

    def test_does_not_reload_before_patroni_has_started_or_after_a_failure(self):
        for arguments in ([OSError('refused')], [{'role': 'primary', 'state': 'restarting'}, OSError('no socket')]):
            with self.assertRaises(OSError):
                self.rotate(*arguments)
            self.calls.reload.assert_not_called()

    def test_escapes_characters_that_yaml_and_json_read_differently(self):
        self.assertEqual(r'{"a": "\"\\\U00002028\U0001f600"}', runtime_config.to_yaml({'a': '"\\\u2028\U0001f600'}))


class Repair(unittest.TestCase):
    def repairs(self, status, *stored):
        repair = system_passwords.Repair(mock.Mock(side_effect=stored))
        with mock.patch.object(system_passwords.patroni_api, 'call', side_effect=[status] * len(stored)), \
                mock.patch.object(system_passwords, 'set_roles') as set_roles:
            for _ in stored:
                repair(VARIABLES)
        return set_roles.call_count

    def test_a_primary_compares_its_passwords_whenever_a_verifier_has_changed(self):
        self.assertEqual(2, self.repairs({'role': 'primary', 'state': 'running'}, 'a', 'a', 'b', 'b'))

    def test_other_members_change_nothing(self):
        for status in ({'role': 'replica', 'state': 'running'}, {'role': 'standby_leader', 'state': 'running'},
                       {'role': 'primary', 'state': 'starting'}, OSError('refused')):
            self.assertEqual(0, self.repairs(status, 'a'))


class LocalConnection(unittest.TestCase):
    def test_waits_for_no_standby_and_has_no_secret_in_its_arguments(self):
        with mock.patch.object(psql.subprocess, 'run', return_value=mock.Mock(returncode=0, stdout='')) as run:
            system_passwords.local_sql('psql', '/socket')('select', {'VERIFIER': 'secret'})
        [[command], options] = run.call_args
        self.assertIn('host=/socket user=postgres dbname=postgres connect_timeout=5', command)
        self.assertNotIn('secret', repr(command))
        self.assertEqual('\\getenv verifier VERIFIER\nset synchronous_commit = local;\nselect', options['input'])
        self.assertEqual('secret', options['env']['VERIFIER'])

    def test_reports_the_error_message_of_the_server(self):
        with mock.patch.object(psql.subprocess, 'run', return_value=mock.Mock(returncode=1, stderr='the system is starting up\n')), \
                self.assertRaisesRegex(OSError, '^the system is starting up$'):
            system_passwords.local_sql('psql', '/socket')('select', {})


if __name__ == '__main__':
    unittest.main()
