import unittest
import urllib.error
from unittest import mock

from cdk8s_patterns.rabbitmq.controller import ownership, password_hash, provisioning

EVERYTHING = {'configure': '.*', 'write': '.*', 'read': '.*'}
SHOP = {'owner': 'shop', 'password': 'long enough', 'tags': [], 'permissions': {'/': EVERYTHING}}
EXISTING = {'password_hash': password_hash.password_hash('long enough'), 'tags': []}
EMPTY = {'name': 'shop', 'queues': [], 'exchanges': [], 'bindings': [], 'policies': [], 'limits': {}}
ORDERS = {'name': 'orders', 'type': 'quorum'}
BINDING = {'source': 'dead', 'to': 'q', 'destination': 'letters', 'key': ''}
POLICY = {'name': 'small', 'pattern': '^tmp', 'definition': {'max-length': 9}, 'apply-to': 'queues', 'priority': 0}


def changes(accounts, virtual_hosts, record=None, blocker=None, waiting=(), **found):
    """All PUT, POST and DELETE requests. `found`: the existing objects, by the first segment of their path. `record` is updated in place."""
    management, requests, record = mock.Mock(), [], {} if record is None else record
    policies = {policy['name']: policy for policy in found.pop('policies', [])}
    found = {'vhosts': {}, 'permissions': [], 'global-parameters': {'value': record}, **found}

    def put(path, body, _timeout=None):
        if path == ownership.RECORD:
            record.clear()
            record.update(body['value'])
        else:
            requests.append((path, body))
    management.get.side_effect = lambda *path: (
        policies.get(path[-1]) if path[0] == 'policies' else found.get('permissions' if path[-1] == 'permissions' else path[0]))
    management.put.side_effect = management.post.side_effect = put
    management.delete.side_effect = lambda *path: requests.append(path)
    declared = [*waiting, *(account['owner'] for account in accounts)]
    provisioning.provision(management, accounts, virtual_hosts, declared, blocker)
    return requests


def account_changes(account, user=None, permissions=(), record=None):
    return changes([account], [{**EMPTY, 'name': 'old'}], record, users=user, permissions=permissions)


def virtual_host_changes(virtual_host, **found):
    return changes([], [{**EMPTY, **virtual_host}], **found)


class RemovedAccounts(unittest.TestCase):
    USER = {**EXISTING, 'tags': ['monitoring']}
    LOCK = (('users', 'shop'), {'password_hash': '', 'tags': 'monitoring'})

    def test_lose_their_password_once_and_keep_their_tags(self):
        record = {}
        account_changes(SHOP, record=record)
        self.assertEqual([[self.LOCK], []], [changes([], [], record, waiting=['other'], users=self.USER) for _ in 'ab'])

    def test_are_found_in_a_record_without_the_list_of_accounts(self):
        record = {'permissions of shop': ['/'], 'vhost-limits of other': ['max-queues']}
        self.assertEqual([self.LOCK], changes([], [], record, users=self.USER))

    def test_do_not_include_deleted_users_and_those_that_wait_for_a_secret(self):
        self.assertEqual([], changes([], [], {'accounts': ['shop']}))
        self.assertEqual([], changes([], [], {'accounts': ['shop']}, waiting=['shop'], users=self.USER))

    def test_get_their_password_when_they_are_declared_again(self):
        ((_, body),) = account_changes({**SHOP, 'permissions': {}}, {**EXISTING, 'password_hash': ''})
        self.assertTrue(password_hash.matches('long enough', body['password_hash']))


