"""The sidecar's checks before it starts the group: of the backup path (own_path.py), and of a restore from snapshots."""
import contextlib
import os
import time
from pathlib import Path
from typing import Optional

from ...engine.member import snapshot_restore
from ..bootstrap_marker import UNPROVISIONED, Marker
from . import restore_request

# Mounted with `backup` or `restoreFrom`. Only then does the member have own_path.py.
CONFIG = Path('/etc/backup/config.json')
RETRY_SECONDS, MARKER_SECONDS = 3, 1
# A reason is no longer reported if it wasn't found again for this long, because another member has started the group.
VALID_SECONDS = 60


class BootstrapGate:
    def __init__(self, marker: Marker) -> None:
        self.marker = marker
        self.waiting: tuple[Optional[str], float] = None, 0
        self.read_at = 0.0

    def reason(self) -> Optional[str]:
        """Returns why this member doesn't start the group."""
        why, since = self.waiting
        return why if why and time.monotonic() - since < VALID_SECONDS else None

    def awaits_snapshots(self, me: str) -> bool:
        why = snapshot_restore.reason_to_wait(me)
        if why:
            self.waiting = why, time.monotonic()
        return bool(why)

    def restores(self) -> Optional[bool]:
        """Returns whether the first member restores a backup in place of an empty bootstrap, or None while it waits."""
        declared = bool(os.environ.get('RESTORE'))
        if not CONFIG.exists():
            return declared
        if self.is_pausing():
            return None
        from ...backup.path_history import EMPTY
        from ..backup import own_path
        how, why = own_path.before_bootstrap()
        if how == EMPTY and declared:
            why = 'the pod and its configuration differ in restoreFrom, until both are up to date'
        self.waiting = why or None, time.monotonic()
        return None if why else how != EMPTY

    def begin_empty(self) -> None:
        if CONFIG.exists():
            from ..backup import own_path
            restore_request.REQUEST.unlink(missing_ok=True)
            own_path.begin_history(self.marker)

    def may_restart(self, transactions: str) -> bool:
        if not CONFIG.exists():
            return True
        if not self.is_pausing():
            from ..backup import own_path
            self.waiting = own_path.before_restart(self.marker.data, transactions, self.marker.is_copy), time.monotonic()
        return self.waiting[0] is None

    def is_unprovisioned(self) -> bool:
        """Whether the users may still have the passwords of a backup."""
        return UNPROVISIONED in (self.marker.data or {}) and CONFIG.exists()

    def follow_provisioning(self) -> None:
        """A member in the group has no other reason to read the marker, unless it is the primary."""
        if self.is_unprovisioned() and time.monotonic() - self.read_at > MARKER_SECONDS:
            self.read_at = time.monotonic()
            with contextlib.suppress(OSError):
                self.marker.read()

    def is_pausing(self) -> bool:
        return self.waiting[0] is not None and time.monotonic() - self.waiting[1] < RETRY_SECONDS
