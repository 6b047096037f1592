import gzip
import io
import itertools
import os
import random
import time
import unittest
from pathlib import Path
from unittest import mock

from backups.sites import Sites
from backups.strict_store import Refused
from backups.test_path_history import PathTest
from cdk8s_patterns.backup.store import gzip_stream, object_store
from cdk8s_patterns.valkey.backup import jobs, rdb_backups, restore
from cdk8s_patterns.valkey.controller import engine
from cdk8s_patterns.valkey.member import start_rule, upkeep

KEYS = ['rdb/2026010%dT020000Z.rdb.gz' % day for day in (1, 2, 3)]
LAST_BACKUP = 1767405600
MARK = b'5f3c9a0e71b24d68c0de4a1197be30f2d85c6e7a'


class Segmented(io.RawIOBase):
    """A socket that delivers a few bytes at a time."""

    def __init__(self, content, rng):
        self.content, self.rng = io.BytesIO(content), rng

    def readable(self):
        return True

    def readinto(self, buffer):
        return self.content.readinto(memoryview(buffer)[:self.rng.randint(1, 70)])


def a_status(name, state='replica', linked=True, replicas=()):
    return {'name': name, 'state': state, 'linked': linked and state == 'replica', 'replicas': list(replicas),
            'origin': 'id', 'view': {'epoch': 1, 'primary': 'a'}}


class Transfer(unittest.TestCase):
    def test_survives_any_segmentation_and_is_never_truncated(self):
        rng = random.Random(1)

        def receive(sent):
            stream = io.BufferedReader(Segmented(sent, rng))
            return b''.join(jobs.payload(stream, jobs.sync_header(stream)))

        for _ in range(300):
            rdb = rng.randbytes(rng.randint(1, 200)) + MARK[:rng.randrange(len(MARK))]
            sent = b'\n' * rng.randrange(3) + rng.choice([b'$EOF:%s\r\n%s%s' % (MARK, rdb, MARK),
                b'$%d\r\n%s' % (len(rdb), rdb)])
            self.assertEqual(rdb, receive(sent))
            self.assertRaises(OSError, receive, sent[:rng.randrange(len(sent))])

    def test_reports_the_refusal_of_the_server(self):
        self.assertRaisesRegex(OSError, 'NOMASTERLINK', jobs.sync_header, io.BytesIO(b'-NOMASTERLINK no link\r\n'))

    def test_uses_a_replica_that_is_in_sync_or_the_only_member(self):
        primary = a_status('a', 'primary', replicas='c')
        for statuses, expected in [
            ([primary], 'a'),
            ([primary, None, a_status('c')], 'c'),
            ([primary, a_status('b'), a_status('c')], 'c'),
            ([primary, a_status('b'), a_status('c', linked=False)], 'no replica is in sync'),
            ([None, a_status('b'), a_status('c')], 'there is no primary'),
        ]:
            by_host = dict(zip('abc', statuses))
            with self.subTest(expected), mock.patch.object(jobs.member_status, 'fetch', by_host.get):
                if expected in by_host:
                    self.assertEqual((expected, 'id'), jobs.source(list(by_host)))
                else:
                    self.assertRaisesRegex(OSError, expected, jobs.source, list(by_host))


class HistoryTest(PathTest):
    def setUp(self):
        super().setUp()
        self.own, self.status = self.using('secret'), mock.Mock(read=lambda _: {})
        self.config = {'name': 'jobs', 'hosts': ['a'], 'backup': {'location': self.own.config, 'retentionCount': 2}}
        self.enter(mock.patch.multiple(restore, read_config=lambda: self.config, backup_status=self.status))
        self.sites = self.enter(Sites(rdb_backups.dumps_in(self.own).lease_file(), self.config).patched())
        self.sites.add()

    def write_history(self, store, owner='earlier'):
        store.claim(owner)
        for day, key in enumerate(KEYS, 1):
            store.upload(key, gzip_stream.compress([b'VALKEY %sday-%d' % (store.prefix.encode(), day)]))
        self.sites.replace_all()

    def store_is_down(self):
        return mock.patch.object(self.server, 'respond', side_effect=Refused(503, 'SlowDown'))


