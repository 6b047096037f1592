"""A repository of restic below the backup path. All failures raise OSError."""
import contextlib
import datetime
import json
import os
import signal
import subprocess
import tempfile
import threading
import time
from typing import IO, Dict, Iterator, List, NamedTuple, Optional
from urllib.parse import quote, unquote

from ...common import logger
from .. import container_limits
from ..store.s3_client import read_secret

# The init container copies the program there (restic-pod.ts). The cache and the temporary packs are beside it.
FOLDER = '/restic'
# https://restic.readthedocs.io/en/stable/075_scripting.html#exit-codes
MISSING, LOCKED, WRONG_PASSWORD = 10, 11, 12
# For commands that read only a few objects. restic itself would retry for 15 minutes.
SHORT_SECONDS = 40
# restic takes the lock of a killed process for stale after 30 minutes.
LOCK_SECONDS, LOCK_PAUSE_SECONDS = 35 * 60, 30
# To remove its lock.
STOP_SECONDS = 15
# The rest of the container's limit is for Python, and for what Go doesn't count.
HEAP_SHARE = 0.75
ERROR_LINES = 3


class ResticError(OSError):
    def __init__(self, message: str, code: int) -> None:
        super().__init__(message)
        self.code = code


class Snapshot(NamedTuple):
    id: str
    host: str
    # the start, in seconds since the epoch
    at: float
    tags: Dict[str, str]
    files: int
    bytes: int


class Repository:
    def __init__(self, location: dict, name: str) -> None:
        """`location` is a BackupLocation (backup-facts.ts). `name`: the folder below its path."""
        self.location, self.path = location, '%s/%s' % (location['path'], name)
        # which line of the passphrase has opened it
        self.line = 0

    def snapshots(self) -> List[Snapshot]:
        """The oldest first."""
        found = json.loads(self.run('snapshots', '--no-lock', '--no-cache', seconds=SHORT_SECONDS))
        return sorted(map(snapshot_of, found), key=lambda snapshot: (snapshot.at, snapshot.id))

    def run(self, *args: str, seconds: Optional[float] = None, cwd: Optional[str] = None) -> bytes:
        """Returns the output. Further lines of the passphrase are previous ones, as in the library's own format."""
        while True:
            try:
                with self.start(*args, seconds=seconds, cwd=cwd) as output:
                    return output.read()
            except ResticError as error:
                if error.code != WRONG_PASSWORD or self.line + 1 >= len(self.passphrases()):
                    raise
                self.line += 1

    def write(self, *args: str, cwd: Optional[str] = None, seconds: float = LOCK_SECONDS) -> bytes:
        """Like `run`, for a command that needs a lock. It waits for other locks, and removes only stale ones."""
        end = time.monotonic() + seconds
        for pause in (0, *[LOCK_PAUSE_SECONDS] * int(seconds / LOCK_PAUSE_SECONDS)):
            try:
                return self.run(*args, cwd=cwd)
            except ResticError as error:
                if error.code != LOCKED or time.monotonic() > end:
                    raise
                logger.info('waiting: %s' % error)
            time.sleep(pause)
            self.run('unlock')
        return self.run(*args, cwd=cwd)

    @contextlib.contextmanager
    def start(self, *args: str, seconds: Optional[float] = None, cwd: Optional[str] = None) -> Iterator[IO[bytes]]:
        """Yields the output, which the caller reads to its end."""
        with tempfile.TemporaryFile(dir=FOLDER) as errors, subprocess.Popen(
            [FOLDER + '/restic', '--json', *self.options(), *args], env=self.environment(), cwd=cwd,
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=errors,
        ) as process:
            timer = threading.Timer(seconds or 0, process.kill)
            if seconds:
                timer.start()
            try:
                assert process.stdout
                yield process.stdout
                process.wait()
            finally:
                timer.cancel()
                stop(process)
            if process.returncode != 0:
                errors.seek(0)
                raise ResticError(self.describe(process.returncode, errors, seconds), process.returncode)

    def describe(self, code: int, errors: IO[bytes], seconds: Optional[float]) -> str:
        if code == MISSING:
            return 'the path %s has no repository yet' % self.path
        if code == WRONG_PASSWORD:
            return ('the path %s is encrypted with another passphrase: put that passphrase into the Secret, alone or '
                    'as a further line' % self.path)
        lines = list(dict.fromkeys(message_of(line) for line in errors if line.strip()))[-ERROR_LINES:]
        if code == -signal.SIGKILL:
            lines.insert(0, 'the store doesn\'t respond' if seconds else 'restic was killed: raise backup.resources')
        return '%s: %s' % (self.path, '; '.join(lines))

    def use_first_passphrase(self) -> None:
        """Replaces the key of a previous passphrase, so that its line can be removed."""
        if self.line > 0:
            with tempfile.NamedTemporaryFile(dir='/dev/shm') as file:
                file.write(self.passphrases()[0].encode())
                file.flush()
                self.write('key', 'passwd', '--new-password-file', file.name, seconds=0)
            self.line = 0

    def passphrases(self) -> List[str]:
        """restic ignores the spaces around the content of a password file."""
        if not self.location.get('passphraseFile'):
            return []
        lines = list(filter(None, map(str.strip, text_of(self.location['passphraseFile']).splitlines())))
        if not lines:
            raise OSError('the passphrase of the backups is empty')
        return lines

    def options(self) -> List[str]:
        location = self.location
        options = [] if location.get('passphraseFile') else ['--insecure-no-password']
        if location.get('caFile'):
            options += ['--cacert', location['caFile']]
        if location['type'] == 's3':
            # NetworkPolicies allow only the host of `endpoint`
            options += ['-os3.region=' + location['region'], '-os3.disable-dualstack=true',
                        '-os3.bucket-lookup=' + ('path' if location['pathStyle'] else 'dns')]
        return options

    def environment(self) -> Dict[str, str]:
        """The files are read for each command, so new keys need no restart."""
        limit, passphrases = int(container_limits.mebibytes() * HEAP_SHARE), self.passphrases()
        return {
            'RESTIC_CACHE_DIR': FOLDER + '/cache', 'RESTIC_PROGRESS_FPS': '0.2',
            'GOMEMLIMIT': '%dMiB' % limit if limit else 'off',
            **os.environ, 'TMPDIR': FOLDER, 'TZ': 'UTC', **access_to(self.location, self.path),
            **({'RESTIC_PASSWORD': passphrases[min(self.line, len(passphrases) - 1)]} if passphrases else {}),
        }


