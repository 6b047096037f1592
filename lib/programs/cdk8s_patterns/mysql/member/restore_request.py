"""How the sidecar makes process 1 restore a backup instead of bootstrapping an empty group.

So a restore has the conditions of a bootstrap: all members respond, and all are empty. The container restarts for it, because only its startup
probe waits long enough. Afterwards the member is the only one with data, and starts the group by the usual rules (healing.py).
"""
from pathlib import Path

# Has the UUID of the empty server, so that it never applies to another data directory.
REQUEST = Path('/run/mysqld/restore')
FAILURE = Path('/run/mysqld/restore-failure')


def is_pending(data: str) -> bool:
    return REQUEST.exists() and 'server-uuid=' + REQUEST.read_text() in Path(data, 'auto.cnf').read_text().split()
