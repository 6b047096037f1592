import { ApiObject, Chart } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import { Construct } from 'constructs';
import { Check, Labels, checkScope, copyOf } from '../../core';
import { Fields, Kube, emit } from '../../core/manifest';
import { DIRECTIONS, Direction } from '../../analysis/reachability';
import { apiServerOf } from './api-server';
import { emitCiliumPolicy } from './cilium-policy';
import { METADATA_SERVERS, lacksFamily } from './cluster-addresses';
import { ClusterDns, nodeDnsPorts } from './cluster-dns';
import { withExceptedBlocks } from './excepted-blocks';
import { checkRuleFits, reportNetworkFacts } from './network-facts';
import { NETWORK_PLUGIN, pluginOf } from './network-plugin';
import { Peer } from './peer';
import type { OpenPort } from './port-aliases';
import { EmitPluginPolicy, EntityRule, NameRule, NodeEntity, PluginRules } from './plugin-policy';
import { ALL_PORTS, PolicyRule, meshRules, portsOf, renderRule, uniquePorts } from './policy-rule';
import { PortAliases } from './port-aliases';

/** Props of a `NetworkPolicy`. */
export interface NetworkPolicyProps {
  /** The policy's name. */
  readonly name: string;

  /** The labels of the workload whose pods the policy selects. */
  readonly labels: Labels;
}

/**
 * A default-deny NetworkPolicy for the pods of a workload. It allows DNS, and the ingress and egress rules that are added to it.
 *
 * @see https://kubernetes.io/docs/concepts/services-networking/network-policies/
 */
export class NetworkPolicy extends Construct {
  /** The NetworkPolicy itself. */
  public readonly resource: ApiObject;

  /** The CiliumNetworkPolicy, FQDNNetworkPolicy or ApplicationNetworkPolicy, if the network plugin needs one. */
  public byName?: ApiObject;

  /**
   * @internal
   */
  public readonly _aliases = new PortAliases();

  /**
   * The rules that the user has added, with their first port for a range.
   *
   * @internal
   */
  public readonly _declared: { readonly direction: 'from' | 'to'; readonly peer: Peer; readonly ports: number[] }[] = [];

  private readonly check: Check;
  private readonly props: NetworkPolicyProps;
  /** Keyed by content, which removes duplicates. */
  private readonly ingress = new Map<string, PolicyRule>();
  private readonly egress = new Map<string, PolicyRule>();
  /** The rule for an API server whose addresses aren't known. Cilium's entity replaces it. */
  private readonly anyApiServer = new Map<string, PolicyRule>();
  private readonly names = new Map<string, NameRule>();
  private readonly nodes: EntityRule[] = [];
  private hasEntities = false;
  private latePorts = (): OpenPort[] => [];

  public constructor(scope: Construct, id: string, props: NetworkPolicyProps) {
    super(checkScope(scope, id), id);
    this.check = new Check(this);
    this.props = this.check.constructProps(props, 'NetworkPolicyProps', new.target !== NetworkPolicy);
    this.check.objectName('name', this.props.name);
    this.check.instance('labels', this.props.labels, Labels, 'new Labels()');
    const { name, labels } = this.props;
    this.resource = emit(this, 'Resource', Kube.NetworkPolicy, { metadata: { name, labels: labels.all }, props: () => this.render() });
    reportNetworkFacts(this);
    this._allowNodes();
  }

  /** Adds an ingress rule: allows traffic from a peer to these TCP ports of the workload's pods. */
  public allowFrom(peer: Peer, ports: number[]): void {
    this.addNumbers('from', peer, ports);
  }

  /** Adds an egress rule: allows traffic from the workload's pods to these TCP ports of the peer's pods. */
  public allowTo(peer: Peer, ports: number[]): void {
    this.addNumbers('to', peer, ports);
  }

  /** Like `allowTo`, for a range of TCP or UDP ports (`endPort`), as passive FTP and WebRTC need. */
  public allowToRange(peer: Peer, first: number, last: number, udp = false): void {
    const { check } = this;
    check.all(
      () => Peer._checkStandard(check, 'a peer', peer),
      () => check.each(Object.entries({ first, last }), ([prop, port]) => check.port(`allowToRange: ${prop}`, port)),
      () => check.boolean('allowToRange: udp', udp),
    );
    check.that(first < last, `allowToRange: last must be above first (${first}), got ${last}: swap them, or use allowTo()`);
    this._allow('to', peer, [{ port: first, endPort: last, protocol: udp ? 'UDP' : 'TCP' }]);
    this._declared.push({ direction: 'to', peer, ports: [first] });
  }

