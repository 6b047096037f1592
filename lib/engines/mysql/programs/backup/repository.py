"""The backups of one cluster in an object store.

    backups/<time>.gz, .json      a tar file of a data directory; its `gtids`, when it was `finished`, and the `options` that it needs
    binlogs/<number>.gz, .json    a segment: a binary log of whole transactions; the GTID sets of the group `before` and `after` it

The JSON is written last and deleted first, so only complete objects count. Files and positions differ between members, and GTIDs have gaps after
a failover, so only GTID sets can show that the archive is complete.
"""
import gzip
import json
import secrets
import zlib
from typing import BinaryIO, Iterable, Iterator, Optional, cast

import gtids
import kube_api
from bootstrap_marker import Marker
from byte_streams import reader
from object_store import CONFIG, Store

BACKUPS, SEGMENTS = 'backups/', 'binlogs/'
# The primary writes the time into this table before each segment, and a drill reads it.
HEARTBEAT = 'mysql.cdk8s_patterns_heartbeat'
GZIP_FORMAT = 31


def read_config() -> dict:
    with open(CONFIG, 'rb') as file:
        return json.load(file)


class Repository:
    def __init__(self, store: Store) -> None:
        self.store = store

    def claim(self, cluster: str) -> None:
        """Reserves the path for this history of the group. Another history may use the same GTIDs for other transactions."""
        marker = Marker(kube_api.read('namespace'), cluster).read()
        if not marker:
            raise OSError('the group isn\'t bootstrapped yet')
        self.store.claim(marker.get('history', marker['name']))

    def names(self, folder: str) -> list[str]:
        return [key.removesuffix('.json') for key in self.store.list(folder) if key.endswith('.json')]

    def describe(self, name: str) -> dict:
        found = self.store.get_json(name + '.json')
        if found is None:
            raise OSError('%s was deleted from the store' % name)
        return dict(found, name=name)

    def backups(self) -> list[dict]:
        """Returns the full backups, the oldest first."""
        return [self.describe(name) for name in self.names(BACKUPS)]

    def add(self, name: str, content: Iterable[bytes], description: dict, size: int = 0,
            folder: Optional[str] = None) -> int:
        """Returns the stored size. A random suffix keeps two writers, such as an old and a new primary, from mixing their objects.

        `size` and `folder` are those of `Store.upload`.
        """
        name += '-' + secrets.token_hex(4)
        stored = self.store.upload(name + '.gz', compressed(content), size, folder)
        self.store.put_json(name + '.json', description)
        return stored

    def open(self, name: str) -> BinaryIO:
        return cast(BinaryIO, gzip.GzipFile(fileobj=reader(self.store.download(name + '.gz')), mode='rb'))

    def segments_after(self, backup: dict) -> list[str]:
        """Returns the segments that a backup needs. Two earlier ones are included, because two primaries can write the same number."""
        names = self.names(SEGMENTS)
        low, high = 0, len(names)
        while low < high:
            middle = (low + high) // 2
            low, high = (middle + 1, high) if gtids.contains(backup['gtids'], self.describe(names[middle])['after']) else (low, middle)
        return names[max(low - 2, 0):]

    def expire(self, kept: list[dict]) -> None:
        """Deletes the backups before these, and the segments that none of these needs."""
        needed = {BACKUPS: [backup['name'] for backup in kept], SEGMENTS: [name for backup in kept for name in self.segments_after(backup)[:1]]}
        for folder, names in needed.items():
            for key in reversed(self.store.list(folder)):
                if key < min(names, default=''):
                    self.store.delete(key)


def compressed(content: Iterable[bytes]) -> Iterator[bytes]:
    compressor = zlib.compressobj(zlib.Z_BEST_SPEED, wbits=GZIP_FORMAT)
    yield from map(compressor.compress, content)
    yield compressor.flush()
