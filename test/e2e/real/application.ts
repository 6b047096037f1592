import { App } from 'cdk8s';
import { parseAllDocuments } from 'yaml';
import { PatternDefaults, Stage } from '../../../lib';
import { apply, get, isReady, kubectl, list, waitFor } from '../helpers/cluster';
import { newApp } from '../helpers/new-app';

/** Kinds for which the test cluster may have no controller. */
const CUSTOM_RESOURCES = ['CiliumNetworkPolicy', 'ExternalSecret', 'HTTPRoute', 'Ingress', 'Middleware', 'PodMonitor', 'PrometheusRule'];
/** Maximum CPU request in millicores, for small test machines. */
const MOST_CPU = 100;

/** The manifests of a public application, with small CPU requests and numbers of replicas. */
export function manifests(fill: (app: App) => unknown, replicas: Record<string, number>): string {
  const app = newApp();
  PatternDefaults.of(app).set({ stage: Stage.DEVELOPMENT });
  fill(app);
  // without autoscaling, which depends on the load of the machine
  const objects = parseAllDocuments(app.synthYaml()).map((document) => document.toJS())
    .filter(({ kind }) => ![...CUSTOM_RESOURCES, 'HorizontalPodAutoscaler'].includes(kind));
  objects.forEach((object) => fit(object, replicas));
  // as JSON, because kubectl reads YAML strings such as `no` as booleans
  return JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects });
}

function fit({ kind, metadata, spec }: any, replicas: Record<string, number>): void {
  if (kind === 'Deployment' && metadata.name in replicas) spec.replicas = replicas[metadata.name];
  const pod = (spec?.jobTemplate?.spec ?? spec)?.template?.spec;
  for (const { resources: { requests } } of [...pod?.initContainers ?? [], ...pod?.containers ?? []]) {
    requests.cpu = `${Math.min(millicores(requests.cpu), MOST_CPU)}m`;
  }
}

const millicores = (cpu: string): number => cpu.endsWith('m') ? parseInt(cpu) : 1000 * Number(cpu);

/** Creates a PriorityClass that the pods use. */
export const priorityClass = (name: string): Promise<string> => apply(JSON.stringify({
  apiVersion: 'scheduling.k8s.io/v1', kind: 'PriorityClass', metadata: { name }, value: 0, description: 'created by the end-to-end tests',
}));

/** Waits until the rollouts of Deployments are complete; returns how many seconds it took. */
export async function up(seconds: number, ...deployments: string[]): Promise<number> {
  const started = Date.now();
  // not `rollout status`, which fails at the progress deadline: pods may wait longer for a migration
  for (const name of deployments) {
    await waitFor(`all pods of ${name}`, seconds, async () => {
      const { metadata: { generation }, spec: { replicas }, status } = await get(`deployment/${name}`);
      const { observedGeneration, replicas: all, updatedReplicas, availableReplicas } = status;
      return observedGeneration === generation && [all, updatedReplicas, availableReplicas].every((pods) => pods === replicas);
    });
  }
  // terminating pods still serve requests
  await waitFor('the old pods to be gone', seconds, async () =>
    (await list('pods', 'app.kubernetes.io/managed-by=cdk8s')).every(({ metadata }) => !metadata.deletionTimestamp));
  return (Date.now() - started) / 1000;
}

/** The uids of each workload's pods. */
export async function identities(...instances: string[]): Promise<Record<string, string>> {
  const pods = await Promise.all(instances.map((name) => list('pods', `app.kubernetes.io/instance=${name}`)));
  return Object.fromEntries(instances.map((name, i) => [name, pods[i].filter(isReady).map(({ metadata }) => metadata.uid).sort().join()]));
}

/** The workloads whose pods were replaced. */
export function replacedWorkloads(before: Record<string, string>, after: Record<string, string>): string[] {
  return Object.keys(before).filter((name) => before[name] !== after[name]);
}

export const addressOf = async (instance: string): Promise<string> =>
  (await list('pods', `app.kubernetes.io/instance=${instance},app.kubernetes.io/component!=controller`))
    .find(isReady)!.status.podIP;

/** Creates a Secret that an application expects. */
export const putSecret = (name: string, stringData: Record<string, string>): Promise<string> =>
  apply(JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name }, stringData }));

/** Stops the pods of an application, and releases its node ports. */
export const remove = (instance: string): Promise<string> => kubectl(['delete', 'deployments,statefulsets,services', '-l', `app.kubernetes.io/instance=${instance}`]);
