import { existsSync } from 'fs';
import { commandLine } from '../../analysis/objects';
import type { Manifests } from '../manifests';
import type { KubectlCall } from '../system';
import { Command, InputError, Invocation, STAGE_OPTIONS } from '../terminal';
import { Context, contextCalled, contextsOf, describeContext } from './contexts';
import { KUBECTL_OPTIONS, Kubectl } from './kubectl';
import { ClusterReader } from './reader';
import { Identified, identified } from './stages/identity';
import { checkCluster, checkNamespace, contextOf, doubtAbout, flagsOf, isOf } from './stages/placement';
import { NPX, ProjectStage, mainNamespaceOf, stagesIn } from './stages/project-stage';
import { record, recordIdentity } from './stages/recording';
import { PREVIEW, Targets } from './stages/targets';

/** The options of commands that use a cluster. */
export const CLUSTER_OPTIONS: Command['options'] = { ...KUBECTL_OPTIONS, ...STAGE_OPTIONS };

/** The options of commands that work in one namespace. */
export const NAMESPACE_OPTIONS: Command['options'] = {
  namespace: { value: 'NAME', short: 'n', description: 'The namespace, instead of the context\'s' },
  ...CLUSTER_OPTIONS,
};

/** What a command opens a cluster for. */
export interface Purpose {
  /** Whether it may change something. The first such command of a stage records the target. */
  readonly writes?: boolean;
  /** The manifests that the user has named. They must be for the stage, and imply one. */
  readonly manifests?: Manifests[];
  /** Whether it will need the manifests of the stage, whose synthesis then starts at once. */
  readonly synthesizes?: boolean;
  /** Whether it reads only kinds that each cluster has, which saves the discovery of the others. */
  readonly builtInOnly?: boolean;
  /** A namespace that the command creates for itself, in the cluster of the stage. */
  readonly ownNamespace?: string;
}

/** A namespace of the pinned context. */
export interface Session {
  readonly kubectl: Kubectl;
  readonly cluster: ClusterReader;
  readonly namespace: string;
  /** That of `--stage`, or the one that the project has recorded for the namespace or the manifests. */
  readonly stage?: ProjectStage;
  /** It is known if the project has stages. */
  readonly context?: Identified;
  readonly warn: Invocation['warn'];
}

type Place = Pick<Session, 'namespace' | 'stage' | 'context'>;

/** Chooses the cluster and the namespace, checks them against the target of the stage, and pins the context. */
export async function openSession(invocation: Invocation, purpose: Purpose = {}): Promise<Session> {
  const { options, warn } = invocation;
  const [kubectl, stage] = [new Kubectl(options, warn), ProjectStage.named(invocation)];
  if (purpose.synthesizes) {
    stage?.prepare();
  }
  const place = stage
    ? await placeOfStage(stage, kubectl, invocation, purpose) : await placeOf(kubectl, invocation, purpose);
  checkPlace(place, invocation, purpose);
  const cluster = await (purpose.builtInOnly ? ClusterReader.ofBuiltIn(kubectl) : ClusterReader.open(kubectl));
  if (purpose.writes && stage !== undefined && stage.target === undefined) {
    record(stage, place.context!, place.namespace);
  } else if (purpose.writes && place.stage !== undefined) {
    recordIdentity(place.stage, place.context!);
  }
  return { ...place, namespace: purpose.ownNamespace ?? place.namespace, kubectl, cluster, warn };
}

/** Returns a command of this program for the place of a session, as the user types it. */
export function commandFor({ stage, kubectl, namespace }: Session, ...words: string[]): string {
  const end = words.includes('--') ? words.indexOf('--') : words.length;
  const scoped = (...scope: string[]): string[] => [...words.slice(0, end), ...scope, ...words.slice(end)];
  if (!stage?.isNamed) {
    return commandLine(...NPX, ...scoped(...kubectl.flags, '-n', namespace));
  }
  const context = stage.target === undefined && kubectl.context ? [`--context=${kubectl.context}`] : [];
  return stage.command(...scoped(...context, ...stage.name === PREVIEW ? ['-n', namespace] : []));
}

/** Returns a session for any namespace of its cluster. A stage has only its own. */
export function sessionIn(session: Session, namespace: string): Session {
  return namespace === session.namespace ? session : { ...session, namespace, stage: undefined };
}

/** Returns a command of kubectl for the place of a session, as the user types it. */
export function kubectlFor(session: Session, ...words: string[]): string {
  const { stage, kubectl, namespace } = session;
  return stage?.isNamed
    ? commandFor(session, 'kubectl', ...words) : commandLine('kubectl', ...words, ...kubectl.flags, '-n', namespace);
}

/** Returns a function that runs kubectl in the namespace of a session, where Ctrl-C doesn't reach it. */
export function callerOf({ kubectl, namespace }: Session): KubectlCall {
  const detached = process.platform !== 'win32';
  return (args, options) => kubectl.run([`--namespace=${namespace}`, ...args], { ...options, detached });
}

