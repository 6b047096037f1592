import { DECLARATION, reportsName, reportsOf } from '../../../lib/analysis/objects';
import { isReady } from '../../../lib/cli/commands/prove/members';
import { CommandResult, RunOptions, run } from '../../../lib/cli/system/process';
import { Condition, Waiting } from '../../../lib/cli/system/waiting';
import { listDirectly } from './api-reader';
import { IMAGES, POSTGRES_VERSION } from '../engines/images';

export { isReady, run };
export type { CommandResult, RunOptions };

/** The namespace of the app. */
export const NAMESPACE = process.env.E2E_NAMESPACE ?? 'shop';
/** The namespace for pods that Pod Security rejects in the app's: those that send signals to processes, and unrelated clients. */
export const OUTSIDE = `${NAMESPACE}-outside`;

/** Whether databases and brokers are applied by a user who has only the ClusterRole `admin` in their namespace. */
export const AS_NAMESPACE_ADMIN = process.env.E2E === 'smoke' || process.env.E2E_NAMESPACE_ADMIN === '1';
/** That user, whom the suite impersonates. */
export const TEAM = 'e2e-team';

export const OWNED = 'cdk8s-patterns/e2e';
const waiting = new Waiting(Number(process.env.E2E_POLL_MS ?? 250));

/** The fields of a Kubernetes object that the suite reads. */
export interface KubeObject {
  metadata: {
    name: string;
    uid: string;
    generation?: number;
    labels?: Record<string, string>;
    annotations?: Record<string, string>;
    creationTimestamp?: string;
    deletionTimestamp?: string;
  };
  spec: any;
  status: any;
  data?: Record<string, string>;
}

export const sleep = (seconds: number): Promise<void> => waiting.sleep(seconds);

/** Runs kubectl in the app's namespace, unless the arguments name another. A non-zero exit code isn't an error. */
export async function tryKubectl(args: string[], options: RunOptions = {}): Promise<CommandResult> {
  if (!process.env.KUBECONFIG) {
    throw new Error('KUBECONFIG is not set: the end-to-end tests run against the cluster that it names, and create and delete '
      + `the namespaces ${NAMESPACE} and ${OUTSIDE} there`);
  }
  const kubectl = process.env.KUBECTL ?? 'kubectl';
  try {
    return await run(kubectl, ['--namespace', NAMESPACE, ...args], options);
  } catch (error) {
    throw new Error(`can't run "${kubectl}" (${(error as Error).message}): put kubectl into the PATH, or its path into KUBECTL`);
  }
}

/** Runs kubectl and returns its output; throws its error message. */
export async function kubectl(args: string[], options: RunOptions = {}): Promise<string> {
  const result = await tryKubectl(args, options);
  if (result.code !== 0) throw new Error(`kubectl ${args.join(' ').slice(0, 300)}: exit ${result.code}: ${result.stderr.trim().slice(0, 2000)}`);
  return result.stdout;
}

/** All minor releases of the PostgreSQL under test, also those of earlier versions of the library. One image replaces them. */
const POSTGRES = new RegExp(`docker\\.io/percona/percona-distribution-postgresql:${POSTGRES_VERSION.major}\\.\\d+`, 'g');

const HAS_DECLARATION = new RegExp(`${DECLARATION}"?:`);

export const apply = (yaml: string, ...args: string[]): Promise<string> =>
  kubectl(['apply', '-f', '-', ...AS_NAMESPACE_ADMIN && HAS_DECLARATION.test(yaml) ? [`--as=${TEAM}`] : [], ...args],
    { input: yaml.replace(POSTGRES, IMAGES.postgresql) });

/** Runs a command in a container. */
export const exec = (pod: string, command: string[], options: RunOptions & { container?: string; namespace?: string } = {}): Promise<string> =>
  kubectl(['exec', ...(options.input === undefined ? [] : ['-i']), '-n', options.namespace ?? NAMESPACE, pod,
    ...(options.container ? ['-c', options.container] : []), '--', ...command], options);

/** One object: `get('statefulset/orders')`. */
export async function get(name: string, ...args: string[]): Promise<KubeObject> {
  const found = await find(name, ...args);
  if (!found) throw new Error(`${name} not found`);
  return found;
}

/** One object; undefined if it doesn't exist. A StatefulSet always has its controller's reports as annotations. */
export async function find(name: string, ...args: string[]): Promise<KubeObject | undefined> {
  const found: any = await findStored(name, ...args);
  if (found?.metadata.annotations?.[DECLARATION]) {
    const reports: any = await findStored(`configmap/${reportsName(found.metadata.name)}`, ...args);
    Object.entries(reportsOf(found, reports))
      .forEach(([key, value]) => found.metadata.annotations[`cdk8s-patterns/${key}`] = value);
  }
  return found;
}