  /**
   * Keeps the previous number of a container port open wherever its current number is, also in the policies of connected clients. Use it to change
   * a port without failed requests if the network plugin doesn't resolve named ports, and remove it after the rollout.
   */
  public allowPreviousPort(previous: number, current: number): void {
    this.check.each(Object.entries({ previous, current }), ([prop, port]) => this.check.port(`allowPreviousPort: ${prop}`, port));
    this._aliases.addPrevious(this.check, previous, current);
  }

  /**
   * Adds a rule for ports of any protocol. They must have been checked. `aliases`: those of the destination of an egress rule.
   *
   * @internal
   */
  public _allow(direction: 'from' | 'to', peer: Peer, ports: OpenPort[], aliases = peer._policy?._aliases): void {
    checkRuleFits(this, { peer, ports });
    if (peer._entity !== undefined) {
      this.emitForPlugin(emitCiliumPolicy);
    }
    this.add(direction === 'from' ? this.ingress : this.egress, { peer, ports, aliases: direction === 'from' ? this._aliases : aliases });
  }

  /**
   * Opens ports that are known only at synthesis to all sources.
   *
   * @internal
   */
  public _openLate(produce: () => OpenPort[]): void {
    this.latePorts = produce;
  }

  /**
   * Whether an ingress rule has this port, other than that of `_openLate`.
   *
   * @internal
   */
  public _opens(port: number): boolean {
    return [...this.ingress.values()].some(({ ports }) => ports.some((one) => one.port === port));
  }

  /**
   * Allows traffic between the pods of the workload.
   *
   * @internal
   */
  public _allowInternal(ports: OpenPort[]): void {
    if (ports.length > 0) {
      const peer = Peer.pods(this.props.labels.selector);
      this._allow('from', peer, ports);
      this._allow('to', peer, ports, this._aliases);
    }
  }

  /**
   * Allows egress to a host name, with a policy of the network plugin.
   *
   * @internal
   */
  public _allowName(emitPolicy: EmitPluginPolicy, name: string, open: OpenPort[]): void {
    const ports = uniquePorts(open);
    this.names.set(JSON.stringify([name, ports]), { name, ports });
    this.emitForPlugin(emitPolicy);
  }

  /**
   * Allows egress to the API server.
   *
   * @internal
   */
  public _allowApiServer(): void {
    const { cidrs, ports } = apiServerOf(this);
    const rules = cidrs === undefined ? this.anyApiServer : this.egress;
    this.allowNode(NodeEntity.API_SERVER, cidrs === undefined ? Peer.anywhere() : Peer.cidrs(cidrs), ports, rules);
  }

  /**
   * Allows egress to the agents of a cloud identity on the pod's node, and to the cluster's metadata servers.
   *
   * @internal
   */
  public _allowAgents(agents: { readonly cidr: string; readonly port: number }[]): void {
    const ofCluster = METADATA_SERVERS.of(this).flatMap(({ cidrs, ports }) => cidrs.flatMap((cidr) => ports.map((port) => ({ cidr, port }))));
    METADATA_SERVERS.note(this, 'egress for credentials', ofCluster.map(({ cidr, port }) => `${cidr} port ${port}`));
    [...agents, ...ofCluster].filter(({ cidr }) => !lacksFamily(this, cidr))
      .forEach(({ cidr, port }) => this.allowNode(NodeEntity.HOST, Peer.cidrs([cidr]), [port]));
  }

  /**
   * Repeats the rules for nodes in a policy of the network plugin, if its CIDR blocks don't match nodes.
   *
   * @internal
   */
  public _allowNodes(): void {
    const { hasEntities, emitPolicy } = pluginOf(this);
    if (hasEntities && this.nodes.length + nodeDnsPorts(this).length > 0) {
      this.hasEntities = true;
      this.emitForPlugin(emitPolicy!);
    }
  }

  /**
   * Creates a separate policy with only the ingress rule for one client, for tools that apply it earlier than this policy.
   *
   * @internal
   */
  public _emitIngressFrom(client: NetworkPolicy, id: string, open: OpenPort[]): ApiObject {
    const [here, there] = [this, client].map((policy) => Chart.of(policy).namespace);
    const from = Peer.pods(client.props.labels.selector, here === there ? undefined : there);
    const rule = () => renderRule(this, 'ingress', { peer: from, ports: open, aliases: this._aliases });
    return emit(client, id, Kube.NetworkPolicy, {
      metadata: { name: `${client.props.name}-${id.toLowerCase()}`, namespace: here === there ? undefined : here, labels: client.props.labels.all },
      props: () => ({ spec: { podSelector: { matchLabels: this.props.labels.selector }, policyTypes: ['Ingress'], ingress: [rule()] } }),
    });
  }

