"""A path in an S3 bucket, for engines whose backup tool has no client of its own. All failures raise OSError."""
import contextlib
import itertools
import json
import tempfile
import time
from typing import Any, BinaryIO, Callable, Dict, Iterable, Iterator, List, Optional, Tuple
from xml.sax.saxutils import escape

from . import encryption, path_key
from .byte_streams import MEBIBYTE, chunks, in_parallel, reader
from .encryption import Unreadable
from .s3_client import Body, Rejected, Response, S3Client, parse, read_secret

# The smallest part of an upload, and the range of a download.
PART_BYTES = 8 * MEBIBYTE
# A larger part is buffered in a temporary file.
MEMORY_PART_BYTES = 32 * MEBIBYTE
# https://docs.aws.amazon.com/AmazonS3/latest/userguide/qfacts.html
MAX_PARTS, MAX_PART_BYTES = 10_000, 5 << 30
# Cloudflare R2 requires parts of one size, except the last. A stream of the announced size takes at most PLANNED_PARTS,
# so it can be a fifth longer before its parts grow: compression and encryption can add to it.
PLANNED_PARTS, EQUAL_PARTS = 7500, 9000
# After EQUAL_PARTS, the size doubles for each group of this many, so that other stores accept a much longer stream.
GROWING_PARTS = 100
CONFIG = '/etc/backup/config.json'
OWNER = 'owner.json'
PARTIAL_CONTENT, PRECONDITION_FAILED, EMPTY_RANGE, NOT_IMPLEMENTED = 206, 412, 416, 501
NAMED_PATHS = 10
# No backup runs this long.
ABANDONED_SECONDS = 7 * 86400

# Returns keys of objects that `upload` has stored, the most telling first.
Samples = Callable[[], Iterable[str]]


class PathInUse(OSError):
    """Another cluster, or an earlier bootstrap of this cluster, has written to the path."""


