"""The backups of volumes and Secrets, with the real restic of RESTIC_PROGRAM, and a folder in place of the bucket."""
import base64
import contextlib
import io
import json
import os
import shutil
import subprocess
import tarfile
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from cdk8s_patterns.backup import path_lease
from cdk8s_patterns.backup.restic import (
    history,
    listing,
    past_files,
    path_keeper,
    repository,
    restic_lease,
    secret_job,
    volume,
    volume_backup,
)
from programs import LIB

PROGRAM = os.environ.get('RESTIC_PROGRAM')
SAMPLE = Path(LIB, '..', 'test', 'stored-data', 'samples', 'restic')
PASSPHRASE = 'only for the end-to-end tests'


def files_in(folder):
    return {str(path.relative_to(folder)): (path.lstat().st_mode, path.is_file() and path.read_bytes())
            for path in Path(folder).rglob('*') if not path.name.startswith(volume.PREFIX)}


@unittest.skipUnless(PROGRAM, 'needs RESTIC_PROGRAM')
class WithRestic(unittest.TestCase):
    def setUp(self):
        self.root = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.root)
        (self.root / 'restic').symlink_to(PROGRAM)
        (self.root / 'passphrase').write_text(PASSPHRASE + '\n')
        self.location = {'type': 'folder', 'path': 'shop/uploads', 'endpoint': 'e', 'bucket': 'b',
                         'passphraseFile': str(self.root / 'passphrase')}
        self.config = {'name': 'uploads', 'groups': [['uploads']],
                       'backup': {'location': self.location, 'retentionCount': 1, 'autoRecover': True}}
        self.lease, self.uid = mock.Mock(config=self.config), 'first-claim'
        self.lease.wait = lambda check, **_: check()
        self.patch(repository, 'FOLDER', str(self.root))
        self.patch(repository, 'access_to', lambda _, path: {'RESTIC_REPOSITORY': str(self.root / 'bucket' / path)})
        self.patch(volume_backup, 'VOLUMES', str(self.root))
        self.patch(volume_backup.VolumeBackup, 'claim_uid', lambda _: self.uid)
        self.patch(os, 'sync', lambda: None)
        self.patch(history.logger, 'write', lambda *_: None)

    def patch(self, *arguments):
        patcher = mock.patch.object(*arguments)
        patcher.start()
        self.addCleanup(patcher.stop)

    def create(self, name):
        """Copies the key of the sample, because `restic init` measures the machine for seconds."""
        target = self.root / 'bucket' / 'shop' / 'uploads' / name
        shutil.copytree(SAMPLE / 'uploads' / 'keys', target / 'keys')
        shutil.copy(SAMPLE / 'uploads' / 'config', target)
        return repository.Repository(self.location, name)

    def claim(self, index, **files):
        (self.root / str(index)).mkdir()
        self.uid = 'claim-%d' % index
        for name, content in files.items():
            (self.root / str(index) / name).write_text(content)
        return volume_backup.VolumeBackup(self.config, self.lease, 'uploads', index)

    def backed_up(self, **files):
        self.create('uploads')
        first = self.claim(0, **files)
        first.prepare(print)
        first.back_up()
        return first


