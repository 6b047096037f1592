import type { FileSource } from '../../config';
import { ServiceConnectionProps, ServiceKind, checkDatabase } from './service-connection';

/** How a client of MySQL uses TLS. @see https://dev.mysql.com/doc/refman/8.4/en/connection-options.html#option_general_ssl-mode */
export enum MysqlSslMode {
  /** No TLS. */
  DISABLED = 'DISABLED',
  /** TLS if the server supports it. */
  PREFERRED = 'PREFERRED',
  /** TLS without verification of the certificate. */
  REQUIRED = 'REQUIRED',
  /** TLS, with a certificate that the CA has signed. */
  VERIFY_CA = 'VERIFY_CA',
  /** Like `VERIFY_CA`, and the certificate must match the host name. */
  VERIFY_IDENTITY = 'VERIFY_IDENTITY',
}

/** A MySQL or MariaDB server that this library doesn't manage. */
export interface MysqlConnectionProps extends ServiceConnectionProps {
  /**
   * The database: the entry `database`.
   *
   * @default - none, unless the Secret has this entry
   */
  readonly database?: string;

  /**
   * How clients use TLS: the entry `ssl-mode`.
   *
   * @default - none: it is up to the client, which is a warning for a public host
   */
  readonly sslMode?: MysqlSslMode;

  /**
   * The CA certificates that verify the server: the entry `ca.crt`.
   *
   * @default - none
   */
  readonly ca?: FileSource;
}

const WHAT = 'Connection.mysql()';
const PORT = 3306;
const VERIFYING: unknown[] = [MysqlSslMode.VERIFY_CA, MysqlSslMode.VERIFY_IDENTITY];
const ENCRYPTING = [MysqlSslMode.REQUIRED, ...VERIFYING];

export const MYSQL: ServiceKind<MysqlConnectionProps> = {
  what: WHAT,
  type: 'mysql',
  struct: 'MysqlConnectionProps',
  describe: (check, { database, sslMode, ca, entries }) => {
    checkDatabase(check, WHAT, database);
    check.oneOf(`${WHAT}: sslMode`, sslMode, Object.values(MysqlSslMode));
    check.that(!VERIFYING.includes(sslMode) || ca !== undefined, `${WHAT}: sslMode is ${sslMode}, which requires a CA certificate: set ca`);
    const missingTls = ENCRYPTING.includes(sslMode ?? entries?.['ssl-mode'])
      ? undefined : 'sslMode: MysqlSslMode.VERIFY_IDENTITY with ca';
    return { port: PORT, ca, missingTls, entries: () => ({ database, 'ssl-mode': sslMode }) };
  },
};
