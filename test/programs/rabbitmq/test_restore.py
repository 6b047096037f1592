import gzip
import json
from unittest import mock

from backups.sites import Sites
from backups.strict_store import Refused
from backups.test_path_history import PathTest
from cdk8s_patterns.backup.store import object_store
from cdk8s_patterns.rabbitmq.backup import definitions, jobs, restore
from cdk8s_patterns.rabbitmq.controller import ownership
from rabbitmq.test_backup import EMPTY, KEYS


class Broker:
    """The management API of one running member."""

    def __init__(self):
        self.objects, self.definitions = {}, EMPTY

    def get(self, *path):
        return [{'running': True}] if path[0] == 'nodes' else self.objects.get(path)

    def put(self, path, body):
        self.objects[path] = body

    def post(self, _path, body):
        self.definitions = body

    def export(self):
        return self.definitions


class BrokerTest(PathTest):
    def setUp(self):
        super().setUp()
        self.own, self.broker, self.status = self.using('secret'), Broker(), mock.Mock()
        self.config = {'name': 'events', 'hosts': ['a'], 'backup': {'location': self.own.config}}
        self.enter(mock.patch.object(definitions, 'read_config', lambda: self.config))
        self.enter(mock.patch.object(restore, 'backup_status', self.status))
        self.sites = self.enter(Sites(definitions.dumps_in(self.own).lease_file(), self.config).patched())
        self.sites.add()

    def write_history(self, store):
        store.claim('earlier')
        for day, key in enumerate(KEYS, 1):
            exported = {**EMPTY, 'vhosts': [{'name': '%sday-%d' % (store.prefix, day)}]}
            store.upload(key, [gzip.compress(json.dumps(exported).encode())])
        self.sites.replace_all()

    def source(self, **more):
        store = self.using('secret', path='source')
        self.write_history(store)
        self.config['restoreFrom'] = {'location': store.config, **more}

    def provision(self):
        """Returns the virtual hosts that exist when accounts are created."""
        with restore.around_provisioning(self.broker, 1):
            self.assertIsNone(self.broker.get(*definitions.BROKER_ID))
            return [one['name'] for one in self.broker.definitions['vhosts']]


class CopiedBroker(BrokerTest):
    def test_neither_writes_nor_expires_nor_recovers(self):
        self.write_history(self.own)
        self.sites.current.lease().require()
        self.sites.add(copy_of=self.sites.current)
        self.sites.elapse(60)
        self.config['backup'].update(autoRecover=True, retentionCount=1)
        with mock.patch.object(jobs, 'export', lambda _: ('earlier', EMPTY)):
            self.assertRaisesRegex(OSError, 'is in use by', jobs.back_up, self.config)
        self.assertRaisesRegex(OSError, 'is in use by', self.provision)
        self.assertEqual((KEYS, 'earlier'), (self.own.list('definitions/'), self.own.owner()))


class NewBroker(BrokerTest):
    def test_starts_empty_or_from_its_source_on_an_empty_path(self):
        self.assertEqual([], self.provision())
        self.broker = Broker()
        self.source()
        self.assertEqual(['source/day-3'], self.provision())
        self.assertIsNotNone(self.broker.get(*definitions.BROKER_ID))

    def test_gets_neither_accounts_nor_backups_while_its_path_has_or_may_have_a_history(self):
        self.source()
        self.write_history(self.own)
        before = dict(self.server.objects)
        self.assertRaisesRegex(OSError, 'backup.autoRecover: true', self.provision)
        self.config['backup']['autoRecover'] = True
        with mock.patch.object(self.server, 'respond', side_effect=Refused(503, 'SlowDown')):
            self.assertRaisesRegex(OSError, 'may have newer data', self.provision)
        self.using('other')
        self.assertRaisesRegex(OSError, 'another passphrase', self.provision)
        self.assertEqual((before, {}), (self.server.objects, self.broker.objects))

    def test_recovers_and_continues_its_path_after_each_disaster(self):
        self.source()
        self.write_history(self.own)
        self.config['backup']['autoRecover'] = True
        for _ in range(2):
            self.broker = Broker()
            self.assertEqual(['orders/day-3'], self.provision())
            self.assertIn('restoreFrom wasn\'t used', self.status.record.call_args.kwargs['summary'])
            self.assertRaises(object_store.PathInUse, self.own.upload, 'late', [b'x'])
            self.own.claim(self.broker.get(*definitions.BROKER_ID)['value'])

    def test_owns_the_path_also_if_the_controller_stops_before_it_has_its_id(self):
        self.write_history(self.own)
        self.config['backup']['autoRecover'] = True
        restore.bootstrap(self.broker, self.config, 1)
        self.broker.put(definitions.FIRST_POLICY, {})
        self.provision()
        self.assertEqual(self.own.owner(), self.broker.get(*definitions.BROKER_ID)['value'])

    def test_gets_an_older_state_only_by_its_name(self):
        self.source()
        self.server.objects['source/' + KEYS[2]] += b'x'
        self.assertRaisesRegex(OSError, 'is damaged.*restoreFrom.backup: \'20260102T020000Z\'', self.provision)
        self.config['restoreFrom']['backup'] = 'unknown'
        self.assertRaisesRegex(OSError, 'no backup unknown: its backups are from 20260101T020000Z to', self.provision)
        self.config['restoreFrom']['backup'] = '20260102T020000Z'
        self.assertEqual(['source/day-2'], self.provision())


class ProvisionedBroker(BrokerTest):
    def test_is_never_restored(self):
        self.source()
        for marker in (definitions.BROKER_ID, definitions.FIRST_POLICY, ownership.RECORD):
            self.broker.objects = {marker: {}}
            with restore.around_provisioning(self.broker, 1):
                self.assertIs(EMPTY, self.broker.definitions)

    def test_reports_another_source(self):
        self.source()
        self.provision()
        self.assertIsNone(restore.changed_source(self.broker))
        self.config['restoreFrom']['target'] = '2026-01-02T00:00:00Z'
        self.assertIn('isn\'t restored over existing data', restore.changed_source(self.broker))


class Inventory(BrokerTest):
    def test_has_windows_that_are_split_at_a_damaged_backup(self):
        def windows():
            return [(window['from'][8:], window['to'][8:]) for window in jobs.inventory(self.own)['windows']]
        self.write_history(self.own)
        self.assertEqual([('01T02:00:00Z', '03T02:00:00Z')], windows())
        self.server.objects['orders/' + KEYS[1]] = b''
        self.assertEqual([('01T02:00:00Z', '02T01:59:59Z'), ('03T02:00:00Z', '03T02:00:00Z')], windows())
        self.assertEqual([False, True, False], ['problem' in backup for backup in jobs.inventory(self.own)['backups']])
