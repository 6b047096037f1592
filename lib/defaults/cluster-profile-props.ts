import { KUBERNETES_VERSION, ProfileFact } from '../core';
import {
  GATEWAY_CONTROLLER, GatewayController, INGRESS_CONTROLLER, IngressController, LOAD_BALANCER_CONTROLLER, LoadBalancerController,
} from '../app/exposure';
import {
  API_SERVER, ApiServer, CLUSTER_CIDRS, DNS_RESOLVERS, DnsResolver, IP_FAMILIES, IpFamily, METADATA_SERVERS, MetadataServer, NETWORK_PLUGIN,
  NetworkPlugin, POLICIES_ENFORCED, SERVICE_MESH, ServiceMesh,
} from '../pod/network';
import { NODE_AUTOSCALER, NodeAutoscaler, POD_LIMITS, PodLimits, USER_IDS, UserIds } from '../pod';
import { CLUSTER_STORAGE, ClusterStorage } from '../pod/storage';
import { ROOM_FOR_SURGE } from '../workload';

/** The facts of a cluster. The defaults hold on a plain conformant cluster. */
export interface ClusterProfileProps {
  /**
   * The IP families of the pods: IPv4, IPv6 or dual-stack. They select the `ipBlock`s for DNS caches and for `Peer.internet()`.
   *
   * @default - unknown: these blocks are IPv4, and on EKS of both families
   */
  readonly ipFamilies?: IpFamily[];

  /**
   * Whether the manifests set `runAsUser`, `runAsGroup` and `fsGroup`, or the platform assigns them.
   *
   * @default UserIds.FIXED
   */
  readonly userIds?: UserIds;

  /**
   * The minor version of Kubernetes: `1.33`. Props that need a newer version are rejected.
   *
   * @default - any supported version
   */
  readonly kubernetesVersion?: string;

  /**
   * The network plugin (CNI): whether an `ipBlock` matches pods and nodes, named ports, and host names in egress rules.
   *
   * @default NetworkPlugin.of()
   */
  readonly networkPlugin?: NetworkPlugin;

  /**
   * Whether the cluster enforces NetworkPolicies. If not, they are still created, and the synthesis warns once.
   *
   * @default true
   */
  readonly networkPoliciesEnforced?: boolean;

  /**
   * DNS servers that all NetworkPolicies allow, in addition to the common servers that `ClusterDns` lists.
   *
   * @default - none
   */
  readonly dnsResolvers?: DnsResolver[];

  /**
   * The addresses of the API server. `apiServer` of `PatternDefaults` takes precedence in the same or a nearer scope.
   *
   * @default - any address, on ports 443 and 6443; with Cilium, only its entity `kube-apiserver`
   */
  readonly apiServer?: ApiServer;

  /**
   * The CIDR blocks of pods and nodes. `Peer.internet()` excludes them, which matters with IPv6, where their addresses are often global.
   *
   * @default - unknown
   */
  readonly clusterCidrs?: string[];

  /**
   * Further addresses and ports at which pods with EKS Pod Identity or GKE Workload Identity get their credentials.
   *
   * @default - none
   */
  readonly metadataServers?: MetadataServer[];

  /**
   * The service mesh that the pods are in: Istio with sidecars or in ambient mode, or Linkerd.
   *
   * @default - no mesh
   */
  readonly serviceMesh?: ServiceMesh;

  /**
   * The default StorageClass and the CSI drivers.
   *
   * @default - a default class, and any driver
   */
  readonly storage?: ClusterStorage;

  /**
   * Limits that the platform imposes on each pod: ephemeral storage, CPU with pod anti-affinity, and the time to stop.
   *
   * @default - no limits
   */
  readonly podLimits?: PodLimits;

  /**
   * The controller of Ingresses that name none: its class, its pods or addresses, and its annotations.
   *
   * @default - each Ingress names its `controller`
   */
  readonly ingressController?: IngressController;

  /**
   * The implementation of the Gateway API, for routes that name none.
   *
   * @default - each route names its `controller` or its `peer`
   */
  readonly gatewayController?: GatewayController;

  /**
   * The implementation of Services of type `LoadBalancer`, which determines the annotations for `internal`.
   *
   * @default - unknown: no annotations are added
   */
  readonly loadBalancerController?: LoadBalancerController;

  /**
   * Whether the ResourceQuota has room for an additional pod during a rollout. If not, Deployments default to `maxSurge: 0`.
   *
   * @default true
   */
  readonly roomForSurge?: boolean;

  /**
   * The node autoscaler. With Karpenter, pods have no preferred `podAntiAffinity` by default.
   *
   * @default NodeAutoscaler.CLUSTER_AUTOSCALER
   */
  readonly nodeAutoscaler?: NodeAutoscaler;
}

/** The declaration of each fact. */
export const FACTS: { readonly [name in keyof Required<ClusterProfileProps>]: ProfileFact<any> } = {
  ipFamilies: IP_FAMILIES,
  userIds: USER_IDS,
  ingressController: INGRESS_CONTROLLER,
  gatewayController: GATEWAY_CONTROLLER,
  loadBalancerController: LOAD_BALANCER_CONTROLLER,
  kubernetesVersion: KUBERNETES_VERSION,
  networkPlugin: NETWORK_PLUGIN,
  networkPoliciesEnforced: POLICIES_ENFORCED,
  dnsResolvers: DNS_RESOLVERS,
  apiServer: API_SERVER,
  clusterCidrs: CLUSTER_CIDRS,
  metadataServers: METADATA_SERVERS,
  serviceMesh: SERVICE_MESH,
  storage: CLUSTER_STORAGE,
  podLimits: POD_LIMITS,
  roomForSurge: ROOM_FOR_SURGE,
  nodeAutoscaler: NODE_AUTOSCALER,
};
