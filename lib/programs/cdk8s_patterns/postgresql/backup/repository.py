"""Runs pgBackRest on a path of an object store. Keys are read at each use, so they rotate without a restart."""
import functools
import hashlib
import json
import os
import re
import subprocess
from pathlib import Path
from typing import Any, Iterator, Optional

from ...backup.aws_partitions import partition_domain, sts_host
from . import store_errors

CONFIG = Path('/etc/backup/config.json')
DATA = '/var/lib/postgresql/pgdata'
# A file in the data directory with a random value for each restore. It distinguishes a clone from its source, which has the same system identifier.
RESTORE_ID = 'restore-id'
# A file in the data directory with the version and the system identifier before each major upgrade, the oldest first.
LINEAGE = 'upgraded-from'
# As the content of that file, the name of the stanza that a cluster continues although it has another name.
STANZA = r'pg-[0-9a-f]{16}'
# For requests that only list or read small files. pgBackRest retries a failed request for this long.
PROBE = '--io-timeout=5'
# The folder of the files that `ca_file` writes.
BUNDLES = '/tmp'
OPTIONS = {
    'log-level-file': 'off', 'log-level-console': 'off', 'log-level-stderr': 'warn', 'lock-path': '/tmp/pgbackrest', 'spool-path': '/tmp/pgbackrest',
    'compress-type': 'zst', 'repo1-bundle': 'y', 'archive-mode-check': 'n', 'io-timeout': '30',
    # the default of 3 takes nearly twice the CPU time, which a member spends
    'compress-level': '1',
    'pg1-path': DATA, 'pg1-socket-path': '/run/postgresql', 'pg1-user': 'postgres',
}
# The releases of pgBackRest that introduced these options.
STS_HOST_SINCE, CHECKSUM_PAGE_ERROR_SINCE = (2, 59), (2, 60)
# The same for endpoints without TLS, EKS Pod Identity, and buckets with dots.
MORE_STORES_SINCE = (2, 58)
AWS_REGION = r'[a-z]+(-[a-z]+)+-\d+'
# pgBackRest's ChecksumError, FormatError, FileMissingError and CryptoError.
DAMAGE_CODES = (26, 29, 55, 95)
# The statuses 'ok' and 'no valid backups' of `info`.
INFO_READABLE = (0, 2)


class Damaged(OSError):
    """A file in the store is missing or has the wrong content, so another attempt would fail too."""


class Unavailable(OSError):
    """The store is overloaded or unreachable, so another attempt can succeed."""


def config() -> dict:
    return json.loads(CONFIG.read_bytes())


@functools.lru_cache()
def version() -> tuple[int, int]:
    """Returns the major and minor version of the image's pgBackRest."""
    output = subprocess.run(['pgbackrest', 'version'], capture_output=True, encoding='utf-8', errors='replace').stdout
    found = re.search(r'pgBackRest (\d+)\.(\d+)', output)
    if not found:
        raise OSError('pgbackrest doesn\'t report its version')
    return int(found[1]), int(found[2])


def require(since: tuple[int, int], feature: str) -> None:
    if version() < since:
        raise OSError('%s needs pgBackRest %d.%d, and the image has %d.%d: use a newer image'
                      % (feature, *since, *version()))


def is_damage(done: subprocess.CompletedProcess) -> bool:
    """Whether a call has failed because of a file in the store."""
    return done.returncode in DAMAGE_CODES and store_errors.NO_SESSION not in str(done.stderr)


def is_flagged(backup: dict) -> bool:
    """Whether a backup has pages with invalid checksums, also in a file that it shares with an earlier backup."""
    return bool(backup.get('error'))


def accepting(backup: dict) -> list[str]:
    """Returns the options with which `restore` and `expire` accept this backup, even if it is flagged."""
    return ['--no-checksum-page-error'] if is_flagged(backup) and version() >= CHECKSUM_PAGE_ERROR_SINCE else []


