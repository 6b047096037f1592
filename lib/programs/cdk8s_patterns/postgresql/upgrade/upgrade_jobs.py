"""Runs the check, the upload of the last WAL and the final ANALYZE as a program of their own.

Beside Patroni, process 1 must not block, and it collects the exit status of every child (supervise.py). So the result is a file.

Arguments: the job, the data directory, the directories of the old and the new programs, and the new major version.
"""
import subprocess
import sys
import time
from pathlib import Path
from typing import Callable, NamedTuple, Optional

from ...common import logger
from . import changed_answers
from .upgrade_check import check
from .upgrade_servers import Servers
from .upgrade_volume import Volume

RESULT = Path('/tmp/upgrade-job')
# Warnings follow it.
SUCCESS = 'ok'
MAX_WARNING_LENGTH = 4000


class Result(NamedTuple):
    error: Optional[str]
    # the seconds since the job has ended
    age: float
    warning: str = ''


class Jobs:
    def __init__(self, servers: Servers) -> None:
        self.servers = servers
        self.name = ''
        self.process: Optional[subprocess.Popen] = None
        self.ended: Optional[float] = None

    def is_running(self) -> bool:
        return self.process is not None and self.process.poll() is None

    def start(self, name: str) -> None:
        if self.is_running():
            return
        RESULT.write_text('its process was killed: check the member\'s memory')
        self.process = subprocess.Popen(self.servers.job(name))
        self.name, self.ended = name, None

    def result(self, name: str) -> Optional[Result]:
        """Returns None unless this job was the last one, and has ended."""
        if self.name != name or self.is_running():
            return None
        self.ended = self.ended or time.monotonic()
        text = RESULT.read_text(encoding='utf-8')
        age = time.monotonic() - self.ended
        return Result(None, age, text[len(SUCCESS):]) if text.startswith(SUCCESS) else Result(text or 'it has no result', age)


def archive(servers: Servers) -> None:
    from ..backup.member import pgbackrest_push  # only shipped with `backup`
    wal = servers.volume.data / 'pg_wal'
    for status in sorted(wal.glob('archive_status/*.ready')):
        pgbackrest_push.push(str(wal / status.stem))


def analyze(servers: Servers) -> str:
    """Returns what the user has to do after the upgrade."""
    failed = servers.analyze()
    try:
        warnings = list(changed_answers.findings(servers, changed_answers.WARNED))
    except OSError as error:
        warnings = ['can\'t search for values that the new version computes differently: %s' % error]
    if failed:
        warnings.append('ANALYZE fails for %s: correct that and run it again; a function in an index may need SET search_path'
                        % changed_answers.listed(failed))
    for warning in warnings:
        logger.warning(warning)
    return '; '.join(warnings)[:MAX_WARNING_LENGTH]


JOBS: dict[str, Callable[[Servers], Optional[str]]] = {'check': check, 'archive': archive, 'analyze': analyze}


def main() -> None:
    name, data, old, new, major = sys.argv[1:]
    servers = Servers(Volume(data), old, new, int(major))
    try:
        RESULT.write_text(SUCCESS + (JOBS[name](servers) or ''), encoding='utf-8')
    except OSError as error:
        RESULT.write_text(str(error), encoding='utf-8')
        sys.exit(str(error))


if __name__ == '__main__':
    main()
