import { HTTPS_PORT, HTTP_PORT, ServiceConnectionProps, ServiceKind, httpUrl } from './service-connection';

/** An HTTP API. */
export interface HttpConnectionProps extends ServiceConnectionProps {
  /**
   * Whether to use HTTPS. The default port is 443 with it, and 80 without it.
   *
   * @default - true, or false with `pods`
   */
  readonly tls?: boolean;
}

const WHAT = 'Connection.http()';

export const HTTP: ServiceKind<HttpConnectionProps> = {
  what: WHAT,
  type: 'http',
  struct: 'HttpConnectionProps',
  describe: (check, { tls, pods }) => {
    const secure = tls ?? pods === undefined;
    check.boolean(`${WHAT}: tls`, secure);
    return { port: secure ? HTTPS_PORT : HTTP_PORT, entries: ({ host, port }) => ({ uri: httpUrl(secure, host, port) }) };
  },
};
