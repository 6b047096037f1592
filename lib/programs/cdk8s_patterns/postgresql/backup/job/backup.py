"""Takes a backup, from a replica if one streams, and expires old backups.

Arguments: the directory of PostgreSQL's programs, and optionally those of listing.py.
"""
import contextlib
import json
import os
import subprocess
import sys
import time
from typing import Callable, Iterator

from ....backup import container_limits
from ....backup.job import backup_job, retention
from ....backup.path_lease import Lease
from ... import psql
from .. import backup_certificate, outage
from ..repository import CONFIG, DATA, LINEAGE, RESTORE_ID, Repository, accepting, config, is_flagged, stanza_name
from ..repository_lease import RepositoryLease
from . import listing

TYPES = {'full': 'full', 'differential': 'diff', 'incremental': 'incr'}
# A backup waits for its WAL, which is late after a bulk load or an outage of the store.
ARCHIVE_SECONDS = 900
OPTIONS = ('--start-fast', '--no-expire-auto', '--archive-timeout=%d' % ARCHIVE_SECONDS)
# An arbitrary key of an advisory lock.
LOCK = 8432
# A kubelet updates a mounted ConfigMap within two minutes.
CHECKS, CHECK_SECONDS = 60, 3
CLUSTER = """
    select json_build_object('system', system_identifier::text, 'restore', coalesce(pg_read_file('%s', 0, 100, true), ''),
        'lineage', coalesce(pg_read_file('%s', 0, 10000, true), ''),
        'replicas', array(select application_name from pg_stat_replication where state = 'streaming' order by replay_lsn desc nulls last))
      from pg_control_system()""" % (RESTORE_ID, LINEAGE)


def connection(host: str) -> str:
    return 'host=%s user=postgres dbname=postgres connect_timeout=5 target_session_attrs=primary' % host


def find_primary(program: str, hosts: list[str]) -> tuple[str, dict]:
    errors = []
    for host in hosts:
        try:
            return host, json.loads(psql.run(program, connection(host), CLUSTER))
        except OSError as error:
            errors.append(str(error))
    raise OSError('no primary accepts a connection: ' + '; '.join(errors))


def await_location(program: str, primary: str, location: dict) -> None:
    """A backup needs its WAL at the same path, and the primary gets a new path later than a new pod does."""
    for _ in range(CHECKS):
        mounted = psql.run(program, connection(primary), "select coalesce(pg_read_file('%s', true), '{}')" % CONFIG)
        if json.loads(mounted).get('backup', {}).get('location') == location:
            return
        time.sleep(CHECK_SECONDS)
    raise OSError('the primary doesn\'t archive to %s yet: check its rolling update' % location['path'])


def await_stanza(program: str, primary: str, repository: Repository) -> None:
    """Only the primary's archiver creates the stanza: two creators at once would overwrite each other's encryption keys."""
    psql.run(program, connection(primary), 'select pg_log_standby_snapshot(), pg_switch_wal()')
    for _ in range(CHECKS):
        time.sleep(CHECK_SECONDS)
        if repository.stanzas():
            return
    raise OSError('the primary has archived no WAL to %s: check its log' % repository.location['path'])


@contextlib.contextmanager
def exclusive(program: str, primary: str) -> Iterator[None]:
    """Waits for the Jobs of other schedules. The lock ends with the session, also if this pod is killed or its node is lost."""
    environment = dict(psql.environment(), PGOPTIONS='-c lock_timeout=0 -c tcp_keepalives_idle=60')
    with subprocess.Popen([program, '-XAtqw', '-v', 'ON_ERROR_STOP=1', connection(primary)], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                          text=True, env=environment) as session:
        print('select pg_advisory_lock(%d);' % LOCK, file=session.stdin, flush=True)
        if not (session.stdout and session.stdout.readline()):
            raise OSError('lost the connection to %s while waiting for another backup' % primary)
        yield


def host_options(hosts: list[str]) -> list[str]:
    common = {'path': DATA, 'socket-path': '/run/postgresql', 'user': 'postgres', 'host-type': 'tls', 'host-port': backup_certificate.PORT,
              'host-config': '/dev/null', **{'host-%s-file' % kind: backup_certificate.FILE for kind in ('ca', 'cert', 'key')}}
    return ['--pg%d-%s=%s' % (number, *option) for number, host in enumerate(hosts, 1) for option in {'host': host, **common}.items()]


def expire(repository: Repository, backups: list[dict], rules: dict) -> None:
    """pgBackRest retains by count or by days, not by both, so both are converted to a count.

    A backup with invalid page checksums doesn't count: a full backup expires only if intact ones satisfy the rules.
    """
    full = [backup for backup in backups if backup['type'] == 'full']
    intact = {backup['label']: backup['timestamp']['stop'] for backup in full if not is_flagged(backup)}
    kept = [backup for backup in full if backup['label'] not in retention.expired(
        {**intact, backup['label']: backup['timestamp']['stop']}, rules.get('retentionDays'), rules['retentionCount'])]
    repository.run('expire', '--repo1-retention-full=%d' % len(kept), *accepting(kept[0]))


def back_up(programs: str) -> str:
    hosts = config()['hosts']
    primary, cluster = find_primary(programs + '/psql', hosts)
    replicas = [host for name in cluster['replicas'] for host in hosts if host.partition('.')[0] == name]
    sources = [primary, *replicas[:1]]
    repository = Repository('backup', stanza_name(cluster['system'], cluster['restore'], cluster['lineage']))
    repository.check_owner()
    await_location(programs + '/psql', primary, repository.location)
    lease = Lease(config(), RepositoryLease())

    def with_lease(write: Callable[[], object]) -> None:
        lease.wait()
        write()

    backup_certificate.write(os.environ['PATRONI_SUPERUSER_PASSWORD'], primary)
    with exclusive(programs + '/psql', primary):
        if not repository.stanzas():
            await_stanza(programs + '/psql', primary, repository)
        options = ['--type=' + TYPES[os.environ['BACKUP_TYPE']], '--process-max=%d' % container_limits.workers(), *OPTIONS,
                   *(['--backup-standby=y'] if replicas else []), *host_options(sources)]
        # pgBackRest resumes a full backup
        outage.outlast(repository, lambda: with_lease(lambda: repository.run('backup', *options)))
        backups = outage.outlast(repository, repository.info)['backup']
        last = backups[-1]
        if is_flagged(last):
            raise OSError('the backup %s has pages with invalid checksums: no older backup was deleted' % last['label'])
        outage.outlast(repository, lambda: with_lease(lambda: expire(repository, backups, config()['backup'])))
    return '%s from %s: %.0f MiB of data, %.1f MiB stored, %d s' % (
        last['label'], sources[-1].partition('.')[0], last['info']['size'] / 2**20, last['info']['repository']['delta'] / 2**20,
        last['timestamp']['stop'] - last['timestamp']['start'])


if __name__ == '__main__':
    if sys.argv[2:3] == ['list']:
        sys.exit(listing.main(sys.argv[1], *sys.argv[3:]))
    backup_job.run(config()['name'], 'backup', lambda: back_up(sys.argv[1]))
