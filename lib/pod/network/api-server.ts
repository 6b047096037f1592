import type { IConstruct } from 'constructs';
import { Check, Defaults, ProfileFact } from '../../core';
import { Peer } from './peer';

/** The addresses of the Kubernetes API server, for the egress rules of NetworkPolicies. */
export interface ApiServer {
  /**
   * The CIDR blocks of the Service `kubernetes` and of its endpoints: network plugins match one or the other. `kubectl get service,endpointslices
   * kubernetes` shows both.
   */
  readonly cidrs: string[];

  /**
   * The ports of the Service and of its endpoints.
   *
   * @default [443, 6443]
   */
  readonly ports?: number[];
}

const PORTS = [443, 6443];

export const API_SERVER = new ProfileFact<ApiServer | undefined>('apiServer', undefined, checkApiServer);

/** The addresses of the API server, if they are known, and its ports. It has no pods that a policy could select. */
export function apiServerOf(construct: IConstruct): { readonly cidrs?: string[]; readonly ports: number[] } {
  const defaults = Defaults.of(construct);
  const [ofProfile, ofDefaults] = [API_SERVER.scopeOf(construct), defaults.scopeOf('apiServer', 'cidrs')].map((scope) => scope?.node.scopes.length ?? 0);
  // the nearer scope takes precedence
  const { cidrs, ports = PORTS } = ofProfile > ofDefaults ? API_SERVER.of(construct)! : defaults.each<Partial<ApiServer>>('apiServer');
  if (ofProfile > ofDefaults) {
    API_SERVER.note(construct, 'egress to the API server', cidrs);
  }
  return { cidrs, ports };
}

/** `prop`: its name in error messages. */
export function checkApiServer(check: Check, prop: string, given: ApiServer): ApiServer {
  const apiServer = check.props(prop, given);
  const { cidrs, ports = PORTS } = apiServer;
  check.given(`${prop}.cidrs`, cidrs, 'list the CIDR blocks of the API server');
  Peer.cidrs(cidrs)._check(check, `${prop}.cidrs`);
  check.list(`${prop}.ports`, ports, (item, port) => check.port(item, port));
  check.that(ports.length > 0, `${prop}.ports is empty: name a port, or leave it out for ${PORTS.join(' and ')}`);
  return apiServer;
}
