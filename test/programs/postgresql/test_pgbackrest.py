"""What pgBackRest gets for each store and release. `REAL_PGBACKREST=folder:folder` also runs the real programs."""
import contextlib
import io
import itertools
import json
import os
import ssl
import subprocess
import tempfile
import time
import unittest
from pathlib import Path
from unittest import mock

from backups.strict_store import StrictStore, certificate
from cdk8s_patterns.postgresql.backup import recovery, repository
from cdk8s_patterns.postgresql.backup.job import backup, drill
from cdk8s_patterns.postgresql.backup.member import routes
from postgresql.archives import DATABASES, backup_at, files_of

RELEASES = [(2, minor) for minor in range(55, 61)]
COMMON = {'bucket': 'backups', 'path': 'orders', 'host': '127.0.0.1', 'port': 443, 'tls': True, 'pathStyle': True}
S3, GCS = {**COMMON, 'type': 's3', 'region': 'eu-central-1'}, {**COMMON, 'type': 'gcs'}
AZURE = {**COMMON, 'type': 'azure', 'storageAccount': 'acme'}
POD_IDENTITY = {'AWS_CONTAINER_CREDENTIALS_FULL_URI': 'http://127.0.0.1/'}


def release(version):
    return mock.patch.object(repository, 'version', lambda: version)


def backups_of(kinds):
    """A backup for each day up to yesterday. F and I: full and incremental. In lower case: with invalid checksums."""
    return [{**backup_at(index + 1), 'label': str(index), 'type': 'full' if kind in 'Ff' else 'incr',
             'error': kind.islower(),
             'timestamp': {'stop': time.time() - (len(kinds) - index) * 86400}} for index, kind in enumerate(kinds)]


class WithKeys(unittest.TestCase):
    def setUp(self):
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        self.enter = stack.enter_context
        self.folder = self.enter(tempfile.TemporaryDirectory())
        self.enter(mock.patch.object(repository, 'BUNDLES', self.folder))
        self.keys = {'credentialsFolder': self.folder}
        for name in ('access-key-id', 'secret-access-key', 'account-key'):
            Path(self.folder, name).write_text('ZXhhbXBsZQ==')


class Options(WithKeys):
    def options(self, location, version=(2, 60), **variables):
        with release(version), mock.patch.dict(os.environ, variables):
            return repository.store_options(location)

    def test_have_the_scheme_the_host_and_the_port_in_the_endpoint_of_every_store(self):
        for store, (address, endpoint) in itertools.product((S3, GCS, AZURE), (
                ({'host': 'store.example', 'port': 4443}, 'store.example:4443'),
                ({'host': 'store.example', 'port': 80, 'tls': False}, 'http://store.example:80'),
                ({'host': '2001:db8::1'}, '[2001:db8::1]:443'))):
            options = self.options({**store, **self.keys, **address})
            self.assertEqual(endpoint, options[store['type'] + '-endpoint'])
            self.assertNotIn('storage-port', options)

    def test_name_the_regional_sts_for_releases_that_know_the_option(self):
        for version in RELEASES:
            self.assertEqual('sts.eu-central-1.amazonaws.com' if version >= (2, 59) else None,
                             self.options(S3, version).get('s3-sts-host'))

    def test_name_no_sts_without_irsa_or_outside_of_aws(self):
        for options in (self.options({**S3, **self.keys}), self.options(S3, **POD_IDENTITY),
                        self.options({**S3, 'region': 'auto'})):
            self.assertNotIn('s3-sts-host', options)

    def test_report_a_release_that_is_too_old_for_the_store(self):
        for location, variables, since in (
                *(({**S3, 'region': region}, {}, 59) for region in ('cn-north-1', 'us-gov-west-1', 'eusc-de-east-1')),
                *(({**store, **self.keys, 'tls': False}, {}, 58) for store in (S3, GCS, AZURE)),
                ({**S3, **self.keys, 'bucket': 'a.b'}, {}, 58), (S3, POD_IDENTITY, 58)):
            self.options(location, (2, since), **variables)
            with self.assertRaisesRegex(OSError, 'needs pgBackRest 2.%d, and the image has 2.%d' % (since, since - 1)):
                self.options(location, (2, since - 1), **variables)

    def test_of_the_image_that_pgbackrest_does_not_know_do_no_harm(self):
        output = "P00   WARN: environment contains invalid option 'version'\n" + '{".": {}, "pg-1": {}}'
        with mock.patch.object(repository, 'config', lambda: {'backup': {'location': S3}}), \
                mock.patch.object(repository.Repository, 'call', return_value=mock.Mock(returncode=0, stdout=output)):
            self.assertEqual(['pg-1'], repository.Repository('backup').stanzas())

    def test_add_the_cas_of_the_image_only_for_a_token_service(self):
        for name in ('private', 'public'):
            Path(self.folder, name).write_text(name)
        paths = mock.Mock(cafile=self.folder + '/public')
        self.enter(mock.patch.object(ssl, 'get_default_verify_paths', lambda: paths))
        for location, variables, expected in (
                (S3, {}, 'private\npublic'), ({**GCS, **self.keys}, {}, 'private\npublic'), (GCS, {}, 'private'),
                (S3, POD_IDENTITY, 'private'), ({**S3, **self.keys}, {}, 'private'),
                ({**AZURE, **self.keys}, {}, 'private')):
            options = self.options({**location, 'caFile': self.folder + '/private'}, **variables)
            self.assertEqual(expected, Path(options['storage-ca-file']).read_text())


