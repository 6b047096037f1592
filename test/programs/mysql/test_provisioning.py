import json
import re
import unittest

from cdk8s_patterns.mysql.controller import password_hash, provisioning

SHOP = {'name': 'my_shop', 'owner': 'alice', 'password': 'long enough'}
STOCK = {'name': 'stock', 'owner': 'bob', 'password': None}
ALICE_VERIFIER = password_hash.verifier('long enough').hex()
ALL = ','.join(provisioning.PRIVILEGES['owner'])


def record(database, privileges='owner', limit=0):
    return {'database': database, 'privileges': privileges, 'connectionLimit': limit}


PROVISIONED = {
    'limits': {}, 'records': {'alice': record('my_shop'), 'bob': record('stock')},
    'databases': ['mysql', 'my_shop', 'stock'],
    'verifiers': {'alice': ALICE_VERIFIER, 'bob': password_hash.verifier('whatever').hex(), 'actor': '00'},
    'grants': [['my\\_shop', 'alice', ALL], ['stock', 'bob', ALL]],
}
NEW = {'databases': ['mysql'], 'verifiers': {'actor': '00'}, 'grants': [], 'limits': {}, 'records': {}}


def statements(*databases, **found):
    """The generated statements, without verifiers and records."""
    return [re.sub('0x[0-9a-f]+', '…', statement) for statement in provisioning.statements(databases, {**PROVISIONED, **found})
            if ' attribute ' not in statement]


class RemovedUsers(unittest.TestCase):
    def locked(self, **records):
        found = {'records': {'alice': record('my_shop'), 'manual': None, **records}}
        declared = [{**SHOP, 'users': [{'name': 'waiting'}]}]
        statements = provisioning.lock_removed(declared, found)
        return [re.match("alter user '(.*)'@'%' account lock ", statement)[1] for statement in statements]

    def test_are_locked_also_with_the_privileges_of_an_owner(self):
        self.assertEqual(['admin', 'bob', 'reader'], self.locked(
            admin={**record('my_shop'), 'owns': False}, bob=record('stock'), reader=record('my_shop', 'read-only')))

    def test_are_locked_only_once(self):
        self.assertEqual([], self.locked(bob={**record('stock'), 'locked': True}))

    def test_do_not_include_previous_owners_and_users_that_wait_for_a_secret(self):
        self.assertEqual([], self.locked(
            former={**record('my_shop'), 'owns': True}, older=record('my_shop'), waiting=record('stock', 'read-only')))

    def test_are_unlocked_when_they_are_declared_again(self):
        found = {**PROVISIONED, 'records': {'alice': {**record('my_shop'), 'locked': True}}}
        self.assertRegex(provisioning.statements([SHOP], found)[0], "^alter user 'alice'@'%' account unlock .*null")


