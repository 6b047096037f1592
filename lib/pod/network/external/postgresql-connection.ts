import type { FileSource } from '../../config';
import { ServiceConnectionProps, ServiceKind, checkDatabase } from './service-connection';

/** How a client of PostgreSQL uses TLS. @see https://www.postgresql.org/docs/current/libpq-ssl.html */
export enum PostgresSslMode {
  /** No TLS. */
  DISABLE = 'disable',
  /** TLS if the server supports it. */
  PREFER = 'prefer',
  /** TLS without verification of the certificate. */
  REQUIRE = 'require',
  /** TLS, with a certificate that the CA has signed. */
  VERIFY_CA = 'verify-ca',
  /** Like `VERIFY_CA`, and the certificate must match the host name. */
  VERIFY_FULL = 'verify-full',
}

/** A PostgreSQL server that this library doesn't manage. */
export interface PostgresqlConnectionProps extends ServiceConnectionProps {
  /**
   * The database: the entry `database`.
   *
   * @default - none, unless the Secret has this entry
   */
  readonly database?: string;

  /**
   * How clients use TLS: the entry `sslmode`.
   *
   * @default - none: it is up to the client, which is a warning for a public host
   */
  readonly sslMode?: PostgresSslMode;

  /**
   * The CA certificates that verify the server: the entry `ca.crt`.
   *
   * @default - none
   */
  readonly ca?: FileSource;
}

const WHAT = 'Connection.postgresql()';
const PORT = 5432;
const VERIFYING: unknown[] = [PostgresSslMode.VERIFY_CA, PostgresSslMode.VERIFY_FULL];
const ENCRYPTING = [PostgresSslMode.REQUIRE, ...VERIFYING];
/** With the value `system`, libpq uses the trust store of the operating system. */
const SYSTEM_ROOTS = 'sslrootcert';

export const POSTGRESQL: ServiceKind<PostgresqlConnectionProps> = {
  what: WHAT,
  type: 'postgresql',
  struct: 'PostgresqlConnectionProps',
  describe: (check, { database, sslMode, ca, entries }) => {
    checkDatabase(check, WHAT, database);
    check.oneOf(`${WHAT}: sslMode`, sslMode, Object.values(PostgresSslMode));
    check.that(!VERIFYING.includes(sslMode) || ca !== undefined || (entries as any)?.[SYSTEM_ROOTS] !== undefined,
      `${WHAT}: sslMode is ${sslMode}, which requires a CA certificate: set ca, or entries: { ${SYSTEM_ROOTS}: 'system' } for the client's trust store`);
    const missingTls = ENCRYPTING.includes(sslMode ?? entries?.sslmode)
      ? undefined : 'sslMode: PostgresSslMode.VERIFY_FULL with ca';
    return { port: PORT, ca, missingTls, entries: () => ({ database, sslmode: sslMode }) };
  },
};