class BackupJob(HistoryTest):
    def back_up(self, *transfers):
        info = 'valkey_version:9.1.0\r\nused_memory:9\r\ndb0:keys=2\r\ndb3:keys=5'
        clients = (mock.Mock(call=lambda *_: info, stream=io.BytesIO(sent)) for sent in itertools.cycle(transfers))
        with mock.patch.object(jobs, 'source', return_value=('a', 'id')), \
                mock.patch.dict(os.environ, BACKUP_PASSWORD='x'), \
                mock.patch.object(jobs.resp, 'Client', side_effect=clients):
            return jobs.back_up(self.config)

    def test_deletes_expired_backups_only_after_a_complete_and_readable_one(self):
        self.write_history(self.own, 'id')
        self.assertRaisesRegex(OSError, 'closed the connection', self.back_up, b'$9\r\nVALKEY')
        self.assertEqual(KEYS, self.own.list('rdb/'))
        self.assertRaisesRegex(OSError, 'is damaged', self.back_up, b'$5\r\nother')
        self.assertEqual(KEYS, self.own.list('rdb/')[:3])
        self.assertIn('7 keys from a', self.back_up(b'$6\r\nVALKEY'))
        self.assertEqual(2, len(self.own.list('rdb/')))

    def test_takes_a_new_file_if_the_member_has_dropped_the_transfer(self):
        self.back_up(b'$99\r\nVALKEY old', b'$10\r\nVALKEY new')
        [key] = self.own.list('rdb/')
        self.assertEqual(b'VALKEY new', b''.join(rdb_backups.download(self.own, key)))

    def test_writes_nothing_to_the_path_of_another_cluster(self):
        self.write_history(self.own)
        self.assertRaises(object_store.PathInUse, self.back_up, b'$6\r\nVALKEY')
        self.assertEqual(KEYS, self.own.list('rdb/'))

    def test_of_a_copy_neither_writes_nor_expires_nor_recovers(self):
        self.write_history(self.own, 'id')
        self.sites.current.lease().require()
        self.sites.add(copy_of=self.sites.current)
        self.sites.elapse(60)
        self.config['backup']['autoRecover'] = True
        self.assertRaisesRegex(OSError, 'is in use by', self.back_up, b'$6\r\nVALKEY')
        self.assertRaisesRegex(OSError, 'is in use by', restore.before_bootstrap, self.folder, 'new')
        self.assertEqual((KEYS, 'id'), (self.own.list('rdb/'), self.own.owner()))

    def test_expires_nothing_if_the_path_was_taken_after_its_upload(self):
        self.write_history(self.own, 'id')
        lease = {'holder': 'other', 'beat': 'b'}
        with mock.patch.object(rdb_backups, 'download', lambda *_: [self.sites.file.write(lease)]):
            self.assertRaisesRegex(OSError, 'was taken over', self.back_up, b'$6\r\nVALKEY')
        self.assertEqual(KEYS, self.own.list('rdb/')[:3])

    def test_the_drill_fails_with_the_reason_of_a_server_that_has_ended(self):
        self.write_history(self.own, 'id')
        Path(self.folder, 'exited').touch()
        Path(self.folder, 'server.log').write_text('1:M # WARNING overcommit\n1:M # Wrong RDB checksum\n')
        with mock.patch.multiple(jobs, SCRATCH=self.folder + '/', source=lambda _: ('a', 'id')):
            self.assertRaisesRegex(OSError, 'hours old', jobs.drill, {**self.config, 'maximumAgeSeconds': 60})
            self.assertRaisesRegex(OSError, 'rdb.gz: Wrong RDB checksum$', jobs.drill,
                {**self.config, 'maximumAgeSeconds': 2**32})


