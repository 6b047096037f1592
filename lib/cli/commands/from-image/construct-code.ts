import { posix } from 'path';
import { literal, variableFor } from '../../progress/diagnosis';
import { forTerminal } from '../../terminal';
import type { ImageConfig } from './image-config';

/** The usual ports of plain HTTP, by preference. */
const HTTP_PORTS = [80, 8080, 3000, 8000, 8008, 5000, 9000];
/** SSH, TLS and debuggers are rarely an image's main port. */
const SIDE_PORTS = [22, 443, 2222, 5005, 8443, 9229, 9443];
/** The usual ports of servers without HTTP. */
const OTHER_PROTOCOLS = new Map([
  [22, 'ssh'], [25, 'smtp'], [53, 'dns'], [389, 'ldap'], [587, 'smtp'], [1433, 'mssql'], [1883, 'mqtt'],
  [2181, 'zookeeper'], [3306, 'mysql'], [4222, 'nats'], [5432, 'postgresql'], [5672, 'amqp'], [6379, 'redis'],
  [6432, 'pgbouncer'], [9042, 'cql'], [9092, 'kafka'], [11211, 'memcached'], [27017, 'mongodb'],
]);
const ALTERNATIVES = new Map([
  ['postgresql', 'ReplicatedDatabase'], ['mysql', 'ReplicatedDatabase'], ['redis', 'KeyValueStore'], ['amqp', 'MessageBroker'],
]);
/** Folders that Linux empties at each start. */
const TRANSIENT = /^(\/var)?\/(tmp|run)(\/|$)/;
const EXPORTS = ['AppProtocol', 'Health', 'PersistentFolder', 'Port', 'Probe', 'Rollout', 'StatefulApp', 'StatelessWebApp', 'Volume', 'Worker'];
const MAX_USER_ID = 2 ** 31 - 1;
/** Leaves room for the suffixes of derived names. */
export const MAX_NAME = 30;

/** What the user has chosen. */
export interface Choices {
  readonly image: string;
  readonly name: string;
  readonly port?: number;
}

/** Returns a string as a name of Kubernetes, which may be empty. */
export function nameFrom(text: string): string {
  return text.toLowerCase().replace(/[^a-z\d]+/g, '-').replace(/^[^a-z]+/, '').slice(0, MAX_NAME).replace(/-$/, '');
}

/** Returns the TypeScript of a construct in `chart` that runs an image. */
export function constructCode(config: ImageConfig, { image, name, port = mainPort(config) }: Choices): string {
  const protocol = protocolOf(config, port);
  const folders = foldersOf(config, name);
  const isStateful = protocol !== undefined && folders.size > 0;
  const construct = isStateful ? 'StatefulApp' : port === undefined ? 'Worker' : 'StatelessWebApp';
  const others = config.ports.filter((one) => one.port !== port || one.protocol !== 'tcp');
  const props = [
    `image: ${literal(image)},`,
    ...commandNotes(config),
    ...portOf(port, protocol, isStateful),
    ...others.length > 0 ? [`// The image also exposes ${others.map((one) => `${one.port}/${one.protocol}`).join(', ')}: add those that you need to ports.`] : [],
    ...healthOf(config, port, protocol),
    ...securityOf(config),
    'resources: { memory: Size.gibibytes(1) }, // The container is killed above this limit.',
    ...volumesOf(config, folders, isStateful),
  ];
  const code = [
    ...ALTERNATIVES.has(protocol!) ? [`// For failover and backups, use a ${ALTERNATIVES.get(protocol!)} instead.`] : [],
    ...[...isStateful ? [] : folders.values()].map((id) => `const ${variableFor(id)} = new PersistentFolder(chart, '${id}', { size: Size.gibibytes(10) });`),
    `new ${construct}(chart, '${name}', {`,
    ...props.map((line) => `  ${line}`),
    '});',
  ].map(forTerminal).join('\n');
  const used = EXPORTS.filter((one) => new RegExp(`\\b${one}[.(]`).test(code));
  return `import { ${code.includes('Duration.') ? 'Duration, ' : ''}Size } from 'cdk8s';\nimport { ${used.join(', ')} } from 'cdk8s-patterns';\n\n${code}`;
}

