"""Keeps data from starting while it is behind the backup path, as volumes from snapshots are.

This is checked if the bootstrap marker is missing, or was restored by a tool such as Velero. The first member that has
all archived WAL starts, and so releases the others.
"""
import os
import re
import subprocess
from pathlib import Path
from typing import Optional

from ....backup import path_history
from ....common.retries import retry
from ....engine.member import signals
from ...member.control_file import system_identifier
from ...member.member_report import RETRY_SECONDS, report
from ..majors import majors_in
from ..repository import LINEAGE, Repository, config, earlier_systems, stanza_of, text_of
from ..wal_archive import Archive, History, number_of, parse_history, position
from .marker import is_original


def progress(folder: str, control: dict[str, str]) -> tuple[int, History, int]:
    """Returns the timeline of a data directory, its history, and the first segment that isn't known to be complete.

    The names in pg_wal don't show that, because old segments are renamed for reuse.
    """
    size, wal = int(control['Bytes per WAL segment']), Path(folder, 'pg_wal')
    timeline = max([int(control['Latest checkpoint\'s TimeLineID']),
                    *(int(file.stem, 16) for file in wal.glob('*.history'))])
    history = wal / ('%08X.history' % timeline)
    finished = [number_of(file.name, size) + 1 for file in wal.glob('archive_status/*')
                if re.fullmatch(r'[0-9A-F]{24}\.(ready|done)', file.name)]
    return (timeline, parse_history(history.read_text()) if history.exists() else {},
            max([position(control['Latest checkpoint location']) // size, *finished]))


def control_data(programs: str, folder: str) -> dict[str, str]:
    done = subprocess.run([programs + '/pg_controldata', folder], capture_output=True, encoding='utf-8',
                          errors='replace', env={**os.environ, 'LC_ALL': 'C'})
    if done.returncode != 0:
        raise OSError(' '.join(done.stderr.split()))
    return dict(re.findall(r'(?m)^(.+?): +(.*)$', done.stdout))


def reason_to_wait(programs: str, folder: str) -> Optional[str]:
    repository = Repository('backup', stanza_of(folder, system_identifier(folder)))
    path = repository.location['path']
    try:
        stanzas = repository.all_stanzas()
        if not stanzas:
            return None
        if repository.stanza not in stanzas:
            return ('the backup path %s has the backups of another cluster than the volumes: to keep the volumes\' '
                    'state, set another backup.path. To restore the backups, set backup.autoRecover: true, and delete '
                    'the members\' claims and pods' % path)
        *earlier, newest = majors_in(repository.describe())
        if newest.system in earlier_systems(text_of(folder, LINEAGE)):
            return None  # the volume was upgraded, and has archived nothing since
        if earlier and newest.system != system_identifier(folder):
            return path_history.behind(path)
        control = control_data(programs, folder)
        archive = Archive.read(repository, newest, int(control['Bytes per WAL segment']))
        return path_history.behind(path) if archive.is_ahead_of(*progress(folder, control)) else None
    except OSError as error:
        return path_history.unreadable(path, str(error))


def hold(programs: str, folder: str) -> None:
    """Returns when this member may start. With the original bootstrap marker, it doesn't need the store."""
    while 'backup' in config() and system_identifier(folder) and not retry(is_original, pause=signals.pause):
        reason = reason_to_wait(programs, folder)
        if reason is None:
            return
        report('BootstrapWaiting', reason)
        signals.pause(RETRY_SECONDS)
