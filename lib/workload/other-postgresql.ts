// Whether a pod may connect to a PostgreSQL that has no CA of this library.
import type { NetworkPolicy, ResolvedTarget } from '../pod/network';

/** PostgreSQL's own port, those of further servers up to Redshift's, PgBouncer's, and that of Supabase's pooler. */
const isCustomary = (port: number): boolean => (port >= 5432 && port <= 5439) || port === 6432 || port === 6543;
/** Hosts such as Aiven, DigitalOcean and Railway assign a port from here on. */
const FIRST_ASSIGNED = 10_000;
const mayBePostgresql = (port: number): boolean => isCustomary(port) || port >= FIRST_ASSIGNED;

/** A connection with a binding has a type. Without one, only its ports are known. */
export function isOtherPostgresql({ facts, ports }: ResolvedTarget): boolean {
  const matches = facts === undefined ? mayBePostgresql : isCustomary;
  return facts?.authority === undefined
    && (facts?.entries.type === 'postgresql' || ports.some(({ port }) => matches(port as number)));
}

/** Looks at the rules of `allowTo`, whose server is usually named only in a Secret. */
export function allowsOtherPostgresql({ _declared }: NetworkPolicy): boolean {
  return _declared.some(({ direction, ports }) => direction === 'to' && ports.some(mayBePostgresql));
}
