"""The files of a member. The agent and the shell scripts communicate through those in RUN, which is in memory."""
import contextlib
import json
import os
from typing import Any, Optional

CONFIG = '/etc/valkey/config.json'
# Mounted with the props `backup` and `restoreFrom`, which also add the module `restore`.
BACKUP_CONFIG = '/etc/backup/config.json'
RUN = '/run/valkey/'
VOLUME = '/data/'
DATA = VOLUME + 'valkey'
MANIFEST = DATA + '/appendonlydir/appendonly.aof.manifest'
# The preStop hook has begun; it may end (stop.sh).
STOPPING, MAY_STOP = RUN + 'stopping', RUN + 'may-stop'
# Created manually, it makes this member the primary, with the data that it has.
FORCE = RUN + 'force-primary'


def read(path: str) -> Optional[str]:
    try:
        with open(path, encoding='utf-8', errors='surrogateescape') as file:
            return file.read()
    except FileNotFoundError:
        return None


def write(path: str, content: str) -> None:
    """Replaces a file atomically. After a power cut it has the new content or an earlier one."""
    with open(path + '.new', 'w', encoding='utf-8', errors='surrogateescape') as file:
        file.write(content)
        file.flush()
        os.fsync(file.fileno())
    os.replace(path + '.new', path)


def exists(path: str) -> bool:
    return os.path.exists(path)


def remove(path: str) -> None:
    with contextlib.suppress(FileNotFoundError):
        os.remove(path)


def read_json(path: str) -> Any:
    """Returns None for a file that is missing or damaged."""
    try:
        return json.loads(read(path) or '')
    except ValueError:
        return None