class Volumes(WithRestic):
    def test_an_empty_volume_gets_the_files_before_its_marker_and_continues_the_backups(self):
        first = self.backed_up(plain='text')
        (first.volume.path / 'lost+found').mkdir()
        (first.volume.path / 'plain').chmod(0o640)
        (first.volume.path / 'link').symlink_to('missing')
        first.back_up()
        second, markers = self.claim(1), []

        second.prepare(lambda _: markers.append(second.volume.marker()))

        (first.volume.path / 'lost+found').rmdir()
        self.assertEqual(files_in(first.volume.path), files_in(second.volume.path))
        self.assertEqual(({None}, 3), (set(markers), len(second.back_up())))

    def test_an_empty_volume_waits_without_auto_recover_without_the_lease_and_without_the_store(self):
        self.backed_up(plain='text')
        second = self.claim(1)
        self.lease.require.side_effect = path_lease.NotHeld('is in use')
        self.assertRaisesRegex(OSError, 'is in use', second.prepare, print)
        self.config['backup']['autoRecover'] = False
        self.assertRaisesRegex(OSError, 'set backup.autoRecover: true', second.prepare, print)
        (self.root / 'passphrase').write_text('another')
        self.assertRaisesRegex(OSError, 'another passphrase', second.prepare, print)
        shutil.rmtree(self.root / 'bucket')
        self.assertRaisesRegex(OSError, 'no repository', second.prepare, print)

        self.assertEqual([], os.listdir(second.volume.path))

    def test_a_new_backup_has_the_time_by_which_it_is_listed_and_chosen(self):
        first = self.backed_up(plain='text')

        new = first.back_up()[-1]

        self.assertAlmostEqual(first.repository.snapshots()[-1].at, new.at, places=3)

    def test_a_sparse_file_stays_sparse(self):
        first = self.backed_up(sparse='')
        os.truncate(first.volume.path / 'sparse', 50 << 20)
        first.back_up()
        second = self.claim(1)

        second.prepare(lambda _: None)

        status = (second.volume.path / 'sparse').stat()
        self.assertEqual((50 << 20, True), (status.st_size, status.st_blocks < 4096))

    def test_an_interrupted_restore_continues(self):
        self.backed_up(plain='text', other='more')
        second = self.claim(1, plain='te')
        second.volume.begin_restore()

        second.prepare(lambda _: None)

        self.assertEqual([volume.MARKER, 'other', 'plain'], sorted(os.listdir(second.volume.path)))
        self.assertEqual('text', (second.volume.path / 'plain').read_text())

    def test_an_older_copy_and_a_foreign_volume_write_nothing(self):
        first = self.backed_up(plain='old')
        older = self.claim(1)
        shutil.copytree(first.volume.path, older.volume.path, dirs_exist_ok=True)
        first.back_up()

        self.assertRaisesRegex(OSError, 'lacks the backup', older.back_up)
        self.assertRaisesRegex(OSError, 'has other files', self.claim(2, foreign='').prepare, print)
        self.assertEqual(2, len(first.repository.snapshots()))

    def test_the_previous_volume_writes_nothing_after_its_successor(self):
        first = self.backed_up(plain='old')
        second = self.claim(1)
        second.prepare(lambda _: None)
        second.back_up()

        self.assertRaisesRegex(OSError, 'lacks the backup', first.back_up)

    def test_a_volume_continues_after_a_failed_attempt_and_after_the_loss_of_its_marker(self):
        first = self.backed_up(plain='text')
        with mock.patch.object(history, 'back_up', side_effect=OSError):
            self.assertRaises(OSError, first.back_up)
        first.back_up()
        (first.volume.path / volume.MARKER).unlink()

        first.prepare(print)

        self.assertEqual(3, len(first.back_up()))

    def test_the_backups_of_an_emptied_volume_do_not_expire_the_last_files(self):
        first = self.backed_up(plain='text')
        (first.volume.path / 'plain').unlink()
        first.back_up()

        history.expire(first.repository, first.back_up(), self.lease)

        self.assertEqual([2, 1], [snapshot.files for snapshot in first.repository.snapshots()])

    def test_a_lock_postpones_only_the_expiry(self):
        first = self.backed_up(plain='text')
        holder = subprocess.Popen([PROGRAM, 'backup', '--stdin', '-q'], env=first.repository.environment(),
                                  stdin=subprocess.PIPE)
        self.addCleanup(holder.communicate)
        self.addCleanup(holder.kill)
        while not list((self.root / 'bucket').rglob('locks/*')):
            self.assertIsNone(holder.poll())

        history.expire(first.repository, first.back_up(), self.lease)

        self.assertEqual(2, len(first.repository.snapshots()))

    def test_a_further_line_of_the_passphrase_opens_the_path_until_its_key_is_replaced(self):
        self.backed_up(plain='text')
        (self.root / 'passphrase').write_text('new\r\n%s\r\n' % PASSPHRASE)

        self.assertFalse(path_keeper.create_if_missing(repository.Repository(self.location, 'uploads')))

        (self.root / 'passphrase').write_text('new')
        self.assertEqual(1, len(repository.Repository(self.location, 'uploads').snapshots()))

    def test_a_file_and_a_folder_of_the_past_are_archives(self):
        first = self.backed_up(plain='text')
        (first.volume.path / 'sub').mkdir()
        (first.volume.path / 'sub' / 'inner').write_text('inner')
        first.back_up()

        def dump(path, at=''):
            with mock.patch('sys.stdout', io.TextIOWrapper(io.BytesIO())) as output, mock.patch('sys.stderr'):
                past_files.dump(self.config, 'uploads', at, path)
                archive = tarfile.open(fileobj=io.BytesIO(output.buffer.getvalue()))
                return {one.name: archive.extractfile(one).read() for one in archive if one.isreg()}

        self.assertEqual([{'plain': b'text'}, {'sub/inner': b'inner'}], [dump('/plain'), dump('/sub')])
        self.assertRaisesRegex(OSError, 'has no missing', dump, '/missing')
        self.assertRaisesRegex(OSError, 'no backup up to 2001', dump, '/', '2001-01-01T00:00:00Z')

    def test_the_stored_sample_is_listed_restored_and_continued(self):
        shutil.copytree(SAMPLE / 'uploads', self.root / 'bucket' / 'shop' / 'uploads' / 'uploads')
        restored = self.claim(0)
        with contextlib.redirect_stdout(io.StringIO()) as output:
            listing.print_listing(self.config)

        restored.prepare(lambda _: None)
        shutil.copy(SAMPLE / 'marker', restored.volume.path / volume.MARKER)

        self.assertEqual([], json.loads(output.getvalue())['problems'])
        self.assertEqual(('stored', 2), ((restored.volume.path / 'plain').read_text(), len(restored.back_up())))


