"""The check before a major upgrade, beside the running server. It changes nothing but a scratch directory."""
import json
import shutil
import time
from pathlib import Path
from typing import Iterator

from . import changed_answers
from .upgrade_servers import ARCHIVE_SECONDS, Servers, connection

# The directory of parameter_trial.py, which never runs at the same time.
SCRATCH = '.trial'
# The running server has the member's memory.
SMALL = {'shared_buffers': '16MB', 'fsync': 'off'}
# The new catalogs, their dump, their WAL and the bundle.
CATALOG_COPIES = 4
WAL_SEGMENTS = 8
BACKUPS = "select pid from pg_stat_activity where application_name = 'pgBackRest [backup]'"
BACKUP_SECONDS = 10
SWITCH_WAL = "select pg_walfile_name(pg_switch_wal() - 1) where not pg_is_in_recovery() and current_setting('archive_mode') <> 'off'"

# Queries of the names of obstacles, each with its message.
OF_SERVER = {
    "select slot_name from pg_replication_slots where slot_type = 'logical'":
        'the logical slots %s would be lost: let their consumers catch up, and drop them on every member',
    'select subname from pg_subscription':
        'the subscriptions %s may lose their position: drop them, or finish the import',
    "select spcname from pg_tablespace where spcname !~ '^pg_'":
        'the tablespaces %s can\'t be upgraded on replicas: move their objects to pg_default, and drop them',
}
OF_DATABASE = {
    "select current_database() from pg_extension where extname = 'pg_tde'":
        'pg_upgrade damages the tables that pg_tde has encrypted in %s: use dataImport',
}
CATALOG_BYTES = """
    select sum(pg_total_relation_size(oid)) from pg_class
      where relnamespace = 'pg_catalog'::regnamespace and relkind = 'r' and relname <> 'pg_largeobject'"""
# The provider, the locale and the version of the default collation, and of those of indexes and partitions. PostgreSQL 17 has renamed two columns.
COLLATIONS = """
    select coalesce(json_agg(array[provider::text, locale, version]), '[]') from (
      select datlocprovider, coalesce(to_json(d) ->> 'datlocale', to_json(d) ->> 'daticulocale', datcollate), datcollversion
        from pg_database d where datname = current_database()
      union select collprovider, coalesce(to_json(c) ->> 'colllocale', to_json(c) ->> 'colliculocale', collcollate), collversion
        from pg_collation c where oid in (select unnest(indcollation) from pg_index union select unnest(partcollation) from pg_partitioned_table)
    ) used (provider, locale, version) where version is not null"""
PROVIDERS = {'b': 'builtin', 'c': 'libc', 'i': 'icu'}
NEW_VERSION = """
    begin;
    create collation public.trial (provider = :'provider', locale = :'locale');
    select collversion from pg_collation where collname = 'trial';
    rollback"""


def check(servers: Servers) -> None:
    """Raises OSError with the reasons why the upgrade would fail, or do harm. Waits for a running backup."""
    while servers.query(servers.socket, BACKUPS):
        time.sleep(BACKUP_SECONDS)
    refuse(obstacles(servers))
    scratch = Path(str(servers.volume.data) + SCRATCH)
    folder = scratch / 'data'
    isolated = {**SMALL, 'listen_addresses': '', 'unix_socket_directories': str(scratch)}
    shutil.rmtree(scratch, ignore_errors=True)
    try:
        servers.create(folder)
        servers.start(folder, isolated)
        refuse(changed_collations(servers, str(scratch)))
        servers.stop(folder)
        servers.pg_upgrade(folder, SMALL, '--check', '--old-port', servers.query(servers.socket, 'show port'))
        # in the mode for binary upgrades
        servers.start(folder, isolated, '-b')
        rehearse(servers, scratch)
    finally:
        servers.stop(folder)
        shutil.rmtree(scratch, ignore_errors=True)
    await_archive(servers)
    # with little left to write, the shutdown is short
    servers.query(servers.socket, 'checkpoint')


def rehearse(servers: Servers, scratch: Path) -> None:
    """Restores the schemas as pg_upgrade will. Its own check doesn't, and so misses a view that uses a removed column of a catalog."""
    dump = scratch / 'dump'
    flags = ['--binary-upgrade', '--quote-all-identifiers', '--no-sync', '--file', dump]
    servers.run(servers.new + '/pg_dumpall', '--globals-only', *flags, '--dbname', connection(servers.socket))
    servers.run(servers.new + '/psql', '-Xq', '-v', 'ON_ERROR_STOP=1', '--file', dump, connection(str(scratch)))
    for database in servers.databases():
        servers.run(servers.new + '/pg_dump', '--schema-only', '--format=custom', *flags, connection(servers.socket, database))
        other = connection(str(scratch), 'postgres' if database == 'template1' else 'template1')
        clean = ['--clean'] if database in ('postgres', 'template1') else []
        try:
            servers.run(servers.new + '/pg_restore', '--create', *clean, '--exit-on-error', '--dbname', other, dump)
        except OSError as error:
            raise OSError('the new version rejects the schema of %s: %s' % (database, error)) from None


def await_archive(servers: Servers) -> None:
    """Clients will wait for the upload of the remaining WAL."""
    segment = servers.query(servers.socket, SWITCH_WAL)
    for _ in range(ARCHIVE_SECONDS):
        if not (servers.volume.data / 'pg_wal/archive_status' / (segment + '.ready')).exists():
            return
        time.sleep(1)
    raise OSError('the WAL wasn\'t archived within %d s: repair the backups' % ARCHIVE_SECONDS)


def refuse(reasons: Iterator[str]) -> None:
    message = '; '.join(reasons)
    if message:
        raise OSError(message)


def obstacles(servers: Servers) -> Iterator[str]:
    yield from named(servers, OF_SERVER, 'postgres')
    yield from changed_answers.findings(servers, changed_answers.REFUSED)
    needed = WAL_SEGMENTS * int(servers.control()['Bytes per WAL segment'])
    for database in servers.databases():
        yield from named(servers, OF_DATABASE, database)
        needed += CATALOG_COPIES * int(servers.query(servers.socket, CATALOG_BYTES, database=database))
    if shutil.disk_usage(servers.volume.data).free < needed:
        yield 'the volume needs %d MiB of free space: expand it' % (needed >> 20)
    if (servers.volume.data / 'pg_wal').is_symlink():
        yield 'pg_wal is a link to another volume, which the new data directory wouldn\'t use: use dataImport'


def named(servers: Servers, queries: dict[str, str], database: str) -> Iterator[str]:
    for query, message in queries.items():
        names = servers.query(servers.socket, query, database=database).splitlines()
        if names:
            yield message % ', '.join(names)


def changed_collations(servers: Servers, new_socket: str) -> Iterator[str]:
    """pg_upgrade keeps the indexes, whose order may be wrong for another version of ICU or of the C library."""
    used = {tuple(row) for database in servers.databases() for row in json.loads(servers.query(servers.socket, COLLATIONS, database=database))}
    for provider, locale, version in sorted(used):
        actual = servers.query(new_socket, NEW_VERSION, {'PROVIDER': PROVIDERS[provider], 'LOCALE': locale})
        if actual != version:
            yield ('the %s collation %s has version %s in the data and %s in the new image, which may corrupt indexes: revert the change, '
                   'and use an image with the same library, or dataImport' % (PROVIDERS[provider], locale, version, actual))
