import type { Construct } from 'constructs';
import { Check, Defaults } from '../core';
import { BindingContent, ConnectOptions, ProxiedService, SERVICE_MESH } from '../pod/network';

/** The ports and the `hostAliases` of a long-running pod, which a proxy in it can't use. */
export interface TakenAddresses {
  readonly ports: number[];
  readonly hosts: string[];
}

/** Settings that replace the proxy, by the type of the binding. The manual has those of further drivers. */
const DRIVER_SETTINGS: { readonly [type: string]: string | undefined } = {
  postgresql: 'connect_timeout=2&keepalives_idle=3&keepalives_interval=3&tcp_user_timeout=12000 for libpq',
  mysql: 'connectTimeout=2000&socketTimeout=10000 for Connector/J',
  redis: '{ connectTimeout: 2000, socketTimeout: 15000 } for ioredis',
};

/** Decides which connections of a workload get a proxy. */
export class ProxyChoice {
  private readonly check: Check;
  /** The options of the connections to each host that would get a proxy by default. */
  private readonly chosen = new Map<string, boolean>();

  /** Without `taken`, the pods get no proxy by default. */
  public constructor(private readonly owner: Construct, private readonly taken?: TakenAddresses) {
    this.check = new Check(owner);
  }

  /** Returns the Service to put a proxy in front of, if any. `name`: that of the connection. */
  public serviceFor(name: string, options: ConnectOptions, facts?: BindingContent): ProxiedService | undefined {
    const { proxy, networkOnly } = options;
    this.check.boolean('connectTo: proxy', proxy ?? false);
    if (proxy) {
      this.checkRequested(name, facts);
    }
    if (!this.taken || !facts?.failsOver || networkOnly) {
      return proxy ? facts!.proxied : undefined;
    }
    const [{ host }, hasProxy] = [facts.entries, proxy ?? this.canHaveProxy(name, facts, this.taken)];
    this.check.that(hasProxy === (this.chosen.get(host) ?? hasProxy),
      `connectTo('${name}'): a proxy takes all connections of a pod to ${host}, and only some have proxy: false: `
      + 'set it for all of them, or for none');
    this.chosen.set(host, hasProxy);
    return hasProxy ? facts.proxied : undefined;
  }

  private checkRequested(name: string, facts?: BindingContent): void {
    const solution = 'leave it out, and set the timeouts of the driver';
    this.check.that(facts?.proxied !== undefined,
      `connectTo('${name}'): proxy is only for the Service at which clients log in to a database, `
      + `a store or a broker of this library: ${solution}`);
    this.check.that(SERVICE_MESH.of(this.owner) === undefined,
      `connectTo('${name}'): proxy can't detect a lost node behind the proxy of the serviceMesh, `
      + `which acknowledges all packets: ${solution}`);
  }

  private canHaveProxy(name: string, { proxied, entries }: BindingContent, taken: TakenAddresses): boolean {
    const obstacle = this.obstacleTo(proxied, taken);
    if (obstacle === undefined) {
      Defaults.noteChoice(this.owner, `proxy for ${name}`, true);
      return true;
    }
    // a mesh also answers keepalive probes
    const settings = SERVICE_MESH.of(this.owner) && entries.type === 'postgresql'
      ? 'query_timeout for node-postgres or socketTimeout for JDBC'
      : DRIVER_SETTINGS[entries.type] ?? 'a socket timeout';
    this.check.warn('missing-proxy',
      `connectTo('${name}') gets no proxy, because ${obstacle}, so it can hang for 15 minutes after a lost node: `
      + `set the driver's timeouts, such as ${settings} (docs/how-to/lost-nodes.md), and then proxy: false`);
    return false;
  }

  private obstacleTo(service: ProxiedService | undefined, { ports, hosts }: TakenAddresses): string | undefined {
    if (service === undefined) {
      return 'its clients connect to single members';
    }
    if (SERVICE_MESH.of(this.owner) !== undefined) {
      return 'the serviceMesh acknowledges all packets';
    }
    if (hosts.includes(service.host)) {
      return `${service.host} is in hostAliases`;
    }
    const port = service.ports.find((one) => ports.includes(one));
    return port === undefined ? undefined : `a container listens on port ${port}`;
  }
}