def earlier_systems(lineage: str) -> list[str]:
    return lineage.split()[1::2]


def text_of(folder: str, name: str) -> str:
    file = Path(folder, name)
    return file.read_text() if file.exists() else ''


def stanza_name(system: str, restore_id: str, lineage: str = '') -> str:
    """Each bootstrap has its own stanza, so that two clusters never mix their WAL. A major upgrade keeps it."""
    if re.fullmatch(STANZA, restore_id):
        return restore_id
    first = [*earlier_systems(lineage), system][0]
    return 'pg-' + hashlib.sha256(' '.join([config()['name'], first, restore_id]).encode()).hexdigest()[:16]


def stanza_of(folder: str, system: Optional[str]) -> str:
    """Returns the stanza of a data directory with this system identifier."""
    return stanza_name(system or '', text_of(folder, RESTORE_ID), text_of(folder, LINEAGE))


class Repository:
    """`prop` is 'backup' or 'restoreFrom'."""

    def __init__(self, prop: str, stanza: str = '') -> None:
        self.prop, self.stanza, self.location = prop, stanza, config()[prop]['location']

    def environment(self) -> dict[str, str]:
        """Options are variables, because pgBackRest accepts no keys on the command line."""
        try:
            store = store_options(self.location)
        except FileNotFoundError as error:
            raise OSError('a Secret of %s is missing, or lacks the key for %s: create it'
                          % (self.prop, os.path.basename(error.filename))) from None
        options = {**OPTIONS, 'stanza': self.stanza, **{'repo1-' + name: value for name, value in store.items()}}
        return {**os.environ, **{'PGBACKREST_' + name.upper().replace('-', '_'): value for name, value in options.items() if value}}

    def call(self, *arguments: str) -> subprocess.CompletedProcess:
        return subprocess.run(['pgbackrest', '--config=/dev/null', *arguments], env=self.environment(), capture_output=True, encoding='utf-8',
                              errors='replace')

    def run(self, *arguments: str) -> str:
        """Returns the output, or raises the result of `error`."""
        done = self.call(*arguments)
        if done.returncode != 0:
            raise self.error(done)
        return without_warnings(done.stdout)

    def content(self, file: str) -> bytes:
        """Returns a decrypted file. It is incomplete if the file is damaged."""
        done = subprocess.run(['pgbackrest', '--config=/dev/null', 'repo-get', file], env=self.environment(),
                              capture_output=True)
        if done.returncode != 0 and not is_damage(done):
            raise OSError('can\'t read ' + file)
        return re.sub(rb'\A(.*P00 +WARN: environment .*\n)+', b'', done.stdout)

    def error(self, done: subprocess.CompletedProcess) -> OSError:
        """Returns the reason of a failed call, with what would work."""
        message = 'unable to load info file' in done.stderr and self.info_problem()
        if message:
            return OSError(message)
        kind = Damaged if is_damage(done) else Unavailable if store_errors.is_outage(done.stderr) else OSError
        return kind(store_errors.with_advice(store_errors.message(done), self.prop))

    def info_problem(self) -> Optional[str]:
        """Returns why the info files of the stanza can't be read, unless the store fails or has none of them."""
        files = {}
        for name in store_errors.INFO_FILES:
            file = '%s/%s/%s' % (name.partition('.')[0], self.stanza, name)
            stored = self.call('repo-get', PROBE, '--raw', '--ignore-missing', file)
            if stored.returncode > 1:
                return None
            if stored.returncode == 0:
                read = self.call('repo-get', PROBE, file)
                if read.returncode != 0 and not is_damage(read):
                    return None
                files[name] = store_errors.InfoFile(without_warnings(stored.stdout), without_warnings(read.stdout))
        return store_errors.info_problem(self.prop, self.location, files)

    def query(self, *arguments: str) -> Any:
        return json.loads(self.run(*arguments, '--output=json'))

    def folders(self, path: str, *options: str) -> list[str]:
        return sorted(set(self.query('repo-ls', *options, path)) - {'.'})

    def files(self, path: str) -> dict[str, dict]:
        """Returns the `size` and the `time` of all files below a folder."""
        found = self.query('repo-ls', '--recurse', path)
        return {name: entry for name, entry in found.items() if entry['type'] == 'file'}

    def names(self, path: str) -> Iterator[str]:
        """Yields the files and folders below a folder while pgBackRest lists them, because an archive can have millions."""
        command = ['pgbackrest', '--config=/dev/null', 'repo-ls', '--recurse', path]
        with subprocess.Popen(command, env=self.environment(), stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                              encoding='utf-8', errors='replace') as process:
            for line in process.stdout or ():
                yield line.rstrip('\n')
            _, errors = process.communicate()
        if process.returncode != 0:
            raise self.error(subprocess.CompletedProcess(command, process.returncode, '', errors))

    def fingerprint(self) -> str:
        """Changes with the store, the path and the keys, which a background process of pgBackRest keeps from its start."""
        options = sorted(option for option in self.environment().items() if option[0].startswith('PGBACKREST_REPO'))
        return hashlib.sha256(ascii(options).encode()).hexdigest()[:8]

    def stanzas(self, *options: str) -> list[str]:
        return self.folders('archive', *options)

    def all_stanzas(self) -> list[str]:
        """Includes a stanza whose archive is lost. Fails within seconds if the store is unreachable."""
        return sorted({*self.stanzas(PROBE), *self.folders('backup', PROBE)})

    def check_owner(self) -> None:
        stanzas = self.stanzas()
        if stanzas and self.stanza not in stanzas:
            raise OSError('the path %s is in use by another cluster, or by an earlier one of this name: set another backup.path'
                          % self.location['path'])

    def discover(self, stanzas: Optional[list[str]] = None) -> 'Repository':
        """Selects the only stanza of the path."""
        stanzas = self.stanzas() if stanzas is None else stanzas
        if not stanzas:
            raise OSError('the path %s has no backups: check %s.path%s'
                          % (self.location['path'], self.prop, self.neighbours()))
        if len(stanzas) > 1:
            raise OSError('the path %s has the backups of %d clusters: check %s.path'
                          % (self.location['path'], len(stanzas), self.prop))
        self.stanza = stanzas[0]
        return self

    def neighbours(self) -> str:
        """Names the paths beside this one, if the keys may list them."""
        parent = Repository(self.prop)
        parent.location = {**self.location, 'path': self.location['path'].rpartition('/')[0]}
        try:
            names = sorted(set(parent.query('repo-ls', PROBE)) - {'.'})
        except OSError:
            return ''
        name = self.location['path'].rpartition('/')[2]
        nearest = sorted(names, key=lambda other: -len(os.path.commonprefix([name, other])))[:3]
        return ' (beside it: %s)' % ', '.join(nearest) if nearest else ''

    def describe(self) -> dict:
        """Returns the backups, the oldest first, and the version of PostgreSQL."""
        try:
            [info] = self.query('info')
            status = info['repo'][0]['status']
        except ValueError:  # its message has undecrypted bytes
            status = {'code': None, 'message': 'pgBackRest can\'t read its info files'}
        if status['code'] not in INFO_READABLE:
            kind = Unavailable if store_errors.is_outage(status['message']) else OSError
            reason = store_errors.with_advice(store_errors.printable(status['message']), self.prop)
            raise kind(self.info_problem() or 'the path %s can\'t be read: %s' % (self.location['path'], reason))
        return info

    def info(self) -> dict:
        """Like `describe`. Raises OSError if there is no backup."""
        info = self.describe()
        if not info['backup']:
            raise OSError('the path %s has no complete backup yet' % self.location['path'])
        return info


