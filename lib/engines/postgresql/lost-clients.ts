import type { Parameters } from '..';

/**
 * Ends the session of a lost client after 25 s of silence, instead of the kernel's two hours, and so frees its locks.
 * The kernel of a living client answers the probes, however long a query or a pause takes.
 *
 * @see https://www.postgresql.org/docs/current/runtime-config-connection.html#RUNTIME-CONFIG-TCP-SETTINGS
 */
export const LOST_CLIENT_PARAMETERS: Parameters = {
  tcp_keepalives_idle: '10',
  tcp_keepalives_interval: '5',
  tcp_keepalives_count: '3',
  // a running statement would notice the end of its connection only when it replies
  client_connection_check_interval: '10s',
};
