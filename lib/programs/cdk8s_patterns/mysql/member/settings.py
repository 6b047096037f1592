"""Chooses the option file that a server starts with: the declared one, or the last accepted one if the server rejects that.

A changed file is on trial until the server has started with it and responds, and the member joins no group meanwhile. An accepted file is copied
to the volume. A rejection is written to a file, which the sidecar reports to the controller (reports.py).
"""
import json
import os
import re
import subprocess
import sys
from pathlib import Path
from typing import Optional

from ...common import logger
from .. import group, sql

DECLARED = Path('/etc/member/my.cnf')
# The names of the user's `parameters`.
PARAMETERS = Path('/etc/member/parameters.json')
ACCEPTED = Path('/data/accepted.cnf')
ON_TRIAL = Path('/run/mysqld/on-trial')
REJECTED = Path('/run/mysqld/rejected')
# A failed statement of the init file is only logged.
INIT_ERROR = "select data from performance_schema.error_log where error_code = 'MY-000061' limit 1"
# Every error of a login or a query, except those of a server that is starting, stopping or busy.
LASTING_ERROR = re.compile(r'ERROR (?!1040|1053|2002|2006|2013)')
MAX_FAILED_CHECKS = 5
# The options that are derived from the memory (tuning.ts).
OF_MEMORY = ('innodb_buffer_pool_size', 'temptable_max_ram', 'max_allowed_packet', 'group_replication_message_cache_size',
             'group_replication_transaction_size_limit')


class Settings:
    def __init__(self) -> None:
        self.file = DECLARED
        self.error: Optional[str] = None
        self.failed_checks = 0

    def begin(self, folder: str) -> None:
        """Puts a changed file on trial, and validates it. `folder`: an empty directory."""
        if ACCEPTED.exists() and ACCEPTED.read_bytes() == DECLARED.read_bytes():
            ON_TRIAL.unlink(missing_ok=True)
            return
        ON_TRIAL.touch()
        result = subprocess.run(['mysqld', '--defaults-file=%s' % DECLARED, '--datadir=' + folder, '--validate-config'],
                                capture_output=True, errors='replace')
        errors = re.findall(r'\[ERROR\] \S+ \S+ (.*)', result.stderr)
        if result.returncode != 0 and errors:
            self.reject(errors[0])

    def check(self) -> bool:
        """Checks a server that is on trial. Returns whether it has to be restarted with the last accepted file."""
        if not ON_TRIAL.exists():
            return False
        try:
            error = sql.run(INIT_ERROR + ';' + group.STATUS).rpartition('\n')[0]
        except OSError as failure:
            error = str(failure)
            self.failed_checks = self.failed_checks + 1 if LASTING_ERROR.match(error) else 0
            if self.failed_checks < MAX_FAILED_CHECKS:
                return False
        if self.file == ACCEPTED:
            REJECTED.write_text('runs with its previous settings, because the server rejects %s (%s)' % (changed(), self.error), 'utf-8')
        elif error:
            self.reject(sql.redacted(error))
            return True
        else:
            write_atomically(ACCEPTED, DECLARED.read_bytes())
            REJECTED.unlink(missing_ok=True)
        ON_TRIAL.unlink()
        return False

    def falls_back(self, code: int) -> bool:
        """Returns whether to try the last accepted file after the server has exited. The new file counts as the cause only if that works."""
        if code != 1 or self.file == ACCEPTED or not (ON_TRIAL.exists() and ACCEPTED.exists()):
            return False
        self.reject('it exited during startup: see the log of the container mysql')
        return True

    def reject(self, error: str) -> None:
        """Switches to the last accepted file. Exits if there is none."""
        logger.error('the server rejects its settings: ' + error)
        if not ACCEPTED.exists():
            REJECTED.write_text('can\'t start, because the server rejects its settings (%s)' % error, 'utf-8')
            sys.exit(1)
        self.file, self.error, self.failed_checks = ACCEPTED, error, 0


def options(file: Path) -> dict[str, str]:
    return dict(re.findall(r'^(?:loose_)?(\w+)=(.*)', file.read_text('utf-8'), re.MULTILINE))


def memory_limits(file: Path) -> list[str]:
    """Returns the arguments that fit the last accepted file into this pod, which may have less memory than the one that accepted it."""
    declared, used = options(DECLARED), options(file)
    return ['--loose-%s=%s' % (name, declared[name]) for name in OF_MEMORY
            if 0 < size_of(declared.get(name, '')) < size_of(used.get(name, ''))]


def size_of(value: str) -> int:
    found = re.fullmatch(r'(\d+)([KMGT]?)', value.upper())
    return int(found[1]) * 1024 ** ('', 'K', 'M', 'G', 'T').index(found[2]) if found else 0


def changed() -> str:
    """Names the options that differ between the declared and the last accepted file."""
    return 'the change of ' + ', '.join(sorted({name for name, _ in options(DECLARED).items() ^ options(ACCEPTED).items()}))


def reset_persisted(data: str) -> None:
    """Removes the values of SET PERSIST for declared parameters, which would override the option file. Other values are the user's."""
    file = Path(data, 'mysqld-auto.cnf')
    try:
        persisted = json.loads(file.read_bytes())
    except (FileNotFoundError, ValueError):
        return  # the server reports a damaged file
    names = json.loads(PARAMETERS.read_bytes())
    removed = [name for section in persisted.values() if isinstance(section, dict) for name in names if section.pop(name, None)]
    if removed:
        logger.info('declared parameters replace the persisted values of ' + ', '.join(removed))
        write_atomically(file, json.dumps({key: section for key, section in persisted.items() if section}).encode())


def write_atomically(path: Path, content: bytes) -> None:
    with open(path.with_suffix('.new'), 'wb') as file:
        file.write(content)
        file.flush()
        os.fsync(file.fileno())
    os.replace(file.name, path)
