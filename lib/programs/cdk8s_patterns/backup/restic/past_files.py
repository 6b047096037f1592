"""Writes the files of a backup to standard output, as a tar stream."""
import datetime
import json
import shutil
import sys
import tarfile

from . import history
from .repository import Repository, Snapshot

BUFFER_BYTES = 1 << 20


def dump(config: dict, claim: str, at: str, path: str) -> None:
    """`path` begins with a slash."""
    repository = Repository(config['backup']['location'], claim)
    snapshot = history.as_of(repository, at)
    print('reading %s' % history.describe(snapshot), file=sys.stderr)
    node: dict = {'type': 'dir'} if path == '/' else node_at(repository, snapshot, path)
    with repository.start('dump', '--no-lock', snapshot.id, path) as content:
        if node['type'] == 'dir':
            shutil.copyfileobj(content, sys.stdout.buffer, BUFFER_BYTES)
            return
        # restic writes a single file without an archive
        entry = tarfile.TarInfo(path[1:])
        entry.size, entry.mode = node.get('size', 0), node['mode'] & 0o777
        entry.uid, entry.gid = node['uid'], node['gid']
        entry.mtime = int(datetime.datetime.fromisoformat(node['mtime'][:19] + '+00:00').timestamp())
        with tarfile.open(fileobj=sys.stdout.buffer, mode='w|', format=tarfile.GNU_FORMAT) as archive:
            archive.addfile(entry, content)


def node_at(repository: Repository, snapshot: Snapshot, path: str) -> dict:
    nodes = map(json.loads, repository.run('ls', '--no-lock', snapshot.id, path).splitlines())
    found = [node for node in nodes if node.get('path') == path]
    if not found:
        raise OSError('%s has no %s: check the path, which begins inside of the volume, or choose another time'
                      % (history.describe(snapshot), path[1:]))
    if found[0]['type'] not in ('dir', 'file'):
        raise OSError('%s is a %s: name its folder' % (path[1:], found[0]['type']))
    return found[0]
