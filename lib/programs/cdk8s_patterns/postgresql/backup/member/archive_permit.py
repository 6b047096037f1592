"""Lets `archive_command` rely on the last renewal of the path's lease, so that a WAL file costs no further request."""
import json
import time
from pathlib import Path
from typing import Optional

from ..repository import Repository, config

PERMIT = Path('/tmp/archive-permit')
# Longer than the interval of renewals, and much shorter than the silence after which another cluster takes the path.
VALID_SECONDS = 45


def grant(uid: Optional[str], location: dict, checked_at: float) -> None:
    new = PERMIT.with_suffix('.new')
    new.write_text(json.dumps({'uid': uid, 'location': location, 'at': checked_at}))
    new.replace(PERMIT)


def require(repository: Repository) -> None:
    """Raises OSError unless this cluster holds the lease, or the path is empty."""
    permit = json.loads(PERMIT.read_text()) if PERMIT.exists() else {}
    if permit.get('location') == repository.location and time.monotonic() - permit['at'] < VALID_SECONDS:
        return
    # slow to load, and this program runs for each WAL file
    from ....backup.path_lease import Lease
    from ..repository_lease import RepositoryLease
    file = RepositoryLease()
    if file.has_stanza():
        Lease(config(), file, permit.get('uid')).require(repository.check_owner)
