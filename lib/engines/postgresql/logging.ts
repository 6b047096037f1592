import type { Parameters } from '..';

/** @see https://www.postgresql.org/docs/current/runtime-config-logging.html */
const OF_SERVER: Parameters = {
  log_lock_waits: 'on',
  log_min_duration_statement: '2s',
  log_parameter_max_length: '0',
};

/** Without them, these libraries record the password of `CREATE ROLE`, or bound values. */
const OF_LIBRARIES: { readonly [library: string]: Parameters } = {
  auto_explain: { 'auto_explain.log_parameter_max_length': '0' },
  pg_stat_monitor: { 'pg_stat_monitor.pgsm_normalized_query': 'on', 'pg_stat_monitor.pgsm_track_utility': 'off' },
  pg_stat_statements: { 'pg_stat_statements.track_utility': 'off' },
};

/**
 * Returns the defaults that log lock waits and slow statements, and keep passwords and bound values out of the log and
 * the statistics. A library gets its defaults only if `declared` loads or configures it, because CloudNativePG loads
 * each library that has a parameter.
 */
export function loggingParameters(declared: Parameters): Parameters {
  const used = Object.entries(declared)
    .flatMap(([name, value]) => name.endsWith('_preload_libraries') ? value.match(/\w+/g) ?? [] : name.split('.')[0]);
  const ofLibraries = Object.entries(OF_LIBRARIES).filter(([library]) => used.includes(library));
  return Object.assign({}, OF_SERVER, ...ofLibraries.map(([, parameters]) => parameters));
}
