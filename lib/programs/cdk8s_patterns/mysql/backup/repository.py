"""The backups of one cluster in an object store.

    backups/<time>.gz, .json      a tar file of a data directory; its `gtids`, when it was `finished`, the `options`
                                  that it needs, and the number of the last `segment` at that time
    binlogs/<number>.gz, .json    a segment: a binary log of whole transactions; the GTID sets of the group `before` and
                                  `after` it

The JSON, its description, is written last and deleted first, and has the stored `bytes` and its own `checksum`. An
upload is atomic, so a restore can use an object whose description is lost. Files and positions differ between members,
and GTIDs have gaps after a failover, so only GTID sets can show that the archive is complete.

A cluster that recovers from the path continues it. Its group has a new name, so its GTIDs are new, and the sets grow.
"""
import calendar
import contextlib
import hashlib
import io
import itertools
import json
import re
import secrets
import time
import zlib
from typing import BinaryIO, Iterable, Iterator, Optional

from ...backup.path_lease import Lease
from ...backup.store.byte_streams import read_ahead, reader
from ...backup.store.encryption import Unreadable
from ...backup.store.gzip_stream import compress, decompress
from ...backup.store.object_store import CONFIG, Store
from ...backup.store.stored_lease import StoredLease
from ...common import kube_api
from .. import gtids
from ..bootstrap_marker import Marker
from . import binlog

BACKUPS, SEGMENTS = 'backups/', 'binlogs/'
TIME_FORMAT = '%Y%m%dT%H%M%SZ'
OBJECT = re.compile(r'((?:backups/\d{8}T\d{6}Z|binlogs/\d+)-\w+)\.(?:gz|json)')
# The types of the fields that every description has.
FIELDS: dict[str, dict] = {BACKUPS: {'gtids': str, 'finished': (int, float), 'options': dict},
                           SEGMENTS: {'number': int, 'before': str, 'after': str, 'gap': str}}
# The primary writes the time into this table before each segment, and a drill reads it.
HEARTBEAT = 'mysql.cdk8s_patterns_heartbeat'
# What reading a damaged or missing object raises, unlike an unavailable store.
DAMAGE = (Unreadable, EOFError, zlib.error, ValueError)


def read_config() -> dict:
    with open(CONFIG, 'rb') as file:
        return json.load(file)


def identity(marker: dict[str, str]) -> str:
    """Names a history of the group. Another history may use the same GTIDs for other transactions."""
    return marker.get('history') or marker['name']


def number_of(segment: str) -> int:
    return int(segment[len(SEGMENTS):].partition('-')[0])


def time_of(backup: str) -> int:
    """Returns the second in which a backup was finished."""
    return calendar.timegm(time.strptime(backup[len(BACKUPS):].partition('-')[0], TIME_FORMAT))


def names_in(keys: Iterable[str]) -> list[str]:
    return sorted({found[1] for found in map(OBJECT.fullmatch, keys) if found})


def checksum(description: dict) -> str:
    fields = sorted(field for field in description.items() if field[0] != 'checksum')
    return hashlib.sha256(json.dumps(fields, sort_keys=True).encode()).hexdigest()[:16]


def damage(name: str, error: Exception) -> str:
    return str(error) if isinstance(error, Unreadable) else '%s.gz is damaged (%s)' % (name, error)