def without_warnings(output: str) -> str:
    """pgBackRest warns of an unknown PGBACKREST_ variable in its output, before it applies the log levels."""
    return re.sub(r'(?m)^.*P00 +WARN: environment .*\n', '', output)


def store_options(location: dict) -> dict:
    options = {'type': location['type'], 'path': '/' + location['path'], 'storage-ca-file': ca_file(location)}
    if 'passphraseFile' in location:
        # pgBackRest can't change a passphrase, so of several lines the oldest one counts
        passphrase = Path(location['passphraseFile']).read_text(encoding='utf-8').strip('\r\n').split('\n')[-1]
        options.update({'cipher-type': 'aes-256-cbc', 'cipher-pass': passphrase})
    return {**options, **{'%s-%s' % (location['type'], name): value for name, value in provider_options(location).items()}}


def ca_file(location: dict) -> Optional[str]:
    """pgBackRest verifies STS and Google's token service with the store's CA file, so it needs the image's CAs."""
    has_keys = 'credentialsFolder' in location
    calls_token_service = {'gcs': has_keys, 's3': not has_keys and not has_pod_identity()}.get(location['type'])
    if 'caFile' not in location or not calls_token_service:
        return location.get('caFile')
    import ssl  # slow to load, and this program runs for each WAL file
    files = filter(None, (location['caFile'], ssl.get_default_verify_paths().cafile))
    content = b'\n'.join(Path(file).read_bytes() for file in files)
    bundle = Path(BUNDLES, 'store-ca-%s.pem' % hashlib.sha256(content).hexdigest()[:16])
    if not bundle.exists():
        new = bundle.with_suffix('.%d' % os.getpid())
        new.write_bytes(content)
        new.replace(bundle)
    return str(bundle)


