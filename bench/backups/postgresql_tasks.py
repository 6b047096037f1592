"""The tasks of postgresql.ts. `backup` runs in the pod of the Job, and the others in the member."""
import shutil
import subprocess
import sys
import time
from pathlib import Path

import timing

sys.path += ['/etc/patroni', '/etc/backup-job']
from cdk8s_patterns.postgresql.backup.repository import DATA, Repository  # noqa: E402

PROGRAMS = '/usr/pgsql-18/bin'
COPY = DATA + '.bench'
TARGET = 'after-backup'
# A process for each core of the limit. Other sizes of `buffer-size` are no faster.
TUNED = ('--process-max=2',)
SEED = """
    drop table if exists orders;
    create table orders as select id, md5(id::text) || md5((-id)::text) as token, now() - id * interval '1 s' as at,
        repeat('item ' || mod(id, 1000) || ' ', 8) as note from generate_series(1, %d) as id;
    alter table orders add primary key (id);
    vacuum freeze"""
# The same for all sizes, so that only the data grows: pgBackRest needs memory and requests for each of a catalog's 300 files.
DATABASES = 8
ROWS_PER_GIBIBYTE = 5_120_000


def sql(text: str, database: str = 'postgres', host: str = '/run/postgresql') -> str:
    command = [PROGRAMS + '/psql', '-XAtq', '-v', 'ON_ERROR_STOP=1', '-h', host, '-U', 'postgres', database]
    return subprocess.check_output(command, input=text, text=True).strip()


def grow(gibibytes: float) -> None:
    """Copies a database, which writes no WAL. Prints the size of all databases."""
    if not sql("select datname from pg_database where datname = 'seed0'"):
        sql('create database seed0')
    sql(SEED % (gibibytes * ROWS_PER_GIBIBYTE / DATABASES), 'seed0')
    for number in range(1, DATABASES):
        sql('create database seed%d template seed0 strategy file_copy' % number)
    archive()
    print(sql('select sum(pg_database_size(oid)) from pg_database'))


def shrink() -> None:
    """Sets the target of the restores, and then makes room for them."""
    sql("select pg_create_restore_point('%s')" % TARGET)
    sql("select 'drop database ' || datname from pg_database where datname ~ '^seed[1-9]' \\gexec")
    archive()


def archive() -> None:
    sql('checkpoint; select pg_switch_wal()')
    while sql("select count(*) from pg_ls_archive_statusdir() where name ~ 'ready'") != '0':
        time.sleep(1)


def backup(_: Repository) -> None:
    subprocess.run(['python3', '/etc/backup-job/backup.py', PROGRAMS], check=True)


def tuned_backup(repository: Repository) -> None:
    """Reads the files directly, while the Job gets them by TLS."""
    repository.run('backup', '--type=full', '--start-fast', '--compress-level=1', '--repo1-retention-full=99', *TUNED)


def restore(repository: Repository) -> None:
    from cdk8s_patterns.postgresql.backup.member import routes
    routes.restore(repository, PROGRAMS, COPY, {'targetType': 'restore-point', 'target': TARGET}, {}, 'select 1')


def tuned_restore(repository: Repository) -> None:
    """Like `restore`, it ends when the server has replayed the archive, and has stopped."""
    from cdk8s_patterns.postgresql.backup.recovery import server_status
    repository.run('restore', '--pg1-path=' + COPY, '--archive-mode=off', '--type=name', '--target=' + TARGET, '--target-action=promote', *TUNED)
    command = [PROGRAMS + '/postgres', '-D', COPY, '-k', '/tmp', '-h', '', '--hot_standby=off']
    with subprocess.Popen(command, env=repository.environment()) as server:
        while server_status(COPY) != 'ready' and server.poll() is None:
            time.sleep(0.05)
        sql('select 1', host='/tmp')
        server.terminate()


def main(name: str, size: str = '') -> None:
    if name == 'shrink':
        shrink()
        return
    if name == 'grow':
        grow(float(size))
        return
    task = {'backup': backup, 'tuned-backup': tuned_backup, 'restore': restore, 'tuned-restore': tuned_restore}[name]
    repository = Repository('backup').discover()
    timing.measure(lambda: task(repository), int(size))
    if name.endswith('restore'):
        if sum(file.stat().st_size for file in Path(COPY).rglob('*')) < int(size):
            sys.exit('the restored data is smaller than the source')
        shutil.rmtree(COPY)


main(*sys.argv[1:])
