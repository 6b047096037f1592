import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { atSynthesis, warnNow } from '../core';
import { fieldsOf } from '../core/manifest';
import type { NetworkPolicy } from '../pod/network';

/** The identities whose pods exchange their token themselves, with the hosts that accept it and those that issue it. */
const TOKEN_SERVICES = [
  {
    annotation: 'eks.amazonaws.com/role-arn', example: 'sts.<region>.amazonaws.com',
    accepts: /\.amazonaws\.com(\.cn)?$/, issues: /(^|\.)sts[.-]|^\*\.([a-z-]+\d\.)?amazonaws\./,
  },
  {
    annotation: 'azure.workload.identity/client-id', example: 'login.microsoftonline.com',
    accepts: /\.(windows|azure)\.net$/, issues: /\.microsoft(online)?\./,
  },
];
const HTTPS_PORT = 443;

/**
 * At synthesis, warns of pods that reach a cloud's service by name, but not the host that issues their credentials.
 * `annotations`: those of their ServiceAccount.
 */
export function checkTokenService(scope: Construct, annotations: object, policy: NetworkPolicy, hostNames: string[]): void {
  for (const { accepts, issues, example } of TOKEN_SERVICES.filter(({ annotation }) => annotation in annotations)) {
    atSynthesis(scope, () => {
      const host = hostNames.find((name) => accepts.test(name));
      if (host !== undefined && !hostNames.some((name) => issues.test(name)) && !allowsHttpsByAddress(policy)) {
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
