"""Withdraws the recorded success if the path has lost its backups, so that the controller starts a first backup."""
import json
from typing import Optional

from ..common import logger
from . import backup_status
from .path_lease import Lease, View

CHECK_SECONDS = 3600
MESSAGE = 'the path %s has lost all its backups: check the lifecycle rules of the bucket, and what else deletes there'


class LostBackups:
    def __init__(self) -> None:
        self.checked: Optional[tuple] = None

    def check(self, lease: Lease, view: View, now: float) -> None:
        """Lists the path every hour, and when its lease is missing or was replaced."""
        success = json.loads((view.status.get('data') or {}).get('backup.success', '{}'))
        occasion = now // CHECK_SECONDS, view.lease and view.lease.get('term')
        if success.get('location') != lease.location or occasion == self.checked:
            return
        if not lease.file.has_backup():
            message = MESSAGE % lease.config['backup']['location']['path']
            logger.warning(message)
            backup_status.patch(lease.config['name'], 'backup', success=None,
                                failure=backup_status.entry(message, location=lease.location))
        self.checked = occasion
