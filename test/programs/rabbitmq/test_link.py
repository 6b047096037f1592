import os
import tempfile
import unittest
from unittest import mock

from cdk8s_patterns.rabbitmq.controller import link

URI = 'amqps://shop:secret@mq.example.com/shop'


class Links(unittest.TestCase):
    def setUp(self):
        self.folder = tempfile.TemporaryDirectory()
        self.addCleanup(self.folder.cleanup)
        self.file = os.path.join(self.folder.name, 'uri')
        self.virtual_hosts = [{'name': 'shop', 'links': [
            {'component': 'shovel', 'name': 's', 'value': {'src-uri': 'amqp:///shop'}, 'uris': {'dest-uri': self.file}},
            {'component': 'shovel', 'name': 'within', 'value': {'src-uri': 'amqp:///shop'}, 'uris': {}},
        ]}]
        self.management = mock.Mock()
        self.existing = {'s': {'src-uri': 'amqp:///shop', 'dest-uri': URI}, 'within': {'src-uri': 'amqp:///shop'}}
        self.management.get.side_effect = lambda *path: {'value': self.existing[path[-1]]} if path[-1] in self.existing else None

    def write(self, uri):
        with open(self.file, 'w') as file:
            file.write(uri)

    def observe(self):
        return link.observe(self.management, self.virtual_hosts)

    def test_are_not_changed_if_they_are_as_declared(self):
        self.write(URI + '\n')
        self.assertEqual({'wrong': [], 'waits': []}, self.observe())

    def test_wait_for_a_missing_secret_without_blocking_others(self):
        self.existing = {}
        waits = ['the shovel s in shop waits for its Secret, or for the uri in it']
        self.assertEqual({'wrong': [['shovel', 'shop', 'within']], 'waits': waits}, self.observe())

    def test_are_updated_after_a_password_change(self):
        self.write(URI.replace('secret', 'another'))
        self.assertEqual([['shovel', 'shop', 's']], self.observe()['wrong'])
        link.set_all(self.management, self.virtual_hosts, self.observe()['wrong'])
        value = {'src-uri': 'amqp:///shop', 'dest-uri': 'amqps://shop:another@mq.example.com/shop'}
        self.management.put.assert_called_once_with(('parameters', 'shovel', 'shop', 's'), {'value': value})

    def test_hide_the_password_in_errors_and_continue_with_the_next_link(self):
        self.write(URI)
        self.management.put.side_effect = [OSError('"%s" not a valid URI' % URI), None]
        with self.assertRaises(OSError) as raised:
            link.set_all(self.management, self.virtual_hosts, [['shovel', 'shop', 's'], ['shovel', 'shop', 'within']])
        self.assertEqual('shovel s in shop: "its uri" not a valid URI', str(raised.exception))
        self.assertEqual(2, self.management.put.call_count)