async function findStored(name: string, ...args: string[]): Promise<KubeObject | undefined> {
  const [resource, own] = name.split('/');
  const items = own && await withoutKubectl(resource, args, { fieldSelector: `metadata.name=${own}` });
  if (items) return items[0];
  const text = await kubectl(['get', name, '-o', 'json', '--ignore-not-found', ...args]);
  return text ? JSON.parse(text) : undefined;
}

/** All objects of a kind: `list('pods', 'app=x')`. */
export const list = async (kind: string, selector = '', ...args: string[]): Promise<KubeObject[]> =>
  await withoutKubectl(kind, args, { labelSelector: selector }) ?? JSON.parse(await kubectl(['get', kind, '-l', selector, '-o', 'json', ...args])).items;

async function withoutKubectl(resource: string, args: string[], query: Record<string, string>): Promise<KubeObject[] | undefined> {
  const [flag = '-n', namespace = NAMESPACE, ...others] = args;
  return flag === '-n' && others.length === 0 ? listDirectly(resource, namespace, query) : undefined;
}

/** Polls until the condition returns a value, and returns it. An error counts as "not yet"; the timeout reports the last one. */
export const waitFor = <T>(what: string, seconds: number, condition: Condition<T>): Promise<T> => waiting.until(what, seconds, condition);

async function createNamespace(name: string, level: string): Promise<void> {
  await apply(JSON.stringify({
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name, labels: { [OWNED]: 'true', 'pod-security.kubernetes.io/enforce': level } },
  }));
  if (AS_NAMESPACE_ADMIN) await kubectl(['-n', name, 'create', 'rolebinding', TEAM, '--clusterrole=admin', `--user=${TEAM}`]);
}

/** Creates the app's namespace with Pod Security `restricted`, and the outside one with `privileged`. */
export async function createNamespaces(): Promise<void> {
  await deleteNamespaces();
  await createNamespace(NAMESPACE, 'restricted');
  await createNamespace(OUTSIDE, 'privileged');
}

/** Like `createNamespaces`, when nothing of the previous app matters: its pods get no time for switchovers and shutdowns. */
export async function resetNamespaces(): Promise<void> {
  await discardNamespaces();
  await createNamespaces();
}

/** Like `deleteNamespaces`, without the pods' preStop hooks, which can wait for minutes when their controller is gone. */
export async function discardNamespaces(): Promise<void> {
  if ((await find(`namespace/${NAMESPACE}`))?.metadata.labels?.[OWNED] === 'true') {
    // a cascading deletion would start the pods' own grace periods. Whatever fails here is deleted the slow way
    await tryKubectl(['delete', 'cronjobs,jobs,statefulsets,deployments,replicasets', '--all', '--cascade=orphan', '--timeout=30s']);
    await tryKubectl(['delete', 'pods', '--all', '--grace-period=1', '--wait=false']);
  }
  await deleteNamespaces();
}

/** Deletes both namespaces with their objects, if the suite created them. */
export async function deleteNamespaces(): Promise<void> {
  await Promise.all([NAMESPACE, OUTSIDE].map(async (name) => {
    const namespace = await find(`namespace/${name}`);
    if (!namespace) return;
    if (namespace.metadata.labels?.[OWNED] !== 'true') throw new Error(`the namespace ${name} wasn't created by this suite: delete it yourself`);
    // the namespace controller retries after half of the pods' grace period, which is five minutes for a database: delete the pods first
    await kubectl(['-n', name, 'delete', 'statefulsets,deployments,jobs,pods', '--all', '--cascade=foreground', '--timeout=150s'], { seconds: 180 })
      .catch(async (error) => {
        await printDiagnostics();
        throw error;
      });
    await kubectl(['delete', 'namespace', name, '--wait', '--timeout=180s'], { seconds: 200 });
  }));
}

/** Prints the objects, Events and logs that help to debug a failed scenario. */
export async function printDiagnostics(): Promise<void> {
  const print = async (...args: string[]): Promise<void> => {
    const result = await tryKubectl(args, { seconds: 20 }).catch((error: Error) => ({ code: -1, stdout: '', stderr: error.message }));
    const lines = (result.stdout + result.stderr).trimEnd().split('\n').slice(-40);
    process.stdout.write(`\n--- kubectl ${args.join(' ')}\n${lines.join('\n')}\n`);
  };
  await print('get', 'statefulsets,deployments,pods,persistentvolumeclaims,endpointslices', '-o', 'wide', '--show-labels=false');
  await print('get', 'events', '--sort-by=.lastTimestamp');
  for (const pod of await list('pods').catch(() => [] as KubeObject[])) {
    if (pod.status.phase === 'Succeeded' || (isReady(pod) && !pod.metadata.labels?.role)) continue;
    await print('logs', pod.metadata.name, '--all-containers', '--tail=25', '--prefix=false');
  }
}
