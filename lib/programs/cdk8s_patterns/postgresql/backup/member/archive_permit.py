"""Lets `archive_command` rely on the last check of the path's lease, so that a WAL file costs no further request."""
import json
import os
import time
from pathlib import Path
from typing import Optional

from ..repository import Repository, config

PERMIT = Path('/tmp/archive-permit')
# Longer than the interval of checks, and much shorter than the silence after which another cluster takes the path.
VALID_SECONDS = 75
# Patroni removes these variables from the server's environment, so process 1 repeats them with a prefix.
API_SERVER, PREFIX = ('KUBERNETES_SERVICE_HOST', 'KUBERNETES_SERVICE_PORT'), 'LEASE_'


def prepare() -> None:
    """For process 1, before it starts Patroni."""
    # a tool such as Velero also copies an emptyDir
    PERMIT.unlink(missing_ok=True)
    os.environ.update({PREFIX + name: os.environ[name] for name in API_SERVER if name in os.environ})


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
    os.environ.update({name: os.environ[PREFIX + name] for name in API_SERVER if PREFIX + name in os.environ})
    file = RepositoryLease()
    if file.has_stanza():
        Lease(config(), file, permit.get('uid')).require(repository.check_owner)
