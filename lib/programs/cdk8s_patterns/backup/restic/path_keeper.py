"""Creates the repositories of a path, and keeps its lease. Two `restic init` at once can damage a repository."""
from typing import Optional

from .. import backup_status
from ..lease_keeper import LeaseKeeper
from ..path_lease import Lease
from ..store.object_store import Store
from . import settings
from .repository import MISSING, SHORT_SECONDS, Repository, ResticError
from .restic_lease import LEASE, ResticLease


class PathKeeper(LeaseKeeper):
    def __init__(self) -> None:
        super().__init__(settings.read, ResticLease)
        # the settings for which all repositories were found
        self.opened: Optional[tuple] = None
        self.problem: Optional[str] = None

    def keep(self, lease: Lease) -> bool:
        try:
            self.open_repositories(lease.config)
            is_held = super().keep(lease)
        except OSError as error:
            self.opened, self.problem = None, str(error)
            raise
        self.problem = None
        return is_held

    def open_repositories(self, config: dict) -> None:
        location = config['backup']['location']
        wanted = location, config['groups'], Repository(location, LEASE).passphrases()
        if wanted == self.opened:
            return
        for index, group in enumerate(config['groups']):
            if sum(create_if_missing(Repository(location, name)) for name in group):
                backup_status.patch(config['name'], settings.task_of(config, 'backup', index), success=None)
        create_if_missing(Repository(location, LEASE))
        backup_status.write(config['name'], {'repositories': settings.location_of(config)})
        self.opened = wanted

    def hibernates(self) -> bool:
        return False


def create_if_missing(repository: Repository) -> bool:
    try:
        repository.snapshots()
    except ResticError as error:
        if error.code != MISSING:
            raise
        if repository.location['type'] == 's3':
            # restic would create a bucket with a mistyped name, and the app would start empty
            Store(repository.location, attempts=2).list('config')
        repository.run('init', seconds=SHORT_SECONDS)
        return True
    repository.use_first_passphrase()
    return False
