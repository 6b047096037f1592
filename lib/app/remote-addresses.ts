import type { k8s } from 'cdk8s-plus-28';
import { END, HOST_VARIABLE, SCHEME } from './named-addresses';

/** A host name with a domain, or an IPv4 address, that a pod probably connects to. */
export interface RemoteAddress {
  /** The variable or the container, for messages. */
  readonly source: string;
  readonly host: string;
  readonly port?: number;
}

const HOST = /(?<host>[a-z0-9-]+(?:\.[a-z0-9-]+)+)\.?(?::(?<port>\d+))?/.source;
const IN_URL = new RegExp(`${SCHEME}://(?:[^/@\\s]*@)?${HOST}${END}`, 'gi');
const ALONE = new RegExp(`^${HOST}$`, 'i');
const SERVERS_VARIABLE = /(SERVERS?|BROKERS?|HOSTS|NODES)$/i;
const PORTS: [scheme: RegExp, port: number][] = [
  [/^(http|ws)$/, 80], [/^(https|wss|grpcs)$/, 443], [/^postgres/, 5432], [/^(mysql|mariadb)/, 3306],
  [/^(redis|valkey)/, 6379], [/^amqp$/, 5672], [/^amqps$/, 5671], [/^mongodb/, 27017], [/^nats/, 4222],
];
/** Variables with the app's own address, or with one for browsers. */
const NOT_CALLED = [
  /PUBLIC|EXTERNAL|CANONICAL|FRONTEND|ORIGIN|CORS|CSP|ALLOWED|TRUSTED|REDIRECT|CALLBACK|AUDIENCE|CDN|ASSET/i,
  /LISTEN|BIND|ADVERTISE|NO_PROXY|VIRTUAL|(^|_)(SITE|HOME|ROOT|DOCS|HELP|LOGO)(_|URL|$)/i,
  /^((APP|NEXTAUTH|SERVER)_)?(BASE_?)?(URL|HOST|HOSTNAME)$/i,
];
const LOCAL = /^(127\.|0\.0\.0\.0$)|\.localhost$/;

/** Returns the addresses in URLs, and in variables such as `DB_HOST` or `KAFKA_BROKERS`. */
export function remoteAddressesIn(env: k8s.EnvVar[]): RemoteAddress[] {
  return env.filter(({ name }) => !NOT_CALLED.some((pattern) => pattern.test(name))).flatMap(({ name, value = '' }) => {
    const suffix = [HOST_VARIABLE, SERVERS_VARIABLE].find((pattern) => pattern.test(name));
    const alone = suffix ? value.split(',').map((part) => ALONE.exec(part.trim())) : [];
    const portVariable = suffix && name.replace(suffix, 'PORT').toUpperCase();
    const otherPort = env.find((other) => other.name.toUpperCase() === portVariable)?.value;
    return [...value.matchAll(IN_URL), ...alone].filter((match) => match !== null).map((match) => match!.groups!)
      .map(({ scheme = '', host, port = otherPort }) => ({
        source: name,
        host: host.toLowerCase(),
        port: Number(port) || PORTS.find(([pattern]) => pattern.test(scheme.toLowerCase()))?.[1],
      }));
  }).filter(({ host }) => !LOCAL.test(host));
}
