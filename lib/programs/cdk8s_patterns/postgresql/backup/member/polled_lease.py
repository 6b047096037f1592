"""The lease for a program that reads it all day: an unchanged file takes one request instead of four."""
from typing import Any

from ....backup.path_lease import FILE
from ..repository import DATA, PROBE, text_of, without_warnings
from ..repository_lease import MISSING, RepositoryLease


class PolledLease(RepositoryLease):
    def __init__(self) -> None:
        super().__init__()
        self.folder = ''
        # by the name of a file: what is stored, and its parsed content
        self.known: dict[str, tuple[str, Any]] = {}

    def read(self, name: str = FILE) -> Any:
        if not self.folder:
            self.repository.stanza, self.known = '', {}
            return super().read(name)
        done = self.repository.call('repo-get', PROBE, '--raw', '--ignore-missing', '%s/%s' % (self.folder, name))
        if done.returncode not in (0, MISSING):
            raise self.repository.error(done)
        if done.returncode == MISSING and name == FILE:
            self.folder = ''
            return self.read(name)
        stored = without_warnings(done.stdout)
        if name not in self.known or self.known[name][0] != stored:
            self.known[name] = stored, super().read(name)
        return self.known[name][1]

    def archives(self) -> list[str]:
        """Remembers only the folder of this member's major version, because an upgrade adds one after any other."""
        folders = super().archives()
        is_final = folders and folders[0].rpartition('/')[2].startswith(text_of(DATA, 'PG_VERSION').strip() + '-')
        self.folder = folders[0] if is_final else ''
        return folders
