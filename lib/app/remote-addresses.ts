import type { k8s } from 'cdk8s-plus-28';
import { SERVER_SCHEME, addressesInSetting } from '../analysis/objects';

/** A host name with a domain, or an IP address, that a pod probably connects to. */
export interface RemoteAddress {
  /** The variable or the container, for messages. */
  readonly source: string;
  readonly host: string;
  readonly port?: number;
}

const REMOTE = /^[a-z0-9-]+(\.[a-z0-9-]+)+\.?$|^\[/i;
const WITH_HOST = new RegExp(`${SERVER_SCHEME.source}|(ldaps?|imaps?|sqlserver|clickhouse|mqtts?)$`, 'i');
/** Variables with the app's own address, or with one for browsers. */
const NOT_CALLED = [
  /PUBLIC(?!ATION)|EXTERNAL|CANONICAL|FRONTEND|ORIGIN|CORS|CSP|ALLOWED|TRUSTED|REDIRECT|CALLBACK|AUDIENCE|CDN|ASSET/i,
  /RAILS_HOSTS|LISTEN|BIND|ADVERTISE|NO_PROXY|VIRTUAL|(^|_)(SITE|HOME|ROOT|DOCS|HELP|LOGO)(_|URL|$)/i,
  /^((APP|NEXTAUTH|SERVER)_)?(BASE_?)?(URL|HOST|HOSTNAME)$/i,
];
/** No browser connects to these, whatever else the name of the variable has. */
const BACKEND_VARIABLE = /(^|_)(DB|DATABASE|POSTGRES(QL)?|MYSQL|REDIS|SMTP|LDAP)_(HOST|URL|URI)$/i;
const BACKEND_URL = /^(jdbc:|(postgres|mysql|mariadb|redis|valkey|amqp|mongodb)[\w+]*:\/\/)/;
const LOCAL = /^(127\.|(0\.0\.0\.0|::1?)$)|\.localhost$/;

/** Returns the addresses in URLs, in connection strings, and in variables such as `DB_HOST` or `KAFKA_BROKERS`. */
export function remoteAddressesIn(env: k8s.EnvVar[]): RemoteAddress[] {
  return env.filter(mayBeCalled).flatMap(({ name, value = '' }) => addressesInSetting(value, name, env)
    // a port shows that an unknown scheme is followed by a host
    .filter(({ form, scheme, isImplied }) => form === 'url' ? !isImplied || WITH_HOST.test(scheme) : form !== 'pair')
    .filter(({ host }) => REMOTE.test(host))
    .map(({ host, port }) => ({ source: name, host: host.toLowerCase().replace(/[[\]]|\.$/g, ''), port })))
    .filter(({ host }) => !LOCAL.test(host));
}

function mayBeCalled({ name, value = '' }: k8s.EnvVar): boolean {
  return BACKEND_VARIABLE.test(name) || BACKEND_URL.test(value) || !NOT_CALLED.some((pattern) => pattern.test(name));
}
