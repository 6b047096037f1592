import { AUTHORITY_FOLDER, GENERATED_FOLDER, Parameters, ServerTls } from '../../engines';
import { LOOKUP_CONNECTIONS } from './pools';
import { POOLER_ROLE, RECONNECT, ResolvedPooler } from './resolve-pooler';
import { sessionReset } from './session-reset';

/** The Service of the primary. The pooler listens on the same port. */
export interface PooledServer {
  readonly host: string;
  readonly port: number;
}

const DEFAULTS: Parameters = {
  ...RECONNECT,
  // until its next attempt, a pool whose first login has failed disconnects clients
  server_login_retry: '0.05',
  // idle connections are tested before their use: then a client waits for a new primary, instead of querying a lost one
  server_check_delay: '0.1',
  // with TLS, these clients fit into the default memory
  max_client_conn: '2500',
  // all clients of another pod may connect at once
  listen_backlog: '4096',
  max_prepared_statements: '200',
  // the JDBC driver sends it
  ignore_startup_parameters: 'extra_float_digits',
  // a lost client frees its server connection after 25 s of silence, or else by lost_clients.sh
  tcp_keepidle: '10', tcp_keepintvl: '5', tcp_keepcnt: '3',
  log_connections: '0', log_disconnections: '0',
};

const REQUIRED_TLS: Parameters = {
  client_tls_sslmode: 'require', client_tls_cert_file: ServerTls.CERTIFICATE, client_tls_key_file: ServerTls.KEY,
  server_tls_sslmode: 'verify-full',
};
const OFFERED_TLS: Parameters = {
  client_tls_sslmode: 'prefer', client_tls_cert_file: `${GENERATED_FOLDER}/tls.crt`, client_tls_key_file: `${GENERATED_FOLDER}/tls.key`,
};
/** start.sh writes `server_tls_sslmode` there: members get the default certificate by a rolling update. */
const VERIFICATION = '%include /dev/shm/verification.ini\n';

/** The Service can lead to a demoted primary for a moment, and a pool would keep that read-only connection for an hour. */
const LEAVE_STANDBY = 'select pg_catalog.pg_terminate_backend(pg_catalog.pg_backend_pid()) where pg_catalog.pg_is_in_recovery()';

/** Returns pgbouncer.ini. @see https://www.pgbouncer.org/config.html */
export function pgbouncerIni({ poolMode, parameters, pools, tls }: ResolvedPooler, { host, port }: PooledServer): string {
  const database = (limit: number): string => `host=${host} port=${port} max_db_connections=${limit}`;
  return [
    section('databases', [
      ...pools.databases.map(([name, limit]) => [name, `${database(limit)} connect_query='${LEAVE_STANDBY}'`]),
      ['postgres', `${database(LOOKUP_CONNECTIONS)} pool_size=${LOOKUP_CONNECTIONS} pool_mode=transaction`],
    ]),
    section('users', pools.users.map(([name, limit]) => [name, `max_user_connections=${limit}`])),
    section('pgbouncer', Object.entries({
      listen_addr: '*',
      listen_port: String(port),
      unix_socket_dir: '/tmp',
      pool_mode: poolMode,
      default_pool_size: String(pools.size),
      auth_type: 'scram-sha-256',
      // written by start.sh
      auth_file: '/dev/shm/users',
      auth_user: POOLER_ROLE,
      auth_dbname: 'postgres',
      auth_query: `select * from ${POOLER_ROLE}.verifier($1)`,
      ...tls ? REQUIRED_TLS : OFFERED_TLS,
      server_tls_ca_file: `${AUTHORITY_FOLDER}/ca.crt`,
      ...DEFAULTS,
      ...sessionReset(poolMode, parameters),
      ...parameters,
    })),
    ...tls ? [] : [VERIFICATION],
  ].join('\n');
}

function section(name: string, entries: string[][]): string {
  return [`[${name}]`, ...entries.map((entry) => entry.join(' = ')), ''].join('\n');
}
