"""The metrics that Patroni lacks, with the names of postgres_exporter where it has them. No query locks a table of an app."""
from ...metrics.query_metrics import Catalog

CATALOG: Catalog = {
    'pg_settings_max_connections': ('gauge', 'Maximum number of connections.'),
    'pg_settings_reserved_connections': ('gauge', 'Connections that are reserved for the rewind user.'),
    'pg_settings_superuser_reserved_connections': ('gauge', 'Connections that are reserved for superusers.'),
    'pg_settings_autovacuum_freeze_max_age': ('gauge', 'Age in transactions at which autovacuum freezes a table.'),
    'pg_stat_activity_count': ('gauge', 'Connections of clients.'),
    'pg_stat_activity_max_tx_duration': ('gauge', 'Age in seconds of the oldest open or prepared transaction.'),
    'pg_stat_activity_lock_waits': ('gauge', 'Connections that wait for a lock.'),
    'pg_locks_long_waits': ('gauge', 'Sessions that have waited for over five seconds for a row or a table.'),
    'pg_sequence_used_ratio': ('gauge', 'Share of its range that one of the fullest serial or identity columns has used.'),
    'pg_stat_database_xact_commit': ('counter', 'Committed transactions.'),
    'pg_stat_database_xact_rollback': ('counter', 'Transactions that were rolled back.'),
    'pg_stat_database_deadlocks': ('counter', 'Deadlocks.'),
    'pg_stat_database_temp_bytes': ('counter', 'Bytes that queries wrote to temporary files.'),
    'pg_database_wraparound_age_datfrozenxid_seconds': ('gauge', 'Age of the oldest unfrozen transaction ID: a count, despite the name.'),
    'pg_database_wraparound_age_datminmxid_seconds': ('gauge', 'Age of the oldest multixact ID: a count, despite the name.'),
    'pg_replication_slots_active': ('gauge', 'Whether the slot has a consumer.'),
    'pg_replication_slots_pg_wal_lsn_diff': ('gauge', 'Bytes of WAL that the slot retains.'),
    'pg_replication_slot_wal_status': ('gauge', 'Always 1. The label wal_status is lost for an invalidated slot.'),
    'pg_database_size_bytes': ('gauge', 'Size of the database.'),
    'pg_wal_size_bytes': ('gauge', 'Size of the WAL segments.'),
}

# The statements of each query. These read only shared memory and small catalogs.
STATISTICS = {
    'activity': ["""
        select current_setting('max_connections') pg_settings_max_connections,
          current_setting('reserved_connections') pg_settings_reserved_connections,
          current_setting('superuser_reserved_connections') pg_settings_superuser_reserved_connections""", """
        select datname, usename, state, count(*) pg_stat_activity_count,
          greatest(extract(epoch from now() - min(xact_start)), 0) pg_stat_activity_max_tx_duration,
          count(*) filter (where wait_event_type = 'Lock') pg_stat_activity_lock_waits
        from pg_stat_activity where backend_type = 'client backend' group by 1, 2, 3""", """
        select database datname, owner usename, 'prepared' state, extract(epoch from now() - min(prepared)) pg_stat_activity_max_tx_duration
        from pg_prepared_xacts group by 1, 2"""],
    # CREATE INDEX CONCURRENTLY waits for virtual transactions, and leader elections for advisory locks
    'locks': ["""
        select count(*) pg_locks_long_waits from pg_locks
        where not granted and waitstart < now() - interval '5s' and locktype not in ('virtualxid', 'advisory')"""],
    'databases': ["select current_setting('autovacuum_freeze_max_age') pg_settings_autovacuum_freeze_max_age", """
        select datname, xact_commit pg_stat_database_xact_commit, xact_rollback pg_stat_database_xact_rollback,
          deadlocks pg_stat_database_deadlocks, temp_bytes pg_stat_database_temp_bytes,
          age(datfrozenxid) pg_database_wraparound_age_datfrozenxid_seconds, mxid_age(datminmxid) pg_database_wraparound_age_datminmxid_seconds
        from pg_database join pg_stat_database using (datname)"""],
    'slots': ["""
        select slot_name, slot_type, active pg_replication_slots_active,
          case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_lsn() end - restart_lsn
            pg_replication_slots_pg_wal_lsn_diff
        from pg_replication_slots where not temporary""", """
        select slot_name, slot_type, wal_status, 1 pg_replication_slot_wal_status from pg_replication_slots where not temporary"""],
}
# These read the size of every file.
SIZES = {
    'sizes': ['select datname, pg_database_size(oid) pg_database_size_bytes from pg_database where datallowconn',
              'select sum(size) pg_wal_size_bytes from pg_ls_waldir()'],
}

DATABASES = 'select datname from pg_database where datallowconn and not datistemplate and datconnlimit <> -2 and not pg_is_in_recovery()'
# A transaction keeps a lock on each sequence that it reads, and the table of locks is shared with the apps. So each reads a part.
PARTS = 16
SEQUENCES = ["""
    with counters as materialized (
      select seqrelid, least(seqmax, case atttypid when 'int2'::regtype then 32767 when 'int4'::regtype then 2147483647 end) most
      from pg_sequence join pg_class on oid = seqrelid
        join pg_depend on (classid, objid, refclassid) = (pg_class.tableoid, seqrelid, pg_class.tableoid)
        join pg_attribute on (attrelid, attnum) = (refobjid, refobjsubid)
      where deptype in ('a', 'i') and relpersistence <> 't' and seqincrement > 0 and not seqcycle and abs(hashoid(seqrelid) %% %d) = %d)
    select current_database() datname, seqrelid::regclass::text "sequence", pg_sequence_last_value(seqrelid)::float / most pg_sequence_used_ratio
    from counters where most < 2^32 order by 3 desc nulls last limit 1""" % (PARTS, part) for part in range(PARTS)]
