import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { Defaults, atSynthesis, warnNow } from '../core';
import { fieldsOf } from '../core/manifest';
import type { NetworkPolicy } from '../pod/network';
import { stsHosts } from './aws-partitions';

/** The identities whose pods exchange their token themselves, with the hosts that accept it and those that issue it. */
const TOKEN_SERVICES = [
  {
    annotation: 'eks.amazonaws.com/role-arn', example: 'sts.<region>.amazonaws.com', issuersFor: stsHostsFor,
    accepts: /\.amazonaws\.com(\.cn)?$/, issues: /(^|\.)sts[.-]|^\*\.([a-z-]+\d\.)?amazonaws\./,
  },
  {
    annotation: 'azure.workload.identity/client-id', example: 'login.microsoftonline.com', issuersFor: () => ['login.microsoftonline.com'],
    accepts: /\.(windows|azure)\.net$/, issues: /\.microsoft(online)?\./,
  },
];
export const HTTPS_PORT = 443;

/** Returns the token services that pods get by default together with a host. `annotations`: those of their ServiceAccount. */
export function tokenHostsFor(scope: Construct, annotations: object, host: string): string[] {
  const service = TOKEN_SERVICES.find(({ annotation, accepts }) => annotation in annotations && accepts.test(host));
  const hosts = service?.issuersFor(host) ?? [];
  hosts.forEach((issuer) => Defaults.noteChoice(scope, 'egress for credentials', issuer));
  return hosts;
}

/** The regional endpoint, and the global one of older SDKs. @see https://docs.aws.amazon.com/sdkref/latest/guide/feature-sts-regionalized-endpoints.html */
function stsHostsFor(host: string): string[] {
  const [, region] = /\.([a-z]{2}(?:-[a-z]+)+-\d)\.(?:\w+\.)?amazonaws\.com(\.cn)?$/.exec(host) ?? [];
  return region === undefined ? [] : stsHosts(region);
}

/** At synthesis, warns of pods that don't reach the host that issues their credentials. `annotations`: those of their ServiceAccount. */
export function checkTokenService(scope: Construct, annotations: object, policy: NetworkPolicy, hostNames: string[]): void {
  for (const { accepts, issues, example } of TOKEN_SERVICES.filter(({ annotation }) => annotation in annotations)) {
    atSynthesis(scope, () => {
      const host = hostNames.find((name) => accepts.test(name)) ?? 'its cloud';
      if (!hostNames.some((name) => issues.test(name)) && !allowsHttpsByAddress(policy)) {
        warnNow(scope, 'undeclared-connection',
          `its account gets no credentials for ${host}, because the policy blocks the token service: `
          + `call connectTo(Connection.external({ host: '${example}', ports: [${HTTPS_PORT}] }))`);
      }
    });
  }
}

function allowsHttpsByAddress(policy: NetworkPolicy): boolean {
  const { egress = [] }: k8s.NetworkPolicySpec = fieldsOf(policy.resource).spec;
  return egress.some(({ to, ports }) => (to?.some(({ ipBlock }) => ipBlock) ?? true)
    && (ports?.some(({ port, endPort = port }) => Number(port) <= HTTPS_PORT && HTTPS_PORT <= Number(endPort)) ?? true));
}
