import { Chart } from 'cdk8s';
import type { ApiObject } from 'cdk8s';
import type { Construct } from 'constructs';
import { Check, Labels } from '../core';
import { Names } from '../core/manifest';
import { GENERATED_CERTIFICATE, MOST_MEMBERS, RequestedCertificate } from '../engines';
import { usesTls } from '../pod';
import { emitCertificate } from '../pod/config';
import { NO_PRUNING, Permission, ScrapeTls, headlessName, memberNames } from '../workload';
import type { Cluster } from './cluster';

/** The suffixes of Services that a prop can add later, by product. */
const OPTIONAL_SERVICES = new Map([['postgresql', ['pooler']], ['rabbitmq', ['management']]]);

/** Returns the Services that a cluster has or can get, so that a scale-up or a pooler needs no new certificate. */
export function certifiedServices({ name, engine, spec }: Cluster): string[] {
  const suffixes = [...spec.endpoints.map(({ suffix }) => suffix), ...OPTIONAL_SERVICES.get(engine.product) ?? []];
  return [
    ...[...new Set(suffixes)].map((suffix) => `${name}-${suffix}`),
    ...spec.memberServicePorts === undefined ? [] : memberNames(name, MOST_MEMBERS),
    `*.${headlessName(name)}`,
  ];
}

/** Creates the Certificate of `ServerTls.certManager()`, for all DNS names of these Services. */
export function emitServerCertificate(
  scope: Construct, { name, issuerRef }: RequestedCertificate, labels: Labels, services: string[], secretLabels?: object,
): ApiObject {
  return emitCertificate(scope, name, labels, {
    commonName: services[0],
    dnsNames: dnsNames(services, Chart.of(scope).namespace!),
    // a replica also presents it as the client of another member
    usages: ['digital signature', 'key encipherment', 'server auth', 'client auth'],
    privateKey: { rotationPolicy: 'Always' },
    secretTemplate: secretLabels && { labels: secretLabels },
    issuerRef,
  });
}

function dnsNames(services: string[], namespace: string): string[] {
  const domains = ['', `.${namespace}`, `.${namespace}.svc`, `.${namespace}.svc.cluster.local`];
  // clients reject a wildcard with a single label after it
  return services.flatMap((service) => domains.slice(service.startsWith('*') ? 1 : 0).map((domain) => service + domain));
}

/** What the controller needs to keep a generated certificate (certificates.py). */
export interface CertificateDuty {
  readonly config: object;
  readonly permissions: Permission[];
}

/** Reserves the names of the generated certificate's Secrets, if the engine has requested one. */
export function certificateDuty(scope: Construct, cluster: Cluster): CertificateDuty | undefined {
  const generated = GENERATED_CERTIFICATE.get(scope);
  if (generated === undefined) {
    return undefined;
  }
  new Check(scope).that(cluster.spec.controller !== undefined,
    'tls is ServerTls.generated(), but the engine has no controller to generate it: use certManager() or fromSecret()');
  const { secret: { name: secretName }, authority: { secret: authority }, declared } = generated;
  const names = [secretName, authority];
  names.forEach((name) => Names.of(scope).claim(scope, { kind: 'core/Secret', name, creator: 'the controller creates' }));
  // the controller inserts its own namespace, because a chart may have none
  const hosts = dnsNames(certifiedServices(cluster), '{namespace}');
  return {
    config: { secretName, authority, declared, hosts, annotations: NO_PRUNING },
    permissions: [
      { apiGroup: '', resource: 'secrets', verbs: ['get', 'watch', 'create', 'patch'], names },
      ...declared === undefined ? [] : [{ apiGroup: '', resource: 'secrets', verbs: ['get', 'watch'], names: [declared] }],
    ],
  };
}

/** Returns how Prometheus verifies members that serve their metrics with the generated certificate. */
export function scrapeTls(scope: Construct, cluster: Cluster): ScrapeTls | undefined {
  const { ports, metrics } = cluster.spec;
  const isEncrypted = ports.some(({ name, appProtocol }) => name === metrics?.port && usesTls(appProtocol));
  const generated = GENERATED_CERTIFICATE.get(scope);
  return isEncrypted && generated ? { ca: generated.authoritySecret, serverName: certifiedServices(cluster)[0] } : undefined;
}
