import { Chart } from 'cdk8s';
import type { ApiObject } from 'cdk8s';
import type { Construct } from 'constructs';
import type { Labels } from '../core';
import { MOST_MEMBERS, RequestedCertificate } from '../engines';
import { emitCertificate } from '../pod/config';
import { headlessName, memberNames } from '../workload';
import type { Cluster } from './cluster';
import { poolerName } from './pooler';

/** Returns the Services that a cluster has or can get, so that a scale-up or a pooler needs no new certificate. */
export function certifiedServices({ name, engine, spec }: Cluster): string[] {
  const pooler = poolerName({ name, engine });
  return [
    ...spec.endpoints.map(({ suffix }) => `${name}-${suffix}`),
    ...pooler === undefined ? [] : [pooler],
    ...spec.memberServicePorts === undefined ? [] : memberNames(name, MOST_MEMBERS),
    `*.${headlessName(name)}`,
  ];
}

/** Creates the Certificate of `ServerTls.certManager()`, for all DNS names of these Services. */
export function emitServerCertificate(
  scope: Construct, { name, issuerRef }: RequestedCertificate, labels: Labels, services: string[], secretLabels?: object,
): ApiObject {
  const { namespace } = Chart.of(scope);
  const domains = ['', `.${namespace}`, `.${namespace}.svc`, `.${namespace}.svc.cluster.local`];
  return emitCertificate(scope, name, labels, {
    commonName: services[0],
    // clients reject a wildcard with a single label after it
    dnsNames: services.flatMap((service) => domains.slice(service.startsWith('*') ? 1 : 0).map((domain) => service + domain)),
    // a replica also presents it as the client of another member
    usages: ['digital signature', 'key encipherment', 'server auth', 'client auth'],
    privateKey: { rotationPolicy: 'Always' },
    secretTemplate: secretLabels && { labels: secretLabels },
    issuerRef,
  });
}
