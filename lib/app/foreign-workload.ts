import { ApiObject, Chart } from 'cdk8s';
import { Construct } from 'constructs';
import { Check, Labels, quote } from '../core';
import { Names, isEmitted } from '../core/manifest';
import { ConnectOptions, IConnectable, NetworkPolicy, Peer } from '../pod/network';
import { AppObjects, Connector, ForeignPod, IWorkload, addInputsDigest, setOrdered, templateOf } from '../workload';
import { checkForeignEgress } from './foreign-egress';
import { keepForeignIngress } from './foreign-ingress';
import { ForeignNeighbours } from './foreign-neighbours';

/** Options of `ForeignWorkload.of()`. */
export interface ForeignWorkloadOptions {
  /**
   * The labels by which NetworkPolicies select the pods. They must match no other pods.
   *
   * @default - the selector of the object; without a selector, the labels of its pods
   */
  readonly podLabels?: { [label: string]: string };

  /**
   * The names of the containers that get the bindings and variables.
   *
   * @default - all containers except init containers
   */
  readonly containers?: string[];
}

const ID = 'ForeignWorkload';
/** The kinds that replace their pods when their template changes. That of a Job or a Pod is immutable. */
const ROLLED = ['DaemonSet', 'Deployment', 'Rollout', 'StatefulSet'];

/**
 * Adds a NetworkPolicy and `connectTo` to a workload that this library didn't create, such as one of cdk8s-plus or of a Helm chart.
 *
 *     const [deployment] = new Include(chart, 'reports', { url: 'reports.yaml' }).apiObjects.filter(({ kind }) => kind === 'Deployment');
 *     ForeignWorkload.of(deployment).connectTo(orders);
 *
 * A port that an Ingress, a route or a load balancer of the app points to stays open. Use `networkPolicy` to allow any other traffic.
 */
export class ForeignWorkload extends Construct implements IWorkload {
  /**
   * Returns the instance for a Deployment, StatefulSet, DaemonSet, Job, CronJob, Pod, or any other object with a pod template.
   *
   * `workload` is an `ApiObject`, or a construct whose default child is one, as with cdk8s-plus. Only the first call for it may have `options`.
   */
  public static of(workload: Construct, options?: ForeignWorkloadOptions): ForeignWorkload {
    const apiObject = mainObjectOf(workload);
    if (apiObject === undefined) {
      throw new Error(`[] ForeignWorkload.of() needs an ApiObject, or a construct whose default child is one, got ${quote(workload)}: `
        + 'pass a workload of cdk8s-plus, or one of the apiObjects of Include or Helm');
    }
    const known = apiObject.node.tryFindChild(ID) as ForeignWorkload | undefined;
    new Check(apiObject).that(known === undefined || options === undefined, 'ForeignWorkload.of(): it was already called for this object: pass options only in the first call');
    return known ?? new ForeignWorkload(apiObject, options);
  }

  /** The NetworkPolicy of the pods, for ingress and egress. */
  public readonly networkPolicy: NetworkPolicy;

  /** The pods as a target: `Connection.http({ host: 'reports', pods: foreign.pods, podPort: 3000 })` opens the NetworkPolicies of both sides. */
  public readonly pods: Peer;

  private readonly connector: Connector;

