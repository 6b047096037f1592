"""Restores the newest intact backup, replays the whole archive, and verifies the result. The argument is the directory of PostgreSQL's programs."""
import subprocess
import sys
import time

from ....backup.job import backup_job
from ....backup.path_lease import Lease
from .. import outage, recovery
from ..majors import majors_in, restorable
from ..repository import Repository, config, is_flagged, stanza_name
from ..repository_lease import RepositoryLease
from . import amcheck
from .backup import find_primary

FOLDER = '/scratch/pgdata'
# The heartbeat and archive_timeout take a minute each.
MAX_AGE_SECONDS = 300


def verify(*command: str) -> None:
    done = subprocess.run(command, capture_output=True, encoding='utf-8', errors='replace')
    if done.returncode != 0:
        raise OSError('the restored data fails the verification: ' + ' '.join((done.stderr + done.stdout).split()))


def choose_backup(backups: list[dict]) -> tuple[dict, str]:
    """Returns the backup that a restore would start with, and a note for the summary if that isn't the newest."""
    intact = [backup for backup in backups if not is_flagged(backup)]
    if not intact:
        raise OSError('all backups have pages with invalid checksums: repair the data, and take a full backup')
    newest = backups[-1]
    return intact[-1], '; skipped %s, which has invalid page checksums' % newest['label'] if is_flagged(newest) else ''


def drill(programs: str) -> str:
    # the backups of another cluster at the same path would prove nothing
    _, cluster = find_primary(programs + '/psql', config()['hosts'])
    repository = Repository('backup', stanza_name(cluster['system'], cluster['restore'], cluster['lineage']))
    repository.check_owner()
    Lease(config(), RepositoryLease()).wait()
    began = time.time()
    major = restorable(majors_in(repository.info()), recovery.version_of(programs), only_newest=True)
    backup, note = choose_backup(major.backups)
    recovery.restore_files(repository, FOLDER, backup)
    last_archived = outage.outlast(repository, repository.info)['archive'][-1]['max']
    with recovery.recovered(repository, programs, FOLDER, {}, last_archived) as query:
        seconds = time.time() - began
        age = max(0, began - float(query('select extract(epoch from at) from cdk8s_patterns.heartbeat')))
        if age > MAX_AGE_SECONDS:
            raise OSError('the restored data is %d s old: check the archiving of WAL' % age)
        # only in this copy: a timeout or a read-only default of a database would fail the check of intact data
        query('delete from pg_db_role_setting')
        amcheck.verify(programs, recovery.SOCKET)
        has_checksums = query('show data_checksums') == 'on'
    if has_checksums:
        verify(programs + '/pg_checksums', '--check', FOLDER)
    return 'restored %s in %d s, with a heartbeat from %d s before the drill%s' % (backup['label'], seconds, age, note)


if __name__ == '__main__':
    backup_job.run(config()['name'], 'drill', lambda: drill(sys.argv[1]))
