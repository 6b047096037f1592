import { text } from 'stream/consumers';
import { KubeObject, containersOf } from '../../analysis/objects';
import { listed } from '../../analysis/updates';
import { KubectlReads } from './api/kubectl-reads';
import { ProxyReads } from './api/proxy-reads';
import { Answer, ApiResource, ListOptions, PodLogOptions, Reads, resourceOf, resourcesIn } from './api/reads';
import type { Kubectl } from './kubectl';
import { unreadable } from './request-error';

export { resourceOf };
export type { PodLogOptions };

/** The resources that commands read without discovery. */
const BUILT_IN = resourcesIn(`configmaps v1 true ConfigMap
events v1 true Event
namespaces v1 false Namespace
pods v1 true Pod
secrets v1 true Secret
serviceaccounts v1 true ServiceAccount
deployments apps/v1 true Deployment
statefulsets apps/v1 true StatefulSet
cronjobs batch/v1 true CronJob
jobs batch/v1 true Job`);
const LOG_SECONDS = 20;

/** Reads objects and logs from the pinned context. It never writes. */
export class ClusterReader {
  /** Reads which resources the cluster has. */
  public static async open(kubectl: Kubectl): Promise<ClusterReader> {
    const reads = await readsOf(kubectl);
    return new ClusterReader(reads, await reads.resources());
  }

  /** Returns a reader that knows only the most common resources, and discovers the others when it needs them. */
  public static async ofBuiltIn(kubectl: Kubectl): Promise<ClusterReader> {
    return new ClusterReader(await readsOf(kubectl), BUILT_IN);
  }

  private readonly resources: Map<string, ApiResource>;

  private constructor(private readonly reads: Reads, private readonly known: ApiResource[]) {
    this.resources = new Map(known.map((resource) => [resourceOf(resource), resource]));
  }

  /** The resources whose objects are in a namespace. */
  public get namespaced(): string[] {
    return this.known.filter(({ namespaced }) => namespaced).map(resourceOf);
  }

  /** Returns the resource of a refused list, whose message has a plural such as `deployments.apps`. */
  public resourceRefusedBy(refusal: string): string {
    const [, plural] = /\(Forbidden\): (\S+) is forbidden/.exec(refusal) ?? [];
    const found = this.known.find((one) => resourceOf({ ...one, kind: one.plural }) === plural);
    if (found === undefined) {
      throw unreadable(refusal);
    }
    return resourceOf(found);
  }

  /** Whether the cluster has a resource, such as `Cluster.postgresql.cnpg.io`. */
  public serves(resource: string): boolean {
    return this.resources.has(resource);
  }

  /** Whether the objects of a resource have no namespace. */
  public isClusterWide(resource: string): boolean {
    return this.resources.get(resource)?.namespaced === false;
  }

  /** Lists the objects of the resources that the cluster has. Without a namespace, it lists all namespaces. */
  public async list(resources: string[], namespace?: string, labelSelector?: string): Promise<KubeObject[]> {
    return complete(await this.listPermitted(resources, { namespace, labelSelector }));
  }

  /** Like `list`, as far as the user's rights go. */
  public async listPermitted(resources: string[], options: ListOptions): Promise<Answer> {
    const known = await this.withAll(resources);
    const served = resources.flatMap((resource) => known.get(resource) ?? []);
    return served.length === 0 ? { objects: [], refusals: [] } : this.reads.list(served, options);
  }

  /** Returns the live versions of the objects that exist. Objects without a namespace are in `namespace`. */
  public async find(objects: KubeObject[], namespace = ''): Promise<KubeObject[]> {
    return complete(await this.findPermitted(objects, namespace));
  }

  /** Like `find`, as far as the user's rights go. */
  public async findPermitted(objects: KubeObject[], namespace = ''): Promise<Answer> {
    const known = await this.withAll(objects.map(resourceOf));
    const references = objects.filter((object) => object.metadata.name && known.has(resourceOf(object)))
      .map((object) => {
        const { versions, ...preferred } = known.get(resourceOf(object))!;
        // a record may name a version that an update of an operator has removed
        const apiVersion = versions?.includes(object.apiVersion) === false ? preferred.apiVersion : object.apiVersion;
        const { name, namespace: own } = object.metadata;
        return { resource: { ...preferred, apiVersion }, name, namespace: own || namespace };
      });
    return references.length === 0 ? { objects: [], refusals: [] } : this.reads.find(references);
  }

  /** Returns the warnings about an object. `field`: how they name it, such as `uid=…`. */
  public async warningsAbout(field: string, namespace: string): Promise<KubeObject[]> {
    const fieldSelector = `involvedObject.${field},type=Warning`;
    return complete(await this.listPermitted(['Event'], { namespace, fieldSelector }));
  }

  /** Returns the log of a container as it is written, without a time limit. */
  public logStream(
    namespace: string, pod: string, options: PodLogOptions, signal?: AbortSignal,
  ): AsyncIterable<Buffer> {
    return this.reads.log(namespace, pod, options, signal);
  }

  /** Returns the log of a container so far. */
  public log(namespace: string, pod: string, options: PodLogOptions): Promise<string> {
    return text(this.logStream(namespace, pod, options, AbortSignal.timeout(LOG_SECONDS * 1000)));
  }

  /** Returns the logs of a pod's containers in their order, without those that can't be read. */
  public async logOfPod({ metadata: { name, namespace }, spec }: KubeObject, tailLines?: number): Promise<string> {
    const logs = containersOf(spec).map(({ name: container }) => this.log(namespace!, name, { container, tailLines }));
    return (await Promise.all(logs.map((log) => log.catch(() => '')))).join('');
  }

  private async withAll(resources: string[]): Promise<Map<string, ApiResource>> {
    return this.known !== BUILT_IN || resources.every((resource) => this.serves(resource))
      ? this.resources : new ClusterReader(this.reads, await this.reads.resources()).resources;
  }
}

async function readsOf(kubectl: Kubectl): Promise<Reads> {
  const proxy = kubectl.proxy();
  return await proxy.isServing() ? new ProxyReads(proxy) : new KubectlReads(kubectl);
}

function complete({ objects, refusals }: Answer): KubeObject[] {
  if (refusals.length > 0) {
    throw unreadable(listed(refusals));
  }
  return objects;
}
