/** A server that a setting of a container may name. Each caller decides which forms it trusts. */
export interface SettingAddress {
  /**
   * A URL, a connection string, the value of a variable such as `DB_HOST`, an item of one such as `KAFKA_BROKERS`, or
   * any other `host:port`, which may also be an image with its tag.
   */
  readonly form: 'url' | 'dsn' | 'host' | 'item' | 'pair';
  readonly scheme: string;
  readonly host: string;
  readonly port?: number;
  /** Whether the port is from the scheme or from another setting, such as `DB_PORT`. */
  readonly isImplied: boolean;
}

interface Variable {
  readonly name: string;
  readonly value?: string;
}

const HOST = /(?<host>[\w-]+(?:\.[\w-]+)*\.?|\[[\da-f:]+\])/.source;
const ADDRESS = `${HOST}(?::(?<port>\\d+))?`;
const END = /(?=$|[\s/?#,;'")\]])/.source;
const IN_TEXT: [SettingAddress['form'], RegExp][] = [
  ['url', new RegExp(`\\b(?<scheme>[a-z][\\w+]{0,40})://(?:[^/@\\s]*@)?${ADDRESS}${END}`, 'gi')],
  // libpq, ADO.NET and Go's MySQL driver
  ['dsn', new RegExp(`(?:(?:^|[\\s;])(?:host|server)=(?:tcp:)?|\\btcp\\()${ADDRESS}${END}`, 'gi')],
  ['pair', new RegExp(`(?<=^|[\\s=,'"(\\[])${HOST}:(?<port>\\d{2,5})${END}`, 'gi')],
];
const ALONE = new RegExp(`^${ADDRESS}$`, 'i');
const HOST_VARIABLE = /(?<=[_.]|^PG|DB)(HOST|HOSTNAME|ADDR|ADDRESS|ENDPOINT)$/i;
const SERVERS_VARIABLE = /(SERVERS?|BROKERS?|HOSTS|NODES)$/i;
const SERVICE_WITH_PORT = /\.svc(\.[a-z.]+)?:\d+$/;
const PORTS: [scheme: RegExp, port: number][] = [
  [/^(http|ws)$/, 80], [/^(https|wss|grpcs)$/, 443], [/^postgres/, 5432], [/^(mysql|mariadb)/, 3306],
  [/^(redis|valkey)/, 6379], [/^amqp$/, 5672], [/^amqps$/, 5671], [/^mongodb/, 27017], [/^nats/, 4222],
];

/** The usual schemes that are followed by a host, unlike `s3` or `file`. */
export const SERVER_SCHEME =
  /\b(https?|wss?|grpcs?|tcp|postgres(ql)?|mysql2?|mariadb|rediss?|valkey|amqps?|mongodb|nats|smtps?)(\+\w+)?$/;

/** Returns the default port of a URL's scheme. */
export function portOfScheme(scheme: string): number | undefined {
  return PORTS.find(([pattern]) => pattern.test(scheme.toLowerCase()))?.[1];
}

/** Returns the addresses in a command line, a file, or the value of the variable `name` among the variables `env`. */
export function addressesInSetting(text: string, name = '', env: Variable[] = []): SettingAddress[] {
  const suffix = [HOST_VARIABLE, SERVERS_VARIABLE].find((pattern) => pattern.test(name));
  const portVariable = suffix && name.replace(suffix, 'PORT').toUpperCase();
  const otherPort = /(?:^|[\s;])port=(\d+)/i.exec(text)?.[1]
    ?? env.find((one) => one.name.toUpperCase() === portVariable)?.value;
  const addressOf = (form: SettingAddress['form'], match: RegExpMatchArray): SettingAddress => {
    const { scheme = '', host, port } = match.groups!;
    return { form, scheme, host, port: Number(port ?? otherPort) || portOfScheme(scheme), isImplied: !port };
  };
  const items = suffix || SERVICE_WITH_PORT.test(text) ? text.split(',').map((one) => ALONE.exec(one.trim())) : [];
  const ofItems = suffix === HOST_VARIABLE && ALONE.test(text) ? 'host' : 'item';
  return [
    ...items.flatMap((match) => match ? addressOf(ofItems, match) : []),
    ...IN_TEXT.flatMap(([form, pattern]) => [...text.matchAll(pattern)].map((match) => addressOf(form, match))),
  ];
}
