import { Duration } from 'cdk8s';
import type { ApiObject } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import { Construct } from 'constructs';
import { Labels, exemptionAnnotations, isRecommended } from '../../core';
import { Names } from '../../core/manifest';
import { IConnectable, NetworkPolicy, Peer } from '../../pod/network';
import { ContainerOptions, PodTemplate, PodTemplateProps } from '../../pod';
import { Connector, ResolvedAccount } from '../../workload';

/** The destination of a connection: the peer in the client's policy, and the policy that admits the client. */
export interface ServerPods {
  readonly peer: Peer;
  readonly networkPolicy: NetworkPolicy;
}

/** Pods that an operator creates. They are in no manifest, so this construct has only their NetworkPolicy. */
export class OperatorPods extends Construct {
  public readonly networkPolicy: NetworkPolicy;
  public readonly peer: Peer;

  private readonly connector: Connector;

  /** `labels`: their selector has the labels that the operator sets. */
  public constructor(scope: Construct, id: string, name: string, public readonly labels: Labels, identity?: ResolvedAccount) {
    super(scope, id);
    const account = { permissions: [], annotations: {}, ...identity, callsApiServer: true };
    this.connector = new Connector(scope, this, NO_BINDINGS, { name, labels, account });
    this.networkPolicy = this.connector.networkPolicy;
    this.peer = Peer.pods(labels.selector);
    Names.of(this).select(this, labels.selector);
    exemptFromSelecting(this.networkPolicy.resource);
  }

  /** Allows traffic to a target, without a binding. */
  public reach(target: IConnectable): void {
    this.connector.reach(target);
  }

  /** Allows traffic to other pods of the namespace, in both policies. */
  public allowTo(server: ServerPods, ports: number[]): void {
    this.networkPolicy.allowTo(server.peer, ports);
    server.networkPolicy.allowFrom(this.peer, ports);
  }
}

const NO_BINDINGS = {
  identity: { serviceAccount: '' },
  checkEnv: () => undefined, addEnv: () => undefined, addVolume: () => undefined, addHelper: () => undefined, addProxy: () => undefined,
  adjust: () => undefined,
};

function exemptFromSelecting({ metadata }: ApiObject): void {
  const annotations = exemptionAnnotations([{ kubeScore: 'networkpolicy-targets-pod', reason: 'the operator creates the pods' }]);
  Object.entries(annotations).forEach(([key, value]) => metadata.addAnnotation(key, value));
}

type PodSettingsProps = Omit<PodTemplateProps, 'serviceAccountName' | 'mountToken' | 'terminationGrace'>;

/** The fields of a pod that follow from props, `PatternDefaults` and the cluster profile. */
export interface PodSettings {
  /** Undefined if it would be empty. */
  readonly metadata?: Pick<k8s.ObjectMeta, 'labels' | 'annotations'>;
  readonly container: Pick<k8s.Container, 'name' | 'image' | 'imagePullPolicy' | 'resources'>;
  readonly spec: Partial<k8s.PodSpec>;
}

const SET_BY_OPERATORS = ['automountServiceAccountToken', 'containers', 'enableServiceLinks', 'serviceAccountName', 'terminationGracePeriodSeconds', 'volumes'];

/** Renders a pod like all others of the library, and returns the fields to pass to an operator. */
export function podSettings(scope: Construct, props: PodSettingsProps, container: ContainerOptions): PodSettings {
  const pod = new PodTemplate(scope, { ...props, serviceAccountName: container.name, mountToken: true, terminationGrace: Duration.seconds(0) });
  pod.addContainer(container);
  const { metadata: { labels: all = {}, annotations } = {}, spec } = pod.render();
  const [{ name, image, imagePullPolicy, resources }] = spec!.containers;
  const extra = Object.entries(all).filter(([label]) => !isRecommended(label) && !(label in props.labels.selector));
  const labels = extra.length > 0 ? Object.fromEntries(extra) : undefined;
  return {
    metadata: (labels ?? annotations) && { labels, annotations },
    container: { name, image, imagePullPolicy, resources },
    spec: Object.fromEntries(Object.entries(spec!).filter(([field]) => !SET_BY_OPERATORS.includes(field))),
  };
}