class LeaseFiles(WithRestic):
    def test_each_file_has_its_last_content_in_one_snapshot(self):
        stored, file = self.create(restic_lease.LEASE), restic_lease.ResticLease(self.config)
        self.assertIsNone(file.read())

        file.write({'beat': 'first'})
        file.write({'beat': 'a, b=c'}, path_lease.REQUEST)
        file.write({'beat': 'second'})

        self.assertEqual([{'beat': 'second'}, {'beat': 'a, b=c'}], [file.read(), file.read(path_lease.REQUEST)])
        self.assertEqual(2, len(stored.snapshots()))


class Secrets(WithRestic):
    def setUp(self):
        super().setUp()
        self.patch(secret_job, 'MOUNTS', str(self.root / 'mounts'))
        self.patch(secret_job, 'WORK', str(self.root))
        self.patch(secret_job, 'Lease', mock.Mock(return_value=mock.Mock(config=self.config)))

    def mount(self, **secrets):
        shutil.rmtree(self.root / 'mounts', ignore_errors=True)
        for name, keys in secrets.items():
            (self.root / 'mounts' / name / '..data').mkdir(parents=True)
            for key, value in keys.items():
                (self.root / 'mounts' / name / key).write_bytes(value)

    def dumped(self):
        with contextlib.redirect_stdout(io.StringIO()) as output:
            secret_job.dump(self.config, '')
        return {name: {key: base64.b64decode(value) for key, value in keys.items()}
                for name, keys in json.loads(output.getvalue()).get('secrets', {}).items()}

    def test_a_missing_secret_keeps_its_values_and_an_undeclared_one_goes(self):
        self.assertEqual({}, self.dumped())
        self.create('secrets')
        self.mount(settings={'KEY': b'\0\xff\n', '.empty': b''}, mail={'PASSWORD': b'old'}, gone={'KEY': b''})
        secret_job.back_up(self.config)
        self.mount(settings={}, mail={'PASSWORD': b'new'})

        secret_job.back_up(self.config)

        self.assertEqual({'settings': {'KEY': b'\0\xff\n', '.empty': b''}, 'mail': {'PASSWORD': b'new'}}, self.dumped())

    def test_the_sample_opens_and_is_continued(self):
        shutil.copytree(SAMPLE / 'secrets', self.root / 'bucket' / 'shop' / 'uploads' / 'secrets')
        self.mount(settings={}, mail={'PASSWORD': b'new'})

        secret_job.back_up(self.config)

        self.assertEqual({'settings': {'KEY': b'\0\xff\n', '.empty': b''}, 'mail': {'PASSWORD': b'new'}}, self.dumped())


class Addresses(unittest.TestCase):
    def test_each_store_has_the_address_that_restic_documents(self):
        stores = [{'type': 's3', 'endpoint': 'https://minio:9000'}, {'type': 'gcs'},
                  {'type': 'azure', 'storageAccount': 'acme', 'host': 'acme.blob.core.chinacloudapi.cn'}]

        s3, gcs, azure = (repository.access_to({'bucket': 'backups', **store}, 'shop/a') for store in stores)

        self.assertEqual(['s3:https://minio:9000/backups/shop/a', 'gs:backups:/shop/a', 'azure:backups:/shop/a'],
                         [one['RESTIC_REPOSITORY'] for one in (s3, gcs, azure)])
        self.assertEqual('core.chinacloudapi.cn', azure['AZURE_ENDPOINT_SUFFIX'])

    def test_a_time_has_any_zone_and_up_to_nine_decimals(self):
        times = ['1970-01-01T00:00:01Z', '1970-01-01T01:00:01.500000000+01:00', '1970-01-01T00:00:01.25Z']

        found = [repository.snapshot_of({'id': '', 'hostname': '', 'time': time}).at for time in times]

        self.assertEqual([1, 1.5, 1.25], found)