/** Throws unless manifests are for the stage of a session. */
export function checkManifests({ stage, context, namespace }: Place, manifests: Manifests[]): void {
  if (stage === undefined) {
    return;
  }
  const stages = [...new Set([...stagesIn(manifests, stage.targets), stage.name])];
  if (stages.length > 1) {
    throw new InputError(`a command works on one stage, got ${stages.join(' and ')}: `
      + 'use the script of a stage or --stage, and name no manifests');
  }
  checkNamespace(stage, context!, namespaceIn(manifests) ?? namespace);
}

/** The one check of cluster and namespace, before a command sends anything. */
function checkPlace(place: Place, { options, warn }: Invocation, { writes, manifests = [] }: Purpose): void {
  const { stage, context } = place;
  if (stage === undefined) {
    return;
  }
  checkManifests(place, manifests);
  checkCluster(stage, context!);
  const doubt = options.context === undefined ? doubtAbout(stage, context!) : undefined;
  if (doubt !== undefined && writes) {
    throw new InputError(doubt);
  }
  if (doubt !== undefined) {
    warn(`warning: ${doubt}`);
  }
}

async function placeOfStage(
  stage: ProjectStage, kubectl: Kubectl, invocation: Invocation, purpose: Purpose,
): Promise<Place> {
  const [{ options, warn }, { name, target }, { manifests = [] }] = [invocation, stage, purpose];
  // that of the likeliest context starts while the kubeconfig is read, and sends nothing by itself
  kubectl.proxy(options.context ?? stage.targets.contextOf(name));
  const contexts = await contextsOf(kubectl);
  const named = target && options.context === undefined ? undefined : contextCalled(options.context, contexts);
  const given = purpose.ownNamespace === undefined ? options.namespace : undefined;
  const known = name === PREVIEW ? stage.variables.NAMESPACE : target?.namespace;
  const namespace = known ?? namespaceIn(manifests) ?? await stage.declaredNamespace() ?? given
    ?? (name === PREVIEW || target ? undefined : named!.namespace);
  if (namespace === undefined) {
    throw new InputError(`${name} has no namespace: name it with --namespace, or give the program's chart one`);
  }
  if (given !== undefined && given !== namespace) {
    throw new InputError(`${name} runs in the namespace ${namespace}, got '${given}': leave out --namespace`);
  }
  if (target === undefined && purpose.writes) {
    await confirmTarget(stage, named!, invocation);
  }
  const context = named
    ? await identified(kubectl, named, namespace) : await contextOf(stage, kubectl, contexts, namespace);
  kubectl.use(context.name);
  warn(`${name}: using the namespace ${namespace} in ${describeContext(context)}`);
  return { stage, context, namespace };
}

/** Without `--stage`, a target never redirects a command. It only refuses another cluster or namespace. */
async function placeOf(kubectl: Kubectl, invocation: Invocation, purpose: Purpose): Promise<Place> {
  const [{ args, options, warn }, { manifests = [], ownNamespace }] = [invocation, purpose];
  const sources = manifests.length > 0 ? args.filter((source) => existsSync(source)) : [];
  const targets = [...sources, '.'].map(Targets.around).find((one) => one?.exist);
  if (targets === undefined || ownNamespace !== undefined) {
    const given = ownNamespace ?? options.namespace;
    if (given !== undefined && options.context !== undefined && manifests.length === 0) {
      warn(`using the context '${options.context}'`);
      return { namespace: given };
    }
    const ofContext = await kubectl.pin();
    return { namespace: given ?? ofContext ?? await kubectl.defaultNamespace() };
  }
  const context = contextCalled(options.context, await contextsOf(kubectl));
  const namespace = options.namespace ?? context.namespace;
  const addressed = namespaceIn(manifests) ?? namespace;
  const names = [...targets.all].filter(([, target]) => target.namespace === addressed).map(([name]) => name);
  const ofFolder = stagesIn(manifests, targets).pop();
  const stages = (ofFolder ? [ofFolder] : names).map((name) => new ProjectStage(name, targets, invocation, false));
  kubectl.use(context.name);
  warn(`using ${describeContext(context)}`);
  if (stages.length === 0) {
    return { context, namespace };
  }
  // stages on several clusters can have namespaces of one name
  const found = await identified(kubectl, context, addressed);
  return { stage: stages.find((stage) => stage.target && isOf(stage, found)) ?? stages[0], context: found, namespace };
}

function namespaceIn(manifests: Manifests[]): string | undefined {
  return mainNamespaceOf(manifests.flatMap(({ objects }) => objects));
}

async function confirmTarget(stage: ProjectStage, context: Context, { options, confirm }: Invocation): Promise<void> {
  const question = `${stage.name} has no cluster yet. Is it ${describeContext(context)}?`;
  if (options.context === undefined && !await confirm?.(question, new AbortController().signal)) {
    const solution = context.name === undefined
      ? `run ${stage.command('target', ...flagsOf(context))}` : 'name its context once, with --context NAME';
    throw new InputError(`${stage.name} has no cluster yet, and nothing was changed: ${solution}`);
  }
}