class Repository:
    def __init__(self, store: Store) -> None:
        self.store = store

    def lease_file(self) -> StoredLease:
        return StoredLease(self.store, SEGMENTS, self.backup_objects)

    def backup_objects(self) -> list[str]:
        return [key for key in self.store.list(BACKUPS) if key.endswith('.gz')]

    def claim(self, config: dict, waits: bool = True) -> None:
        """`waits`: until it is known whether the previous holder of the path's lease still runs."""
        marker = Marker(kube_api.read('namespace'), config['name']).read()
        if not marker:
            raise OSError('the group isn\'t bootstrapped yet')
        lease = Lease(config, self.lease_file())
        self.store.check_lease = lease.wait if waits else lease.require
        self.store.claim(identity(marker), self.samples)

    def samples(self) -> Iterator[str]:
        """Yields objects that show how the path is encrypted: the full backups, and the oldest segment."""
        yield from reversed(self.backup_objects())
        yield from [key for key in self.store.list(SEGMENTS) if key.endswith('.gz')][:1]

    def names(self, folder: str, after: str = '') -> list[str]:
        """Includes those of which only the object or only the description exists."""
        return names_in(self.store.list(folder, after))

    def describe(self, name: str) -> Optional[dict]:
        """Returns None if the description is missing or damaged."""
        with contextlib.suppress(Unreadable, ValueError, IndexError):
            found, fields = self.store.get_json(name + '.json'), FIELDS[name.partition('/')[0] + '/']
            if isinstance(found, dict) and all(isinstance(found.get(key), kind) for key, kind in fields.items()):
                if found.get('checksum') not in (None, checksum(found)):
                    return None
                gtids.parse(gtids.union(*(found[key] for key, kind in fields.items() if kind is str)))
                return dict(found, name=name)
        return None

    def backups(self) -> list[dict]:
        """Returns the full backups that have their object and their description, the oldest first."""
        sizes = self.store.sizes(BACKUPS)
        described = filter(None, (self.describe(name) for name in names_in(sizes) if name + '.gz' in sizes))
        return [one for one in described if one.get('bytes') in (None, sizes[one['name'] + '.gz'])]

    def last_described(self, names: list[str]) -> Optional[dict]:
        return next(filter(None, map(self.describe, reversed(names))), None)

    def ends(self) -> tuple[str, str]:
        """Returns the GTID sets of the newest full backup and of the archive, as far as they are described."""
        backup = self.last_described(self.names(BACKUPS)) or {}
        _, segment = self.last_segment(backup.get('segment', 0))
        return backup.get('gtids', ''), segment.get('after', '')

    def last_segment(self, known: int) -> tuple[int, dict]:
        """Returns the last number and the last description. The list starts at a `known` number, because a retention has thousands."""
        names = self.names(SEGMENTS, '%s%012d' % (SEGMENTS, known))
        described = self.last_described(names)
        if known and not described:
            return self.last_segment(0)
        return number_of(names[-1]) if names else 0, described or {}

    def undescribed_end(self) -> str:
        """Returns the GTIDs of the last segments that have no description. A restore applies them too."""
        names = itertools.takewhile(lambda name: not self.describe(name), reversed(self.names(SEGMENTS)))
        return gtids.compact(*(transaction.gtid for name in names for transaction in self.transactions(name)))

    def transactions(self, segment: str) -> list[binlog.Transaction]:
        """A damaged segment has none."""
        try:
            return list(binlog.transactions(io.BytesIO(self.open(segment).read()), len(binlog.MAGIC)))
        except DAMAGE:
            return []

    def add(self, name: str, content: Iterable[bytes], description: dict, size: int = 0,
            folder: Optional[str] = None) -> int:
        """Returns the stored size. A random suffix keeps two writers, such as an old and a new primary, from mixing their objects.

        `size` and `folder` are those of `Store.upload`.
        """
        name += '-' + secrets.token_hex(4)
        stored = self.store.upload(name + '.gz', compress(content, self.store.workers), size, folder)
        description = {**description, 'bytes': stored}
        self.store.put_json(name + '.json', {**description, 'checksum': checksum(description)})
        return stored

    def open(self, name: str) -> BinaryIO:
        stored = self.store.download(name + '.gz')
        if self.store.workers == 1 or name.startswith(SEGMENTS):
            return reader(decompress(stored))
        # only one thread can decompress, so others decrypt and write
        return reader(read_ahead(decompress(read_ahead(stored))))

    def segments_after(self, backup: dict, names: Optional[list[str]] = None) -> list[str]:
        """Returns the segments that a backup needs. Two earlier ones are included, because two primaries can write the same number."""
        names = self.names(SEGMENTS) if names is None else names
        low, high = 0, len(names)
        while low < high:
            middle = (low + high) // 2
            # a described segment after it that the backup contains shows that this one isn't needed either
            found = next(filter(None, map(self.describe, names[middle:high])), None)
            is_contained = found and gtids.contains(backup['gtids'], found['after'])
            low, high = (middle + 1, high) if is_contained else (low, middle)
        return names[max(low - 2, 0):]

    def expire(self, kept: list[dict]) -> None:
        """Deletes the backups before these, and the segments that none of these needs."""
        segments = self.names(SEGMENTS)
        needed = {BACKUPS: [backup['name'] for backup in kept],
                  SEGMENTS: [name for backup in kept for name in self.segments_after(backup, segments)[:1]]}
        for folder, names in needed.items():
            for key in reversed(self.store.list(folder)):
                if key < min(names, default=''):
                    self.store.delete(key)
