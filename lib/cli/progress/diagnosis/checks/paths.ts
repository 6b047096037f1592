// Compares the path in an error with the mounts and the security context.
import { posix } from 'path';
import { parseQuantity, selects } from '../../../../analysis/objects';
import type { Solution } from '../diagnosis';
import { anyOf } from '../logs/log-lines';
import { pathIn } from '../logs/names';
import { mounted } from '../pods/claims';
import type { ContainerContext } from '../pods/pod-state';
import { adviseProp, asBuilt, literal, setProp, sizeCode } from '../solutions';
import type { Clue } from './clue';
import { writableFolder } from './read-only';
import { Mount, isRestricted, isWithin, mentions, mountsIn, settingsIn, userOf } from './settings';

/** Node.js reports a recursive `mkdir` on a read-only file system as ENOENT. */
const READ_ONLY = /read-only file ?system|\bEROFS\b|ENOENT: no such file or directory, mkdir/i;
const FULL = /no space left|ENOSPC|disk (is )?full|dis[ck] quota exceeded/i;
/** The kernel's limit of watches has the error of a full disk, and a client repeats that of its database. */
const FULL_ELSEWHERE = /inotify|\bwatch(ers?|es)?\b|could not (extend|resize)|SQLSTATE/i;
const MODE = /(insecure|invalid|bad|wrong)\b.{0,20} permissions|world[- ](writable|access)|too open|by other users/i;
const NOT_EMPTY = /lost\+found|(is not|isn't|must be) empty|has files in it/i;
const DENIED = /permission denied(?! (for|to) | \(public)|\bEACCES\b|AccessDeniedException|path .* is denied/i;
const MISSING = anyOf(
  /no such file|\bENOENT|not ?found|NoSuchFile|(does not|doesn't) exist/,
  /(cannot|can't|could not|unable to) (find|locate)/,
  /failed opening|could not open input|unable to access|directory index of|cannot serve directory/,
);
const LOCKED = /already locked|is locked|(held|locked|in use|opened) by another|\block\b.*temporarily unavailable/i;
const SQLITE = /unable to open (the )?database|SQLITE_CANTOPEN|readonly database/i;
/** In `failed to create server: open /a`, the path belongs to another operation. */
const UNWRITABLE = anyOf(
  /(not|n't|must be|needs to be) writ(e)?able|write (access|permission)/, SQLITE,
  /(cannot|can't|could not|couldn't|unable to|failed to) (create(?! (\w+ )+from |[^/]*: \w[^/]*\/)|write)/,
);
/** The kernel's reason overrules the words of the app. Java reports each as a FileNotFoundException. */
const OTHER_REASON = /too many open files|input\/output error|stale file handle|name too long|\(is a directory\)/i;
/** The program in these errors exists. It lacks a library or its interpreter. */
const OF_LOADER = /loading shared librar|\(required by |symbol not found|^exec \/|bad interpreter/;
/** A socket is missing until its server runs, whatever is mounted. */
const OF_SOCKET = /\bconnect\(\)|\bconnect ENOENT|\bdial unix/;
/** The kernel and the node provide these, so no prop changes them. */
const OF_NODE = /^\/(proc|sys|dev(?!\/shm))(\/|$)|docker\.sock$/;
const CONFIGURATION = /\.(conf|cfg|cnf|ini|ya?ml|toml|properties|pem|crt|key)$|config\.json$|\/run\/secrets\//;
/** The first path of a copy or a move, as in `'/a' -> '/b'`. */
const SOURCE = /'[^']*' (->|to) (?=')/;
const COPY = 'mount it elsewhere, and copy it to a volume in an init container';

interface Access {
  readonly line: string;
  readonly path?: string;
  readonly mount?: Mount;
}

const ERRORS: [error: RegExp, explain: (context: ContainerContext, access: Access) => Solution[]][] = [
  [READ_ONLY, readOnly], [FULL, full], [NOT_EMPTY, notEmpty], [MODE, rejectedMode], [DENIED, denied],
  [LOCKED, locked], [UNWRITABLE, unwritable], [MISSING, missing], [/error|fail|invalid|emerg|fatal/i, rejectedFile],
];

/** Explains an error of the file system. */
export function checkPath(context: ContainerContext, { line, nearby }: Clue): Solution[] {
  const [error, explain] = ERRORS.filter(([one]) => !OTHER_REASON.test(line) || ![UNWRITABLE, MISSING].includes(one))
    .find(([one]) => one.test(line)) ?? [];
  if (error === undefined) {
    return [];
  }
  const operands = [READ_ONLY, FULL, DENIED].includes(error) ? line.replace(SOURCE, '') : line;
  const path = (explain === rejectedFile ? mountedFileIn(context, line) : pathIn(operands, error))
    ?? impliedPath(context, line) ?? (error === READ_ONLY || error === DENIED ? pathNearby(nearby) : undefined);
  const mount = mountsIn(context).find((one) => path !== undefined && isWithin(path, one.path));
  const isConsequence = [UNWRITABLE, MISSING].includes(error) && MISSING.test(line) && wasRefused(path, nearby);
  return isConsequence || OF_NODE.test(path ?? '') ? [] : explain!(context, { line, path, mount });
}

/** A file is missing if it or its folder couldn't be created. That line has the cause. */
function wasRefused(path: string | undefined, lines: string[]): boolean {
  return [READ_ONLY, DENIED].some((error) => lines.filter((line) => error.test(line))
    .map((line) => pathIn(line, error)).some((refused) => path && refused && isWithin(path, refused)));
}

/** An error that wraps the kernel's may have the path. */
function pathNearby(lines: string[]): string | undefined {
  return lines.filter((line) => UNWRITABLE.test(line)).map((line) => pathIn(line, UNWRITABLE)).find(Boolean);
}

function mountedFileIn(context: ContainerContext, line: string): string | undefined {
  return mountsIn(context).find(({ kind, path }) => kind === 'files' && mentions(line, path))?.path;
}

function rejectedFile(context: ContainerContext, { line, mount }: Access): Solution[] {
  const isOfContent =
    /pars(e|ing)|syntax|unmarshal|(unknown|invalid) (directive|option|key|config)|unexpected/i.test(line);
  if (mount?.kind !== 'files' || !isOfContent) {
    return [];
  }
  return [adviseProp(context, 'files', `the app rejects what is mounted at ${mount.path}: correct it`)];
}

/** A relative path needs the working directory or a mounted script. */
function impliedPath(context: ContainerContext, line: string): string | undefined {
  const [, relative] = /['"‘]([\w.-]*[./][\w./-]+)['"’]/.exec(line) ?? [];
  const { workingDir } = context.container;
  const [, script] = / \.(\/\S+\.sh): /.exec(line) ?? [];
  return relative && workingDir ? posix.resolve('/', workingDir, relative)
    : mountsIn(context).find(({ path }) => script !== undefined && path.endsWith(script))?.path;
}

function readOnly(context: ContainerContext, { line, path, mount }: Access): Solution[] {
  if (mount === undefined || mount.path === '/etc/passwd') {
    return context.container.securityContext?.readOnlyRootFilesystem
      ? [...replacedFile(context, line, path), ...writableFolder(context, line, path)] : [];
  }
  const problem = `${mount.path} is mounted read-only`;
  if (mount.kind === 'files') {
    return [adviseProp(context, 'files', `${problem}: ${COPY}`)];
  }
  return mount.readOnly && mount.kind !== 'binding'
    ? [adviseProp(context, 'volumes', `${problem}: if the app is meant to write there, mount it writable`)] : [];
}

/** An edit writes a temporary file beside the original. No prop of `security` lets it replace a mounted one. */
function replacedFile(context: ContainerContext, line: string, temporary = ''): Solution[] {
  const beside = mountsIn(context).filter(({ kind, subPath, path }) =>
    kind === 'files' && subPath && path !== '/etc/passwd' && posix.dirname(path) === posix.dirname(temporary));
  const edited = beside.filter(({ path }) => temporary.startsWith(path) || /\bsed:.*\/sed\w+/.test(line));
  const advice = `if the app edits ${edited.map(({ path }) => path).join(' or ')}, which is mounted read-only, ${COPY}`;
  return edited.length > 0 ? [adviseProp(context, 'files', advice)] : [];
}

function full(context: ContainerContext, { line, path, mount: named }: Access): Solution[] {
  if (FULL_ELSEWHERE.test(line)) {
    return [];
  }
  // a failed write names no file, and a full scratch volume causes an eviction instead
  const limited = mountsIn(context).filter(({ kind }) => ['claim', 'memory'].includes(kind));
  const mount = path === undefined && limited.length === 1 ? limited[0] : named;
  if (mount?.kind === 'memory') {
    const larger = sizeCode(2 * (parseQuantity(mount.volume.emptyDir.sizeLimit) ?? 1));
    return [mounted(context, mount.volume, `Volume.memory(${larger})`, `give ${mount.path} more room`)];
  }
  if (path?.startsWith('/dev/shm')) {
    const advice = 'give /dev/shm more than its 64 MiB, within resources.memory';
    const ofRuby = 'Ruby writes there because it rejects a Volume.scratch() at /tmp: mount a disk that it accepts';
    const isFallback = settingsIn(context).some(({ variable, value }) => variable === 'TMP' && value === '/dev/shm');
    const disk = setProp(context, 'volumes', '{ \'/tmp\': Volume.ephemeral(Size.gibibytes(1)) }', ofRuby);
    // Ruby's temporary files have the date and the process in their names
    return [
      ...isFallback && /\d{8}-\d+-/.test(path) ? [disk] : [],
      setProp(context, 'volumes', '{ \'/dev/shm\': Volume.memory(Size.mebibytes(128)) }', advice),
    ];
  }
  const claim = mount?.volume.persistentVolumeClaim?.claimName;
  const prop = context.workload.kind === 'StatefulSet' ? 'expansion' : 'size';
  return claim ? [{ prop, advice: `the claim ${claim} at ${mount!.path} is full: expand it, with ${prop}` }] : [];
}

/** A program that wants an empty folder, or all of its files, fails on the `lost+found` of a disk. */
function notEmpty(context: ContainerContext, { line, path, mount }: Access): Solution[] {
  const claims = mountsIn(context).filter(({ kind, subPath }) => kind === 'claim' && subPath === undefined);
  const isImplied = path === undefined && claims.length === 1 && /lost\+found|data ?dir/i.test(line);
  const claim = isImplied ? claims[0] : claims.find((one) => one.path === path?.replace(/\/lost\+found.*/, ''));
  if (claim === undefined) {
    return [];
  }
  const code = context.workload.kind === 'StatefulSet'
    ? 'Volume.perPod(<size>, { subPath: \'data\' })' : 'Volume.claim(<folder>, \'data\')';
  const advice = `${claim.path} is the root of a disk, which has lost+found: mount a subfolder. `
    + 'If the claim has data already, move that there first';
  return [mounted(context, (mount ?? claim).volume, code, advice)];
}

/** An embedded database admits one process, so it fails while another pod of the app has its claim. */
function locked({ view, workload, pod }: ContainerContext, { mount }: Access): Solution[] {
  const claim = mount?.volume.persistentVolumeClaim?.claimName;
  if (claim === undefined || workload.kind !== 'Deployment') {
    return [];
  }
  const other = view.list('Pod', pod).find((one) => one !== pod && one.status?.phase === 'Running'
    && selects(workload.spec.selector, one.metadata.labels));
  const advice = `the pod ${other?.metadata.name} has the claim ${claim} too: run one at a time, with replicas: 1`;
  return other ? [setProp({ workload }, 'rollout', 'Rollout.recreate()', advice)] : [];
}

function rejectedMode(context: ContainerContext, { line, mount }: Access): Solution[] {
  // Ruby only warns of /tmp, and then uses TMP
  if (mount?.kind === 'scratch' && !/TMPDIR|system temporary/.test(line)) {
    const advice = `the Volume.scratch() at ${mount.path} is writable by all, without the sticky bit: use a tmpfs`;
    return [mounted(context, mount.volume, 'Volume.memory(Size.mebibytes(64))', advice)];
  }
  return [];
}

function denied(context: ContainerContext, access: Access): Solution[] {
  const { line, path, mount } = access;
  const isExecuted = /\bexec\b/.test(line) || /\.sh$/.test(path ?? '');
  if (mount?.kind === 'files' && isExecuted) {
    return [adviseProp(context, 'files', `give the FileSource at ${mount.path} the option { executable: true }`)];
  }
  if (mount !== undefined) {
    return mount.kind === 'claim' && !isExecuted ? claimOfOthers(context, mount) : [];
  }
  const user = userOf(context);
  // a relative path may be in a claim
  const hasFile = path !== undefined || (/\w[./]\w+['"’)]?(:|$)|mkdir|\bopen\b/.test(line)
    && !/https?:\/\//.test(line) && !mountsIn(context).some(({ kind }) => kind === 'claim'));
  if (!user || !hasFile || /\b(bind|listen|connect|dial)\b/i.test(line)) {
    return [];
  }
  if (/mkdir|creat|writ/i.test(line) && context.container.securityContext?.readOnlyRootFilesystem) {
    return readOnly(context, access);
  }
  const advice = `the user ${user} has no access to ${path ?? 'this file'} of the image: `
    + 'run as the image\'s user, which "cdk8s-patterns from-image" prints';
  const wholeImage = isRestricted(context) ? [asBuilt(context, 'its files belong to its own user')] : [];
  const ofMode = isExecuted ? [adviseProp(context, 'image', 'check that every user may execute this file')] : [];
  return [...ofMode, setProp(context, 'security.user', '<uid>', advice), ...wholeImage];
}

function claimOfOthers(context: ContainerContext, { path }: Mount): Solution[] {
  const user = userOf(context);
  if (user) {
    const advice = `the files in the claim at ${path} don't belong to the user ${user}: run as their owner`;
    return [setProp(context, 'security.user', '<uid>', advice)];
  }
  const advice = `the app's process isn't in the group of the claim at ${path}: `
    + 'name the group that it changes to, such as 33 for www-data';
  return [setProp(context, 'security.fsGroup', '<gid>', advice)];
}

/** The app doesn't give the kernel's reason, so the manifests have to. */
function unwritable(context: ContainerContext, access: Access): Solution[] {
  const { line, path, mount } = access;
  if (mount !== undefined && MISSING.test(line)) {
    return missing(context, access);
  }
  if (mount?.kind === 'claim' && !mount.readOnly) {
    return [];
  }
  if (path === undefined && SQLITE.test(line) && context.container.securityContext?.readOnlyRootFilesystem
    && !mountsIn(context).some(({ kind }) => kind === 'claim')) {
    return [adviseProp(context, 'volumes', 'the container has no claim: mount one at the folder of the SQLite file')];
  }
  return path === undefined ? [] : readOnly(context, access);
}

function missing(context: ContainerContext, { line, path, mount }: Access): Solution[] {
  if (OF_LOADER.test(line) || OF_SOCKET.test(line)) {
    return [];
  }
  // a server logs the file behind a path of the default probes
  if (path === undefined || /\/(readyz|healthz|favicon\.ico)$/.test(path) || mount?.path === '/tmp') {
    return [];
  }
  const mounts = mountsIn(context);
  if (isWithin(path, '/bindings')) {
    const bound = mounts.filter(({ kind }) => kind === 'binding').map((one) => one.path).join(', ') || 'none';
    const advice =
      `no binding has ${path}, and the container has ${bound}: declare the connection, or correct the path`;
    return [{ prop: 'connectTo', advice }];
  }
  if (mount !== undefined) {
    return mount.path === path && mount.kind === 'files' ? [] : [hiddenBy(context, mount, path)];
  }
  const stem = (file: string): string => posix.parse(file).name;
  const elsewhere = mounts.find((one) => one.kind === 'files' && stem(one.path) === stem(path));
  if (elsewhere) {
    return [adviseProp(context, 'files', `the file is mounted at ${elsewhere.path}: mount it at ${path}`)];
  }
  const setting = settingsIn(context).find(({ value }) => mentions(value, path));
  // sed couldn't edit a mounted file
  if (CONFIGURATION.test(path) && /no such|ENOENT|file|exist/i.test(line) && !line.startsWith('sed:')) {
    const advice = `nothing is mounted at ${path}: add the file${setting ? `, or correct ${setting.source}` : ''}`;
    const source =
      /\.(pem|key)$|secrets/.test(path) ? 'FileSource.secret(<secret>, \'<key>\')' : 'FileSource.local(\'<file>\')';
    return [setProp(context, 'files', `{ ${literal(path)}: ${source} }`, advice)];
  }
  return setting === undefined ? [] : [adviseProp(context, setting.prop,
    `${setting.source} names ${path}, which neither the image nor a mount has: correct it, or mount it`)];
}

/** Returns the solution for a file that is missing under a mount. */
function hiddenBy(context: ContainerContext, { kind, path: folder }: Mount, path: string): Solution {
  if (kind === 'files') {
    return adviseProp(context, 'files', `the folder that is mounted at ${folder} lacks ${path}, and hides the `
      + 'image\'s files there: add the file, or mount single files');
  }
  const what = kind === 'claim' ? kind : 'volume';
  return adviseProp(context, 'volumes', `the ${what} at ${folder} starts empty, and hides `
    + 'the image\'s files there: if the missing file is one of these, '
    + 'mount it only at the folder that the app writes to, or fill it in an init container');
}
