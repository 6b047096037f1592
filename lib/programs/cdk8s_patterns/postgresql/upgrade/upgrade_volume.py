"""A member's volume during a major upgrade. Each method can be interrupted, and called again.

The new data directory is built beside the old one, and shares the files of tables and indexes with it by hard links. So the old one is intact
only until a server has run on the new one. The name of its control file shows its state:

    pg_control           intact
    pg_control.old       intact, and renamed by pg_upgrade
    pg_control.spoiled   never to be started again
"""
import os
import shutil
from pathlib import Path
from typing import Optional

from ..member.control_file import system_identifier

# In the data directory: a line with the major version and the system identifier of each predecessor, the oldest first.
LINEAGE = 'upgraded-from'
# The files at the top of a data directory that belong to its server or its WAL. All others are settings and records.
NOT_CARRIED = ('PG_VERSION', 'postmaster.', 'backup_', 'tablespace_map', 'current_logfiles', 'core')


def sync(path: Path) -> None:
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def move(source: Path, target: Path) -> None:
    source.rename(target)
    sync(source.parent)
    sync(target.parent)


def carry_settings(old: Path, new: Path) -> None:
    for file in sorted(old.iterdir()):
        if file.is_file() and not file.name.startswith(NOT_CARRIED):
            shutil.copy(file, new)


class Volume:
    def __init__(self, data: str) -> None:
        self.data = Path(data)
        self.work = Path(data + '.upgrade')
        # it becomes `new` when it is complete
        self.partial = self.work / 'partial'
        self.new = self.work / 'new'
        self.bundle = self.work / 'bundle.tar.gz'
        self.control = self.data / 'global' / 'pg_control'

    def system(self) -> Optional[str]:
        return system_identifier(str(self.data))

    def major(self) -> Optional[int]:
        """Returns None without complete data: a base backup writes the control file last."""
        version = self.data / 'PG_VERSION'
        text = version.read_text().strip() if self.system() and version.exists() else ''
        return int(text) if text.isdigit() else None

    def new_system(self) -> Optional[str]:
        return system_identifier(str(self.new))

    def is_spoiled(self) -> bool:
        return self.control.with_suffix('.spoiled').exists()

    def begin(self) -> None:
        self.clean()
        self.partial.mkdir(0o700, parents=True)

    def complete(self, old_major: int, old_system: str) -> None:
        """A clean shutdown has synced the shared files."""
        with open(self.partial / LINEAGE, 'a') as lineage:
            lineage.write('%d %s\n' % (old_major, old_system))
        for path in [self.data.parent, self.control.parent, *self.work.rglob('*')]:
            if path.is_dir() or path.stat().st_nlink == 1:
                sync(path)
        move(self.partial, self.new)

    def spoil(self) -> None:
        """Call it before a server starts on the new directory."""
        if not self.is_spoiled():
            move(self.control.with_suffix('.old'), self.control.with_suffix('.spoiled'))

    def adopt(self) -> None:
        """Makes the new directory the data directory."""
        if self.data.exists():
            self.set_aside(self.data)
        move(self.new, self.data)

    def revert(self) -> None:
        """Undoes everything before `spoil`."""
        self.clean()
        if self.control.with_suffix('.old').exists() and not self.control.exists():
            move(self.control.with_suffix('.old'), self.control)

    def discard(self) -> None:
        """Deletes all data, so that Patroni copies the primary."""
        self.set_aside(self.data)
        self.clean()

    def clean(self) -> None:
        """Deletes everything beside the data directory. Its links would keep the space of dropped tables."""
        if self.new.exists():
            self.set_aside(self.new)
        if self.work.exists():
            shutil.rmtree(self.work)

    def set_aside(self, folder: Path) -> None:
        """A directory that is deleted in part must not look like data."""
        obsolete = self.work / 'obsolete'
        obsolete.mkdir(parents=True, exist_ok=True)
        move(folder, obsolete / str(max(map(int, os.listdir(obsolete)), default=0) + 1))