  private constructor(object: ApiObject, given?: ForeignWorkloadOptions) {
    const check = new Check(object);
    const { podLabels, containers } = check.optionalProps('options', given, 'ForeignWorkloadOptions');
    if (containers !== undefined) {
      check.list('containers', containers, (item, name) => check.string(item, name));
      check.that(containers.length > 0, 'containers is empty: name one, or leave it out for all');
    }
    const selector = selectorOf(check, object, podLabels);
    super(object, ID);

    const read = object.toJson.bind(object);
    const pod = new ForeignPod(object, read, containers);
    pod.checkEnv([]);
    // This wraps a public method of the user's object, which can't be a subclass. Released programs rely on bindings
    // that are added after all patches, and cdk8s has no hook there: with a resolver or a patch of ours, a later patch
    // that sets `volumes` or `env` would silently remove them, and one with an index could hit another element.
    const objects = AppObjects.of(this);
    object.toJson = () => withBindingsDigest(objects, pod.addTo(read()), pod.volumeNames);
    const { name } = object;
    const labels = new Labels(this, { instance: name, component: 'connections', selector });
    Names.of(this).select(object, selector);
    const longRunning = ROLLED.includes(object.kind) ? pod.takenAddresses : undefined;
    const client = { name, policyName: `${name}-connections`, labels, longRunning, isImmutable: ['Job', 'Pod'].includes(object.kind) };
    this.connector = new Connector(object, this, pod, client);
    this.networkPolicy = this.connector.networkPolicy;
    const neighbours = new ForeignNeighbours(object, read);
    keepForeignIngress(neighbours, this.networkPolicy);
    checkForeignEgress(neighbours, this.networkPolicy);
    setOrdered(this, { object, pod });
    this.pods = Peer._isolated(selector, Chart.of(this).namespace, this.networkPolicy);
  }

  /**
   * Connects the pods to a database, an app or an external service. See `StatelessWebApp.connectTo`.
   *
   * @throws when the target isn't connectable, its Secret is in another namespace, or a variable or mount path is already in use
   */
  public connectTo(target: IConnectable, options?: ConnectOptions): void {
    this.connector.connectTo(target, options);
  }
}

function mainObjectOf(construct: unknown): ApiObject | undefined {
  if (!Construct.isConstruct(construct)) {
    return undefined;
  }
  return ApiObject.isApiObject(construct) ? construct : mainObjectOf(construct.node.defaultChild);
}

/** Restarts the pods when a binding changes. Their other inputs are left to their chart, which may reload them. */
function withBindingsDigest(objects: AppObjects, manifest: any, bindings: string[]): any {
  if (bindings.length > 0 && ROLLED.includes(manifest.kind)) {
    const template = templateOf(manifest)!;
    const volumes = template.spec.volumes.filter(({ name }: any) => bindings.includes(name));
    const containers = template.spec.containers.map(({ volumeMounts }: any) => ({ volumeMounts }));
    addInputsDigest(objects, manifest, template, { volumes, containers });
  }
  return manifest;
}

/** Checks that a NetworkPolicy can select the pods of an object, and returns the selector. */
function selectorOf(check: Check, object: ApiObject, podLabels: { [label: string]: string } | undefined): { [label: string]: string } {
  check.that(!isEmitted(object), 'ForeignWorkload.of(): it is one of the library\'s objects: call connectTo of the construct that created it');
  const manifest = object.toJson();
  const template = templateOf(manifest);
  check.that(template !== undefined, `ForeignWorkload.of(): a ${object.kind} has no pod template: pass a workload such as a Deployment`);
  check.that(template!.spec.hostNetwork !== true,
    'ForeignWorkload.of(): its pods use hostNetwork, to which NetworkPolicies don\'t apply: allow the nodes\' addresses with networkPolicy.allowFrom(Peer.cidrs(…)) of the target');
  const { namespace } = Chart.of(object);
  check.that(manifest.metadata.namespace === namespace,
    `ForeignWorkload.of(): it is in the namespace ${quote(manifest.metadata.namespace)}, and its chart in ${quote(namespace)}: put it into a chart of its namespace`);
  const own = template!.metadata?.labels ?? {};
  const { matchLabels, matchExpressions } = manifest.spec.selector ?? {};
  check.that(podLabels !== undefined || !matchExpressions?.length, 'ForeignWorkload.of(): its selector has matchExpressions, which aren\'t supported: name labels in podLabels');
  const selector = podLabels ?? matchLabels ?? own;
  check.labels('podLabels', selector);
  check.that(Object.keys(selector).length > 0, 'ForeignWorkload.of(): its pods have no labels, by which a policy could select them: give them one');
  const missing = Object.keys(selector).find((label) => own[label] !== selector[label]);
  check.that(missing === undefined, `podLabels: its pods don't carry ${missing}=${selector[missing!]}: use labels that they have`);
  return selector;
}
