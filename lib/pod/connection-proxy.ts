import { Duration, Size } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { createHash } from 'crypto';
import { containersOf, parseQuantity } from '../analysis/objects';
import { Check, millicores } from '../core';
import type { HelperOptions } from './container';
import type { ProxiedService } from './network';
import { Probe } from './probe';
import { ContainerKind, ResolvedResources, renderResources, resolveResources } from './resources';

const IMAGE = 'docker.io/library/haproxy:3.2.31-alpine';
const RESOURCES: ContainerKind = { kind: 'helpers', cpu: '50m', cpuLimit: '1', memory: Size.mebibytes(64) };
/** In a pod of the QoS class Guaranteed: a whole core could leave pods Pending, and a low limit slows queries. */
const GUARANTEED_MILLICORES = 500;
const PREFIX = 'proxy-';
const MAX_NAME_LENGTH = 63;

/**
 * How long the server's kernel may leave data or keepalive probes unacknowledged (TCP_USER_TIMEOUT). A query that is
 * sent just before an idle connection ends waits as long again, so a lost node is detected within twice this time.
 */
const SILENCE_SECONDS = 12;
const KEEPALIVE_SECONDS = 3;
/**
 * An attempt stays with the pod that kube-proxy has chosen for it, so only another attempt can reach another pod. After
 * a refusal, HAProxy waits for this timeout too, or for a second. Together they outlast the expiry of a leader lock.
 */
const ATTEMPTS = { timeout: '500ms', retries: 90 };
/** An app can do without its cache, so it must learn at once that the cache is away. A packet may be lost. */
const ONE_ATTEMPT = { timeout: '2s', retries: 0 };
/** The stored format of a `OneOffJob`, which would run again with other values. */
const ONE_OFF_ATTEMPTS = { timeout: '2s', retries: 30 };
const ONE_OFF_IMAGE = 'docker.io/library/haproxy:3.2.26-alpine';
/**
 * Drops the connection of a client that gives up while it waits for the server, or its commands would run later.
 * With zero-copy forwarding, HAProxy doesn't read from the client meanwhile, and so misses that.
 */
const ABORT_ON_CLOSE = { global: 'tune.disable-zero-copy-forwarding', listen: 'option abortonclose' };
/** The longest time that HAProxy accepts. */
const UNLIMITED = '24d';
/** Without a limit, HAProxy allocates memory for all file descriptors that the container may open. */
const MAX_CONNECTIONS = 4000;
/**
 * With cgroup v2, socket buffers count against the memory limit, and the kernel lets those of a slow reader grow to
 * several MiB. It doubles this size, which still carries 1 Gbit/s for each connection at a round trip of 1 ms.
 */
const SOCKET_BYTES = 128 * 1024;
/** The loopback interface has no delay to cover, but segments of 64 KiB. */
const LOOPBACK_BYTES = 64 * 1024;
const SOCKET_BUFFERS = ['rcvbuf', 'sndbuf']
  .flatMap((buffer) => [`tune.${buffer}.client ${LOOPBACK_BYTES}`, `tune.${buffer}.server ${SOCKET_BYTES}`]);

/** HAProxy silently ignores tcp-ut for a server whose address family it doesn't know when it reads the line. */
const FIND_FAMILY = 'case $POD_IP in *:*) export FAMILY=ipv6 ;; *) export FAMILY=ipv4 ;; esac';
/** HAProxy's resolver ignores the search domains, so it needs the domain of the cluster. */
const findDomain = (withoutNamespace: string): string[] => [
  'export DOMAIN=svc.cluster.local',
  'while read -r key names; do',
  '  [ "$key" = search ] || continue',
  `  for name in $names; do case $name in "$NAMESPACE".svc.*) DOMAIN=${withoutNamespace} && break ;; esac; done`,
  'done < /etc/resolv.conf',
];

/**
 * HAProxy in the pod of a client, which closes the connections to a lost node. In `/etc/hosts`, the host of the binding
 * gets the proxy's loopback address, so URIs stay the same, and clients still verify the server's certificate.
 */
export class ConnectionProxy {
  public readonly container: HelperOptions;
  /** It depends only on the host, so that the order of connections doesn't matter. */
  private readonly address: number[];
  /** The Services to try in turn. */
  private readonly upstreams: string[];
  private readonly resources: ResolvedResources;