class ProvisionAccounts(unittest.TestCase):
    def test_creates_a_user_and_its_permissions(self):
        (user, body), rights = account_changes(SHOP)
        self.assertEqual(('users', 'shop'), user)
        self.assertTrue(password_hash.matches('long enough', body['password_hash']))
        self.assertEqual((('permissions', '/', 'shop'), EVERYTHING), rights)

    def test_does_nothing_if_the_account_is_as_declared(self):
        self.assertEqual([], account_changes(SHOP, EXISTING, [{'user': 'shop', 'vhost': '/', **EVERYTHING}]))

    def test_sends_a_hash_and_not_the_password(self):
        self.assertNotIn('long enough', str(account_changes(SHOP)))

    def test_updates_a_changed_password(self):
        ((_, body),) = account_changes({**SHOP, 'password': 'another one', 'permissions': {}}, EXISTING)
        self.assertTrue(password_hash.matches('another one', body['password_hash']))

    def test_keeps_the_previous_password_if_the_declared_one_is_invalid(self):
        self.assertEqual([], account_changes({**SHOP, 'password': None, 'permissions': {}}, EXISTING))

    def test_creates_a_user_whose_declared_password_is_invalid(self):
        self.assertEqual(2, len(account_changes({**SHOP, 'password': None})))

    def test_updates_tags_and_keeps_the_password(self):
        ((_, body),) = account_changes({**SHOP, 'tags': ['monitoring'], 'permissions': {}}, EXISTING)
        self.assertEqual((EXISTING['password_hash'], 'monitoring'), (body['password_hash'], body['tags']))

    def test_revokes_permissions_that_are_not_declared(self):
        less = {**EVERYTHING, 'configure': '^$'}
        found = [{'vhost': '/', **EVERYTHING}, {'vhost': 'old', **EVERYTHING}]
        requests = account_changes({**SHOP, 'permissions': {'/': less}}, EXISTING, found, {'permissions of shop': ['/', 'old']})
        self.assertEqual([(('permissions', '/', 'shop'), less), ('permissions', 'old', 'shop')], requests)


class ProvisionVirtualHosts(unittest.TestCase):
    def test_creates_a_virtual_host_with_quorum_queues_by_default(self):
        self.assertEqual([(('vhosts', 'shop'), {'default_queue_type': 'quorum'})], virtual_host_changes({}, vhosts=None))

    def test_does_nothing_if_the_virtual_host_is_as_declared(self):
        declared = {'queues': [ORDERS], 'exchanges': [{'name': 'dead', 'type': 'fanout'}], 'policies': [POLICY]}
        self.assertEqual([], virtual_host_changes({**declared, 'exchanges': []}, queues=ORDERS, policies=[{**POLICY, 'vhost': 'shop'}]))

    def test_creates_policies_before_queues(self):
        self.assertEqual([
            (('policies', 'shop', 'small'), {key: value for key, value in POLICY.items() if key != 'name'}),
            (('queues', 'shop', 'orders'), {'durable': True, 'arguments': {'x-queue-type': 'quorum'}}),
        ], virtual_host_changes({'queues': [ORDERS], 'policies': [POLICY]}))

    def test_updates_a_changed_policy(self):
        self.assertEqual(1, len(virtual_host_changes({'policies': [POLICY]}, policies=[{**POLICY, 'definition': {'max-length': 8}}])))

    def test_deletes_the_policy_of_a_queue_that_no_longer_declares_options(self):
        policies = [{'name': 'queue orders'}, POLICY]
        self.assertEqual([('policies', 'shop', 'queue orders')], virtual_host_changes({'queues': [ORDERS]}, queues=ORDERS, policies=policies))

    def test_creates_missing_bindings(self):
        path = ('bindings', 'shop', 'e', 'dead', 'q', 'letters')
        other, same = {'routing_key': 'x', 'arguments': {}}, {'routing_key': '', 'arguments': {}}
        self.assertEqual([(path, same)], virtual_host_changes({'bindings': [BINDING]}, bindings=[other]))
        self.assertEqual([], virtual_host_changes({'bindings': [BINDING]}, bindings=[other, same]))

    def test_reports_a_queue_of_another_type_and_keeps_it(self):
        with self.assertRaises(OSError) as raised:
            virtual_host_changes({'queues': [ORDERS]}, queues={'type': 'classic'})
        self.assertEqual('the queue orders in shop is a classic, and declared as quorum: delete it, or declare it as it is', str(raised.exception))

    def test_reports_a_changed_queue_argument_and_keeps_the_queue(self):
        with self.assertRaisesRegex(OSError, '^the queue orders in shop has x-max-priority=null, and is declared with 5: delete it'):
            virtual_host_changes({'queues': [{**ORDERS, 'arguments': {'x-max-priority': 5}}]}, queues={**ORDERS, 'arguments': {}})

    def test_tells_bindings_apart_by_their_arguments(self):
        pdf = {'routing_key': '', 'arguments': {'format': 'pdf'}}
        declared = {'bindings': [{**BINDING, 'arguments': pdf['arguments']}]}
        self.assertEqual([pdf], [body for _, body in virtual_host_changes(declared, bindings=[{**pdf, 'arguments': {}}])])
        self.assertEqual([], virtual_host_changes(declared, bindings=[pdf]))

    def test_grants_the_administrator_access_to_an_adopted_virtual_host(self):
        self.assertEqual([(('permissions', 'shop', 'administrator'), EVERYTHING)], virtual_host_changes({}, permissions=None))

    def test_accounts_are_updated_while_definitions_wait(self):
        record = {}
        with self.assertRaisesRegex(OSError, '^no plugins$'):
            changes([SHOP], [{**EMPTY, 'queues': [ORDERS]}], record, 'no plugins', queues={'type': 'classic'})
        self.assertEqual({'accounts': ['shop'], 'permissions of shop': ['/']}, record)

    def test_a_rejected_policy_blocks_neither_queues_nor_accounts(self):
        def put(path, *_):
            if path[0] == 'policies':
                raise urllib.error.HTTPError('', 400, 'Validation\nfailed', {}, None)
        management = mock.Mock(**{'get.return_value': None, 'put.side_effect': put})
        with self.assertRaisesRegex(OSError, '^the policy small in shop is rejected: HTTP Error 400: Validation failed$'):
            provisioning.provision(management, [SHOP], [{**EMPTY, 'policies': [POLICY], 'queues': [ORDERS]}], ['shop'])
        self.assertLessEqual({'queues', 'users'}, {call.args[0][0] for call in management.put.call_args_list})