function mainPort(config: ImageConfig): number | undefined {
  const exposed = config.ports.filter(({ protocol }) => protocol === 'tcp').map(({ port }) => port);
  const [ofVariable, checked] = [Number(config.env.get('PORT')), checkedPort(config)]
    .map((port) => Number.isInteger(port) && port > 0 && port < 65536 ? port : undefined);
  const usual = [...HTTP_PORTS, ...[...ALTERNATIVES.keys()].map(portOfProtocol)].find((port) => exposed.includes(port));
  const plain = exposed.filter((port) => !SIDE_PORTS.includes(port));
  // a base image may have exposed port 80, while a check beside another usual port is of a management port
  return ofVariable ?? (usual === 80 ? checked : usual) ?? checked ?? usual ?? plain[0] ?? exposed[0];
}

function portOfProtocol(protocol: string): number {
  return [...OTHER_PROTOCOLS].find(([, name]) => name === protocol)![0];
}

/** Caddy's admin port is no candidate. */
function checkedPort(config: ImageConfig): number {
  const port = checkedUrl(config)?.port ?? Number(/(?:localhost|127\.0\.0\.1)[: ](\d+)/.exec(checkOf(config))?.[1]);
  return port === 2019 ? NaN : port;
}

/** Returns the protocol of a port, unless it may be HTTP. */
function protocolOf(config: ImageConfig, port: number | undefined): string | undefined {
  if (port === undefined || checkedUrl(config)?.port === port) {
    return undefined;
  }
  const isPhp = config.command.some((word) => word.includes('php-fpm')) || config.env.has('PHP_INI_DIR');
  return port === 9000 && isPhp ? 'fastcgi' : OTHER_PROTOCOLS.get(port);
}

function portOf(port: number | undefined, protocol: string | undefined, isStateful: boolean): string[] {
  if (port === undefined) {
    return ['// The image exposes no TCP port. If it serves requests, run this command with --port.'];
  }
  if (protocol === undefined) {
    return [`port: ${port},`];
  }
  return [
    `// The port speaks ${protocol}, not HTTP${protocol === 'fastcgi' ? ': browsers need a web server in front of it' : ''}.`,
    ...isStateful
      ? [`ports: [Port.tcp('${protocol}', ${port})],`]
      : [`port: ${port},`, `service: { port: ${port}, appProtocol: AppProtocol.TCP },`],
  ];
}

/** The command isn't printed, because it may have a secret. */
function commandNotes({ command }: ImageConfig): string[] {
  if (command.length === 0) {
    return ['// The image has no ENTRYPOINT and no CMD: set command.'];
  }
  const script = command.find((_, index) => /(^|\/)(ba|da|a)?sh$/.test(command[index - 2]) && command[index - 1] === '-c');
  return script === undefined || /(^|[;&|\n])\s*(exec|trap) /.test(script) ? [] : [
    '// The image starts its program in a shell, which may not pass SIGTERM on, so that each stop ends with a kill.',
    '// Set command to the program and its arguments, or put "exec" before the program.',
  ];
}

/** Returns the command of `HEALTHCHECK`, with the values of its variables. */
function checkOf({ healthCheck = [], env }: ImageConfig): string {
  return healthCheck.join(' ').replace(/\$\{(\w+)(?::?-([^}]*))?\}|\$(\w+)/g,
    (all, braced, fallback, plain) => env.get(braced ?? plain) ?? fallback ?? all);
}

