import type { ApiObject } from 'cdk8s';
import type { Construct } from 'constructs';
import { Check, addExemptions, intOrString } from '../../core';
import { Kube, Names, emit } from '../../core/manifest';
import { Peer } from '../../pod/network';
import { Exposed, exposureId, warnOfPlainText } from './exposed';
import { ExternalTrafficPolicy, inheritedSpec, openPorts } from './external-service';

/** Options of a Service of type `NodePort`. */
export interface NodePortExposure {
  /** The source addresses that the NetworkPolicy allows: those of the clients, or those of the nodes with `ExternalTrafficPolicy.CLUSTER`. */
  readonly peer: Peer;

  /**
   * The port on the nodes. Most clusters allow 30000 to 32767.
   *
   * @default - Kubernetes chooses one
   */
  readonly nodePort?: number;

  /**
   * Which nodes accept connections.
   *
   * @default ExternalTrafficPolicy.LOCAL
   */
  readonly externalTrafficPolicy?: ExternalTrafficPolicy;

  /**
   * The name of the Service.
   *
   * @default - `<name>-nodeport`
   */
  readonly name?: string;
}

export function checkNodePort(scope: Construct, given: NodePortExposure): void {
  const check = new Check(scope);
  const { peer, nodePort, externalTrafficPolicy, name } = check.props('expose', given, 'NodePortExposure');
  check.all(
    () => check.instance('expose: peer', peer, Peer, 'Peer.cidrs()'),
    () => nodePort === undefined || check.port('expose: nodePort', nodePort),
    () => check.oneOf('expose: externalTrafficPolicy', externalTrafficPolicy, Object.values(ExternalTrafficPolicy)),
    () => name === undefined || check.dnsLabel('expose: name', name),
  );
  peer._check(check, 'expose: peer');
}

/** @see https://kubernetes.io/docs/concepts/services-networking/service/#type-nodeport */
export function emitNodePort(scope: Construct, app: Exposed, given: NodePortExposure): ApiObject {
  const check = new Check(scope);
  const { peer, nodePort, externalTrafficPolicy = ExternalTrafficPolicy.LOCAL, name = `${app.name}-nodeport` } = given;
  check.dnsLabel('expose: name', name);
  const [{ target, protocol = 'TCP', ...port }] = openPorts(check, app, undefined, peer);
  warnOfPlainText(check, app, peer);
  if (nodePort !== undefined) {
    Names.of(scope).claim(scope, { kind: 'node port', name: String(nodePort), creator: 'a Service opens', clusterWide: true });
  }
  return emit(scope, exposureId(check, scope, 'NodePort', given.name ?? app.name, app), Kube.Service, {
    metadata: { name, labels: app.labels.all, annotations: addExemptions({}, [{ kubeScore: 'service-type', reason: 'the app is exposed on a node port' }]) },
    props: {
      spec: {
        type: 'NodePort', ipFamilyPolicy: 'PreferDualStack', ...inheritedSpec(app), externalTrafficPolicy,
        ports: [{ ...port, protocol, targetPort: intOrString(target), nodePort }],
      },
    },
  });
}