class ProvisioningStatements(unittest.TestCase):
    def test_are_empty_if_everything_is_as_declared(self):
        self.assertEqual([], statements(SHOP, STOCK))

    def test_create_an_owner_and_its_database_and_grant_all_privileges_on_that_database_only(self):
        self.assertEqual(["create user 'alice'@'%' identified with caching_sha2_password as …", 'create database if not exists `my_shop`',
                          "grant all privileges on `my\\_shop`.* to 'alice'@'%'"], statements(SHOP, **NEW))

    def test_contain_a_verifier_and_not_the_password(self):
        statements = provisioning.statements([SHOP], NEW)
        self.assertNotIn('long enough', ' '.join(statements))
        verifier = bytes.fromhex(statements[0].rpartition('0x')[2])
        self.assertTrue(password_hash.matches('long enough', verifier))

    def test_change_a_password_that_changed(self):
        self.assertEqual(["alter user 'alice'@'%' identified with caching_sha2_password as …"], statements({**SHOP, 'password': 'another one'}))

    def test_keep_the_previous_password_if_the_declared_one_is_invalid(self):
        self.assertEqual([], statements({**SHOP, 'password': None}))

    def test_create_an_owner_with_a_random_password_if_the_declared_one_is_invalid(self):
        self.assertEqual(["create user 'bob'@'%' identified with caching_sha2_password as …"],
                         statements(STOCK, verifiers={'alice': ALICE_VERIFIER}, grants=[['stock', 'bob', ALL]]))

    def test_recreate_what_was_deleted(self):
        self.assertEqual(['create database if not exists `stock`'], statements(SHOP, STOCK, databases=['my_shop']))
        self.assertEqual(["grant all privileges on `stock`.* to 'bob'@'%'"], statements(STOCK, grants=[]))

    def test_restore_privileges_that_were_revoked_partly(self):
        self.assertEqual(["grant all privileges on `stock`.* to 'bob'@'%'"], statements(STOCK, grants=[['stock', 'bob', 'select']]))

    def test_keep_the_privileges_of_the_previous_owner(self):
        self.assertEqual(["grant all privileges on `stock`.* to 'alice'@'%'"],
                         statements({**STOCK, 'owner': 'alice', 'password': 'long enough'}, records={'bob': record('stock')}))

    def test_revoke_privileges_of_an_owner_that_now_owns_another_database(self):
        swapped = [{**SHOP, 'owner': 'bob', 'password': None}, {**STOCK, 'owner': 'alice', 'password': 'long enough'}]
        for records in (PROVISIONED['records'], {}):
            self.assertCountEqual([
                "grant all privileges on `my\\_shop`.* to 'bob'@'%'", "revoke all privileges on `my\\_shop`.* from 'alice'@'%'",
                "grant all privileges on `stock`.* to 'alice'@'%'", "revoke all privileges on `stock`.* from 'bob'@'%'",
            ], statements(*swapped, records=records))

    def test_keep_manual_grants_and_limits(self):
        grants = [*PROVISIONED['grants'], ['stock', 'alice', ALL], ['my\\_shop', 'bob', 'select'], ['*', 'bob', 'replication client']]
        for records in (PROVISIONED['records'], {}):
            self.assertEqual([], statements(SHOP, STOCK, grants=grants, limits={'bob': 3}, records=records))

    def test_set_a_declared_connection_limit_and_remove_it_with_its_declaration(self):
        self.assertEqual(["alter user 'bob'@'%' with max_user_connections 5"], statements({**STOCK, 'connectionLimit': 5}))
        self.assertEqual(["alter user 'bob'@'%' with max_user_connections 0"],
                         statements(STOCK, limits={'bob': 5}, records={'bob': record('stock', limit=5)}))

    def test_create_additional_users_with_their_privileges(self):
        self.assertEqual(["create user 'cdc'@'%' identified with caching_sha2_password as …",
                          "grant replication client, replication slave on *.* to 'cdc'@'%'",
                          "grant lock tables, select, show view on `stock`.* to 'cdc'@'%'"],
                         statements({**STOCK, 'users': [{'name': 'cdc', 'privileges': 'replication', 'password': 'long enough'}]}))

    def test_revoke_only_previously_declared_privileges_of_a_user(self):
        self.assertEqual(["revoke insert on `stock`.* from 'alice'@'%'"], statements(
            {**STOCK, 'users': [{'name': 'alice', 'privileges': 'read-only', 'password': None}]}, records={'alice': record('stock', 'read-write')},
            grants=[['stock', 'bob', ALL], ['stock', 'alice', 'select,show view,insert,index']]))


class Provision(unittest.TestCase):
    def executed(self, found, *databases):
        executed = []

        def sql(text):
            executed.append(text)
            return json.dumps(found)
        provisioning.provision(sql, databases, databases)
        return executed

    def test_runs_all_statements_in_one_session(self):
        query, changes = self.executed(NEW, SHOP, STOCK)
        self.assertEqual((provisioning.FOUND, 8), (query, changes.count(';\n')))

    def test_only_queries_the_server_if_nothing_has_to_change(self):
        records = {name: {**older, 'owns': True} for name, older in PROVISIONED['records'].items()}
        self.assertEqual([provisioning.FOUND], self.executed({**PROVISIONED, 'records': records}, SHOP, STOCK))


if __name__ == '__main__':
    unittest.main()