class InvalidPageChecksums(unittest.TestCase):
    def restored(self, kinds, target='latest', failures=(), version=(2, 60)):
        """Returns the options of each restore. `failures`: the results of the first replays."""
        store = mock.Mock(**{'info.return_value': {'backup': backups_of(kinds), 'db': DATABASES},
                             'names.return_value': files_of('1:1-9')})
        store.stanza = 'pg'
        value = time.strftime('%Y-%m-%dT%H:%M:%SZ', time.gmtime(time.time() - 1.5 * 86400))
        with tempfile.TemporaryDirectory() as folder, mock.patch.object(recovery, 'version_of', return_value='17'), \
                mock.patch.object(recovery, 'recovered', side_effect=[*failures, mock.MagicMock()]), \
                release(version), contextlib.redirect_stdout(io.StringIO()) as self.log:
            is_standby = target == 'standby'
            source = {'targetType': 'latest' if is_standby else target, 'target': value, 'standby': is_standby}
            routes.restore(store, 'bin', folder + '/data', source, {}, '')
        return [' '.join(call.args[3:]).replace(' --target-timeline=current', '') for call in store.run.call_args_list]

    def test_are_skipped_by_every_kind_of_restore(self):
        for target, options in (('latest', '--set=1'), ('time', '--set=1'), ('transaction', '--set=1'),
                                ('restore-point', '--set=1'), ('backup-end', '--set=1'), ('standby', '--set=1 --type=standby')):
            self.assertEqual([options], self.restored('FIfi', target))
            self.assertNotIn('WARNING', self.log.getvalue())

    def test_are_restored_with_a_warning_if_there_is_no_other_backup(self):
        for version in RELEASES:
            self.assertEqual(['--set=1' + ' --no-checksum-page-error' * (version >= (2, 60))],
                             self.restored('fi', version=version))
            self.assertIn('WARNING the backup 1 has pages with invalid checksums', self.log.getvalue())

    def test_are_restored_after_a_gap_in_the_archive_but_not_after_an_outage(self):
        self.assertEqual(['--set=0', '--set=1 --no-checksum-page-error'],
                         self.restored('Ff', failures=[recovery.Unreachable()]))
        self.assertRaisesRegex(OSError, 'down', self.restored, 'Ff', failures=[OSError('down')])
        with self.assertRaisesRegex(OSError, 'down'):
            self.restored('FFf', 'transaction', [OSError('down'), recovery.Unreachable()])

    def test_are_skipped_and_named_by_the_drill(self):
        for kinds, label, note in (('fF', '1', ''), ('FIi', '1', '; skipped 2, which has invalid page checksums')):
            chosen, found = drill.choose_backup(backups_of(kinds))
            self.assertEqual((label, note), (chosen['label'], found))
        self.assertRaisesRegex(OSError, 'all backups have', drill.choose_backup, backups_of('fi'))

    def test_never_displace_an_intact_backup_and_never_stop_the_expiry(self):
        for kinds, count, days in itertools.product(itertools.product('Ff', repeat=5), (1, 2, 9), (None, 2.5)):
            store, backups = mock.Mock(), backups_of(kinds)
            with release((2, 60)):
                backup.expire(store, backups, {'retentionCount': count, 'retentionDays': days})
            _, retained, *options = store.run.call_args.args
            first = len(kinds) - int(retained.partition('=')[2])
            # the newest intact backup that satisfies the rules with those after it; the first three precede the days
            expected = max((index for index, kind in enumerate(kinds) if kind == 'F'
                            and kinds[index:].count('F') >= count and (days is None or index < 3)), default=0)
            self.assertEqual(expected, first, (kinds, count, days))
            self.assertEqual(['--no-checksum-page-error'] * (kinds[first] == 'f'), options)


