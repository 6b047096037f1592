import type { Parameters } from '../../engines';
import { PoolMode } from './props';

/** What `DISCARD ALL` does, which can't be one of several statements. @see https://www.postgresql.org/docs/current/sql-discard.html */
const DISCARD_ALL = 'close all; reset all; deallocate all; unlisten *; select pg_catalog.pg_advisory_unlock_all(); '
  + 'discard plans; discard temp; discard sequences';
/** From this `server_version_num` on, the server reports changes of `search_path`. */
const REPORTS_SEARCH_PATH = 180000;

/**
 * Returns the `server_reset_query`. PgBouncer 1.26 sets a tracked parameter for a client only if the server connection
 * had another value, and doesn't notice its reset unless the server reports it. The next client would silently get the
 * default, so a connection with such a parameter ends with its session.
 */
export function sessionReset(poolMode: PoolMode, { track_extra_parameters: tracked = '' }: Parameters): Parameters {
  const unreported = [
    `name = 'search_path' and pg_catalog.current_setting('server_version_num')::int < ${REPORTS_SEARCH_PATH}`,
    ...(tracked.toLowerCase().match(/[\w.]+/g) ?? []).map((name) => `name = '${name}'`),
  ];
  const end = 'select pg_catalog.pg_terminate_backend(pg_catalog.pg_backend_pid()) from pg_catalog.pg_settings '
    + `where source = 'session' and (${unreported.join(' or ')})`;
  return poolMode === PoolMode.SESSION ? { server_reset_query: `set session authorization default; ${end}; ${DISCARD_ALL}` } : {};
}