  /**
   * The number of egress rules, without those for DNS.
   *
   * @internal
   */
  public get _egressCount(): number {
    return this.egress.size + this.anyApiServer.size + this.names.size;
  }

  /**
   * The labels of the workload.
   *
   * @internal
   */
  public get _workloadLabels(): Labels {
    return this.props.labels;
  }

  /**
   * The host names that a policy of the network plugin allows.
   *
   * @internal
   */
  public get _names(): NameRule[] {
    return [...this.names.values()];
  }

  private allowNode(entity: NodeEntity, peer: Peer, numbers: number[], rules = this.egress): void {
    const ports = numbers.map((port) => ({ port }));
    this.add(rules, { peer, ports });
    this.nodes.push({ entity, ports });
    this._allowNodes();
  }

  private emitForPlugin(emitPolicy: EmitPluginPolicy): void {
    this.byName ??= emitPolicy(this, this.props, () => this.pluginRules());
    NETWORK_PLUGIN.note(this, 'additional policy', this.byName.kind);
  }

  private pluginRules(): PluginRules {
    const [fromEntities, toEntities] = DIRECTIONS.map((direction) => sorted(this[direction]).flatMap((rule) =>
      rule.peer._entity === undefined ? [] : [{ entity: rule.peer._entity, ports: portsOf(this, direction, rule) }]));
    const nodes = sorted(new Map(this.nodes.map((rule) => [JSON.stringify(rule), rule])));
    return {
      names: sorted(this.names),
      fromEntities,
      toEntities: [...this.hasEntities ? nodes : [], ...toEntities],
      resolvers: ClusterDns._rules(this),
      nodeDnsPorts: uniquePorts(nodeDnsPorts(this)),
    };
  }

  private render(): Fields<k8s.KubeNetworkPolicyProps> {
    const ingress = this.renderRules('ingress');
    return {
      spec: {
        podSelector: { matchLabels: this.props.labels.selector },
        policyTypes: ['Ingress', 'Egress'],
        // the API server drops an empty list, so every further apply would count as a change
        ingress: ingress.length > 0 ? ingress : undefined,
        egress: this.renderRules('egress'),
      },
    };
  }

  private renderRules(direction: Direction): ReturnType<typeof renderRule>[] {
    const rules = direction === 'egress' && !this.hasEntities ? new Map([...this.anyApiServer, ...this.egress]) : this[direction];
    const ports = direction === 'ingress' ? this.latePorts() : [];
    const late = ports.length > 0 ? [{ peer: Peer.anywhere(), ports }] : [];
    const rendered = [...sorted(rules).filter(({ peer }) => peer._entity === undefined), ...late, ...meshRules(this, direction)]
      .map((rule) => renderRule(this, direction, rule));
    const all = direction === 'egress' ? [...ClusterDns._rules(this), ...rendered] : rendered;
    return pluginOf(this).sharesExceptions ? withExceptedBlocks(all, direction === 'egress' ? 'to' : 'from') : all;
  }

  private addNumbers(direction: 'from' | 'to', peer: Peer, ports: number[]): void {
    const given = copyOf(ports);
    this.check.instance('a peer', peer, Peer, 'Peer.pods()');
    peer._check(this.check, 'a peer');
    this.check.list('a rule\'s ports', given, (_, port) => this.check.port('a rule\'s port', port));
    this.check.that(given.length > 0, 'a rule needs at least one port, got none: name the ports');
    this._allow(direction, peer, given.map((port) => ({ port })));
    this._declared.push({ direction, peer, ports: given });
  }

  private add(rules: Map<string, PolicyRule>, { peer, ports: open, aliases }: PolicyRule): void {
    const ports = uniquePorts(open);
    const key = JSON.stringify([peer._entity ?? peer._render(), ports.map(({ port, endPort, protocol }) =>
      endPort ? `${port}-${endPort}/${protocol}` : protocol === 'TCP' ? port : `${port}/${protocol}`)]);
    rules.set(key, { peer, ports: open[0] === ALL_PORTS ? open : ports, aliases: aliases ?? rules.get(key)?.aliases });
  }
}

/** Sorts by key, so that the order of the calls doesn't change the manifest. */
function sorted<T>(rules: Map<string, T>): T[] {
  return [...rules.keys()].sort().map((key) => rules.get(key)!);
}
