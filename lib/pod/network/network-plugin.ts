import type { IConstruct } from 'constructs';
import { Check, ProfileFact, copyOf } from '../../core';
import { PLUGINS, PluginBehaviour } from '../../analysis/reachability';
import { emitCiliumPolicy } from './cilium-policy';
import { emitEksPolicy } from './eks-policy';
import { emitGkePolicy } from './gke-policy';
import type { EmitPluginPolicy } from './plugin-policy';

/** Options of a network plugin that has its own kind of policy. */
export interface NetworkPluginOptions {
  /**
   * Whether a connection to a host name gets an egress rule for this name (FQDN). The feature must be enabled in the cluster.
   *
   * @default - on for Cilium and EKS Auto Mode, off for GKE
   */
  readonly egressByName?: boolean;
}

/** The behaviour of any other network plugin. */
export interface NetworkPluginProps {
  /**
   * Whether an `ipBlock` matches the addresses of pods and nodes.
   *
   * @default true
   */
  readonly ipBlocksMatchPods?: boolean;

  /**
   * Whether named ports in NetworkPolicies are resolved for each pod. They keep old pods reachable while a port number changes.
   *
   * @default true
   */
  readonly namedPorts?: boolean;
}

/** The behaviour of a network plugin, and its own kind of policy. */
export interface Plugin extends PluginBehaviour {
  readonly emitPolicy?: EmitPluginPolicy;
  readonly egressByName?: boolean;
  /** Whether its policy has entities, which select nodes. */
  readonly hasEntities?: boolean;
  /** Whether blocks of an IP family that the cluster lacks are harmless. Some plugins drop the whole policy. */
  readonly ignoresOtherFamily?: boolean;
  /** Whether the `except` of one rule also narrows the other rules. */
  readonly sharesExceptions?: boolean;
}

const VPC_CNI: Plugin = { ...PLUGINS.eks, ignoresOtherFamily: true, sharesExceptions: true };

/** The network plugin (CNI) that enforces NetworkPolicies. */
export class NetworkPlugin {
  /** A plugin that follows the Kubernetes documentation, such as Calico, kube-router or kindnet, except in the given points. */
  public static of(props: NetworkPluginProps = {}): NetworkPlugin {
    const { ipBlocksMatchPods = true, namedPorts = true } = { ...props };
    return new NetworkPlugin({ ipBlocksMatchPods, namedPorts: namedPorts ? PLUGINS.standard.namedPorts : [] }, copyOf(props));
  }

  /**
   * Cilium. An `ipBlock` matches neither pods nor nodes, so a CiliumNetworkPolicy allows the API server and agents on the nodes.
   *
   * @see https://docs.cilium.io/en/stable/security/policy/layer3/
   */
  public static cilium(options: NetworkPluginOptions = {}): NetworkPlugin {
    return new NetworkPlugin({ ...PLUGINS.cilium, emitPolicy: emitCiliumPolicy, hasEntities: true, egressByName: true }, copyOf(options));
  }

  /**
   * GKE Dataplane V2: Cilium, with FQDNNetworkPolicy instead of Cilium's own policies.
   *
   * @see https://cloud.google.com/kubernetes-engine/docs/how-to/fqdn-network-policies
   */
  public static gkeDataplaneV2(options: NetworkPluginOptions = {}): NetworkPlugin {
    return new NetworkPlugin({ ...PLUGINS.cilium, emitPolicy: emitGkePolicy }, copyOf(options));
  }

  /**
   * The Amazon VPC CNI: no named ports, and at most 24 ports in a rule. An egress rule opens a Service only if the
   * selector of the Service has all labels of the rule.
   *
   * @see https://docs.aws.amazon.com/eks/latest/userguide/cni-network-policy.html
   */
  public static awsVpcCni(): NetworkPlugin {
    return new NetworkPlugin(VPC_CNI);
  }

  /**
   * The plugin of EKS Auto Mode: like the VPC CNI, with ApplicationNetworkPolicy for host names.
   *
   * @see https://docs.aws.amazon.com/eks/latest/userguide/auto-net-pol.html
   */
  public static eksAutoMode(options: NetworkPluginOptions = {}): NetworkPlugin {
    return new NetworkPlugin({ ...VPC_CNI, emitPolicy: emitEksPolicy, egressByName: true }, copyOf(options));
  }

  /**
   * OVN-Kubernetes, the plugin of OpenShift. Rules have only port numbers, because it ignores the names beside them.
   *
   * @see https://github.com/ovn-kubernetes/ovn-kubernetes/blob/master/go-controller/pkg/libovsdb/util/acl.go
   */
  public static ovnKubernetes(): NetworkPlugin {
    return new NetworkPlugin(PLUGINS.ovn);
  }

  private constructor(private readonly plugin: Plugin, private readonly options: NetworkPluginOptions & NetworkPluginProps = {}) {}

  /**
   * @internal
   */
  public _check(check: Check, prop: string): void {
    const options = check.props(prop, this.options, this.plugin.emitPolicy === undefined ? 'NetworkPluginProps' : 'NetworkPluginOptions');
    check.each(Object.entries(options), ([name, value]) => value === undefined || check.boolean(`${prop}.${name}`, value));
  }

  /**
   * @internal
   */
  public get _resolved(): Plugin {
    const { egressByName } = this.options;
    return egressByName === undefined ? this.plugin : { ...this.plugin, egressByName };
  }
}

export const NETWORK_PLUGIN = new ProfileFact<NetworkPlugin>('networkPlugin', NetworkPlugin.of(), (check, prop, plugin) => {
  check.instance(prop, plugin, NetworkPlugin, 'a factory such as NetworkPlugin.cilium()');
  plugin._check(check, prop);
});

export const POLICIES_ENFORCED = new ProfileFact<boolean>('networkPoliciesEnforced', true, (check, prop, value) => check.boolean(prop, value));

/** Returns the network plugin of a construct's cluster. */
export function pluginOf(construct: IConstruct): Plugin {
  return NETWORK_PLUGIN.of(construct)._resolved;
}
