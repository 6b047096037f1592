"""The query of the primary in each loop. cluster_state.py has the types of its fields."""
from . import settings
from .retained_wal import RETAINED

# The consumer of a failover slot is no receiver if it is kept behind the standbys: it never has the only copy of a write.
PRIMARY_STATE = """
    select json_build_object(
      'slots', (select coalesce(json_agg(slot_name), '[]') from pg_replication_slots where slot_type = 'physical'),
      'streaming', (select coalesce(json_agg(application_name), '[]') from pg_stat_replication where flush_lsn is not null
        and not exists (select from pg_replication_slots s where active_pid = pid and to_json(s) ->> 'failover' = 'true'
          and current_setting('synchronized_standby_slots', true) <> '')),
      'databases', (select coalesce(json_agg(datname), '[]') from pg_database),
      'verifiers', (select json_object_agg(rolname, rolpassword) from pg_authid where rolpassword is not null),
      'replay_age', extract(epoch from now() - coalesce(pg_last_xact_replay_timestamp(), pg_postmaster_start_time())),
      'archive', (select json_build_object('at', extract(epoch from coalesce(min(modification), now())),
          'error', case when count(*) > 0 then nullif(pg_read_file('/tmp/archive-error', 0, 600, true), '') end)
        from pg_ls_archive_statusdir() where name ~ 'ready$' having current_setting('archive_mode') <> 'off'),
      'wal_level', current_setting('wal_level'), 'initdb', (%s), 'overridden', %s,
      'major', current_setting('server_version_num')::int / 10000, 'retained', (%s))""" % (settings.INITDB, settings.OVERRIDDEN, RETAINED)
