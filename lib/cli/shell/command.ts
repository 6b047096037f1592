import { isatty } from 'tty';
import type { KubeObject } from '../../analysis/objects';
import { isReady } from '../../analysis/status';
import { ObjectSet, controllerConfigOf, isOfMembers } from '../../analysis/updates';
import { Command, ExitCode, InputError } from '../command';
import { ClusterReader } from '../input/cluster';
import { KUBECTL_OPTIONS } from '../kubectl';
import { labelOf } from '../prove/instance';
import { pinnedKubectl } from '../session';

const AS_ROOT = 'MYSQL_PWD=$(cat /dev/shm/system-passwords/superuser) exec "$0" -S /run/mysqld/mysqld.sock -u root "$@"';
/** The client of each engine. Passwords are read in the pod, because the audit log records the arguments of `exec`. */
const CLIENTS = new Map<string, (database?: string) => string[]>([
  ['postgresql', (database = 'postgres') => ['env', `PGDATABASE=${database}`, 'psql']],
  ['mysql', (database = 'mysql') => ['sh', '-c', AS_ROOT, 'mysql', '--default-character-set=utf8mb4', `--database=${database}`]],
  ['valkey', () => ['sh', '/etc/valkey/cli.sh']],
  ['rabbitmq', () => ['rabbitmqctl']],
]);

/** `cdk8s-patterns shell`. */
export const command: Command = {
  usage: ['NAME [options] [-- ARGUMENTS...]'],
  details: 'It runs psql, mysql, valkey-cli or rabbitmqctl with all privileges, and ends with the exit code of that client.',
  options: {
    namespace: { value: 'NAME', short: 'n', description: 'The namespace, instead of the context\'s' },
    ...KUBECTL_OPTIONS,
  },
  async run(invocation) {
    const [name, ...args] = invocation.args;
    const kubectl = await pinnedKubectl(invocation);
    const namespace = invocation.options.namespace ?? await kubectl.defaultNamespace();
    const cluster = await ClusterReader.open(kubectl);
    const objects = new ObjectSet(await cluster.list(['StatefulSet.apps', 'Deployment.apps', 'ConfigMap', 'Pod'], namespace));
    const members = membersCalled(name, namespace, objects);
    const engine = labelOf(members, 'name');
    const database = controllerConfigOf(members, objects)?.databases?.[0];
    const client = CLIENTS.get(engine)?.(database?.name);
    if (client === undefined) {
      throw new InputError(`${name} has the engine ${engine}, whose client isn't known: use kubectl -n ${namespace} exec -it ${name}-0`);
    }
    const exec = ['exec', primaryOf(members, objects), `--namespace=${namespace}`, `--container=${engine}`, '--stdin', `--tty=${isatty(0) && isatty(1)}`];
    if (engine === 'postgresql' && database?.owner) {
      invocation.warn(`you are the superuser, whose new tables the app can't use: before you create any, run SET ROLE "${database.owner}";`);
    }
    return kubectl.attach([...exec, '--', ...client, ...args]) ?? ExitCode.ERROR;
  },
};

function membersCalled(name: string | undefined, namespace: string, objects: ObjectSet): KubeObject {
  const all = objects.ofType('StatefulSet').filter(isOfMembers);
  const found = all.find(({ metadata }) => metadata.name === name);
  if (found !== undefined) {
    return found;
  }
  if (name !== undefined && objects.ofType('Pod').some(({ metadata }) => metadata.labels?.['cnpg.io/cluster'] === name)) {
    throw new InputError(`CloudNativePG runs ${name}: use kubectl cnpg psql ${name} -n ${namespace}`);
  }
  const solution = all.length > 0 ? `use one of ${all.map(({ metadata }) => metadata.name).join(', ')}` : 'it has none, so give another --namespace';
  throw new InputError(`NAME must be a database, a broker or a key-value store of the namespace ${namespace}, got '${name ?? ''}': ${solution}`);
}

/** RabbitMQ has no primary, and each member manages the whole cluster. */
function primaryOf(members: KubeObject, objects: ObjectSet): string {
  const { name, namespace, uid } = members.metadata;
  const isBroker = labelOf(members, 'component') === 'broker';
  const pods = objects.ofType('Pod').filter(({ metadata }) => metadata.ownerReferences?.[0].uid === uid && (isBroker || metadata.labels.role === 'primary'));
  const pod = pods.find(isReady) ?? pods.find(({ status }) => status.phase === 'Running');
  if (pod === undefined) {
    throw new InputError(`${name} has no running ${isBroker ? 'member' : 'primary'}: cdk8s-patterns status -n ${namespace} shows why`);
  }
  return pod.metadata.name;
}
