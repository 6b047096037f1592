// Compares what a process was refused with its limits, its security context and its ServiceAccount.
import { parseQuantity } from '../../../../analysis/objects';
import { neighboursOf } from '../added-containers';
import type { Solution } from '../diagnosis';
import { anyOf } from '../logs/log-lines';
import { pathIn } from '../logs/names';
import type { ContainerContext } from '../pods/pod-state';
import { MEBIBYTE, adviseProp, asBuilt, setPort, setProp, sizeCode } from '../solutions';
import type { Clue } from './clue';
import { isRestricted, mentions, mountsIn, settingsIn, userOf } from './settings';

/** Most runtimes start within this memory, so that one change is enough. */
const AMPLE_MEMORY = 1024 * MEBIBYTE;
const NEEDS_ROOT = anyOf(
  /^(?=.*(not permitted|\bEPERM\b)).*(ch(own|mod|grp|root)|owner|set(e|res?)?[ug]id|groups|switch|su-?exec|gosu|utime)/,
  /chang\w+ (the )?permissions.*not permitted|\bchown\b.*denied|wrong ownership|^(su|setpriv|runuser|gosu|su-exec): /,
  /^((user|group)(add|mod)|add(user|group)): .*(denied|lock|read-only)/,
  /(must|has to|needs to) (be )?(run |started )?(as )?root|only root|no new privileges|drop privilege as nonroot/,
);
const FULL_HEAP =
  /heap out of memory|\bOutOfMemoryError($|: (Java heap|GC overhead|.*buffer))|\bMemoryError|Perhaps out of memory/;
/** The kernel can't run a program. */
export const WRONG_FORMAT = /exec format error/i;
const REFUSALS: [error: RegExp, explain: (context: ContainerContext, line: string) => Solution[]][] = [
  [FULL_HEAP, heap],
  [WRONG_FORMAT, otherPlatform],
  [NEEDS_ROOT, root],
  [/(?<!\bdo ?)(not|n't|never|refusing to) (be )?(run|start)\w* (\w+ )?as (the )?root|"root" execution/i, notRoot],
  [/(^exec |\bexec: ).*operation not permitted/i, capability],
  [/^(?=.*\b(bind|listen)\b).*(not permitted|permission denied|\bEACCES\b)/i, lowPort],
  [/address (already )?in use|EADDRINUSE|port \d+ (is|was) already in use/i, takenPort],
  [/uid not found|no user exists for uid|unknown u(ser)?id|uv_os_get_passwd|(name for|effective) user ID/i, userName],
  [/serviceaccount\/(token|ca\.crt|namespace)/, apiAccess],
];

/** Explains an error of the kernel, the runtime or the API server. */
export function checkProcess(context: ContainerContext, { line }: Clue): Solution[] {
  return REFUSALS.find(([error]) => error.test(line))?.[1](context, line) ?? [];
}

/** Returns the solution for a container that needs more memory. */
export function moreMemory(context: ContainerContext): Solution {
  const limit = parseQuantity(context.container.resources?.limits?.memory) ?? AMPLE_MEMORY;
  const more = Math.max(2 * limit, Math.min(4 * limit, AMPLE_MEMORY));
  return setProp(context, 'resources.memory', sizeCode(more), 'raise the memory limit');
}

/** Returns the solutions for a program that the kernel can't run. */
export function otherPlatform(context: ContainerContext): Solution[] {
  const node = context.pod.spec.nodeName ?? 'its node';
  return [
    adviseProp(context, 'image', `the image is for another CPU than that of ${node}, as after a build on a Mac: `
      + 'build it for the nodes, such as with docker build --platform linux/amd64'),
    adviseProp(context, 'command', 'if the program is a script, give it a first line such as #!/bin/sh'),
  ];
}

function heap(context: ContainerContext): Solution[] {
  const fixed = settingsIn(context).find(({ value }) => /-Xmx|max[-_]old[-_]space[-_]size/.test(value));
  const advice = `${fixed?.source} limits the heap: raise it there, and keep resources.memory above it`;
  return [fixed ? adviseProp(context, fixed.prop, advice) : moreMemory(context)];
}

function root(context: ContainerContext, line: string): Solution[] {
  // root wouldn't find a missing file or user either
  if (/lost\+found|no such file|not found|not exist|unknown user/i.test(line)) {
    return [];
  }
  if (isRestricted(context)) {
    const solution = asBuilt(context, 'it changes owners or its user at the start');
    // the image's own user may not be root, and then doesn't own the mounted folder either
    const mount = mountsIn(context).find(({ path }) => path === pathIn(line, /not permitted/i));
    const advice = `${mount?.path} is mounted, and belongs to root: let the app use a folder below it. `
      + `Or, if the image starts as root, ${solution.advice}`;
    return [mount ? { ...solution, advice } : solution];
  }
  const advice = `the image expects root, but runs as the user ${userOf(context)}: leave user out`;
  return userOf(context) ? [adviseProp(context, 'security.user', advice)] : [];
}

function notRoot(context: ContainerContext): Solution[] {
  const advice = 'the app refuses to run as root: name another user';
  return userOf(context) || isRestricted(context) ? [] : [setProp(context, 'security.user', '<uid>', advice)];
}

function capability(context: ContainerContext): Solution[] {
  const advice = 'keep the capability that the program is marked with, which getcap prints: this one is the most common';
  return isRestricted(context) && !context.container.securityContext.capabilities?.add
    ? [setProp(context, 'security.capabilities', '[Capability.NET_BIND_SERVICE]', advice)] : [];
}

function portIn(line: string): number {
  return Number([...line.matchAll(/(?:(?<!\d\d:\d\d|[ T[]\d\d|^\d\d):|port |', )(\d{2,5})\b/gi)].pop()?.[1]);
}

/** A declared port below 1024 opens these ports to all users. A capability wouldn't, since only root keeps one. */
function lowPort(context: ContainerContext, line: string): Solution[] {
  const port = portIn(line);
  const isOpen = context.pod.spec.securityContext?.sysctls?.some(({ name }: any) => name.includes('unprivileged_port'));
  const advice = `the app opens the port ${port}, which the pod must declare to allow it. `
    + 'If it isn\'t the main port, add it to ports';
  return port < 1024 && !isOpen ? [setPort(context, port, advice)] : [];
}

function takenPort(context: ContainerContext, line: string): Solution[] {
  const { pod, container } = context;
  const port = portIn(line) || container.ports?.[0].containerPort;
  const others = neighboursOf(pod, container);
  const other = others.find(({ ports, command, args, env }) =>
    mentions(JSON.stringify([ports, command, args, env]), String(port)))
    ?? (others.length === 1 && !others[0].ports?.length ? others[0] : undefined);
  const advice = `${container.name} shares its ports with the container ${other?.name}: let one listen on another port`;
  return other ? [{ prop: 'sidecars', advice }] : [];
}

function userName(context: ContainerContext): Solution[] {
  const advice = `the image has no name for the user ${userOf(context)}: add one`;
  if (!userOf(context) || mountsIn(context).some(({ path }) => path === '/etc/passwd')) {
    return [];
  }
  return [setProp(context, 'security.passwdFile', 'true', advice)];
}

function apiAccess(context: ContainerContext): Solution[] {
  const code = 'Account.withRights([{ resource: \'<resource>\', verbs: [\'<verb>\'] }])';
  const advice = 'the pod has no token for the API server: if the app needs it, declare it';
  return context.pod.spec.automountServiceAccountToken === false ? [setProp(context, 'account', code, advice)] : [];
}
