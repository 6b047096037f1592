import type { k8s } from 'cdk8s-plus-28';

/** A host that the settings of a container name, and that may be a Service. */
export interface NamedAddress {
  /** The variable, command or file, for messages. */
  readonly source: string;
  /** The first label of the host. */
  readonly name: string;
  readonly namespace?: string;
  /** Undefined if neither the address nor its scheme has one. */
  readonly port?: number;
}

/** The name of a Service, with or without its namespace and the domain of the cluster. */
const HOST = /(?<name>[a-z][a-z0-9-]*)(?:\.(?<namespace>[a-z0-9-]+)(?:\.svc(?:\.cluster\.local\.?)?)?)?/.source;
export const END = /(?=$|[\s/?#,;'")\]])/.source;
/** Others, such as `s3` and `file`, aren't followed by a host. */
export const SCHEME = /\b(?<scheme>https?|wss?|grpcs?|tcp|postgres(?:ql)?|mysql2?|mariadb|rediss?|valkey|amqps?|mongodb|nats|smtps?)(?:\+\w+)?/.source;
const IN_URL = new RegExp(`${SCHEME}://(?:[^/@\\s]*@)?${HOST}(?::(?<port>\\d+))?${END}`, 'g');
const WITH_PORT = new RegExp(`(?<=^|[\\s=,'"(\\[])${HOST}:(?<port>\\d{2,5})${END}`, 'g');
const ALONE = new RegExp(`^${HOST}(?::(?<port>\\d+))?$`);
export const HOST_VARIABLE = /(?<=[_.]|^PG|DB)(HOST|HOSTNAME|ADDR|ADDRESS|ENDPOINT)$/i;
const DEFAULT_PORTS: { [scheme: string]: number } = { http: 80, ws: 80, https: 443, wss: 443 };

/** Returns the hosts of the URLs in a text. */
export function urlsIn(source: string, text: string): NamedAddress[] {
  return [...text.matchAll(IN_URL)].map((match) => addressOf(source, match));
}

/** Returns each `host:port` outside of a URL. Other things look the same, such as an image with its tag. */
export function hostsWithPortsIn(source: string, text: string): NamedAddress[] {
  return [...text.matchAll(WITH_PORT)].map((match) => addressOf(source, match));
}

/** Returns the hosts of variables such as `DB_HOST`, with the port of `DB_PORT`. */
export function hostVariablesIn(env: k8s.EnvVar[]): NamedAddress[] {
  return env.flatMap(({ name, value = '' }) => {
    const match = HOST_VARIABLE.test(name) ? ALONE.exec(value) : null;
    if (match === null) {
      return [];
    }
    const portVariable = name.replace(HOST_VARIABLE, 'PORT').toUpperCase();
    return addressOf(name, match, env.find((other) => other.name.toUpperCase() === portVariable)?.value);
  });
}

function addressOf(source: string, { groups }: RegExpMatchArray, defaultPort?: string): NamedAddress {
  const { scheme, name, namespace, port = defaultPort } = groups!;
  return { source, name, namespace, port: Number(port) || DEFAULT_PORTS[scheme] };
}
