import unittest

from cdk8s_patterns.postgresql import password_hash
from cdk8s_patterns.postgresql.controller import provisioning
from postgresql.situations import OPTIONS

DATABASE = {'name': 'shop', 'owner': 'alice', 'password': 'long enough', 'users': []}
OTHER = {'name': 'stock', 'owner': 'bob', 'password': None, 'users': []}


class ProvisionDatabases(unittest.TestCase):
    def run_with(self, stored='', **changes):
        """All statements, with their variables."""
        executed = []

        def sql(text, variables, database='postgres'):
            executed.append((text, dict(variables), database))
            return stored + '\n' if text == password_hash.STORED else ''
        provisioning.provision(sql, [dict(DATABASE, **changes), OTHER], {**OPTIONS, 'databases': [DATABASE, OTHER]})
        return executed

    def test_sends_a_verifier_and_not_the_password(self):
        executed = self.run_with()
        self.assertNotIn('long enough', repr(executed))
        [given] = [variables for text, variables, _ in executed if text == password_hash.PASSWORD]
        self.assertTrue(password_hash.matches('long enough', given['VERIFIER']))

    def test_hides_the_verifier_from_logs_and_statistics(self):
        self.assertIn('log_statement = none', password_hash.PASSWORD)
        self.assertIn('track_utility = off', password_hash.PASSWORD)

    def test_does_not_change_a_password_that_the_owner_already_has(self):
        self.assertNotIn(password_hash.PASSWORD, [text for text, _, _ in self.run_with(password_hash.verifier('long enough'))])

    def test_keeps_the_previous_password_if_the_declared_one_is_invalid(self):
        self.assertNotIn(password_hash.PASSWORD, [text for text, _, _ in self.run_with(password=None)])

    def test_reassigns_objects_of_the_previous_owner_within_the_database(self):
        self.assertIn((provisioning.CHANGE_OWNER, 'shop'), [(text, database) for text, _, database in self.run_with()])

    def test_sets_the_owner_of_each_database_after_its_creation(self):
        texts = [text for text, _, _ in self.run_with()]
        self.assertEqual(2, texts.count(provisioning.CHANGE_OWNER))
        self.assertLess(texts.index(provisioning.DATABASE), texts.index(provisioning.CHANGE_OWNER))

    def test_excludes_declared_owners_from_role_membership(self):
        self.assertEqual({'alice,bob'}, {variables['DECLARED'] for text, variables, _ in self.run_with() if text == provisioning.CHANGE_OWNER})


if __name__ == '__main__':
    unittest.main()