class Store:
    def __init__(self, config: dict, attempts: Optional[int] = None, timeout: float = 30, workers: int = 1) -> None:
        """`config` is a BackupLocation (backup-facts.ts). Without `attempts`, a transfer outlasts an outage of minutes.

        `workers`: how many parts or ranges are transferred at a time.
        """
        self.workers = workers
        self.config, self.client = config, S3Client(config, attempts, timeout)
        self.prefix = ''.join(part + '/' for part in config['path'].split('/') if part)
        self.name = '%s/%s' % (config['bucket'], self.prefix[:-1])
        # set by `claim`: the owner, and the passphrases that fit the path's record
        self.identity: Optional[str] = None
        self.recorded: Optional[List[bytes]] = None
        self.samples: Samples = tuple
        # raises unless this cluster holds the path's lease (path_lease.py)
        self.check_lease: Callable[[], None] = lambda: None
        # of the latest download: the bytes that have arrived, and the size of the object
        self.downloaded = (0, 0)

    def at(self, path: str) -> 'Store':
        return Store({**self.config, 'path': self.prefix + path}, self.client.attempts, self.client.timeout)

    def list(self, prefix: str = '', after: str = '') -> List[str]:
        """Returns the sorted keys that start with `prefix` and come after the key `after`."""
        return sorted(self.sizes(prefix, after))

    def sizes(self, prefix: str = '', after: str = '') -> Dict[str, int]:
        """Returns the stored size of each key of `list`."""
        found: Dict[str, int] = {}
        query = {'list-type': 2, 'prefix': self.prefix + prefix,
                 **({'start-after': self.prefix + after} if after else {})}
        while True:
            page = parse(self.client.request('GET', '', query))
            # a wildcard is several times slower
            namespace = ''.join(page.tag.rpartition('}')[:2])
            for entry in page.findall(namespace + 'Contents'):
                key = entry.findtext(namespace + 'Key', '')
                if not key.endswith('/'):
                    found[key[len(self.prefix):]] = int(entry.findtext(namespace + 'Size', '0'))
            if page.findtext('{*}IsTruncated') == 'false':
                return found
            # some stores reject it beside a token
            query.pop('start-after', None)
            query['continuation-token'] = page.findtext('{*}NextContinuationToken')
            if not query['continuation-token']:
                raise OSError('the store returned an incomplete list of %s' % query['prefix'])

    def without_backups(self) -> str:
        """Returns the message for a path that should have backups, with the paths beside it."""
        paths: List[str] = []
        with contextlib.suppress(OSError):  # the keys may be limited to this path
            query = {'list-type': 2, 'prefix': self.prefix[:self.prefix.rfind('/', 0, -1) + 1], 'delimiter': '/'}
            entries = parse(self.client.request('GET', '', query)).findall('{*}CommonPrefixes/{*}Prefix')
            paths = [entry.text[:-1] for entry in entries if entry.text and entry.text != self.prefix]
        return 'the path %s has no backup: use the backup.path of the source%s' % (
            self.name, '. Beside it are ' + ', '.join(paths[:NAMED_PATHS]) if paths else '')

    def delete(self, key: str) -> None:
        with ignore_missing():
            self.client.request('DELETE', self.prefix + key)

    def put_json(self, key: str, value: Any) -> None:
        """For metadata: it isn't encrypted."""
        self.client.request('PUT', self.prefix + key, body=json.dumps(value).encode())

    def get_json(self, key: str) -> Any:
        """Returns None if the object doesn't exist."""
        with ignore_missing():
            body = self.client.request('GET', self.prefix + key).body
            try:
                return json.loads(body)
            except ValueError:
                raise Unreadable('%s%s is damaged: it isn\'t JSON' % (self.prefix, key)) from None
        return None

    def claim(self, identity: str, samples: Samples = tuple) -> None:
        """Reserves the path for one bootstrap of one cluster, and for its passphrase. Later uploads check both again.

        Raises PathInUse if it has another owner, or WrongKey. `samples` is that of `key_problem`.
        """
        self.identity, self.samples, self.recorded = identity, samples, None
        self.check_owner()
        self.record_key(self.passphrases())

    def create_owner(self) -> None:
        self.check_lease()
        # the record of the passphrase may be lost too
        owner, self.recorded = {'identity': self.identity}, None
        if_missing = {'x-goog-if-generation-match': '0'} if self.client.is_google else {'if-none-match': '*'}
        try:
            self.client.request('PUT', self.prefix + OWNER, body=json.dumps(owner).encode(), headers=if_missing)
        except Rejected as error:
            if error.status == NOT_IMPLEMENTED:
                self.put_json(OWNER, owner)
            elif error.status != PRECONDITION_FAILED:
                raise

    def take_over(self, identity: str) -> None:
        """Makes a cluster that recovers from this path its owner. The previous owner's next upload fails."""
        self.put_json(OWNER, {'identity': identity})

    def owner(self) -> Optional[str]:
        found = self.get_json(OWNER)
        return found.get('identity') if isinstance(found, dict) else None

    def check_owner(self) -> None:
        """Replaces a missing record, which a lifecycle rule may have expired."""
        owner = self.identity and self.owner()
        if self.identity and owner is None:
            self.create_owner()
            owner = self.owner()
            if owner is None:
                raise OSError('%s/%s is damaged, or has expired at once: delete it, and check the lifecycle rules of '
                              'the bucket' % (self.name, OWNER))
        if owner != self.identity:
            raise PathInUse('the path %s/ is in use by another cluster, or by an earlier bootstrap of this one: '
                            'back up to another path' % self.name)
        self.check_lease()

    def key_problem(self, samples: Samples = tuple) -> Optional[str]:
        """Returns why the passphrases don't fit this path, or None.

        A path without a record has to open one of the objects that `samples()` names, if it names any.
        """
        return self.mismatch(self.key_record(), self.passphrases(), samples)

    def key_record(self) -> Optional[bytes]:
        with contextlib.suppress(Unreadable):
            return path_key.sample_of(self.get_json(path_key.KEY))
        return None

    def mismatch(self, record: Optional[bytes], passphrases: List[bytes], samples: Samples) -> Optional[str]:
        problem = None
        starts = (next(self.ranges(self.prefix + key), b'') for key in (samples() if record is None else ()))
        for sample in starts if record is None else [record]:
            if path_key.opens(sample, passphrases):
                return None
            problem = problem or path_key.mismatch(self.name, sample, passphrases)
        return problem

    def record_key(self, passphrases: List[bytes]) -> None:
        """The record follows the first line, so that a previous passphrase can be removed with its backups."""
        if self.identity is None or passphrases == self.recorded:
            return
        record = self.key_record()
        problem = self.mismatch(record, passphrases, self.samples)
        if problem:
            raise path_key.WrongKey('nothing is written, because %s, %s' % (problem, path_key.OTHER_PATH))
        if record is None or not path_key.opens(record, passphrases[:1]):
            self.put_json(path_key.KEY, path_key.record_for(passphrases))
        self.recorded = passphrases

    def upload(self, key: str, source: Iterable[bytes], size: int = 0, folder: Optional[str] = None) -> int:
        """Stores a stream, encrypted if there is a passphrase, and returns the stored size.

        Stores nothing if `source` raises. `size` is the most that `source` is expected to yield: give it if that can be
        more than 70 GiB. `folder` has space for `workers` + 1 parts, and defaults to the temporary folder.
        """
        passphrases = self.passphrases()
        self.record_key(passphrases)
        file = reader(encryption.encrypt(source, passphrases[0]) if passphrases else source)
        key, first = self.prefix + key, file.read(PART_BYTES)
        if len(first) < PART_BYTES:
            self.check_owner()
            self.client.request('PUT', key, body=first)
            return len(first)
        upload = {'uploadId': parse(self.client.request('POST', key, {'uploads': ''})).findtext('{*}UploadId')}
        rest = reader(itertools.chain([first], chunks(file)))
        try:
            return self.upload_parts(key, upload, split(rest, size, folder))
        except BaseException:
            with contextlib.suppress(OSError):
                self.client.request('DELETE', key, upload)
            raise

    def upload_parts(self, key: str, upload: dict, bodies: Iterable[Tuple[Body, int]]) -> int:
        def put(part: Tuple[int, Tuple[Body, int]]) -> Tuple[str, int]:
            number, (body, length) = part
            with contextlib.nullcontext() if isinstance(body, bytes) else body:
                etag = self.client.request('PUT', key, {**upload, 'partNumber': number}, body).headers['ETag']
            return '<Part><PartNumber>%d</PartNumber><ETag>%s</ETag></Part>' % (number, escape(etag)), length

        parts, lengths = zip(*in_parallel(put, enumerate(bodies, 1), self.workers))
        self.check_owner()
        try:
            self.client.request('POST', key, upload, ('<CompleteMultipartUpload>%s</CompleteMultipartUpload>' % ''.join(parts)).encode())
        except Rejected as error:
            # an attempt whose response was lost may have completed the upload
            name = key[len(self.prefix):]
            if error.code != 'NoSuchUpload' or self.sizes(name).get(name) != sum(lengths):
                raise
        return sum(lengths)

    def abort_abandoned(self, prefix: str) -> None:
        """Frees the parts that killed uploads have left. The keys may lack the permission for it."""
        before = time.strftime('%Y-%m-%dT%H:%M:%S', time.gmtime(time.time() - ABANDONED_SECONDS))
        with contextlib.suppress(OSError):
            page = parse(self.client.request('GET', '', {'uploads': '', 'prefix': self.prefix + prefix}))
            for upload in page.findall('{*}Upload'):
                key, identity, began = (upload.findtext('{*}' + name, '') for name in ('Key', 'UploadId', 'Initiated'))
                if identity and key.startswith(self.prefix + prefix) and '' < began < before:
                    self.client.request('DELETE', key, {'uploadId': identity})

    def download(self, key: str) -> Iterator[bytes]:
        """Yields the content of an object. Encrypted content is verified first."""
        key, passphrases = self.prefix + key, self.passphrases()
        if passphrases:
            yield from encryption.decrypt(self.ranges(key), passphrases, key)
            return
        for index, chunk in enumerate(chunks(reader(self.ranges(key)))):
            if index == 0 and chunk.startswith(encryption.MAGIC):
                raise Unreadable('%s is encrypted: set the passphrase' % key)
            yield chunk

    def ranges(self, key: str) -> Iterator[bytes]:
        """One request for each range, so that a broken connection repeats only this range."""
        def get(offset: int, headers: dict) -> Response:
            return self.client.request('GET', key, headers={'range': 'bytes=%d-%d' % (offset, offset + PART_BYTES - 1), **headers})

        def next_range(offset: int) -> bytes:
            body = get(offset, same_version).body
            if len(body) != min(PART_BYTES, size - offset):
                raise OSError('the store returned an incomplete range of %s' % key)
            return body

        size = 0
        self.downloaded = (0, 0)
        try:
            status, headers, first = get(0, {})
            yield first
            if status == PARTIAL_CONTENT:
                size, same_version = int(headers['Content-Range'].rpartition('/')[2]), {'if-match': headers['ETag']}
                offsets = range(len(first), size, PART_BYTES)
                del first
                for body, offset in zip(in_parallel(next_range, offsets, self.workers), offsets):
                    self.downloaded = (offset + len(body), size)
                    yield body
        except Rejected as error:
            if error.code == 'NoSuchKey':
                raise Unreadable('%s is missing' % key) from None
            if error.status != EMPTY_RANGE or size:
                raise

    def passphrases(self) -> List[bytes]:
        """The first line encrypts. Further lines are previous passphrases, for older backups."""
        if not self.config.get('passphraseFile'):
            return []
        lines = [line for line in read_secret(self.config['passphraseFile']).splitlines() if line]
        if not lines:
            raise OSError('the passphrase of the backups is empty')
        return lines


