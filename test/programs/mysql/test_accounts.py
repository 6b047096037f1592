import unittest
from unittest import mock

from cdk8s_patterns.mysql.member import accounts

PASSWORDS = {'superuser': 'one', 'actor': "t'wo\\", 'replication': 'three', 'provisioner': 'four'}


class AccountStatements(unittest.TestCase):
    def setUp(self):
        self.lines = accounts.statements(PASSWORDS).splitlines()

    def test_are_not_written_to_the_binary_log_and_leave_the_server_read_only(self):
        self.assertEqual('SET sql_log_bin = 0;', self.lines[0])
        self.assertEqual('SET GLOBAL super_read_only = ON;', self.lines[-1])

    def test_require_a_password_and_TLS_for_every_account(self):
        created = [line for line in self.lines if line.startswith('CREATE USER')]
        self.assertEqual(len(accounts.USERS), len(created))
        self.assertTrue(all('IDENTIFIED BY' in line and 'REQUIRE SSL' in line for line in created))

    def test_quote_passwords(self):
        self.assertIn("ALTER USER 'actor'@'%' IDENTIFIED BY 't''wo\\\\';", self.lines)

    def test_root_can_only_connect_from_localhost(self):
        self.assertEqual(["ALTER USER 'root'@'localhost' %s;" % clause for clause in (accounts.EXEMPTIONS, "IDENTIFIED BY 'one'")],
                         [line for line in self.lines if 'root' in line])

    def test_set_the_current_passwords_of_existing_accounts(self):
        for user in ('actor', 'replication', 'provisioner'):
            self.assertTrue(any(line.startswith("ALTER USER '%s'@'%%' IDENTIFIED BY" % user) for line in self.lines))


class ChangePasswords(unittest.TestCase):
    OLD = dict.fromkeys(accounts.VARIABLES, 'previous')
    NEW = dict.fromkeys(accounts.VARIABLES, "it's new")

    def change(self, read_only, current=OLD, failing='nothing'):
        self.executed = []

        def run(text, passwords, **_):
            if passwords != current:
                raise OSError('ERROR 1045 (28000): Access denied')
            self.executed.append(text)
            if failing in text:
                raise OSError("ERROR 1064 near it's new")
            return read_only
        with mock.patch.object(accounts.sql, 'run', run):
            accounts.change_passwords(self.OLD, self.NEW)
        return self.executed

    def test_changes_the_recovery_login_and_all_accounts_without_the_binary_log(self):
        recovery, alter = self.change('0')
        self.assertIn("source_password = 'it''s new'", recovery)
        self.assertRegex(alter, "^set sql_log_bin = 0; alter user( [^ ]+ identified by 'it''s new'[,;]){4}$")

    def test_can_be_repeated_after_root_has_its_new_password(self):
        self.assertEqual(self.change('1'), self.change('1', self.NEW))

    def test_leaves_a_replica_read_only_also_after_an_error_which_has_no_password(self):
        self.assertTrue(self.change('1')[-1].endswith('super_read_only = @@global.read_only'))
        with self.assertRaisesRegex(OSError, r'near \*\*\*$'):
            self.change('1', failing='alter user')
        self.assertEqual('set global super_read_only = @@global.read_only', self.executed[-1])

    def test_changes_no_account_while_the_member_is_recovering(self):
        with self.assertRaises(OSError):
            self.change('1', failing='change replication')
        self.assertEqual(1, len(self.executed))


class Repair(unittest.TestCase):
    PASSWORDS = dict.fromkeys(accounts.VARIABLES, 'declared')

    def setUp(self):
        self.stored, self.denied, self.executed, self.logins = 'a', None, [], 0
        self.repair = accounts.Repair()
        self.repair.root = mock.Mock(line=self.line)

    def line(self, text, *_):
        if text == accounts.STORED:
            return self.stored
        self.assertEqual(1, text.count('select'))
        self.executed.append(text)
        return '1'

    def login(self, text, user, **_):
        self.logins += 1
        if user == self.denied:
            raise OSError('ERROR 1045 (28000): Access denied')

    def check(self):
        with mock.patch.object(accounts.sql, 'run', self.login), mock.patch('builtins.print'):
            self.repair(self.PASSWORDS)

    def test_logs_in_only_when_a_hash_has_changed(self):
        self.check()
        self.check()
        self.assertEqual((4, []), (self.logins, self.executed))

    def test_sets_a_changed_password_through_its_open_session_and_leaves_a_replica_read_only(self):
        for user in ('root', *accounts.USERS):
            with self.subTest(user):
                self.setUp()
                self.check()
                self.stored, self.denied = 'b', user
                self.check()
                self.assertRegex(self.executed[-1], "sql_log_bin = 0; alter user 'root'.*super_read_only = @@global.read_only")

    def test_is_silent_while_the_server_is_down(self):
        self.repair.root = mock.Mock(**{'line.side_effect': OSError('ERROR 2002 (HY000): no socket')})
        self.check()