class ManualChanges(unittest.TestCase):
    ACCOUNT = {**SHOP, 'permissions': {}}

    def test_tags_and_permissions_added_by_hand_remain(self):
        self.assertEqual([], account_changes(self.ACCOUNT, {**EXISTING, 'tags': ['management']}, [{'vhost': 'old', **EVERYTHING}]))

    def test_an_upgrade_from_a_version_without_a_record_revokes_undeclared_grants(self):
        found = {'global-parameters': None, 'users': {**EXISTING, 'tags': ['monitoring']}, 'permissions': [{'vhost': 'old', **EVERYTHING}]}
        (_, user), revoked = changes([self.ACCOUNT], [], **found)
        self.assertEqual(('', ('permissions', 'old', 'shop')), (user['tags'], revoked))

    def test_only_settings_that_were_declared_are_removed(self):
        record = {}
        account_changes({**SHOP, 'tags': ['monitoring'], 'limits': {'max-channels': 9}}, EXISTING, record=record)
        permissions = [{'vhost': name, **EVERYTHING} for name in ('/', 'manual')]
        (_, user), *deleted = account_changes(self.ACCOUNT, {**EXISTING, 'tags': ['management', 'monitoring']}, permissions, record)
        self.assertEqual('management', user['tags'])
        self.assertEqual([('user-limits', 'shop', 'max-channels'), ('permissions', '/', 'shop')], deleted)
        self.assertEqual({'accounts': ['shop']}, record)

    def test_a_default_queue_type_set_by_hand_remains(self):
        self.assertEqual([], virtual_host_changes({}, vhosts={'default_queue_type': 'classic'}))

    def test_a_declared_default_queue_type_is_set_and_reverted_without_losing_the_description(self):
        record, quorum = {}, {'description': 'mine', 'tags': ['a'], 'default_queue_type': 'quorum'}
        classic = {**quorum, 'default_queue_type': 'classic'}
        self.assertEqual([(('vhosts', 'shop'), classic)], virtual_host_changes({'defaultQueueType': 'classic'}, record=record, vhosts=quorum))
        self.assertEqual([(('vhosts', 'shop'), quorum)], virtual_host_changes({}, record=record, vhosts=classic))
