"""The lease in pgBackRest's archive, and the permit of `archive_command`."""
import contextlib
import os
import struct
import tempfile
import time
import unittest
from pathlib import Path
from unittest import mock

from backups.sites import CONFIG, LOCATION, MemoryLease, Sites
from backups.strict_store import StrictStore, certificate
from cdk8s_patterns.postgresql.backup import repository, repository_lease
from cdk8s_patterns.postgresql.backup.member import archive_permit, keep_lease, pgbackrest_push, polled_lease


class InFolder(unittest.TestCase):
    def setUp(self):
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        self.enter = stack.enter_context
        self.folder = Path(self.enter(tempfile.TemporaryDirectory()))
        self.enter(mock.patch.object(repository, 'config', lambda: CONFIG))


class Permit(InFolder):
    def test_spares_the_store_only_while_it_is_recent_for_this_path_and_of_this_container(self):
        sites = self.enter(Sites(MemoryLease()).patched())
        sites.add().lease().require()
        sites.add()
        self.enter(mock.patch.multiple(archive_permit, PERMIT=self.folder / 'permit', config=lambda: CONFIG))
        self.enter(mock.patch.object(repository_lease, 'RepositoryLease', lambda: sites.file))
        self.enter(mock.patch.object(repository.Repository, 'check_owner'))
        self.enter(mock.patch.object(keep_lease.subprocess, 'Popen'))
        upload = self.enter(mock.patch.object(pgbackrest_push, 'upload'))
        for location, age, restarts, uploads in [(LOCATION, 0, False, True), (LOCATION, 76, False, False),
                                                 ({}, 0, False, False), (LOCATION, 0, True, False)]:
            upload.reset_mock()
            archive_permit.grant('earlier', location, time.monotonic() - age)
            if restarts:
                keep_lease.KeeperProcess()
            with contextlib.suppress(OSError):
                pgbackrest_push.push(str(self.folder / 'segment'))
            self.assertEqual(uploads, upload.called)

    def test_finds_the_api_server_although_patroni_removes_its_variables(self):
        self.enter(mock.patch.object(archive_permit, 'PERMIT', self.folder / 'permit'))
        self.enter(mock.patch.object(repository_lease.RepositoryLease, 'has_stanza', return_value=False))
        self.enter(mock.patch.dict(os.environ, KUBERNETES_SERVICE_HOST='api.test', KUBERNETES_SERVICE_PORT='443'))
        archive_permit.prepare()
        removed = {name: os.environ.pop(name) for name in archive_permit.API_SERVER}
        archive_permit.require(repository.Repository('backup'))
        self.assertEqual(removed, {name: os.environ[name] for name in removed})


@unittest.skipUnless(os.environ.get('REAL_PGBACKREST'), 'REAL_PGBACKREST names no folder with pgbackrest')
class RealPrograms(InFolder):
    def test_keep_the_lease_through_an_upgrade_and_tell_damage_from_another_passphrase(self):
        for number, programs in enumerate(os.environ['REAL_PGBACKREST'].split(':')):
            variables = {'PATH': programs + ':' + os.environ['PATH'], 'PGBACKREST_ALLOW_ROOT': 'y'}
            with self.subTest(programs), mock.patch.dict(os.environ, variables):
                self.check(self.folder / str(number))

    def test_need_two_requests_for_a_check_and_answer_a_copy_also_after_an_upgrade(self):
        programs, ca = os.environ['REAL_PGBACKREST'].split(':')[0], certificate(self.folder, 'store')
        server = StrictStore(self, ca)
        options = {'type': 's3', 'path': '/orders', 's3-bucket': 'backups', 's3-region': 'auto', 's3-uri-style': 'path',
                   's3-endpoint': '127.0.0.1:%d' % server.server_port, 'storage-port': str(server.server_port),
                   'storage-ca-file': ca, 's3-key': 'a', 's3-key-secret': 'b', 'cipher-type': 'aes-256-cbc',
                   'cipher-pass': 'secret'}
        self.enter(mock.patch.dict(os.environ, PATH=programs + ':' + os.environ['PATH'], PGBACKREST_ALLOW_ROOT='y'))
        self.enter(mock.patch.object(repository, 'store_options', lambda _: options))
        self.enter(mock.patch.object(polled_lease, 'text_of', lambda *_: '15\n'))
        sites, of_copy = self.enter(Sites(polled_lease.PolledLease()).patched()), repository_lease.RepositoryLease()
        holder = sites.add()
        for stanza in (('stanza-create', 202107181), ('stanza-upgrade', 202209061), None):
            if stanza:
                self.stanza(*stanza)
            holder.lease().require()
            sites.elapse(60)
            beat = of_copy.read()['beat']
            of_copy.write({'beat': beat}, 'lease-request.json')
            sites.elapse(60)
            self.assertNotEqual(beat, of_copy.read()['beat'])
        server.requests.clear()
        sites.elapse(60, 60)
        self.assertEqual(2, len(server.requests))
        server.objects.clear()
        self.assertEqual((None, False), (sites.file.read(), sites.file.has_backup()))

    def stanza(self, command, catalog):
        """Uses a control file of PostgreSQL 14 or 15, in which only the fields that pgBackRest reads are set."""
        control = bytearray(8192)
        struct.pack_into('<QII', control, 0, catalog, 1300, catalog)
        struct.pack_into('<4I', control, 216, 8192, 131072, 8192, 16 << 20)
        struct.pack_into('<I', control, 288, crc32c(control[:288]))
        (self.folder / 'global').mkdir(exist_ok=True)
        (self.folder / 'global/pg_control').write_bytes(control)
        repository.Repository('backup', 'pg-1').run(
            command, '--no-online', '--pg1-path=%s' % self.folder, '--lock-path=%s' % self.folder)

    def check(self, path):
        options = {'path': str(path), 'cipher-type': 'aes-256-cbc', 'cipher-pass': 'secret'}
        self.enter(mock.patch.object(repository, 'store_options', lambda _: options))
        file = repository_lease.RepositoryLease()
        self.assertEqual((None, ''), (file.read(), file.newest()))
        previous = None
        for command, catalog in (('stanza-create', 202107181), ('stanza-upgrade', 202209061)):
            self.stanza(command, catalog)
            (path / 'archive/pg-1/15-2').mkdir(exist_ok=True)
            for beat in range(2):
                self.assertEqual(previous, file.read())
                previous = {command: beat}
                file.write(previous)
        (path / 'archive/pg-1/15-2/lease.json').write_text('damaged')
        self.assertIsNone(file.read())
        options['cipher-pass'] = 'another'
        file.repository.location = {**LOCATION, 'passphraseFile': 'file'}
        self.assertRaisesRegex(OSError, 'encrypted with another passphrase', file.read)


def crc32c(content):
    crc = 0xffffffff
    for byte in content:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82f63b78 * (crc & 1)
    return crc ^ 0xffffffff