def access_to(location: dict, path: str) -> Dict[str, str]:
    """Without keys, restic finds the pod's cloud identity by the variables of the cloud's SDK."""
    kind, bucket, folder = location['type'], location['bucket'], location.get('credentialsFolder')
    if kind == 'gcs':
        keys = {'GOOGLE_APPLICATION_CREDENTIALS': folder + '/key.json'} if folder else {}
        return {'RESTIC_REPOSITORY': 'gs:%s:/%s' % (bucket, path), **keys}
    if kind == 'azure':
        keys = {'AZURE_ACCOUNT_KEY': text_of(folder + '/account-key')} if folder else {}
        return {'RESTIC_REPOSITORY': 'azure:%s:/%s' % (bucket, path), 'AZURE_ACCOUNT_NAME': location['storageAccount'],
                'AZURE_ENDPOINT_SUFFIX': location['host'].partition('.blob.')[2], **keys}
    keys = {'AWS_ACCESS_KEY_ID': text_of(folder + '/access-key-id'),
            'AWS_SECRET_ACCESS_KEY': text_of(folder + '/secret-access-key')} if folder else {}
    return {'RESTIC_REPOSITORY': 's3:%s/%s/%s' % (location['endpoint'], bucket, path), **keys}


def text_of(path: str) -> str:
    return os.fsdecode(read_secret(path)).strip()


def stop(process: subprocess.Popen) -> None:
    process.send_signal(signal.SIGINT)
    with contextlib.suppress(subprocess.TimeoutExpired):
        process.wait(STOP_SECONDS)
    process.kill()


def message_of(line: bytes) -> str:
    """With --json, most errors are JSON, and retries are text."""
    with contextlib.suppress(ValueError, KeyError, AttributeError):
        found = json.loads(line)
        return ' '.join((found.get('message') or found['error']['message']).split())
    return line.decode(errors='replace').strip()


def tag(**values: str) -> str:
    """Returns the argument of --tag and --set."""
    return ','.join('%s=%s' % (key, quote(value, safe='')) for key, value in values.items())


def seconds_of(given: str) -> float:
    """Parses a time of restic, which has up to nine decimals."""
    stamp = given.replace('Z', '+00:00')
    whole, fraction, zone = stamp[:19], stamp[19:-6], stamp[-6:]
    return datetime.datetime.fromisoformat(whole + zone).timestamp() + float('0' + fraction)


def snapshot_of(found: dict) -> Snapshot:
    at, summary = seconds_of(found['time']), found.get('summary', {})
    tags = {key: unquote(value) for key, _, value in (one.partition('=') for one in found.get('tags', []))}
    return Snapshot(found['id'], found['hostname'], at, tags,
                    summary.get('total_files_processed', 0), summary.get('total_bytes_processed', 0))