@unittest.skipUnless(os.environ.get('REAL_PGBACKREST'), 'REAL_PGBACKREST names no folder with pgbackrest')
class RealPrograms(WithKeys):
    def repositories(self, location):
        """Yields a repository for each program."""
        for folder in os.environ['REAL_PGBACKREST'].split(':'):
            variables = {'PATH': folder + ':' + os.environ['PATH']}
            with mock.patch.object(repository, 'config', lambda: {'backup': {'location': location}}), \
                    mock.patch.dict(os.environ, variables), mock.patch.dict(repository.OPTIONS, {'io-timeout': '1'}):
                repository.version.cache_clear()
                if os.getuid() == 0 and repository.version() >= (2, 59):
                    os.environ['PGBACKREST_ALLOW_ROOT'] = 'y'
                yield repository.Repository('backup')

    def test_reach_every_store_at_its_port_with_its_ca(self):
        file = certificate(self.folder, 'store')
        server = StrictStore(self, file)
        key = subprocess.run(['openssl', 'genrsa', '2048'], capture_output=True, text=True, check=True).stdout
        Path(self.folder, 'key.json').write_text(json.dumps(
            {'token_uri': server.endpoint + '/token', 'client_email': 'backups@example.test', 'private_key': key}))
        for store, body, request in (
                (S3, b'<R><IsTruncated>false</IsTruncated></R>', 'GET /backups/'),
                (GCS, b'{"access_token": "t", "token_type": "Bearer", "expires_in": 3600}',
                 'GET /storage/v1/b/backups/o'),
                (AZURE, b'<R><Blobs/><NextMarker/></R>', 'GET /acme/backups')):
            def respond(method, *_, body=body):
                listing = b'{}' if body.startswith(b'{') and method == 'GET' else body
                return (404, {}, b'') if method == 'HEAD' or '/o/' in server.requests[-1] else (200, {}, listing)
            server.respond = respond
            for found in self.repositories({**store, **self.keys, 'port': server.server_port, 'caFile': file}):
                server.requests.clear()
                with mock.patch.dict(os.environ, PGBACKREST_UNKNOWN='y'):
                    self.assertEqual([], found.stanzas())
                self.assertIn(request, server.requests)

    def test_know_every_option(self):
        for location in (S3, {**S3, **self.keys}, GCS, {**GCS, **self.keys}, {**AZURE, **self.keys}):
            for found in self.repositories(location):
                # `help` parses the options, and connects to nothing
                done = found.call('help', 'restore', *repository.accepting({'error': True}))
                self.assertEqual((0, ''), (done.returncode, done.stderr))
                self.assertNotIn('WARN', done.stdout)
