import { ApiObject, Chart } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { Labels, atSynthesis, warnNow } from '../core';
import { fieldsOf, isEmitted } from '../core/manifest';
import type { MountedFile } from '../pod/config';
import type { NetworkPolicy } from '../pod/network';
import { AppObjects } from '../workload';

/** The name of a Service, with or without its namespace and the domain of the cluster. */
const SERVICE = /([a-z][a-z0-9-]*)(?:\.([a-z0-9-]+)(?:\.svc(?:\.cluster\.local)?)?)?(?::\d+)?/.source;
const IN_URL = new RegExp(`://(?:[^/@\\s]*@)?${SERVICE}(?:[/?]|$)`);
const ALONE = new RegExp(`^${SERVICE}$`);
const HOST_VARIABLE = /(HOST|HOSTNAME|ADDR|ADDRESS|SERVERS?|ENDPOINT)$/i;
export const DNS_PORTS = [53, 5353, 8053];

/** At synthesis, warns of variables that name a Service of the app which the NetworkPolicy doesn't allow. */
export function checkNamedServices(scope: Construct, env: k8s.EnvVar[], labels: Labels, policy: NetworkPolicy): void {
  const objects = AppObjects.of(scope);
  for (const { name: variable, value = '' } of env) {
    const [, name, namespace = Chart.of(scope).namespace] =
      IN_URL.exec(value) ?? (HOST_VARIABLE.test(variable) ? ALONE.exec(value) : null) ?? [];
    if (name === undefined) {
      continue;
    }
    atSynthesis(scope, () => {
      const service = objects.in(namespace)('Service', name);
      const selector = ApiObject.isApiObject(service) ? specOf(service).selector : undefined;
      // its own name is often meant for links, or for other members
      if (selector !== undefined && !maySelect(labels.pod, selector) && !mayReach(policy, selector)) {
        warnNow(scope, 'undeclared-connection',
          `${variable} names the Service '${name}', but the NetworkPolicy blocks connections to it: call connectTo()`);
      }
    });
  }
}

/** At synthesis, warns of a certificate of cert-manager that is mounted as a single file, which is never updated. */
export function checkCertificateFiles(scope: Construct, files: MountedFile[]): void {
  const objects = AppObjects.of(scope);
  for (const { path, secret } of files.filter(({ isFile, items }) => isFile && items[0].key === 'tls.crt')) {
    atSynthesis(scope, () => {
      if (secret !== undefined && objects.in(Chart.of(scope).namespace)('Certificate', secret.name) !== undefined) {
        warnNow(scope, 'certificate-not-renewed',
          `running pods keep the certificate in ${path} after its renewal, until it expires: use FileSource.secretFolder()`);
      }
    });
  }
}

/** Returns the `spec` of a Service, whichever construct has created it. */
export function specOf(service: ApiObject): k8s.ServiceSpec {
  return (isEmitted(service) ? fieldsOf(service) : service.toJson())?.spec ?? {};
}

/** Whether an egress rule other than those for DNS may select the pods behind a Service. */
export function mayReach(policy: NetworkPolicy, selector: { [label: string]: string }): boolean {
  const { egress = [] }: k8s.NetworkPolicySpec = fieldsOf(policy.resource).spec;
  return egress.some(({ to, ports = [] }) => !ports.some(({ port }) => DNS_PORTS.includes(Number(port))) && (to === undefined
    || to.some(({ ipBlock, podSelector }) => ipBlock === undefined && maySelect(podSelector?.matchLabels ?? {}, selector))));
}

/** Whether two selectors agree on the labels that both have. One without labels selects all pods. */
export function maySelect(labels: { [label: string]: string }, others: { [label: string]: string }): boolean {
  const shared = Object.keys(labels).filter((label) => label in others);
  return (shared.length > 0 || Object.keys(labels).length === 0) && shared.every((label) => labels[label] === others[label]);
}
