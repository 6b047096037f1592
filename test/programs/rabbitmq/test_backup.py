import contextlib
import gzip
import json
import unittest
from unittest import mock

from backups.sites import LOCATION
from cdk8s_patterns.rabbitmq.backup import definitions, jobs
from cdk8s_patterns.rabbitmq.controller import ownership

EMPTY = {kind: [] for kind in definitions.IDENTITY}
KEYS = ['definitions/2026010%dT020000Z.json.gz' % day for day in (1, 2, 3)]
QUEUE = {'vhost': '/', 'name': 'orders', 'durable': True}
BACKUP = gzip.compress(json.dumps({**EMPTY, 'queues': [QUEUE]}).encode())


def a_store(content=BACKUP):
    return mock.Mock(prefix='shop/', list=lambda _: [*KEYS, 'definitions/notes.txt'], download=lambda _: [content], upload=mock.Mock(return_value=1))


class ImportBackup(unittest.TestCase):
    def test_chooses_the_last_backup_up_to_the_target(self):
        targets = ['2026-01-02T01:59:59.9Z', '2026-01-02T02:00:00Z', None]
        self.assertEqual(KEYS, [definitions.dumps_in(a_store()).newest(target) for target in targets])
        with self.assertRaisesRegex(OSError, 'shop/ has no backup up to 2025'):
            definitions.dumps_in(a_store()).newest('2025-01-01T00:00:00Z')

    def test_reports_a_backup_that_is_truncated_at_any_byte(self):
        for length in range(len(BACKUP)):
            with self.assertRaisesRegex(OSError, 'is damaged'):
                definitions.load(a_store(BACKUP[:length]), KEYS[0])

    def test_reports_a_definition_that_the_server_skipped(self):
        with self.assertRaisesRegex(OSError, 'missing after the import, such as queues .*orders'):
            definitions.import_backup(mock.Mock(export=lambda: EMPTY), a_store(), KEYS[0])

    def test_leaves_out_the_identity_of_the_source_transient_queues_and_remote_links(self):
        binding = {'vhost': '/', 'source': 'amq.topic', 'destination_type': 'queue', 'destination': 'orders'}
        kept = {**EMPTY, 'users': [{'name': 'shop'}], 'queues': [QUEUE], 'bindings': [binding],
                'parameters': [{'component': 'shovel', 'value': {'src-uri': 'amqp:///a', 'dest-uri': ['amqp://']}}]}
        skipped = {**EMPTY, 'users': [{'name': 'administrator'}], 'global_parameters': [{'name': 'orders'}, {'name': ownership.RECORD[1]}],
                   'queues': [{**QUEUE, 'name': 'reply', 'durable': False}], 'bindings': [{**binding, 'destination': 'reply'}],
                   'policies': [{'vhost': '/', 'name': 'deliveries-without-limit'}],
                   'parameters': [{'component': 'shovel', 'value': {'src-uri': ['amqp://a:b@west'], 'dest-uri': 'amqp://'}}]}
        self.assertEqual(kept, definitions.restorable({kind: kept[kind] + skipped[kind] for kind in EMPTY}))


class BackupJob(unittest.TestCase):
    def test_deletes_expired_backups_only_if_the_new_one_is_readable(self):
        for store, deleted in ((a_store(), [mock.call(KEYS[0])]), (a_store(b'x'), [])):
            with mock.patch.multiple(jobs, Store=mock.Mock(return_value=store), export=lambda _: ('id', EMPTY)), contextlib.suppress(OSError):
                jobs.back_up({'hosts': [], 'backup': {'location': LOCATION, 'retentionCount': 2}})
            self.assertEqual(deleted, store.delete.call_args_list)

    def test_skips_a_member_without_a_majority(self):
        def member(host):
            nodes = [{'running': running} for running in (True, host == 'connected', False)]
            return mock.Mock(get=lambda *path: nodes if path[0] == 'nodes' else {'value': 'id'}, export=lambda: host)
        with mock.patch.object(jobs, 'Management', member):
            self.assertEqual(('id', 'connected'), jobs.export(['partitioned', 'connected']))


class Drill(unittest.TestCase):
    def drill(self, store, age):
        scratch = mock.Mock(export=lambda: {**EMPTY, 'queues': [QUEUE]})
        with mock.patch.multiple(jobs, Store=lambda _: store, export=lambda _: ('id', EMPTY), Management=lambda _: scratch), \
                mock.patch('time.time', return_value=definitions.dumps_in(store).times()[KEYS[-1]] + age):
            return jobs.drill({'hosts': [], 'backup': {'location': LOCATION}, 'maximumAgeSeconds': 7200})

    def test_fails_if_the_newest_backup_is_overdue(self):
        self.assertIn('restored 1 definitions', self.drill(a_store(), 7200))
        self.assertRaisesRegex(OSError, 'is 2 hours old', self.drill, a_store(), 7201)

    def test_fails_if_the_path_belongs_to_another_broker(self):
        store = a_store()
        store.claim.side_effect = OSError('in use')
        self.assertRaisesRegex(OSError, 'in use', self.drill, store, 0)
        store.claim.assert_called_once_with('id', mock.ANY)
