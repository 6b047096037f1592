import type { k8s } from 'cdk8s-plus-28';
import { isIP } from 'net';
import { Check, copyOf, quote, strictCidr } from '../../core';
import type { OpenPort, PortAliases } from './port-aliases';

/** A NetworkPolicy on the other side of a connection. */
export interface PeerPolicy {
  readonly _aliases: PortAliases;
  _allow(direction: 'from' | 'to', peer: Peer, ports: OpenPort[]): void;
}

/** The label with the name of a namespace, which Kubernetes sets. */
export const NAMESPACE_LABEL = 'kubernetes.io/metadata.name';

/**
 * The addresses that aren't public: private, carrier-grade NAT, link-local and loopback ranges, and Azure's platform address, which is in a public
 * range. They include the metadata services of the clouds.
 *
 * @see https://www.rfc-editor.org/rfc/rfc6890
 */
export const NOT_PUBLIC = ['10.0.0.0/8', '100.64.0.0/10', '127.0.0.0/8', '168.63.129.16/32', '169.254.0.0/16', '172.16.0.0/12', '192.168.0.0/16'];

/**
 * The private and link-local ranges, for DNS caches on the nodes. IPv4 only: some network plugins drop a whole policy that has a block of an IP
 * family that the cluster lacks.
 *
 * @see https://kubernetes.io/docs/tasks/administer-cluster/nodelocaldns/
 */
export const NODE_RANGES = ['10.0.0.0/8', '100.64.0.0/10', '169.254.0.0/16', '172.16.0.0/12', '192.168.0.0/16'];

const CILIUM_ENTITIES = ['all', 'cluster', 'health', 'host', 'ingress', 'init', 'kube-apiserver', 'remote-node', 'unmanaged', 'world'];

/** The arguments of a factory. They are checked when the peer is used. */
interface PeerProps {
  readonly entity?: string;
  readonly cidrs?: string[];
  readonly podLabels?: { [key: string]: string };
  readonly namespace?: string;
  readonly namespaceLabels?: { [key: string]: string };
}

/** The source or destination of a NetworkPolicy rule: `podSelector`, `namespaceSelector` or `ipBlock`. */
export class Peer {
  /** Pods with all of these labels (`podSelector`), by default in the policy's namespace. With no labels, every pod of the namespace. */
  public static pods(labels: { [key: string]: string }, inNamespace?: string): Peer {
    return new Peer('pods', { podLabels: copyOf(labels), namespace: inNamespace });
  }

  /**
   * Pods in every namespace with all of these labels (`namespaceSelector`): `{ tenant: 'a' }`.
   *
   * `podLabels`: selects pods in these namespaces. By default, all of them.
   */
  public static namespaces(labels: { [key: string]: string }, podLabels?: { [key: string]: string }): Peer {
    return new Peer('namespaces', { namespaceLabels: copyOf(labels), podLabels: copyOf(podLabels) });
  }

  /** Every address in these CIDR blocks (`ipBlock`): `10.1.0.0/16`. Selects no pods with most network plugins. */
  public static cidrs(cidrs: string[]): Peer {
    return new Peer('cidrs', { cidrs: copyOf(cidrs) });
  }

  /**
   * All public addresses, without private networks and the metadata services of clouds. IPv6 requires `ipFamilies` in the `ClusterProfile`,
   * because some network plugins would drop the whole policy in an IPv4-only cluster.
   */
  public static internet(): Peer {
    return new Peer('internet', {});
  }

  /** All addresses, including those in the cluster and the metadata services of clouds. */
  public static anywhere(): Peer {
    return new Peer('anywhere', {});
  }

  /**
   * An entity of Cilium, such as `ingress` for its Gateway and Ingress controller, or `remote-node`. Its rules are in a CiliumNetworkPolicy.
   *
   * @see https://docs.cilium.io/en/stable/security/policy/layer3/#entities-based
   */
  public static ciliumEntity(entity: string): Peer {
    return new Peer('entity', { entity });
  }

  /**
   * Checks a peer that a standard NetworkPolicy has to express.
   *
   * @internal
   */
  public static _checkStandard(check: Check, what: string, peer: Peer): void {
    check.instance(what, peer, Peer, 'Peer.pods()');
    peer._check(check, what);
    check.that(peer._entity === undefined, `${what} can't be an entity, got ${quote(peer._entity)}: use Peer.pods() or Peer.cidrs()`);
  }

  /**
   * Pods that a NetworkPolicy of this library isolates.
   *
   * @internal
   */
  public static _isolated(labels: { [key: string]: string }, namespace: string | undefined, policy: PeerPolicy): Peer {
    return new Peer('pods', { podLabels: labels, namespace }, policy);
  }