  /** `keepsTemplate`: whether the pod is of a Job that would run again with a newer configuration. */
  public constructor(
    scope: Construct, private readonly target: ProxiedService, public readonly keepsTemplate = false,
  ) {
    this.upstreams = target.withoutAffinity ? [target.service, target.withoutAffinity()] : [target.service];
    this.address = [127, ...createHash('sha256').update(target.host).digest().subarray(0, 3).map((n) => 1 + n % 254)];
    const name = `${PREFIX}${target.service}`.slice(0, MAX_NAME_LENGTH).replace(/-+$/, '');
    // with -W, process 1 handles both SIGTERM and the image's stop signal
    const start = 'exec haproxy -W -db -f /dev/stdin <<\'END\'';
    const domain = findDomain(keepsTemplate ? '${name#*.}' : '`echo "$name" | cut -d . -f 2-`');
    const script = [FIND_FAMILY, ...domain, start, ...this.configuration(), 'END', ''];
    // the kubelet can't connect to a loopback address
    const isListening = ['grep', '-qi', `: ${Buffer.from(this.address).reverse().toString('hex')}:`, '/proc/net/tcp'];
    const timing = { period: Duration.seconds(1), timeout: Duration.seconds(10), failureThreshold: 60 };
    this.resources = resolveResources(scope, undefined, RESOURCES, { prop: `${name}.resources` });
    this.container = {
      name,
      role: 'sidecar',
      sharesAll: false,
      image: keepsTemplate ? ONE_OFF_IMAGE : IMAGE,
      command: ['sh', '-c', script.join('\n')],
      env: [
        { name: 'NAMESPACE', valueFrom: { fieldRef: { fieldPath: 'metadata.namespace' } } },
        { name: 'POD_IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } },
      ],
      startup: Probe.exec(isListening, timing),
      resources: this.resources,
    };
  }

  /** Returns a pod in which the host points to the proxy. Throws if the pod uses the host or a port otherwise. */
  public redirect(check: Check, pod: k8s.PodSpec): k8s.PodSpec {
    const { host, ports } = this.target;
    const { hostAliases = [] } = pod;
    check.that(!hostAliases.some(({ hostnames }) => hostnames?.includes(host)),
      `connectTo: proxy needs the name ${host}, which is in hostAliases: leave one of them out`);
    const declared: k8s.ContainerPort[] = containersOf(pod).flatMap((container) => container.ports ?? []);
    const taken = declared.find(({ containerPort, protocol }) => protocol !== 'UDP' && ports.includes(containerPort));
    check.that(taken === undefined,
      `connectTo: the proxy for ${host} listens on port ${taken?.containerPort}, and so does a container of the pod: `
      + 'give that container another port, or leave proxy out');
    return { ...this.keepQosClass(pod), hostAliases: [...hostAliases, { ip: this.address.join('.'), hostnames: [host] }] };
  }

  /** Gives the proxy equal requests and limits if the other containers have them. */
  private keepQosClass(pod: k8s.PodSpec): k8s.PodSpec {
    const others: k8s.Container[] = containersOf(pod).filter(({ name }) => !name.startsWith(PREFIX));
    if (this.keepsTemplate || !others.every(({ resources }) => isGuaranteed(resources))) {
      return pod;
    }
    const [request, limit] = [this.resources.cpu, this.resources.cpuLimit].map(millicores);
    const cpu = `${Math.max(request, Math.min(limit, GUARANTEED_MILLICORES))}m`;
    const resources = renderResources({ ...this.resources, cpu, cpuLimit: cpu, memoryRequest: undefined });
    const initContainers = pod.initContainers!.map((one) => one.name === this.container.name ? { ...one, resources } : one);
    return { ...pod, initContainers };
  }

  /** @see https://docs.haproxy.org/3.2/configuration.html */
  private configuration(): string[] {
    // Flux would substitute a variable with braces
    const variable = (name: string): string => this.keepsTemplate ? `\${${name}}` : `$${name}`;
    const [family, domain] = ['FAMILY', 'DOMAIN'].map(variable);
    const { service, ports, namespace = variable('NAMESPACE'), isCache } = this.target;
    const { timeout, retries } = this.keepsTemplate ? ONE_OFF_ATTEMPTS : isCache ? ONE_ATTEMPT : ATTEMPTS;
    return [
      ...section('global', [
        'nbthread 1', `maxconn ${MAX_CONNECTIONS}`, 'hard-stop-after 1s', 'log stdout format iso daemon',
        ...this.keepsTemplate ? [] : [...SOCKET_BUFFERS, ABORT_ON_CLOSE.global],
      ]),
      // it follows a Service that is recreated, and keeps the address if the DNS server is on the lost node
      ...section('resolvers cluster', [
        'parse-resolv-conf',
        'timeout resolve 5s',
        ...['nx', 'other', 'refused', 'timeout'].map((failure) => `hold ${failure} ${UNLIMITED}`),
      ]),
      ...section(`listen ${service}`, [
        ...ports.map((port) => `bind ${this.address.join('.')}:${port}`),
        'log global', 'option tcplog', 'option dontlog-normal',
        `timeout connect ${timeout}`, `timeout client ${UNLIMITED}`, `timeout server ${UNLIMITED}`,
        `retries ${retries}`,
        ...this.keepsTemplate ? [] : [ABORT_ON_CLOSE.listen],
        ...this.upstreams.length > 1 ? ['balance first', 'option redispatch 1'] : [],
        'option srvtcpka', `srvtcpka-idle ${KEEPALIVE_SECONDS}s`, `srvtcpka-intvl ${KEEPALIVE_SECONDS}s`,
        `default-server resolvers cluster init-addr libc,none resolve-prefer "${family}"`,
        // a server without a port gets the port that the client has connected to
        ...this.upstreams.map((name) =>
          `server ${name} "${family}@${name}.${namespace}.${domain}" tcp-ut ${SILENCE_SECONDS}s`),
      ]),
    ];
  }
}

/** A missing request defaults to the limit. @see https://kubernetes.io/docs/concepts/workloads/pods/pod-qos/ */
function isGuaranteed({ requests = {}, limits = {} }: k8s.ResourceRequirements = {}): boolean {
  const amountOf = (quantity?: k8s.Quantity): number | undefined => parseQuantity(quantity?.value ?? quantity);
  return ['cpu', 'memory'].every((resource) =>
    limits[resource] !== undefined && amountOf(requests[resource] ?? limits[resource]) === amountOf(limits[resource]));
}

function section(title: string, lines: string[]): string[] {
  return [title, ...lines.map((line) => `  ${line}`)];
}
