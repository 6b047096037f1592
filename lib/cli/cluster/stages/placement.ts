import { InputError } from '../../terminal';
import { Context, describeContext } from '../contexts';
import type { Kubectl } from '../kubectl';
import { Identified, identified, isSame } from './identity';
import type { ProjectStage } from './project-stage';
import { DEVELOPMENT, Target } from './targets';

const LOOPBACK = /^https?:\/\/(localhost|127\.[\d.]+|0\.0\.0\.0|\[::1\])(:\d+)?$/;

/**
 * Returns the context that points to the cluster of a stage, or else the likeliest one, which `checkCluster` judges.
 * It queries the chosen context, those with the stage's address, and the current one.
 */
export async function contextOf(
  stage: ProjectStage, kubectl: Kubectl, contexts: Context[], namespace: string,
): Promise<Identified> {
  const target = stage.target!;
  const hasIdentity = isSame(target, target) === true;
  const matching = contexts.filter((context) => hasAddress(target, context));
  const possible = hasIdentity ? contexts : matching;
  const candidates = new Set([
    ...possible.filter(({ name }) => name !== undefined && name === stage.targets.contextOf(stage.name)),
    ...matching.filter(({ isCurrent }) => isCurrent),
    ...matching.filter((context) => context.namespace === namespace),
    ...matching,
    ...possible.filter(({ isCurrent }) => isCurrent),
  ]);
  // the current context can change between two starts of kubectl, so its address must prove the cluster too
  matching.filter(({ isCurrent, twins }) => isCurrent && !twins?.length)
    .forEach(({ name }) => kubectl.nameCurrentContext(name));
  const [others, errors]: [Identified[], Error[]] = [[], []];
  for (const candidate of candidates) {
    const context = await identified(kubectl, candidate, namespace).catch((error: Error) => error);
    if (context instanceof Error) {
      errors.push(...matching.includes(candidate) ? [context] : []);
    } else if (isSame(target, context) ?? (!hasIdentity && isOf(stage, context))) {
      return context;
    } else {
      others.push(context);
    }
  }
  const found = others.find((context) => isOf(stage, context))
    ?? others.find((context) => errors.length === 0 && hasAddress(target, context));
  if (found === undefined) {
    throw errors[0] ?? new InputError(`${stage.name} runs on ${target.servers.join(' or ')}, and your kubeconfig has `
      + 'no context with that address: add one, or set KUBECONFIG. '
      + wayToAccept(stage, contexts.find(({ name }) => !name)));
  }
  return found;
}

/** Returns the doubt if nothing but the user's choice can tell several contexts with the stage's address apart. */
export function doubtAbout(stage: ProjectStage, context: Identified): string | undefined {
  const { name, twins = [] } = context;
  const isClear = stage.target === undefined || isSame(stage.target, context) === true || twins.length === 0
    || stage.targets.contextOf(stage.name) === name;
  return isClear ? undefined : `${twins.join(', ')} and ${name} have the same address: `
    + `choose that of ${stage.name} with ${stage.command('target', '--add', '--context', 'NAME')}`;
}

/** Throws unless a context has the cluster of a stage. */
export function checkCluster(stage: ProjectStage, context: Identified): void {
  const { name, target } = stage;
  if (target !== undefined && !isOf(stage, context)) {
    const solution = stage.isNamed ? 'name its context with --context, or leave that out'
      : `use ${stage.command()}, which finds the context`;
    const problem = hasAddress(target, context) || isSame(target, context) === false
      ? `${describeContext(context)} points to another cluster than that of ${name}, or its namespace was lost`
      : `${name} runs on ${target.servers.join(' or ')}, not in ${describeContext(context)}`;
    throw new InputError(`${problem}: ${solution}. ${wayToAccept(stage, context)}`);
  }
  const [other] = name === DEVELOPMENT && !target?.sharesCluster ? neighboursOf(stage, context) : [];
  if (other !== undefined) {
    throw new InputError(`${describeContext(context)} is the cluster of ${other[0]}, and ${name} is for your own: `
      + `${target ? `choose that with ${stage.command('target', '--context', 'NAME')}` : 'name that with --context'}. `
      + `To share the cluster, run ${stage.command('target', ...flagsOf(context))}`);
  }
}

/** Throws unless a namespace is that of a stage. */
export function checkNamespace(stage: ProjectStage, context: Identified, namespace: string): void {
  const recorded = stage.target?.namespace ?? namespace;
  if (recorded !== namespace) {
    throw new InputError(`${stage.name} runs in the namespace ${recorded}, got '${namespace}': use that one. `
      + `If the program has moved the stage, accept that with ${stage.command('target', ...flagsOf(context))}`);
  }
  checkVacancy(stage, context, namespace);
}

/** Throws if another stage has the namespace. */
export function checkVacancy(stage: ProjectStage, context: Identified, namespace: string): void {
  const [other] = neighboursOf(stage, context).find(([, target]) => target.namespace === namespace) ?? [];
  if (other !== undefined) {
    throw new InputError(`the namespace ${namespace} is that of ${other}: give ${stage.name} one of its own`);
  }
}

/** Returns the options of `target` that name a context. That of a pod has no name. */
export function flagsOf({ name }: Context): string[] {
  return name === undefined ? ['--add'] : ['--context', name];
}

/**
 * Whether a context has the cluster of a stage. Without identities to compare, the address decides: in a target of
 * the format 3082c263, and for an account that may not read its namespace. The namespace must not be missing then.
 */
export function isOf({ name, target }: ProjectStage, context: Identified): boolean {
  const isMissing = name !== DEVELOPMENT && target!.namespace !== undefined
    && context.clusterId !== undefined && context.namespaceId === undefined;
  return isSame(target!, context) ?? (hasAddress(target!, context) && !isMissing);
}

/** Returns the team's other stages on the cluster of a context. */
export function neighboursOf({ name, targets }: ProjectStage, context: Identified): [string, Target][] {
  const isNeighbour = ({ clusterId, namespaceId, servers }: Target): boolean =>
    isSame({ namespaceId }, context) === true || (isSame({ clusterId }, context) ?? servers.includes(context.server));
  return [...targets.all].filter(([other, target]) => ![name, DEVELOPMENT].includes(other) && isNeighbour(target));
}

function hasAddress(target: Target, { name, server }: Context): boolean {
  const isRecreated = name !== undefined && name === target.context && !target.sharesCluster
    && [server, ...target.servers].every((address) => LOOPBACK.test(address));
  return target.servers.includes(server) || isRecreated;
}

function wayToAccept(stage: ProjectStage, context?: Context): string {
  const command = stage.command('target', ...context ? flagsOf(context) : ['--context', 'NAME']);
  return context && context.name === undefined ? `If this pod is in that cluster, run ${command}`
    : context ? `Only to move the stage there, run ${command}`
      : `For another address of that cluster, run ${stage.command('target', '--add', '--context', 'NAME')}, `
        + 'and for a new cluster without --add';
}