class Bootstrap(HistoryTest):
    def bootstrap(self):
        """Returns the data with which the server starts."""
        restore.before_bootstrap(self.folder, 'new')
        return self.installed()

    def installed(self):
        folder = Path(self.folder, 'appendonlydir')
        return folder.exists() and (folder / (folder / rdb_backups.MANIFEST).read_text().split()[1]).read_text()

    def source(self):
        store = self.using('secret', path='source')
        self.write_history(store)
        self.config['restoreFrom'] = {'location': store.config}

    def test_is_empty_or_from_the_source_on_an_empty_path_and_can_be_repeated(self):
        self.assertFalse(self.bootstrap())
        self.source()
        self.assertEqual('VALKEY source/day-3', self.bootstrap())
        self.config['restoreFrom']['target'] = '2026-01-02T12:00:00Z'
        self.assertEqual(['VALKEY source/day-2'] * 2, [self.bootstrap(), self.bootstrap()])

    def test_waits_while_its_path_has_or_may_have_a_history(self):
        self.source()
        self.write_history(self.own)
        self.assertRaisesRegex(OSError, 'backup.autoRecover: true', self.bootstrap)
        self.config['backup']['autoRecover'] = True
        with self.store_is_down():
            self.assertRaisesRegex(OSError, 'may have newer data', self.bootstrap)
        self.using('other')
        self.assertRaisesRegex(OSError, 'another passphrase', self.bootstrap)
        self.assertEqual((False, 'earlier'), (self.installed(), self.own.owner()))

    def test_recovers_and_takes_over_its_path(self):
        self.source()
        self.write_history(self.own)
        self.config['backup']['autoRecover'] = True
        self.assertEqual(('VALKEY orders/day-3', 'new'), (self.bootstrap(), self.own.owner()))

    def test_is_reported_when_another_source_is_declared(self):
        self.source()
        recorded, source = restore.source(), self.config['restoreFrom']
        for at_bootstrap, declared, is_reported in [
            (recorded, source, False), (recorded, None, False), (recorded, {**source, 'backup': 'x'}, True),
            (None, source, True),
        ]:
            self.assertEqual(is_reported,
                bool(engine.changed_source({'restoreFrom': declared}, {'source': at_bootstrap})))

    def test_installs_nothing_of_a_backup_that_is_truncated_at_any_byte(self):
        content = gzip.compress(b'VALKEY080 and its keys')
        for length in range(len(content)):
            store = mock.Mock(download=mock.Mock(return_value=[content[:length]]))
            self.assertRaisesRegex(OSError, 'is damaged', rdb_backups.install, store, KEYS[0], self.folder)
            self.assertFalse(self.installed())


class OldVolumes(HistoryTest):
    def test_wait_if_the_path_has_a_later_backup(self):
        restore.check_volume(0)
        self.write_history(self.own)
        restore.check_volume(LAST_BACKUP - 60)
        self.assertRaisesRegex(OSError, 'older than the backups', restore.check_volume, LAST_BACKUP - 61)

    def test_wait_for_the_store_unless_the_cluster_has_been_ready_with_their_claim(self):
        self.enter(mock.patch.dict(os.environ, HOSTNAME='jobs-0'))
        claims = {'/api/v1/namespaces/shop/persistentvolumeclaims/data-jobs-0': {'metadata': {'creationTimestamp': 'yesterday'}}}
        self.enter(mock.patch.multiple(restore.kube_api, read=lambda _: 'shop', call=lambda _, path: claims[path]))
        with self.store_is_down():
            restore.check_volume(time.time())
            self.assertRaisesRegex(OSError, 'may have newer data', restore.check_volume, 0)
            self.status.read = lambda _: {'claims': {'data-jobs-0': 'before the snapshot'}}
            self.assertRaisesRegex(OSError, 'may have newer data', restore.check_volume, 0)
            self.status.read = lambda _: {'claims': {'data-jobs-0': 'yesterday'}}
            restore.check_volume(0)

    def test_neither_start_as_the_primary_nor_become_promotable_before_the_check(self):
        view = {'epoch': 1, 'primary': 'a'}
        me = {**a_status('b', linked=False), 'position': None, 'promotable': False, 'upstream': 'a'}
        local = mock.MagicMock(status=lambda: me, group=lambda: mock.Mock(responding=[me], silent=[], newer=[]), report={})
        local.desired.configure_mock(addresses={'a': ''}, config={'failoverAfterMs': 4000})
        local.record.content = {'view': view, 'voted': 1, 'current_at': 0, 'members': 3}
        self.enter(mock.patch.object(upkeep.files, 'exists', lambda path: path != upkeep.files.STOPPING))
        self.enter(mock.patch.multiple(upkeep, Settings=mock.Mock(), RESTORE_RETRY_SECONDS=0))
        self.enter(mock.patch.multiple(start_rule, decide_start=lambda *_: (start_rule.RESUME, 'a'),
                                       decide_promotion=lambda *_: (start_rule.VOLUNTEER, '')))
        self.write_history(self.own)
        for current_at, may_serve in ((0, False), (LAST_BACKUP, True)):
            local.record.content['current_at'] = current_at
            primary, replica = upkeep.Upkeep(local), upkeep.Upkeep(local)
            primary.launch = mock.Mock()
            for _ in range(2):
                primary.start(0)
                replica.keep_role(me, {})
            self.assertEqual(may_serve, primary.launch.called)
            local.server.set.assert_called_with('replica-priority', 100 if may_serve else 0)
