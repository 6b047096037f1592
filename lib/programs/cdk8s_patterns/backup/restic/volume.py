"""A mounted volume, and the files by which it knows its place among the backups."""
import contextlib
import fcntl
import json
import os
import stat
from pathlib import Path
from typing import Iterator, Optional

from .repository import Snapshot

PREFIX = '.cdk8s-patterns-'
# The app's pods start when the marker exists (restore-gate.ts), and print the reason until then.
MARKER, REASON, RESTORING = PREFIX + 'backup', PREFIX + 'wait', PREFIX + 'restore'
# The marker is overwritten in place, which a full disk allows too.
MARKER_BYTES = 256
# A later user of the pods may have only the group of the volume.
FOR_GROUP = 0o664


class Volume:
    def __init__(self, path: str) -> None:
        self.path = Path(path)

    @contextlib.contextmanager
    def locked(self) -> Iterator[None]:
        """A Job and the pod of the first backup may run at once. The lock ends with its process."""
        folder = os.open(self.path, os.O_RDONLY)
        try:
            fcntl.flock(folder, fcntl.LOCK_EX)
            yield
        finally:
            os.close(folder)

    def marker(self) -> Optional[dict]:
        """Has the newest snapshot that the volume knew, as `base`, and the `attempt` that it began after that."""
        with contextlib.suppress(FileNotFoundError, ValueError):
            return json.loads((self.path / MARKER).read_bytes())
        return None

    def mark(self, base: Optional[Snapshot], attempt: str = '') -> None:
        content = json.dumps({'base': base.id if base else None, 'attempt': attempt}).ljust(MARKER_BYTES)
        with open(os.open(self.path / MARKER, os.O_WRONLY | os.O_CREAT), 'wb') as file:
            with contextlib.suppress(PermissionError):
                os.fchmod(file.fileno(), FOR_GROUP)
            file.write(content.encode())
            file.flush()
            os.fsync(file.fileno())
        for name in (RESTORING, REASON):
            (self.path / name).unlink(missing_ok=True)

    def continues(self, newest: Snapshot) -> bool:
        """Whether nothing was backed up that this volume lacks."""
        marker = self.marker() or {}
        return newest.id == marker.get('base') or newest.tags.get('attempt', '-') == marker.get('attempt')

    def explain(self, reason: str) -> None:
        with contextlib.suppress(OSError):
            (self.path / REASON).write_text(reason)

    def is_restoring(self) -> bool:
        return (self.path / RESTORING).exists()

    def begin_restore(self) -> None:
        (self.path / RESTORING).touch()
        os.sync()

    def is_empty(self) -> bool:
        """Empty folders don't count, because the kubelet creates one for each `subPath`."""
        return all(entry.name == 'lost+found' or entry.name.startswith(PREFIX) or has_no_files(entry)
                   for entry in list(os.scandir(self.path)))

    def root(self) -> str:
        """Returns the owner and the mode of the volume's own folder, which a snapshot of its content lacks."""
        found = self.path.stat()
        return '%d.%d.%o' % (found.st_uid, found.st_gid, stat.S_IMODE(found.st_mode))

    def set_root(self, root: str) -> None:
        """In a restricted pod, that folder belongs to the kubelet."""
        if os.getuid() == 0 and root:
            user, group, mode = root.split('.')
            with contextlib.suppress(PermissionError):  # as on NFS
                os.chown(self.path, int(user), int(group))
                os.chmod(self.path, int(mode, 8))


def has_no_files(entry: os.DirEntry) -> bool:
    return entry.is_dir(follow_symlinks=False) and all(map(has_no_files, list(os.scandir(entry.path))))