def endpoint(location: dict, host: str) -> str:
    """Includes the port, because pgBackRest ignores `storage-port` for Google Cloud Storage."""
    if not location['tls']:
        require(MORE_STORES_SINCE, 'an endpoint without TLS')
    return '%s%s:%d' % ('' if location['tls'] else 'http://', '[%s]' % host if ':' in host else host, location['port'])


def provider_options(location: dict) -> dict:
    folder, host = location.get('credentialsFolder', ''), location['host']

    def key(name: str) -> str:
        return Path(folder, name).read_text().strip()

    if location['type'] == 'gcs':
        return {'bucket': location['bucket'], 'endpoint': endpoint(location, host),
                **({'key': folder + '/key.json'} if folder else {'key-type': 'auto'})}
    if location['type'] == 'azure':
        domain = host.removeprefix(location['storageAccount'] + '.')
        return {'account': location['storageAccount'], 'container': location['bucket'], 'key': key('account-key'),
                'endpoint': endpoint(location, domain), 'uri-style': 'path' if domain == host else 'host'}
    if '.' in location['bucket']:
        require(MORE_STORES_SINCE, 'a bucket with a dot in its name')
    keys = {'key': key('access-key-id'), 'key-secret': key('secret-access-key')} if folder else None
    return {'bucket': location['bucket'], 'endpoint': endpoint(location, host), 'region': location['region'],
            'uri-style': 'path' if location['pathStyle'] else 'host', **(keys or aws_identity(location['region']))}


def has_pod_identity() -> bool:
    return 'AWS_CONTAINER_CREDENTIALS_FULL_URI' in os.environ


def aws_identity(region: str) -> dict:
    """Without `sts-host`, pgBackRest calls the global STS, which serves only the commercial partition."""
    if has_pod_identity():
        require(MORE_STORES_SINCE, 'EKS Pod Identity')
        return {'key-type': 'pod-id'}
    if partition_domain(region):
        require(STS_HOST_SINCE, 'IRSA in the region ' + region)
    if not re.fullmatch(AWS_REGION, region) or version() < STS_HOST_SINCE:
        return {'key-type': 'web-id'}
    return {'key-type': 'web-id', 'sts-host': sts_host(region)}
