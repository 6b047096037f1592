"""Point-in-time recovery: unpacks a full backup, and lets a temporary server apply the archived segments as relay logs.

If a piece is damaged, it tries the next older backup. Every route has to reach the same target.
"""
import contextlib
import shutil
import tarfile
import time
from pathlib import Path
from typing import Callable, Iterator, NamedTuple, Optional

from ...backup import restore_progress
from .. import gtids, sql
from . import data_directory
from .relay_logs import NoRoute, RelayLogs, Target
from .repository import BACKUPS, DAMAGE, Repository, damage, time_of
from .scratch_server import DoesNotStart, ScratchServer

# The columns Replica_SQL_Running and Last_Errno of SHOW REPLICA STATUS.
RUNNING, ERROR_NUMBER = 11, 18
# A message names no more backups or reasons.
NAMED = 3


class Recovered(NamedTuple):
    server: ScratchServer
    backup: str
    executed: str
    # Why newer backups weren't used.
    skipped: list[str]


class AfterTarget(OSError):
    """A backup without a description has turned out to contain the target."""


def candidates(repository: Repository, target: Target, named: Optional[str], options: dict) -> list[dict]:
    """Returns the backups to try, the newest first. A backup without a description has no `gtids` yet.

    `options`: for such a backup, if no other backup has a description.
    """
    described = {name: repository.describe(name) for name in reversed(repository.names(BACKUPS))}
    if not described:
        raise OSError(repository.store.without_backups())
    options = next((one['options'] for one in described.values() if one), options)
    backups = [one or {'name': name, 'gtids': '', 'finished': time_of(name) + 1, 'options': options}
               for name, one in described.items() if named in (None, name[len(BACKUPS):])]
    if not backups:
        raise OSError('the path %s has no backup %s: set restoreFrom.backup to one such as %s, or leave it out' % (
            repository.store.name, named, ', '.join(name[len(BACKUPS):] for name in list(described)[:NAMED])))
    usable = list(filter(target.follows, backups))
    if not usable:
        raise OSError('the target is before the %s backup (%s): choose a later target' % (
            'named' if named else 'oldest full', backups[-1]['name']))
    # the user has chosen this backup at its end, and so needs no archive
    return [dict(one, suffices=True) if named and target.time == end_of(one) * 10**6 else one for one in usable]


def end_of(backup: dict) -> int:
    """Returns the first whole second after a backup."""
    return time_of(backup['name']) + 1


def without_archive(backup: dict) -> str:
    return 'the full backup alone is restored by restoreFrom.backup %s with the target time %s' % (
        backup['name'][len(BACKUPS):], time.strftime('%Y-%m-%dT%H:%M:%SZ', time.gmtime(end_of(backup))))


@contextlib.contextmanager
def recovered(repository: Repository, backups: list[dict], target: Target, data: Path,
              check: Callable[[dict], None] = lambda options: None) -> Iterator[Recovered]:
    """Yields a running server with the state at the target in `data`, from the first of these backups that reaches it.

    `check` raises if the options of a backup don't fit.
    """
    reasons: list[str] = []
    with contextlib.ExitStack() as stack:
        for backup in backups:
            check(backup['options'])
            try:
                expected = download(repository, backup, backups, target, data)
                restore_progress.step(lambda: 'starting a server on the restored data')
                server = stack.enter_context(ScratchServer(data, backup['options']).running())
                break
            except NoRoute as error:  # an older backup needs the same segments
                raise failure(repository, [*reasons[:NAMED], str(error), without_archive(backup)]) from None
            except (DoesNotStart, AfterTarget) as error:
                reasons.append('%s: %s' % (backup['name'], error))
            except (*DAMAGE, tarfile.TarError) as error:
                reasons.append(damage(backup['name'], error))
        else:
            raise failure(repository, reasons[:NAMED])
        if not gtids.contains(backup['gtids'], expected):
            replay(server, expected)
        if gtids.parse(server.executed()) != gtids.parse(expected):
            raise OSError('the restored data has the transactions %s instead of %s' % (server.executed(), expected))
        yield Recovered(server, backup['name'], expected, reasons)
    remove_relay_logs(data)


def failure(repository: Repository, reasons: list[str]) -> OSError:
    """A passphrase that doesn't fit makes every object look damaged."""
    key_problem = repository.store.key_problem(repository.samples)
    return OSError(key_problem) if key_problem else NoRoute('; '.join(reasons))


def download(repository: Repository, backup: dict, backups: list[dict], target: Target, data: Path) -> str:
    """Leaves a backup and its relay logs in `data`. Returns the GTID set at the target."""
    unpack(repository, backup, data)
    if not target.follows(backup):
        raise AfterTarget('the target is before it')
    logs = RelayLogs(repository, backup, target, data)
    restore_progress.step(lambda: 'downloading the binary log, %d segments so far' % logs.files)
    try:
        logs.write()
    except NoRoute:
        if not backup.get('suffices'):
            raise
    newer = ends_before(repository, backups, logs) if target == Target() else None
    if newer:
        raise NoRoute('the archive doesn\'t reach the state of %s: only an earlier target can be restored' % newer)
    return logs.expected


def unpack(repository: Repository, backup: dict, data: Path) -> None:
    """Adds the `gtids` of a backup that has no description."""
    shutil.rmtree(data, ignore_errors=True)
    restore_progress.step(lambda: restore_progress.download(backup['name'], *repository.store.downloaded))
    data_directory.unpack(repository.open(backup['name']), data)
    if not backup['gtids']:
        with ScratchServer(data, backup['options']).running() as server:
            backup['gtids'] = server.executed()
        remove_relay_logs(data)


def ends_before(repository: Repository, backups: list[dict], logs: RelayLogs) -> Optional[str]:
    """Returns a newer backup that may have more than this route restores: a backup can be ahead of the archive."""
    known = {backup['name']: backup['gtids'] for backup in backups}
    for name in repository.names(BACKUPS, logs.backup['name'] + '.~'):
        executed = known.get(name) or (repository.describe(name) or {}).get('gtids')
        if not (gtids.contains(logs.expected, executed) if executed else logs.last_time >= (time_of(name) + 1) * 10**6):
            return name
    return None


def remove_relay_logs(data: Path) -> None:
    for file in [*data.glob('relay.[0-9]*'), *data.glob('relay.index')]:
        file.unlink()


def replay(server: ScratchServer, expected: str) -> None:
    before = applied = count(server.executed())
    restore_progress.step(lambda: 'replaying the binary log, %d of %d transactions' % (applied - before, count(expected) - before))
    server.rows("change replication source to source_host = 'archive', relay_log_file = 'relay.000001', relay_log_pos = 4; start replica sql_thread")
    while server.value('select wait_for_executed_gtid_set(%s, 5)' % sql.quoted(expected)) != '0':
        applied = count(server.executed())
        status = ' '.join(server.rows("show replica status for channel ''")).split('\t')
        if status[RUNNING] != 'Yes':
            raise OSError('an archived transaction failed with the error %s: see the log' % status[ERROR_NUMBER])
    server.rows('stop replica; reset replica all')


def count(executed: str) -> int:
    return sum(last - first + 1 for intervals in gtids.parse(executed).values() for first, last in intervals)
