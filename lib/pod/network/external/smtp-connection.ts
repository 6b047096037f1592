import { ServiceConnectionProps, ServiceKind, urlHost } from './service-connection';

/** How a client that sends mail uses TLS. */
export enum SmtpSecurity {
  /** No TLS, on port 25: for a relay in the cluster. */
  NONE = 'none',
  /** STARTTLS, on port 587. */
  STARTTLS = 'starttls',
  /** Implicit TLS, on port 465. */
  TLS = 'tls',
}

/** An SMTP server. */
export interface SmtpConnectionProps extends ServiceConnectionProps {
  /**
   * How clients use TLS: the entry `security`.
   *
   * @default SmtpSecurity.STARTTLS
   */
  readonly security?: SmtpSecurity;
}

const WHAT = 'Connection.smtp()';
const PORTS: { [security: string]: number } = { [SmtpSecurity.NONE]: 25, [SmtpSecurity.STARTTLS]: 587, [SmtpSecurity.TLS]: 465 };

/** `uri` is derived only without a Secret: a URI with a password must be a key of the Secret. */
export const SMTP: ServiceKind<SmtpConnectionProps> = {
  what: WHAT,
  type: 'smtp',
  struct: 'SmtpConnectionProps',
  describe: (check, { security = SmtpSecurity.STARTTLS, secret }) => {
    check.oneOf(`${WHAT}: security`, security, Object.values(SmtpSecurity));
    return {
      port: PORTS[security],
      missingTls: secret && security === SmtpSecurity.NONE ? 'security: SmtpSecurity.STARTTLS' : undefined,
      entries: ({ host, port }) => ({
        security, uri: secret === undefined ? `${security === SmtpSecurity.TLS ? 'smtps' : 'smtp'}://${urlHost(host)}:${port}` : undefined,
      }),
    };
  },
};
