"""The lease (path_lease.py) of a path that pgBackRest reaches: only it has clients for all stores and identities.

Since 2.60 it has no `repo-put`. But `archive-push` stores and overwrites any file that isn't a segment, as it does the
history of a timeline. So the lease is in the archive of the newest major version, and a path without a stanza has none.
"""
import contextlib
import json
import re
import tempfile
from pathlib import Path
from typing import Any

from ...backup.path_lease import FILE
from .repository import PROBE, Repository, is_damage, without_warnings

# The exit code of `repo-get --ignore-missing` for a missing file.
MISSING = 1


class RepositoryLease:
    def __init__(self) -> None:
        self.repository = Repository('backup')

    def has_stanza(self) -> bool:
        self.repository.stanza = self.repository.stanza or min(self.repository.stanzas(PROBE), default='')
        return bool(self.repository.stanza)

    def read(self, name: str = FILE) -> Any:
        """Until the first renewal after a major upgrade, the lease is in the previous version's folder."""
        for folder in self.archives():
            done = self.repository.call('repo-get', PROBE, '--ignore-missing', '%s/%s' % (folder, name))
            if done.returncode == MISSING:
                continue
            with contextlib.suppress(ValueError):
                return json.loads(without_warnings(done.stdout))
            if done.returncode != 0 and not is_damage(done):
                raise self.repository.error(done)
            self.repository.describe()  # raises if the cause is the passphrase
            break
        return None

    def archives(self) -> list[str]:
        """Returns the folder of each major version, the newest first."""
        if not self.has_stanza():
            return []
        parent = 'archive/' + self.repository.stanza
        names = [name for name in self.repository.folders(parent, PROBE) if re.fullmatch(r'\d+-\d+', name)]
        return ['%s/%s' % (parent, name) for name in sorted(names, key=lambda name: -int(name.partition('-')[2]))]

    def write(self, content: dict, name: str = FILE) -> None:
        if not self.has_stanza():
            raise OSError('the path %s has no archive yet' % self.repository.location['path'])
        with tempfile.TemporaryDirectory() as folder:
            file = Path(folder, name)
            file.write_text(json.dumps(content))
            # otherwise pgBackRest reads the data directory, which a Job and a recovering member lack
            done = self.repository.call('archive-push', PROBE, '--reset-pg1-path', str(file))
        if done.returncode != 0:
            if 'FileMissingError' in done.stderr:
                self.repository.describe()  # raises with a way out
            raise self.repository.error(done)

    def has_backup(self) -> bool:
        """Looks for a manifest, because `info` also lists a backup whose files are gone."""
        if not self.has_stanza():
            return False
        parent = 'backup/' + self.repository.stanza
        return any('backup.manifest' in self.repository.folders('%s/%s' % (parent, label), PROBE)
                   for label in reversed(self.repository.folders(parent, PROBE)) if label.endswith('F'))

    def newest(self) -> str:
        archives = self.repository.describe()['archive'] if self.has_stanza() else []
        return ' '.join(archive['max'] or '' for archive in archives)
