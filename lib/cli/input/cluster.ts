import { KubeObject, groupOf } from '../../analysis/objects';
import type { Kubectl } from '../kubectl';

/** kubectl would wait forever for an API server that doesn't answer. */
const TIMEOUT = '--request-timeout=60s';
/** kubectl lists the other resources if an aggregated API, such as that of metrics-server, is down. */
const PARTIAL_DISCOVERY = /unable to retrieve the complete list of server APIs/;

/** Returns the kind with its group, as kubectl accepts it: `Service`, `Deployment.apps`. */
export function resourceOf(object: KubeObject): string {
  return [object.kind, groupOf(object)].filter(Boolean).join('.');
}

/** Reads objects from a cluster. It never writes. */
export class ClusterReader {
  /** The plural of each resource of the cluster, with its group. */
  private readonly plurals: Map<string, string>;
  private readonly clusterWide = new Set<string>();

  constructor(private readonly kubectl: Kubectl) {
    const rows = kubectl.run(['api-resources', '--no-headers', TIMEOUT], '', PARTIAL_DISCOVERY)
      .trim().split('\n').map((row) => row.trim().split(/\s+/));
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
  public list(resources: string[], namespace?: string, selector?: string): KubeObject[] {
    const served = resources.filter((resource) => this.serves(resource));
    const scope = [namespace ? `--namespace=${namespace}` : '--all-namespaces', ...selector ? [`--selector=${selector}`] : []];
    return served.length === 0 ? [] : this.get([served.join(','), ...scope]);
  }

  /** Returns the live versions of the objects that exist, with `managedFields`. Objects without a namespace are in `namespace`. */
  public find(objects: KubeObject[], namespace: string): KubeObject[] {
    const items = objects.filter((object) => object.metadata.name && this.serves(resourceOf(object))).map(({ apiVersion, kind, metadata }) =>
      ({ apiVersion, kind, metadata: { name: metadata.name, namespace: metadata.namespace || namespace } }));
    return items.length === 0 ? [] : this.get(['--filename=-', '--ignore-not-found'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  }

  private get(args: string[], input?: string): KubeObject[] {
    const result = JSON.parse(this.kubectl.run(['get', ...args, '--output=json', '--show-managed-fields', TIMEOUT], input).trim() || '{"items":[]}');
    return result.items ?? [result];
  }
}
