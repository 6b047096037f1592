import { Construct } from 'constructs';
import { Check, Slot, quote } from '../../core';
import { NETWORK_PLUGIN, NetworkPlugin, pluginOf } from './network-plugin';
import { NetworkPolicy } from './network-policy';
import type { EmitPluginPolicy } from './plugin-policy';

const BY_NAME = new Slot<EgressByName>('egress-by-name');

/**
 * Egress rules by host name (FQDN), which NetworkPolicies don't support. Select the network plugin for an app or a part of it, before the first
 * `connectTo`:
 *
 *     EgressByName.of(chart).useCilium();
 *
 * A connection to a host name then allows only the addresses that the name resolves to. This sets the fact `networkPlugin` of the
 * scope's `ClusterProfile`.
 */
export class EgressByName {
  /** Returns the setting of a scope. It applies to all constructs in it, and the nearest scope takes precedence. */
  public static of(scope: Construct): EgressByName {
    if (!Construct.isConstruct(scope)) {
      throw new Error(`[] EgressByName.of() needs an app, a chart or another construct, got ${quote(scope)}: pass the app`);
    }
    return BY_NAME.ensure(scope, () => new EgressByName(scope));
  }

  /**
   * Returns the function that creates the plugin's policy for a client, or undefined without a plugin. The plugin can't be changed afterwards.
   *
   * @internal
   */
  public static _for(client: Construct): EmitPluginPolicy | undefined {
    client.node.scopes.forEach((scope) => EgressByName.of(scope as Construct).firstClient ??= client);
    const { egressByName, emitPolicy } = pluginOf(client);
    return egressByName ? emitPolicy : undefined;
  }

  private emit?: EmitPluginPolicy;
  /** The first client that has read the setting. */
  private firstClient?: Construct;

  private constructor(private readonly scope: Construct) {}

  /**
   * Uses a CiliumNetworkPolicy (`toFQDNs`) and Cilium's DNS proxy. Not for the names of pods and Services. Pods that call the API server or an
   * agent for cloud credentials get such a policy too, because CIDR blocks don't match nodes in Cilium.
   *
   * @see https://docs.cilium.io/en/stable/security/policy/layer3/#dns-based
   */
  public useCilium(): void {
    this.use(NetworkPlugin.cilium());
  }

  /**
   * Uses an FQDNNetworkPolicy of GKE Dataplane V2, which must be enabled for the cluster. There, `*.example.com` matches only one label.
   *
   * @see https://cloud.google.com/kubernetes-engine/docs/how-to/fqdn-network-policies
   */
  public useGke(): void {
    this.use(NetworkPlugin.gkeDataplaneV2({ egressByName: true }));
  }

  private use(plugin: NetworkPlugin): void {
    const emit = plugin._resolved.emitPolicy;
    const check = new Check(this.scope);
    check.that(this.emit === undefined || this.emit === emit, 'EgressByName: two network plugins are selected: select only the plugin of the cluster');
    check.that(this.firstClient === undefined || this.emit === emit, () => `EgressByName: ${this.firstClient!.node.path} is connected already: select the plugin before the first connectTo()`);
    this.emit = emit;
    NETWORK_PLUGIN.set(this.scope, plugin);
    this.scope.node.findAll().filter((node): node is NetworkPolicy => node instanceof NetworkPolicy).forEach((policy) => policy._allowNodes());
  }
}
