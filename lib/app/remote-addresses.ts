import type { k8s } from 'cdk8s-plus-28';
import { END, HOST_VARIABLE, SCHEME } from './named-addresses';

/** A host name with a domain, or an IP address, that a pod probably connects to. */
export interface RemoteAddress {
  /** The variable or the container, for messages. */
  readonly source: string;
  readonly host: string;
  readonly port?: number;
}

const HOST = /(?<host>[a-z0-9-]+(?:\.[a-z0-9-]+)+|\[[0-9a-f:]+\])\.?(?::(?<port>\d+))?/.source;
const AFTER_SCHEME = `://(?:[^/@\\s]*@)?${HOST}${END}`;
const IN_URL = new RegExp(`(?<scheme>\\b[a-z][a-z0-9+]*)${AFTER_SCHEME}`, 'gi');
const WITH_HOST = new RegExp(`(${SCHEME}|ldaps?|imaps?|sqlserver|clickhouse|mqtts?)$`, 'i');
/** The connection strings of libpq, ADO.NET and Go's MySQL driver. */
const IN_DSN = new RegExp(`(?:(?:^|[\\s;])(?:host|server)=(?:tcp:)?|\\btcp\\()${HOST}${END}`, 'gi');
const PORT_IN_DSN = /(?:^|[\s;])port=(\d+)/i;
const SERVICE_WITH_PORT = /\.svc(\.[a-z.]+)?:\d+$/;
const ALONE = new RegExp(`^${HOST}$`, 'i');
const SERVERS_VARIABLE = /(SERVERS?|BROKERS?|HOSTS|NODES)$/i;
const PORTS: [scheme: RegExp, port: number][] = [
  [/^(http|ws)$/, 80], [/^(https|wss|grpcs)$/, 443], [/^postgres/, 5432], [/^(mysql|mariadb)/, 3306],
  [/^(redis|valkey)/, 6379], [/^amqp$/, 5672], [/^amqps$/, 5671], [/^mongodb/, 27017], [/^nats/, 4222],
];
/** Variables with the app's own address, or with one for browsers. */
const NOT_CALLED = [
  /PUBLIC(?!ATION)|EXTERNAL|CANONICAL|FRONTEND|ORIGIN|CORS|CSP|ALLOWED|TRUSTED|REDIRECT|CALLBACK|AUDIENCE|CDN|ASSET/i,
  /LISTEN|BIND|ADVERTISE|NO_PROXY|VIRTUAL|(^|_)(SITE|HOME|ROOT|DOCS|HELP|LOGO)(_|URL|$)/i,
  /^((APP|NEXTAUTH|SERVER)_)?(BASE_?)?(URL|HOST|HOSTNAME)$/i,
];
/** No browser connects to these, whatever else the name of the variable has. */
const BACKEND_VARIABLE = /(^|_)(DB|DATABASE|POSTGRES(QL)?|MYSQL|REDIS|SMTP|LDAP)_(HOST|URL|URI)$/i;
const BACKEND_URL = /^(jdbc:|(postgres|mysql|mariadb|redis|valkey|amqp|mongodb)[\w+]*:\/\/)/;
const LOCAL = /^(127\.|(0\.0\.0\.0|::1?)$)|\.localhost$/;

/** Returns the addresses in URLs, in connection strings, and in variables such as `DB_HOST` or `KAFKA_BROKERS`. */
export function remoteAddressesIn(env: k8s.EnvVar[]): RemoteAddress[] {
  return env.filter(mayBeCalled).flatMap(({ name, value = '' }) => {
    const suffix = [HOST_VARIABLE, SERVERS_VARIABLE].find((pattern) => pattern.test(name));
    const alone = suffix || SERVICE_WITH_PORT.test(value) ? value.split(',').map((one) => ALONE.exec(one.trim())) : [];
    const portVariable = suffix && name.replace(suffix, 'PORT').toUpperCase();
    const otherPort = PORT_IN_DSN.exec(value)?.[1] ?? env.find((one) => one.name.toUpperCase() === portVariable)?.value;
    // a port shows that an unknown scheme is followed by a host
    const urls = [...value.matchAll(IN_URL)].filter(({ groups }) => groups!.port || WITH_HOST.test(groups!.scheme));
    return [...urls, ...value.matchAll(IN_DSN), ...alone].flatMap((match) => match === null ? [] : [match.groups!])
      .map(({ scheme = '', host, port = otherPort }) => ({
        source: name,
        host: host.toLowerCase().replace(/[[\]]/g, ''),
        port: Number(port) || PORTS.find(([pattern]) => pattern.test(scheme.toLowerCase()))?.[1],
      }));
  }).filter(({ host }) => !LOCAL.test(host));
}

function mayBeCalled({ name, value = '' }: k8s.EnvVar): boolean {
  return BACKEND_VARIABLE.test(name) || BACKEND_URL.test(value) || !NOT_CALLED.some((pattern) => pattern.test(name));
}
