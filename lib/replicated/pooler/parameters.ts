import { Check, closest, quote } from '../../core';
import type { Parameters } from '../../engines';

/** The settings that users can change, by the form of their values. @see https://www.pgbouncer.org/config.html */
const FORMS = [
  { pattern: /^[1-9]\d{0,8}$/, rule: 'a whole number from 1', names: 'default_pool_size listen_backlog max_client_conn pkt_buf stats_period' },
  {
    pattern: /^(0|[1-9]\d{0,8})$/,
    rule: 'a whole number',
    names: `max_db_client_connections max_db_connections max_packet_size max_prepared_statements max_user_client_connections
      max_user_connections min_pool_size query_wait_notify reserve_pool_size sbuf_loopcnt tcp_keepcnt tcp_keepidle tcp_keepintvl
      tcp_socket_buffer tcp_user_timeout verbose`,
  },
  {
    pattern: /^[01]$/,
    rule: '0 or 1',
    names: `application_name_add_host log_connections log_disconnections log_pooler_errors log_stats server_fast_close
      server_reset_query_always server_round_robin tcp_defer_accept tcp_keepalive`,
  },
  {
    pattern: /^\d{1,9}(\.\d+)?$/,
    rule: 'a number of seconds, without a unit',
    names: `cancel_wait_timeout client_idle_timeout client_login_timeout dns_max_ttl dns_nxdomain_ttl idle_transaction_timeout
      pool_idle_timeout query_timeout query_wait_timeout reserve_pool_timeout server_check_delay server_connect_timeout server_idle_timeout
      server_lifetime server_login_retry transaction_timeout`,
  },
  {
    pattern: /./,
    rule: 'a string',
    names: `client_tls13_ciphers client_tls_ciphers client_tls_dheparams client_tls_ecdhcurve client_tls_protocols ignore_startup_parameters
      server_check_query server_reset_query server_tls13_ciphers server_tls_ciphers server_tls_protocols track_extra_parameters`,
  },
].map((form) => ({ ...form, names: form.names.split(/\s+/) }));

const RESERVED: [RegExp, string][] = [
  [/^pool_mode$/, 'has a prop: use pooler.poolMode'],
  [/_tls_(sslmode|\w+_file)$/, 'follows from tls of the engine: leave it out'],
  [/^(auth_|unix_socket_|syslog|listen_(addr|port)$|(admin|stats)_users$|(log|pid)file$|user$)/, 'is reserved for the library: leave it out'],
];

/** Refuses the settings with which PgBouncer wouldn't start, or that the library sets. */
export function checkPoolerParameters(check: Check, parameters: Parameters): void {
  check.each(Object.entries(parameters), ([name, value]) => {
    const prop = `pooler.parameters: ${name}`;
    const [reserved, form] = [RESERVED.find(([pattern]) => pattern.test(name)), FORMS.find(({ names }) => names.includes(name))];
    check.that(reserved === undefined, () => `${prop} ${reserved![1]}`);
    check.that(form !== undefined, () => {
      const meant = closest(FORMS.flatMap(({ names }) => names), name);
      return `${prop} isn't a supported setting of PgBouncer: ${meant === undefined ? 'leave it out' : `use ${meant}`}`;
    });
    check.that(form!.pattern.test(value), `${prop} must be ${form!.rule}, got ${quote(value)}`);
  });
}
