import { parseQuantity } from '../../objects';
import type { Solution } from '../diagnosis';
import type { ContainerContext } from '../pods/pod-state';
import { MEBIBYTE, asBuilt, isApp, propSolution, setProp, sizeCode } from '../solutions';
import { addressHints } from './addresses';
import { READ_ONLY, fullFolder, writableFolder } from './folders';
import { excerptOf, linesOf } from './log-lines';

/** Most runtimes start within this memory, so that one change is enough. */
const AMPLE_MEMORY = 1024 * MEBIBYTE;
const MISSING_VARIABLE = /(?:KeyError: '|key not found: "|placeholder '|[Mm]issing\b[^A-Z]{1,40})([A-Z]+_[A-Z\d_]+)\b|\b([A-Z]+_[A-Z\d_]+)\b.{0,30}?(?:not set|not defined|is required|must be set|is missing|unbound variable)/;

/** The lines of a log that explain a fault, and the solutions that they suggest. */
export interface LogReading {
  readonly lines: string[];
  readonly evidence: string[];
  readonly solutions: Solution[];
}

type Hint = [pattern: RegExp, solutions: (context: ContainerContext, line: string) => Solution[]];

const HINTS: Hint[] = [
  [READ_ONLY, writableFolder],
  [/no space left on device|ENOSPC/i, fullFolder],
  [/heap out of memory|OutOfMemoryError|\bMemoryError|Perhaps out of memory/, (context) => [moreMemory(context)]],
  [/exec format error/i, (context) => [setProp(context, 'image', '\'<registry>/<name>:<tag>\'', 'use an image for the architecture of the nodes')]],
  [/(^exec |\bexec: |\b(bind|listen)\b).*(operation not permitted)|\b(bind|listen)\b.*(permission denied|EACCES)/i, (context) => [
    setProp(context, 'security.capabilities', '[Capability.NET_BIND_SERVICE]', 'keep the capability that the program is marked with'),
  ]],
  [/operation not permitted|\bEPERM\b|(must|has to|needs to) (be )?(run |started )?(as )?root|no new privileges|drop privilege as nonroot/i,
    (context) => isRestricted(context) ? [asBuilt(context, 'it changes owners or its user at the start')] : []],
  [/permission denied(?! (for|to) )|\bEACCES\b|AccessDeniedException|not writable/i, (context) => isRestricted(context) ? [
    setProp(context, 'security.user', '<uid>', 'run as the user that owns the image\'s files, which "cdk8s-patterns from-image" prints'),
    asBuilt(context, 'its files belong to its own user'),
  ] : []],
  [/SSL is not enabled on the server|server does not support SSL/i, (context) => [
    setProp(context, 'env', '{ PGSSLMODE: \'disable\' }', 'connect without TLS, or give the database tls'),
  ]],
  [/\bWRONGPASS\b/, () => [
    propSolution('accounts', '[{ name: \'default\' }]', 'pass the username too, or let the KeyValueStore accept a password alone'),
  ]],
  [/insecure transport are prohibited|ER_SECURE_TRANSPORT_REQUIRED|Access denied for user '.*using password/, () => [
    propSolution('withoutTls', '{ \'<user>\': \'the app has no setting for TLS\' }', 'let the app ask for TLS, or exempt its user in DatabaseEngine.mysql()'),
  ]],
  [/timed? ?out|ETIMEDOUT|refused|unreachable|no route to host|ENOTFOUND|no such host|not known|UnknownHost|(could not|couldn't|can't|cannot|unable to|failed to) (connect|resolve)/i,
    addressHints],
  [MISSING_VARIABLE, (context, line) => {
    const name = MISSING_VARIABLE.exec(line)!.slice(1).find(Boolean)!;
    return [/PASS|SECRET|TOKEN|KEY/.test(name)
      ? setProp(context, 'variables', `{ ${name}: Variable.secret(secret, '<key>') }`, 'set the variable from a RandomSecret or AppSecret')
      : setProp(context, 'env', `{ ${name}: '<value>' }`, 'set the variable, here or with the env of connectTo')];
  }],
];

/** Returns the solution for a container that needs more memory. */
export function moreMemory(context: ContainerContext): Solution {
  const limit = parseQuantity(context.container.resources?.limits?.memory) ?? AMPLE_MEMORY;
  return setProp(context, 'resources.memory', sizeCode(Math.max(2 * limit, Math.min(4 * limit, AMPLE_MEMORY))), 'raise the memory limit');
}

/** Reads a container's log from its end, up to the first line that suggests a solution. */
export function readLog(context: ContainerContext, previous: boolean): LogReading {
  const lines = linesOf(context.view.logOf(context.pod, context.container.name, previous));
  const excerpt = excerptOf(lines);
  for (const line of isApp(context.workload) ? [...new Set(lines)].reverse() : []) {
    const solutions = HINTS.find(([pattern]) => pattern.test(line))?.[1](context, line) ?? [];
    if (solutions.length > 0) {
      const evidence = excerpt.includes(line) ? excerpt.slice(excerpt.lastIndexOf(line)) : [line, ...excerpt];
      return { lines, evidence, solutions: solutions.map((solution) => ({ ...solution, isGuess: true })) };
    }
  }
  return { lines, evidence: excerpt, solutions: [] };
}

function isRestricted({ container }: ContainerContext): boolean {
  return container.securityContext?.runAsNonRoot === true;
}
