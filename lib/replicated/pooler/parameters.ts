import { ParameterChecker } from '../../engines';

/** The settings that users can change. @see https://www.pgbouncer.org/config.html */
const TABLE = `
1..999999999: default_pool_size listen_backlog max_client_conn pkt_buf stats_period
0..999999999: max_db_client_connections max_db_connections max_packet_size max_prepared_statements max_user_client_connections
  max_user_connections min_pool_size query_wait_notify reserve_pool_size sbuf_loopcnt tcp_keepcnt tcp_keepidle tcp_keepintvl
  tcp_socket_buffer tcp_user_timeout verbose
0|1: application_name_add_host log_connections log_disconnections log_pooler_errors log_stats server_fast_close
  server_reset_query_always server_round_robin tcp_defer_accept tcp_keepalive
<seconds>: cancel_wait_timeout client_idle_timeout client_login_timeout dns_max_ttl dns_nxdomain_ttl idle_transaction_timeout
  pool_idle_timeout query_timeout query_wait_timeout reserve_pool_timeout server_check_delay server_connect_timeout server_idle_timeout
  server_lifetime server_login_retry transaction_timeout
<string>: client_tls13_ciphers client_tls_ciphers client_tls_dheparams client_tls_ecdhcurve client_tls_protocols ignore_startup_parameters
  server_check_query server_reset_query server_tls13_ciphers server_tls_ciphers server_tls_protocols track_extra_parameters
`;

const PGBOUNCER = {
  product: 'PgBouncer',
  prop: 'pooler.parameters',
  formats: { seconds: { rule: 'a number of seconds, without a unit', example: '30', pattern: /^\d{1,9}(\.\d+)?$/ } },
};

export const POOLER_PARAMETERS = new ParameterChecker({
  ...PGBOUNCER,
  table: TABLE,
  reserved: [
    ['has a prop', 'pool_mode', 'use pooler.poolMode'],
    ['follows from tls of the engine', '*_tls_sslmode *_tls_*_file'],
    ['is reserved for the library', 'auth_* unix_socket_* syslog* listen_addr listen_port admin_users stats_users logfile pidfile user'],
  ],
});

/** CloudNativePG allows some more settings. */
export const OPERATOR_POOLER_PARAMETERS = new ParameterChecker({
  ...PGBOUNCER,
  table: `${TABLE}<string>: auth_type server_tls_sslmode\n<seconds>: autodb_idle_timeout\n0|1: disable_pqexec`,
  reserved: [['belongs to CloudNativePG', 'pool_mode', 'use pooler.poolMode'], ['follows from tls of the engine', 'client_tls_sslmode']],
});