/** Returns the local URL that `HEALTHCHECK` requests. */
function checkedUrl(config: ImageConfig): { port: number; path: string } | undefined {
  const command = checkOf(config);
  const match = /http:\/\/(?:localhost|127\.0\.0\.1|0\.0\.0\.0)(?::(\d+))?(\/[\w./~-]*)?(?=$|[\s'";|)])/.exec(command);
  const hasOptions = /\s(-H|--header|-u|--user|-X)\b/.test(command);
  return match && !hasOptions ? { port: Number(match[1] ?? 80), path: match[2] ?? '/' } : undefined;
}

function healthOf(config: ImageConfig, port: number | undefined, protocol: string | undefined): string[] {
  const url = checkedUrl(config);
  if (url !== undefined && url.port === port) {
    return [`health: Health.single(${literal(url.path)}),`];
  }
  if (config.healthCheck !== undefined) {
    const command = `[${config.healthCheck.map(literal).join(', ')}]`;
    const timing = '{ period: Duration.seconds(15), timeout: Duration.seconds(10) }';
    // Docker restarts no unhealthy container, so the command is a liveness probe only where nothing else can be
    return port === undefined
      ? ['// Unlike in Docker, the container is restarted while this check fails.', `health: Health.exec(${command}, undefined, ${timing}),`]
      : [`health: Health.of({ readiness: Probe.exec(${command}, ${timing}), liveness: Probe.tcp() }),`];
  }
  if (protocol !== undefined || SIDE_PORTS.includes(port!)) {
    return ['health: Health.tcp(), // This checks only that the port is open.'];
  }
  return port === undefined ? [] : ['health: Health.single(\'/\'), // Prefer the app\'s health endpoint, if it has one.'];
}

function securityOf({ user }: ImageConfig): string[] {
  const [name, group = '0'] = user.split(':');
  const isId = (id: string): boolean => /^\d+$/.test(id) && Number(id) <= MAX_USER_ID;
  if (/^(root|0*)$/.test(name)) {
    return ['security: { asBuilt: \'the image starts as root\' },'];
  }
  if (!isId(name) || !isId(group)) {
    return [
      '// For a restricted pod, set security.user to the number that "id -u" prints in the image.',
      `security: { asBuilt: ${literal(`the image names its user ${user}, without a number`)} },`,
    ];
  }
  return [
    '// Without writableRoot, "cdk8s-patterns status" names the folders that need a volume.',
    `security: { user: ${Number(name)}, group: ${Number(group)}, writableRoot: 'the image was built for a writable root file system' },`,
  ];
}

/** Returns the name of a claim for each `VOLUME` that holds data. */
function foldersOf({ volumes }: ImageConfig, name: string): Map<string, string> {
  const folders = new Map<string, string>();
  for (const path of volumes.filter((one) => !TRANSIENT.test(one))) {
    const base = `${name}-${nameFrom(posix.basename(path).slice(0, 20)) || 'data'}`;
    const taken = [...folders.values()].map(variableFor);
    let id = base;
    for (let count = 2; taken.includes(variableFor(id)); count += 1) {
      id = `${base}-${count}`;
    }
    folders.set(path, id);
  }
  return folders;
}

function volumesOf({ volumes }: ImageConfig, folders: Map<string, string>, isStateful: boolean): string[] {
  if (volumes.length === 0) {
    return ['// The image declares no VOLUME: files that the app writes are lost with its pod, unless you mount a claim.'];
  }
  const volumeAt = (path: string): string => {
    const id = folders.get(path);
    if (id === undefined) {
      // s6-overlay requires the sticky bit of a tmpfs
      return /^(\/var)?\/run\b/.test(path) ? 'Volume.memory(Size.mebibytes(64))' : 'Volume.scratch(Size.gibibytes(1))';
    }
    // databases reject the lost+found in the root of a disk
    return isStateful ? `Volume.perPod(Size.gibibytes(10), { name: '${id}', subPath: 'data' })` : `Volume.claim(${variableFor(id)})`;
  };
  const single = isStateful ? ['members: 1,'] : ['replicas: 1, // The app may have to be alone on its files.', 'rollout: Rollout.recreate(),'];
  return [
    '// Unlike in Docker, a volume starts empty, without the files that the image has there.',
    'volumes: {',
    ...volumes.map((path) => `  ${literal(path)}: ${volumeAt(path)},`),
    '},',
    ...folders.size > 0 ? single : [],
  ];
}
