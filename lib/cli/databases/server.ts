import { FIRST_DATABASE, KubeObject, ObjectSet, isOfMembers } from '../../analysis/objects';
import { isReady } from '../progress/diagnosis';
import { controllerConfigOf } from '../../analysis/updates';
import { Session, confirmEmptying, oneCalled } from '../cluster';
import { InputError, Invocation } from '../terminal';
import { clientOf } from './clients';
import { labelOf } from './instance';

/** The ConfigMaps with the library's programs are most of a namespace's bytes. */
const WITHOUT_PROGRAMS = 'app.kubernetes.io/component!=programs';

/** A declared database, as the configuration of its controller has it. */
export interface Database {
  /** Its name in the server. */
  readonly name: string;
  /** The user of the app. */
  readonly owner: string;
  /** The Secret with the owner's `password`. */
  readonly secretName: string;
}

/** A running container. */
export interface Container {
  readonly session: Session;
  readonly pod: string;
  /** The name of the container, which for a server is that of its engine. */
  readonly engine: string;
}

/** A container with a running server and its clients. */
export interface Server extends Container {
  /** The name of its construct. */
  readonly name: string;
  /** The command of its client, with all privileges. */
  readonly client: string[];
  readonly database?: Database;
  /** The names of all declared databases, if there are several and the user has named none. */
  readonly choices?: string[];
}

/** Returns the name of the pod that serves, from the StatefulSet of the members and the objects of its namespace. */
type PodFinder = (members: KubeObject, objects: ObjectSet) => string | Promise<string>;

/** Returns a server of a construct, by default its primary. Without `database`, it has the first declared one. */
export async function serverCalled(
  name: string | undefined, session: Session, database?: string, podOf: PodFinder = primaryOf,
): Promise<Server> {
  const { cluster, namespace } = session;
  const resources = ['StatefulSet.apps', 'Deployment.apps', 'ConfigMap', 'Pod'];
  const objects = new ObjectSet(await cluster.list(resources, namespace, WITHOUT_PROGRAMS));
  const members = membersCalled(name, namespace, objects);
  const declared: Database[] = controllerConfigOf(members, objects)?.databases ?? [];
  const wanted = database ?? members.metadata.annotations?.[FIRST_DATABASE];
  const found = declared.find((one) => one.name === wanted) ?? (database === undefined ? declared[0] : undefined);
  const engine = labelOf(members, 'name');
  if (database !== undefined && (found === undefined || labelOf(members, 'component') !== 'database')) {
    const solution = declared.length > 0 && !found
      ? `use one of ${declared.map((one) => one.name).join(', ')}` : 'leave it out';
    throw new InputError(`--database must be a declared database of ${name}, got '${database}': ${solution}`);
  }
  const client = clientOf(engine, found?.name);
  if (client === undefined) {
    throw new InputError(`${name} has the engine ${engine}, whose client isn't known: `
      + `use kubectl -n ${namespace} exec -it ${name}-0`);
  }
  const hasChoice = database === undefined && declared.length > 1 && labelOf(members, 'component') === 'database';
  const choices = hasChoice ? declared.map((one) => one.name) : undefined;
  if (choices && found!.name !== wanted) {
    // objects in the format of d211080 don't record the order
    throw new InputError(`${name} has several databases: set --database to one of ${choices.join(', ')}`);
  }
  return { session, name: name!, engine, client, database: found, choices, pod: await podOf(members, objects) };
}

/** Returns the arguments of kubectl that run a command beside the server. */
export function execIn({ pod, engine, session }: Container, command: string[], ...flags: string[]): string[] {
  return ['exec', pod, `--namespace=${session.namespace}`, `--container=${engine}`, ...flags, '--', ...command];
}

/** With `--replace`, returns only when the stage needs no confirmation, or has got it. */
export async function confirmReplacement({ session, name }: Server, invocation: Invocation): Promise<void> {
  if (invocation.options.replace) {
    await confirmEmptying(session, invocation, `drops all tables of ${name}`);
  }
}

function membersCalled(name: string | undefined, namespace: string, objects: ObjectSet): KubeObject {
  const ofOperator = objects.ofType('Pod').flatMap(({ metadata }) => metadata.labels?.['cnpg.io/cluster'] ?? []);
  if (ofOperator.includes(name!)) {
    throw new InputError(`CloudNativePG runs ${name}: use kubectl cnpg psql ${name} -n ${namespace}`);
  }
  const all = objects.ofType('StatefulSet').filter(isOfMembers)
    .map((members) => ({ name: members.metadata.name, members }));
  const what = 'database, broker or key-value store';
  return oneCalled(name, all, { what, where: `the namespace ${namespace}`, needsName: true }).members;
}

/** RabbitMQ has no primary, and each member manages the whole cluster. */
export function primaryOf(members: KubeObject, objects: ObjectSet): string {
  const { name, namespace, uid } = members.metadata;
  const isBroker = labelOf(members, 'component') === 'broker';
  const pods = objects.ofType('Pod').filter(({ metadata }) =>
    metadata.ownerReferences?.[0].uid === uid && (isBroker || metadata.labels!.role === 'primary'));
  const pod = pods.find(isReady) ?? pods.find(({ status }) => status.phase === 'Running');
  if (pod === undefined) {
    throw new InputError(`${name} has no running ${isBroker ? 'member' : 'primary'}: `
      + `cdk8s-patterns status -n ${namespace} shows why`);
  }
  return pod.metadata.name;
}