  private constructor(
    private readonly kind: 'pods' | 'namespaces' | 'cidrs' | 'internet' | 'anywhere' | 'entity',
    private readonly props: PeerProps,
    /**
     * The policy that isolates the pods, and needs an ingress rule for each client.
     *
     * @internal
     */
    public readonly _policy?: PeerPolicy,
  ) {}

  /**
   * `what`: the name of the peer in error messages.
   *
   * @internal
   */
  public _check(check: Check, what: string): void {
    switch (this.kind) {
      case 'pods':
        return this.checkPods(check, what);
      case 'namespaces':
        return this.checkNamespaces(check, what);
      case 'cidrs':
        return this.checkBlocks(check, what);
      case 'entity':
        check.given(`${what}'s entity`, this._entity, 'name one such as \'ingress\'');
        return check.oneOf(`${what}'s entity`, this._entity, CILIUM_ENTITIES);
    }
  }

  /**
   * @internal
   */
  public get _entity(): string | undefined {
    return this.props.entity;
  }

  /**
   * @internal
   */
  public get _cidrs(): string[] {
    return this.props.cidrs ?? [];
  }

  /**
   * @internal
   */
  public get _isInternet(): boolean {
    return this.kind === 'internet';
  }

  /**
   * Whether the peer selects pods by labels.
   *
   * @internal
   */
  public get _selectsPods(): boolean {
    return this.kind === 'pods' || this.kind === 'namespaces';
  }

  /**
   * The namespace that was given to `Peer.pods()`.
   *
   * @internal
   */
  public get _namespace(): string | undefined {
    return this.props.namespace;
  }

  /**
   * The peer for a policy in this namespace. Pods in the same namespace need no namespace selector.
   *
   * @internal
   */
  public _relativeTo(namespace: string | undefined): Peer {
    return this._policy !== undefined && this.props.namespace === namespace ? Peer.pods(this.props.podLabels!) : this;
  }

  /**
   * @internal
   */
  public _render(): k8s.NetworkPolicyPeer[] | undefined {
    const { cidrs, podLabels, namespace, namespaceLabels } = this.props;
    switch (this.kind) {
      case 'anywhere':
        return undefined;
      case 'internet':
        return [{ ipBlock: { cidr: '0.0.0.0/0', except: NOT_PUBLIC } }];
      case 'cidrs':
        return [...new Set(cidrs)].sort().map((cidr) => ({ ipBlock: { cidr } }));
      default: {
        const inNamespaces = namespace === undefined ? namespaceLabels : { [NAMESPACE_LABEL]: namespace };
        return [{
          podSelector: podLabels && { matchLabels: podLabels },
          namespaceSelector: inNamespaces && { matchLabels: inNamespaces },
        }];
      }
    }
  }

  private checkPods(check: Check, what: string): void {
    const { podLabels, namespace } = this.props;
    check.labels(`${what}'s`, podLabels);
    if (namespace !== undefined) {
      check.namespace(`${what}'s namespace`, namespace);
    }
  }

  private checkNamespaces(check: Check, what: string): void {
    const { podLabels, namespaceLabels } = this.props;
    check.labels(`${what}'s namespace's`, namespaceLabels);
    check.that(Object.keys(namespaceLabels!).length > 0, `${what} has no labels, which would be every namespace: name a label`);
    if (podLabels !== undefined) {
      check.labels(`${what}'s`, podLabels);
    }
  }

  private checkBlocks(check: Check, what: string): void {
    const { cidrs } = this.props;
    check.list(what, cidrs, (_, block) => check.that(isCidr(block), `${what} must be blocks such as '203.0.113.0/24', got ${quote(block)}`));
    check.that(cidrs!.length > 0, `${what} needs at least one block, got none: use Peer.internet() for all public addresses`);
    check.each(cidrs!.filter((block) => strictCidr(block) !== block), (block) => {
      const [address] = block.split('/');
      const single = `${address}/${isIP(address) === 4 ? 32 : 128}`;
      throw check.error(
        `${what}: Kubernetes 1.36 and later reject ${quote(block)}: write ${quote(strictCidr(block))}`
        + (block === single ? '' : `, or ${quote(strictCidr(single))} for a single address`));
    });
  }
}

/** Whether a value is a CIDR block: `203.0.113.0/24`, `2001:db8::/32`. */
export function isCidr(text: unknown): boolean {
  if (typeof text !== 'string') {
    return false;
  }
  const [, address, length] = /^([^/%]+)\/(0|[1-9]\d{0,2})$/.exec(text) ?? ['', '', ''];
  const family = isIP(address);
  return family !== 0 && Number(length) <= (family === 4 ? 32 : 128);
}
