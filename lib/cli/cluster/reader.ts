import { KubeObject, groupOf } from '../../analysis/objects';
import type { Kubectl } from './kubectl';

/** The first call of a command may include a login in a browser. */
const LOGIN_SECONDS = 600;
/** kubectl lists the other resources if an aggregated API, such as that of metrics-server, is down. */
const PARTIAL_DISCOVERY = /unable to retrieve the complete list of server APIs/;

/** The resources that commands read without discovery, as `kubectl api-resources` prints them. */
const BUILT_IN = `configmaps v1 true ConfigMap
pods v1 true Pod
deployments apps/v1 true Deployment
statefulsets apps/v1 true StatefulSet
cronjobs batch/v1 true CronJob
jobs batch/v1 true Job`;
/** The options of a call that may be the first of its command. */
export const FIRST_CALL = { seconds: LOGIN_SECONDS, mayPrompt: true, showsWarnings: true };

/** Returns the kind with its group, as kubectl accepts it: `Service`, `Deployment.apps`. */
export function resourceOf(object: KubeObject): string {
  return [object.kind, groupOf(object)].filter(Boolean).join('.');
}

/** Reads objects from a cluster. It never writes. */
export class ClusterReader {
  /** Reads which resources the cluster has. */
  public static async open(kubectl: Kubectl): Promise<ClusterReader> {
    const options = { ...FIRST_CALL, harmless: PARTIAL_DISCOVERY };
    return new ClusterReader(kubectl, await kubectl.run(['api-resources', '--no-headers'], options));
  }

  /** Returns a reader that knows only workloads, pods and ConfigMaps. Its lists may log in. */
  public static ofBuiltIn(kubectl: Kubectl): ClusterReader {
    return new ClusterReader(kubectl, BUILT_IN, false);
  }

  /** The plural of each resource of the cluster, with its group. */
  private readonly plurals: Map<string, string>;
  private readonly clusterWide = new Set<string>();

  private constructor(private readonly kubectl: Kubectl, resources: string, private readonly isDiscovered = true) {
    const rows = resources.trim().split('\n').map((row) => row.trim().split(/\s+/));
    this.plurals = new Map(rows.map((row) => {
      const [apiVersion, namespaced, kind] = row.slice(-3);
      if (namespaced === 'false') {
        this.clusterWide.add(resourceOf({ apiVersion, kind, metadata: {} }));
      }
      return [resourceOf({ apiVersion, kind, metadata: {} }), resourceOf({ apiVersion, kind: row[0], metadata: {} })];
    }));
  }

  /** Returns the resource that messages of the API server call by its plural, such as `deployments.apps`. */
  public resourceCalled(plural: string): string | undefined {
    return [...this.plurals].find(([, one]) => one === plural)?.[0];
  }

  /** Whether the cluster has a resource, such as `Cluster.postgresql.cnpg.io`. */
  public serves(resource: string): boolean {
    return this.plurals.has(resource);
  }

  /** Whether the objects of a resource have no namespace. */
  public isClusterWide(resource: string): boolean {
    return this.clusterWide.has(resource);
  }

  /** Lists the objects of the resources that the cluster has. Without a namespace, it lists all namespaces. */
  public async list(resources: string[], namespace?: string, selector?: string): Promise<KubeObject[]> {
    if (!this.isDiscovered && !resources.every((resource) => this.serves(resource))) {
      return (await ClusterReader.open(this.kubectl)).list(resources, namespace, selector);
    }
    const served = resources.filter((resource) => this.serves(resource));
    const scope = [namespace ? `--namespace=${namespace}` : '--all-namespaces', ...selector ? [`--selector=${selector}`] : []];
    return served.length === 0 ? [] : this.get([served.join(','), ...scope]);
  }

  /** Returns the live versions of the objects that exist, with `managedFields`. Objects without a namespace are in `namespace`. */
  public async find(objects: KubeObject[], namespace: string): Promise<KubeObject[]> {
    if (!this.isDiscovered && !objects.every((object) => this.serves(resourceOf(object)))) {
      return (await ClusterReader.open(this.kubectl)).find(objects, namespace);
    }
    const items = objects.filter((object) => object.metadata.name && this.serves(resourceOf(object))).map(({ apiVersion, kind, metadata }) =>
      ({ apiVersion, kind, metadata: { name: metadata.name, namespace: metadata.namespace || namespace } }));
    return items.length === 0 ? [] : this.get(['--filename=-', '--ignore-not-found'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  }

  private async get(args: string[], input?: string): Promise<KubeObject[]> {
    const options = this.isDiscovered || input !== undefined ? { input } : FIRST_CALL;
    const output = await this.kubectl.run(['get', ...args, '--output=json', '--show-managed-fields'], options);
    const result = JSON.parse(output.trim() || '{"items":[]}');
    return result.items ?? [result];
  }
}
