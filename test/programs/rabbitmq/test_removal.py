import unittest
from unittest import mock

from cdk8s_patterns.rabbitmq.controller import removal

QUEUE = {'kind': 'queue', 'virtualHost': 'shop', 'name': 'old'}
EXCHANGE = {'kind': 'exchange', 'virtualHost': 'shop', 'name': 'orders'}
BINDING = {'kind': 'binding', 'virtualHost': 'shop', 'source': 'orders', 'to': 'q', 'destination': 'old', 'key': 'a.b'}
VIRTUAL_HOST = {'kind': 'virtual host', 'name': 'shop'}


def idle(**statistics):
    return {'type': 'quorum', 'messages': 0, 'consumers': 0, 'message_stats': {'publish': 7}, **statistics}


def management(found):
    """Responses of the management API, by path without its query."""
    api = mock.Mock()
    api.get.side_effect = lambda *path: found.get('/'.join(word for word in path if isinstance(word, str)))
    return api


def observe(api, removed, removals=None):
    return (removals or removal.Removals()).observe(api, removed, [api])


def held(*checks, removals=None):
    """Why the queue is kept after the last check. Each check has a time in seconds and the statistics of the queue."""
    removals = removals or removal.Removals()
    for seconds, statistics in checks:
        with mock.patch.object(removal.time, 'monotonic', return_value=seconds):
            found = observe(management({'queues/shop/old': statistics}), [QUEUE], removals)
    return found[0]['held'] if found else 'gone'


def result(api, found):
    """Why another object is kept, or the paths that are deleted."""
    (found,) = observe(management(found), [api])
    return found['held'] or found['delete']


class RemoveQueue(unittest.TestCase):
    def test_if_it_was_empty_and_unused_for_a_while(self):
        self.assertIsNone(held((0, idle()), (15, idle())))

    def test_keeps_a_queue_with_messages(self):
        self.assertEqual('the queue old in shop is not deleted yet, because it has 3 messages', held((0, idle(messages=3)), (99, idle(messages=3))))

    def test_keeps_a_queue_with_a_consumer(self):
        self.assertEqual('the queue old in shop is not deleted yet, because it has 1 consumer', held((0, idle(consumers=1)), (99, idle(consumers=1))))

    def test_keeps_a_queue_that_received_messages_since_the_message_count_was_updated(self):
        self.assertEqual('the queue old in shop is not deleted yet, because it was used less than 15 seconds ago',
                         held((0, idle()), (12, idle(message_stats={'publish': 8})), (15, idle(message_stats={'publish': 8}))))

    def test_keeps_it_at_the_first_check(self):
        self.assertIn('was used less than', held((1000, idle())))

    def test_keeps_a_queue_without_a_message_count(self):
        without = {'type': 'quorum'}
        self.assertEqual('the queue old in shop is not deleted yet, because it reports no message count', held((0, without), (99, without)))

    def test_does_not_check_a_deleted_queue_again(self):
        removals = removal.Removals()
        removals.deleted.add('the queue old in shop')
        self.assertEqual('gone', held((0, None), (1, idle()), removals=removals))

    def test_checks_a_queue_that_it_has_never_found_for_a_minute(self):
        self.assertIn('was used less than', held((0, None), (59, None), (61, idle())))
        self.assertEqual('gone', held((0, None), (60, None), (61, idle())))

    def test_is_deleted_only_if_a_majority_responds_and_no_member_has_it(self):
        without, has_it, failing = management({}), management({'queues/shop/old': idle()}), mock.Mock(**{'get.side_effect': OSError})
        for others, is_deleted in (([without, None], True), ([without, has_it], False), ([None, None], False), ([without, failing], False)):
            found = removal.Removals().observe(without, [QUEUE], [without, *others])
            self.assertEqual([] if is_deleted else [[]], [one['delete'] for one in found if one['held']])

    def test_deletes_its_policy_too_and_uses_flags_where_the_server_supports_them(self):
        policy = ['policies', 'shop', 'queue old']
        self.assertEqual([['queues', 'shop', 'old'], policy], removal.deletion(QUEUE, idle()))
        flags = {'if-empty': 'true', 'if-unused': 'true'}
        self.assertEqual([['queues', 'shop', 'old', flags], policy], removal.deletion(QUEUE, idle(type='classic')))


class RemoveOtherObjects(unittest.TestCase):
    def test_exchange_without_bindings(self):
        def sending(*bound):
            return {'exchanges/shop/orders': {'name': 'orders'}, 'exchanges/shop/orders/bindings/source': list(bound)}
        self.assertEqual('the exchange orders in shop is not deleted yet, because it is bound to old: remove that binding',
                         result(EXCHANGE, sending({'destination': 'old'})))
        self.assertEqual([['exchanges', 'shop', 'orders', {'if-unused': 'true'}], ['policies', 'shop', 'exchange orders']],
                         result(EXCHANGE, sending()))

    def test_binding_with_the_same_key_and_without_arguments(self):
        bound = [{'routing_key': 'a.b', 'arguments': arguments, 'properties_key': key} for arguments, key in (({'x': 1}, '1'), ({}, 'a.b'))]
        self.assertEqual([['bindings', 'shop', 'e', 'orders', 'q', 'old', 'a.b']], result(BINDING, {'bindings/shop/e/orders/q/old': bound}))
        self.assertEqual([], observe(management({'bindings/shop/e/orders/q/old': bound[:1]}), [BINDING]))
        self.assertEqual([], observe(management({}), [BINDING]))

    def test_virtual_host_without_queues(self):
        self.assertEqual('the virtual host shop is not deleted yet, because it has the queue old: remove it first',
                         result(VIRTUAL_HOST, {'vhosts/shop': {}, 'queues/shop': [{'name': 'old'}]}))
        self.assertEqual([['vhosts', 'shop']], result(VIRTUAL_HOST, {'vhosts/shop': {}, 'queues/shop': []}))

    def test_upstream_and_shovel(self):
        upstream, shovel = ({'kind': kind, 'virtualHost': 'shop', 'name': 'west'} for kind in ('upstream', 'shovel'))
        self.assertEqual([['parameters', 'federation-upstream', 'shop', 'west']], result(upstream, {'parameters/federation-upstream/shop/west': {}}))
        self.assertEqual([['parameters', 'shovel', 'shop', 'west']], result(shovel, {'parameters/shovel/shop/west': {}}))

    def test_policy_and_account(self):
        policy, account = {'kind': 'policy', 'virtualHost': 'shop', 'name': 'p'}, {'kind': 'account', 'name': 'me'}
        self.assertEqual([['policies', 'shop', 'p']], result(policy, {'policies/shop/p': {'name': 'p'}}))
        self.assertEqual([['users', 'me']], result(account, {'users/me': {'name': 'me'}}))
