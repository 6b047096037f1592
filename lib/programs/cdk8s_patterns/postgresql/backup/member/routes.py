"""Restores from the newest backup that reaches the target, and from the next one if that is damaged."""
import datetime
from typing import Callable

from ....common import logger
from .. import outage, recovery
from ..majors import majors_in, restorable
from ..repository import Damaged, Repository, is_flagged
from ..wal_archive import Archive

PARAMETERS = {'time': 'recovery_target_time', 'transaction': 'recovery_target_xid',
              'restore-point': 'recovery_target_name', 'backup-end': 'recovery_target'}
LIST = '`cdk8s-patterns backups` shows what can be restored'
# More reasons wouldn't fit into an Event.
MAX_REASONS = 2
# For these, the background processes of a prefetch cost more time than they save.
FEW_SEGMENTS = 8


def candidates(backups: list[dict], archive: Archive, source: dict) -> list[dict]:
    """Returns the backups to try, or raises OSError. Only a replay shows where a transaction or a restore point is.

    Backups with invalid page checksums come last, because an older backup and the WAL give the same data without them.
    """
    if source.get('backup'):
        labels = [backup['label'] for backup in backups]
        if source['backup'] not in labels:
            raise OSError('there is no backup %s: remove restoreFrom.backup, or name another one, such as %s'
                          % (source['backup'], ', '.join(labels[-3:])))
        backups = [backups[labels.index(source['backup'])]]
    if source['targetType'] == 'time':
        target = datetime.datetime.fromisoformat(source['target'][:19] + '+00:00').timestamp()
        first, backups = backups[0], [backup for backup in backups if backup['timestamp']['stop'] < target]
        if not backups:
            finished = datetime.datetime.fromtimestamp(first['timestamp']['stop'], datetime.timezone.utc)
            raise OSError('no backup was complete before %s: choose a restoreFrom.target after %s, the end of %s'
                          % (source['target'], finished.strftime('%Y-%m-%dT%H:%M:%SZ'), first['label']))
    is_latest = source['targetType'] == 'latest'
    usable = [backup for backup in reversed(backups)
              if (not archive.hole(backup) if is_latest else archive.replayable(backup))]
    if not usable:
        raise OSError('the backup %s doesn\'t reach the target, because %s: take a new backup of the source, or '
                      'restore to a time before the gap or to RecoveryTarget.backupEnd(); %s'
                      % (backups[-1]['label'], archive.hole(backups[-1]), LIST))
    # the backup of a replaced primary has writes that the cluster has discarded
    return sorted(usable, key=lambda backup: (not archive.descends_from(backup), is_flagged(backup)))


def first_success(repository: Repository, backups: list[dict], is_ordered: bool,
                  attempt: Callable[[dict], None]) -> str:
    """Returns the label of the backup with which `attempt` succeeds. `is_ordered`: all of them precede the target."""
    failures: list[tuple[dict, OSError]] = []
    for backup in backups:
        # an outage of the store is no reason to restore damaged pages
        if is_flagged(backup) and not all(isinstance(error, (Damaged, recovery.Unreachable)) for _, error in failures):
            break
        # an older backup would replay the same WAL
        if is_ordered and any(isinstance(error, recovery.EndsEarly) and failed['label'] > backup['label']
                              for failed, error in failures):
            continue
        logger.info('restoring the backup %s' % backup['label'])
        if is_flagged(backup):
            logger.warning('the backup %s has pages with invalid checksums, and no intact backup reaches the target: '
                           'check the restored data with pg_amcheck' % backup['label'])
        try:
            attempt(backup)
            return backup['label']
        except OSError as error:
            logger.warning('the backup %s failed: %s' % (backup['label'], error))
            failures.append((backup, error))
            repository.all_stanzas()  # raises if the store is down
    reasons = ['from %s: %s' % (backup['label'], str(error)[:300]) for backup, error in failures[:MAX_REASONS]]
    if any(isinstance(error, recovery.EndsEarly) for _, error in failures):
        reasons.append('RecoveryTarget.backupEnd() needs no WAL after a backup')
    raise OSError('; '.join([*reasons, LIST]))


def restore(repository: Repository, programs: str, folder: str, source: dict, settings: dict[str, str],
            sql: str) -> str:
    """Restores into `folder`, and returns the label of the backup. Unless the target is a standby, it is then recovered
    by a server with `settings`, which runs `sql`."""
    majors = majors_in(repository.info())
    major = restorable(majors, recovery.version_of(programs), only_newest=repository.prop == 'backup')
    if major is not majors[-1]:
        logger.warning('the source was upgraded to PostgreSQL %s: version %s restores only states before that' % (majors[-1].version, major.version))
    archive = outage.outlast(repository, lambda: Archive.read(repository, major))
    kind, value = source['targetType'], source.get('target', '')
    target = {} if kind == 'latest' else {
        PARAMETERS[kind]: value.replace('T', ' ').replace('Z', '+00') if kind == 'time' else value}

    def attempt(backup: dict) -> None:
        if source.get('standby'):
            recovery.restore_files(repository, folder, backup, '--type=standby')
            return
        recovery.restore_files(repository, folder, backup, '--target-timeline=current')
        parameters = {**settings, **target, 'recovery_target_timeline': archive.target_timeline(backup)}
        prefetches = len(archive.replayable(backup)) > FEW_SEGMENTS
        with recovery.recovered(repository, programs, folder, parameters, None if target else archive.last, prefetches) as query:
            query(sql)

    try:
        backups = candidates(major.backups, archive, source)
    except OSError as error:
        others = [other.version for other in majors if other.backups and other is not major]
        raise OSError(str(error) + ''.join('; other backups need version ' + other for other in others)) from None
    return first_success(repository, backups, kind in ('latest', 'time'), attempt)
