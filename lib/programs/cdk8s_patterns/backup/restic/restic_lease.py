"""The lease (path_lease.py) of a path that only restic reaches.

restic stores no single objects, so each file of the lease is a tag of an empty snapshot, in a repository of its own.
"""
import json
import tempfile
from typing import Any, List, Optional

from ..path_lease import FILE
from .repository import SHORT_SECONDS, Repository, Snapshot, tag

# No claim can have this name.
LEASE = '_lease'


class ResticLease:
    def __init__(self, config: dict) -> None:
        self.config, self.repository = config, Repository(config['backup']['location'], LEASE)
        self.listed: Optional[List[Snapshot]] = None

    def read(self, name: str = FILE) -> Any:
        """The request is that of the last read of the lease, because each start of restic derives a key."""
        if name == FILE or self.listed is None:
            self.listed = self.repository.snapshots()
        found = [snapshot for snapshot in self.listed if snapshot.host == name]
        # two writers at once leave two snapshots, of which all readers choose the same
        return json.loads(max(found, key=lambda snapshot: snapshot.id).tags['content']) if found else None

    def write(self, content: dict, name: str = FILE) -> None:
        """Of two writers the later one wins, so a lock protects nothing here."""
        value = tag(content=json.dumps(content))
        with tempfile.NamedTemporaryFile() as empty:
            args = ['backup', empty.name, '--tag', value] if self.read(name) is None else ['tag', '--set', value]
            self.repository.run('unlock', '--remove-all', seconds=SHORT_SECONDS)
            self.repository.run(*args, '--host', name, '--no-cache', seconds=SHORT_SECONDS)
        self.listed = None

    def has_backup(self) -> bool:
        location = self.config['backup']['location']
        return any(Repository(location, name).snapshots() for group in self.config['groups'] for name in group)

    def newest(self) -> str:
        """These paths have always had a lease."""
        return ''
