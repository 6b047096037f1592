import { posix } from 'path';
import { literal, variableFor } from '../../analysis/status';
import { forTerminal } from '../escape';
import type { ImageConfig } from './image-config';

/** The usual ports of plain HTTP, by preference. */
const HTTP_PORTS = [80, 8080, 3000, 8000, 8008, 5000, 9000];
/** SSH, TLS and debuggers are rarely an image's main port. */
const SIDE_PORTS = [22, 443, 2222, 5005, 8443, 9229, 9443];
/** Folders that Linux empties at each start. */
const TRANSIENT = /^(\/var)?\/(tmp|run)(\/|$)/;
const EXPORTS = ['Health', 'PersistentFolder', 'Probe', 'Rollout', 'StatelessWebApp', 'Volume', 'Worker'];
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
  const folders = foldersOf(config, name);
  const others = config.ports.filter((one) => one.port !== port || one.protocol !== 'tcp');
  const props = [
    `image: ${literal(image)},`,
    ...config.hasCommand ? [] : ['// The image has no ENTRYPOINT and no CMD: set command.'],
    port === undefined ? '// The image exposes no TCP port. If it serves requests, run this command with --port.' : `port: ${port},`,
    ...others.length > 0 ? [`// The image also exposes ${others.map((one) => `${one.port}/${one.protocol}`).join(', ')}: add those that you need to ports.`] : [],
    ...healthOf(config, port),
    ...securityOf(config),
    'resources: { memory: Size.gibibytes(1) }, // The container is killed above this limit.',
    ...volumesOf(config, folders),
  ];
  const code = [
    ...[...folders.values()].map((id) => `const ${variableFor(id)} = new PersistentFolder(chart, '${id}', { size: Size.gibibytes(10) });`),
    `new ${port === undefined ? 'Worker' : 'StatelessWebApp'}(chart, '${name}', {`,
    ...props.map((line) => `  ${line}`),
    '});',
  ].map(forTerminal).join('\n');
  const used = EXPORTS.filter((one) => new RegExp(`\\b${one}[.(]`).test(code));
  return `import { ${code.includes('Duration.') ? 'Duration, ' : ''}Size } from 'cdk8s';\nimport { ${used.join(', ')} } from 'cdk8s-patterns';\n\n${code}`;
}

function mainPort(config: ImageConfig): number | undefined {
  const exposed = config.ports.filter(({ protocol }) => protocol === 'tcp').map(({ port }) => port);
  const named = [Number(config.env.get('PORT')), checkedUrl(config)?.port ?? 0].filter((port) => Number.isInteger(port) && port > 0 && port < 65536);
  const [ofVariable] = config.env.has('PORT') ? named : [];
  const preferred = [ofVariable, ...HTTP_PORTS, ...named, ...exposed.filter((port) => !SIDE_PORTS.includes(port))];
  return preferred.find((port) => exposed.includes(port)) ?? exposed[0] ?? named[0];
}

/** Returns the local URL that `HEALTHCHECK` requests. */
function checkedUrl({ healthCheck = [], env }: ImageConfig): { port: number; path: string } | undefined {
  const command = healthCheck.join(' ').replace(/\$\{(\w+)(?::?-([^}]*))?\}|\$(\w+)/g, (all, braced, fallback, plain) => env.get(braced ?? plain) ?? fallback ?? all);
  const match = /http:\/\/(?:localhost|127\.0\.0\.1|0\.0\.0\.0)(?::(\d+))?(\/[\w./~-]*)?(?=$|[\s'";|)])/.exec(command);
  const hasOptions = /\s(-H|--header|-u|--user|-X)\b/.test(command);
  return match && !hasOptions ? { port: Number(match[1] ?? 80), path: match[2] ?? '/' } : undefined;
}

function healthOf(config: ImageConfig, port: number | undefined): string[] {
  const url = checkedUrl(config);
  if (url !== undefined && url.port === port) {
    return [`health: Health.single(${literal(url.path)}),`];
  }
  if (config.healthCheck !== undefined) {
    // Docker restarts no unhealthy container, so the command is no liveness probe
    const probe = `Probe.exec([${config.healthCheck.map(literal).join(', ')}], { period: Duration.seconds(15), timeout: Duration.seconds(10) })`;
    return [`health: Health.of({ readiness: ${probe}${port === undefined ? '' : ', liveness: Probe.tcp()'} }),`];
  }
  return port === undefined ? [] : ['health: Health.tcp(), // If the app has an endpoint for this, prefer Health.single(path).'];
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

function volumesOf({ volumes }: ImageConfig, folders: Map<string, string>): string[] {
  if (volumes.length === 0) {
    return ['// The image declares no VOLUME: files that the app writes are lost with its pod, unless you mount a claim.'];
  }
  const volumeAt = (path: string): string => folders.has(path) ? `Volume.claim(${variableFor(folders.get(path)!)})` : 'Volume.scratch(Size.gibibytes(1))';
  return [
    '// Unlike in Docker, a volume starts empty, without the files that the image has there.',
    'volumes: {',
    ...volumes.map((path) => `  ${literal(path)}: ${volumeAt(path)},`),
    '},',
    ...folders.size > 0 ? ['replicas: 1, // Only one node at a time can mount a claim.', 'rollout: Rollout.recreate(),'] : [],
  ];
}
