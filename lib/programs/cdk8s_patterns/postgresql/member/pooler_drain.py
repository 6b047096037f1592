"""Before a switchover, pauses the poolers and lets their transactions finish, so that their clients get no error.

A pooler pauses when its heartbeat query ends (follow.sh), and then closes each server connection after its transaction.
"""
from ...common import logger
from ..psql import Sql

# All clients of the poolers wait meanwhile. Also shorter than Patroni's loop, before whose next run the server has to stop.
DRAIN_SECONDS = 1
# A cancellation between two heartbeats has no effect, so it is repeated. Poolers in session mode never close their connections.
DRAIN = """
    do $$
    declare
      poolers inet[] := array(select client_addr from pg_stat_activity where usename = '_pooler' and application_name = 'transaction pooler');
    begin
      while clock_timestamp() < now() + interval '%d s' loop
        perform pg_cancel_backend(pid) from pg_stat_activity
          where usename = '_pooler' and client_addr = any (poolers) and strpos(query, '''alive''') > 0;
        exit when not found and not exists (select from pg_stat_activity where usename <> '_pooler' and client_addr = any (poolers));
        perform pg_sleep(0.02), pg_stat_clear_snapshot();
      end loop;
    end $$
""" % DRAIN_SECONDS


def drain(sql: Sql) -> None:
    try:
        sql(DRAIN)
    except OSError as error:
        logger.warning('can\'t pause the poolers: %s' % error)
