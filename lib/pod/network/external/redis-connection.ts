import type { FileSource } from '../../config';
import { ServiceConnectionProps, ServiceKind, urlHost } from './service-connection';

/** A Redis or Valkey server that this library doesn't manage. */
export interface RedisConnectionProps extends ServiceConnectionProps {
  /**
   * The number of the database: the entry `database`.
   *
   * @default - no entry: clients use database 0
   */
  readonly database?: number;

  /**
   * Whether to use TLS: the entry `tls`. A public host without it is a warning.
   *
   * @default false
   */
  readonly tls?: boolean;

  /**
   * The CA certificates that verify the server: the entry `ca.crt`.
   *
   * @default - none
   */
  readonly ca?: FileSource;
}

const WHAT = 'Connection.redis()';
const PORT = 6379;

/** With a Secret, `uri` is one of its keys, or one of the `derivedEntries`. */
export const REDIS: ServiceKind<RedisConnectionProps> = {
  what: WHAT,
  type: 'redis',
  struct: 'RedisConnectionProps',
  describe: (check, { database, tls = false, ca, secret }) => {
    if (database !== undefined) {
      check.integer(`${WHAT}: database`, database, 0);
    }
    check.boolean(`${WHAT}: tls`, tls);
    check.that(ca === undefined || tls, `${WHAT}: ca is for TLS, and tls isn't true: set it, or leave ca out`);
    const number = database === undefined ? undefined : String(database);
    return {
      port: PORT, ca,
      missingTls: tls ? undefined : 'tls: true',
      entries: ({ host, port }) => ({
        database: number,
        tls: String(tls),
        uri: secret === undefined ? `${tls ? 'rediss' : 'redis'}://${urlHost(host)}:${port}${number === undefined ? '' : `/${number}`}` : undefined,
      }),
    };
  },
};