def part_sizes(size: int) -> Iterator[int]:
    """Yields the size of each part that a stream with this announced size may have."""
    equal = PART_BYTES * max(1, -(-size // (PLANNED_PARTS * PART_BYTES)))
    for index in range(MAX_PARTS):
        yield min(equal << max(0, (index - EQUAL_PARTS) // GROWING_PARTS + 1), MAX_PART_BYTES)


def split(file: BinaryIO, size: int, folder: Optional[str]) -> Iterator[Tuple[Body, int]]:
    """Yields each part with its length. The caller closes a part that is a file."""
    for limit in part_sizes(size):
        if limit <= MEMORY_PART_BYTES:
            part = file.read(limit)
            if not part:
                return
            yield part, len(part)
            continue
        buffer = tempfile.TemporaryFile(dir=folder)
        while buffer.write(file.read(min(MEBIBYTE, limit - buffer.tell()))):
            pass
        if not buffer.tell():
            buffer.close()
            return
        yield buffer, buffer.tell()
    if file.read(1):
        raise OSError('the upload doesn\'t fit into %d parts: its size was given as %d bytes' % (MAX_PARTS, size))


def configured(prop: str, **options: Any) -> Store:
    """Returns the store of the prop 'backup' or 'restoreFrom'. `options` are those of `Store`."""
    with open(CONFIG) as file:
        return Store(json.load(file)[prop]['location'], **options)


@contextlib.contextmanager
def ignore_missing() -> Iterator[None]:
    """A missing bucket has the status 404 too, and remains an error."""
    try:
        yield
    except Rejected as error:
        if error.code != 'NoSuchKey':
            raise
