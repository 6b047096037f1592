import { ApiObject, Chart } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { atSynthesis, warnNow } from '../core';
import { fieldsOf, isUnmodified } from '../core/manifest';
import type { NetworkPolicy } from '../pod/network';
import { AppObjects, ProgramPodProps } from '../workload';
import { NamedAddress, namedIn } from './named-addresses';
import { DNS_PORTS, mayReach, maySelect, specOf } from './reference-warnings';

/** The settings of a pod that can have addresses. */
interface Client {
  readonly pods: ProgramPodProps;
  readonly env: k8s.EnvVar[];
  /** The content of each file. */
  readonly texts: [path: string, text: string][];
  readonly policy: NetworkPolicy;
}

const COMMENT = /^[ \t]*(#|\/\/|;).*$/gm;
const FROM_CONNECTION = 'take it from the connection, as in connectTo(target, { env: { NAME: \'uri\' } }), or \'host\' and \'port\'';

/** At synthesis, warns of the addresses in variables, commands and files that lead nowhere. */
export function checkAddresses(scope: Construct, client: Client): void {
  const { pods: { container, helpers = [] }, env, texts } = client;
  const variables = env.map(({ name, value = '' }) => [name, value]);
  const commands = [container, ...helpers].map(({ name, command = [], args = [] }) => [`the command of '${name}'`, [...command, ...args].join(' ')]);
  const files = texts.map(([path, text]) => [path, text.replace(COMMENT, '')]);
  const ofVariables = [...namedIn('host', variables, env), ...namedIn('url', variables)];
  const certain = [...ofVariables, ...namedIn('url', commands)];
  // a file may define the name itself, like an upstream of nginx
  const possible = [...namedIn('url', files), ...namedIn('pair', [...variables, ...commands, ...files])];
  const objects = AppObjects.of(scope);
  for (const address of [...certain, ...possible]) {
    atSynthesis(scope, () => {
      const service = objects.in(address.namespace ?? Chart.of(scope).namespace)('Service', address.name);
      if (ApiObject.isApiObject(service)) {
        const spec = specOf(service);
        // its own name is often meant for links
        const isOwn = spec.selector !== undefined && maySelect(client.pods.labels.pod, spec.selector);
        warnOfPort(scope, address, spec, certain.includes(address) && !isOwn);
        if (!isOwn && !ofVariables.some(({ name }) => name === address.name)) {
          warnOfPolicy(scope, address, spec, client.policy);
        }
      } else if (certain.includes(address)) {
        warnOfUnknownHost(scope, address, client);
      }
    });
  }
}

function warnOfPort(scope: Construct, { source, name, port }: NamedAddress, service: k8s.ServiceSpec, isCertain: boolean): void {
  const ports = (service.ports ?? []).map((one) => one.port);
  // the names of these Services lead to other addresses, with all their ports
  const isDirect = (service as { clusterIP?: string }).clusterIP === 'None' || service.type === 'ExternalName';
  if (port !== undefined && !isDirect && !ports.includes(port)) {
    warnNow(scope, isCertain ? 'dead-address' : 'suspicious-address',
      `${source} names port ${port} of the Service '${name}', which has only ${ports.join(' and ')}: `
      + `use ${name}:${ports[0]}, or give a web app service: { port: ${port} }`);
  }
}

function warnOfPolicy(scope: Construct, { source, name }: NamedAddress, { selector }: k8s.ServiceSpec, policy: NetworkPolicy): void {
  if (selector !== undefined && !mayReach(policy, selector)) {
    warnNow(scope, 'suspicious-address', `${source} names the Service '${name}', but the NetworkPolicy blocks connections to it: call connectTo()`);
  }
}

/** A short name, as in a compose file. Another chart may have its Service, but only if the NetworkPolicy allows such pods. */
function warnOfUnknownHost(scope: Construct, { source, name, namespace }: NamedAddress, { pods, policy }: Client): void {
  const { hostAliases, dnsConfig, hostname } = pods.pod?.dns ?? {};
  const mayResolve = name === 'localhost' || (namespace ?? hostAliases ?? dnsConfig?.searches ?? hostname) !== undefined;
  if (!mayResolve && isUnmodified(policy.resource) && !reachesOtherPods(policy)) {
    warnNow(scope, 'suspicious-address', `${source} names the host '${name}', but its namespace has no such Service in this app: ${FROM_CONNECTION}`);
  }
}

/** Whether an egress rule other than those for DNS selects pods that aren't the library's. */
function reachesOtherPods(policy: NetworkPolicy): boolean {
  const { egress = [] }: k8s.NetworkPolicySpec = fieldsOf(policy.resource).spec;
  const isOther = ({ ipBlock, podSelector }: k8s.NetworkPolicyPeer): boolean => ipBlock === undefined
    && Object.keys(podSelector?.matchLabels ?? {}).sort().join() !== 'app.kubernetes.io/component,app.kubernetes.io/instance';
  return egress.some(({ to, ports = [] }) => !ports.some(({ port }) => DNS_PORTS.includes(Number(port))) && (to?.some(isOther) ?? true));
}
