import { InputError } from '../../terminal';
import { Context, describeContext } from '../contexts';
import type { ProjectStage } from './project-stage';
import { DEVELOPMENT, PERSONAL_FILE, PREVIEW, Target, fileOf } from './targets';

const LOOPBACK = /^https?:\/\/(localhost|127\.[\d.]+|0\.0\.0\.0|\[::1\])(:\d+)?$/;

/**
 * Returns a context with the stage's address. It prefers the chosen one, the current one, then one with its namespace.
 */
export function contextOf(stage: ProjectStage, target: Target, contexts: Context[]): Context {
  const matching = contexts.filter((context) => isOf(target, context));
  const found = matching.find(({ name }) => name !== undefined && name === stage.targets.contextOf(stage.name))
    ?? matching.find(({ isCurrent }) => isCurrent)
    ?? matching.find(({ namespace }) => namespace === target.namespace) ?? matching[0];
  if (found === undefined) {
    throw new InputError(`${stage.name} runs on ${target.servers.join(' or ')}, and your kubeconfig has no context `
      + `with that address: add one, or set KUBECONFIG. ${wayToAccept(stage, contexts.find(({ name }) => !name))}`);
  }
  return found;
}

/** Returns a warning if the user has never chosen among several contexts with the address of a stage. */
export function doubtAbout(stage: ProjectStage, { name, twins = [] }: Context): string[] {
  return twins.length === 0 || stage.targets.contextOf(stage.name) === name ? []
    : [`warning: ${twins.join(', ')} and ${name} have the same address: `
      + `choose that of ${stage.name} with ${stage.command('target', '--add', '--context', 'NAME')}`];
}

/** Throws unless a context has the cluster of a stage. */
export function checkCluster(stage: ProjectStage, context: Context): void {
  const { name, target } = stage;
  if (target !== undefined && !isOf(target, context)) {
    const solution = stage.isNamed ? 'leave out --context' : `use ${stage.command()}, which finds the context`;
    throw new InputError(`${name} runs on ${target.servers.join(' or ')}, not in ${describeContext(context)}: `
      + `${solution}. ${wayToAccept(stage, context)}`);
  }
  const [other] = name === DEVELOPMENT && !target?.sharesCluster ? neighboursOf(stage, context) : [];
  if (other !== undefined) {
    throw new InputError(`${describeContext(context)} is the cluster of ${other[0]}, and ${name} is for your own: `
      + `${target ? `choose that with ${stage.command('target', '--context', 'NAME')}` : 'name that with --context'}. `
      + `To share the cluster, run ${stage.command('target', ...flagsOf(context))}`);
  }
}

/** Throws unless a namespace is that of a stage. */
export function checkNamespace(stage: ProjectStage, context: Context, namespace: string): void {
  const recorded = stage.target?.namespace ?? namespace;
  if (recorded !== namespace) {
    throw new InputError(`${stage.name} runs in the namespace ${recorded}, got '${namespace}': use that one. `
      + `If the program has moved the stage, accept that with ${stage.command('target', ...flagsOf(context))}`);
  }
  checkVacancy(stage, context, namespace);
}

/** Throws if another stage has the namespace. */
export function checkVacancy(stage: ProjectStage, context: Context, namespace: string): void {
  const [other] = neighboursOf(stage, context).find(([, target]) => target.namespace === namespace) ?? [];
  if (other !== undefined) {
    throw new InputError(`the namespace ${namespace} is that of ${other}: give ${stage.name} one of its own`);
  }
}

/** Records a target, and returns the line that says so. `known`: further addresses of the same cluster. */
export function record(stage: ProjectStage, context: Context, namespace: string, known: string[] = []): string {
  const { name, targets } = stage;
  const sharesCluster = neighboursOf(stage, context).length > 0 || undefined;
  targets.record(name, {
    namespace: name === PREVIEW ? undefined : namespace,
    servers: [...new Set([...known, context.server])],
    ...name === DEVELOPMENT && { context: context.name, sharesCluster },
  });
  if (name !== DEVELOPMENT && context.twins?.length) {
    targets.record(name, { servers: [context.server], context: context.name }, PERSONAL_FILE);
  }
  return `recorded the target of ${name} in ${fileOf(name)}: ${name === DEVELOPMENT ? 'don\'t ' : ''}commit that file`;
}

/** Returns the options of `target` that name a context. That of a pod has no name. */
export function flagsOf({ name }: Context): string[] {
  return name === undefined ? ['--add'] : ['--context', name];
}

function isOf(target: Target, { name, server }: Context): boolean {
  const isRecreated = name !== undefined && name === target.context && !target.sharesCluster
    && [server, ...target.servers].every((address) => LOOPBACK.test(address));
  return target.servers.includes(server) || isRecreated;
}

/** Returns the team's other stages on the cluster of a context. */
function neighboursOf({ name, targets }: ProjectStage, { server }: Context): [string, Target][] {
  return [...targets.all].filter(([other, { servers }]) =>
    ![name, DEVELOPMENT].includes(other) && servers.includes(server));
}

function wayToAccept(stage: ProjectStage, context?: Context): string {
  const command = stage.command('target', ...context ? flagsOf(context) : ['--context', 'NAME']);
  return context && context.name === undefined ? `If this pod is in that cluster, run ${command}`
    : `If the stage has a new cluster, run ${command}, with --add for a further address of the same one`;
}
