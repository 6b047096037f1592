import { INSTANCE_LABEL } from '../sharing';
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
  describe: (check, { tls, pods, port, podPort, secret }) => {
    const secure = tls ?? pods === undefined;
    check.boolean(`${WHAT}: tls`, secure);
    const instance = pods?._render()?.[0].podSelector?.matchLabels?.[INSTANCE_LABEL];
    check.should(instance === undefined || (port ?? podPort) !== undefined, 'pod-port-unknown',
      `${WHAT} opens port ${secure ? HTTPS_PORT : HTTP_PORT} of the pods of '${instance}', but a NetworkPolicy needs the container's port, such as `
      + '8080: set podPort, or for an app of this library use Connection.shared()');
    return {
      port: secure ? HTTPS_PORT : HTTP_PORT,
      missingTls: secret && !secure ? 'tls: true' : undefined,
      entries: ({ host, port }) => ({ uri: httpUrl(secure, host, port) }),
    };
  },
};
