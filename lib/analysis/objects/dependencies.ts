import { KubeObject, isMap, typeOf } from './kube-object';

/** An object that another object needs. */
export interface Target {
  readonly type: string;
  readonly name: string;
  readonly namespace?: string;
  /** `key password`, `port 80` or `listener https`. Without it, the reference is to the whole object. */
  readonly part?: string;
  readonly optional?: boolean;
  /** Whether a container reads the value once, or has files that follow it. */
  readonly read?: 'at-start' | 'continuously';
  /** What happens without it, for a message. */
  readonly consequence?: string;
  /** Whether what runs continues to work without it. */
  readonly isDeferred?: boolean;
}

/** The kinds for which the API server calls a Service. */
export const CALLED_BY_API_SERVER = ['APIService', 'CustomResourceDefinition', 'MutatingWebhookConfiguration', 'ValidatingWebhookConfiguration'];

/** Returns the maps in a list whose structure isn't checked. */
export const mapsIn = (list: unknown): any[] => Array.isArray(list) ? list.filter(isMap) : [];

const HTTPS = 443;
const NO_NEW_VOLUME = { consequence: 'new claims remain Pending', isDeferred: true };

const called = (service: any, consequence: string, isDeferred = false): Target[] => mapsIn([service])
  .map(({ name, namespace, port }) => ({ type: 'Service', name, namespace, part: `port ${port ?? HTTPS}`, consequence, isDeferred }));

const webhooks = (object: KubeObject): Target[] => mapsIn(object.webhooks).flatMap(({ clientConfig, failurePolicy }) => failurePolicy === 'Ignore'
  ? called(clientConfig?.service, 'the API server skips the webhook', true)
  : called(clientConfig?.service, 'the API server rejects all requests that the webhook matches'));

const backends = (list: unknown): Target[] => mapsIn(list).filter(({ kind = 'Service' }) => kind === 'Service')
  .map(({ name, namespace, port }) => ({ type: 'Service', name, namespace, part: port === undefined ? undefined : `port ${port}` }));

const ofGroup = (reference: any, group: string, defaultKind: string, consequence: string): Target[] => mapsIn([reference])
  .map(({ kind = defaultKind, name, group: other = group }) => ({ type: `${kind}.${other}`, name, consequence, isDeferred: true }));

const traefik = ({ spec }: KubeObject): Target[] => mapsIn(spec.routes).flatMap(({ services }) => backends(services));

const DEPENDENCIES = new Map(Object.entries<(object: KubeObject) => Target[]>({
  'APIService': ({ spec }) => called(spec.service, 'its API fails, and with it discovery and the deletion of namespaces'),
  'CustomResourceDefinition': ({ spec }) => called(spec?.conversion?.webhook?.clientConfig?.service, 'its objects can\'t be converted'),
  'Gateway': ({ spec }) => [
    { type: 'GatewayClass', name: spec.gatewayClassName },
    ...mapsIn(spec.listeners).flatMap(({ tls }) => mapsIn(tls?.certificateRefs)).map(({ kind = 'Secret', name, namespace }) => ({ type: kind, name, namespace })),
  ],
  'Ingress': ({ spec }) => [{ type: 'IngressClass', name: spec.ingressClassName }],
  'MutatingWebhookConfiguration': webhooks,
  'PersistentVolumeClaim': ({ spec }) => [{ type: 'PersistentVolume', name: spec.volumeName }],
  'ServiceAccount': ({ imagePullSecrets }) => mapsIn(imagePullSecrets).map(({ name }) => ({ type: 'Secret', name, consequence: 'its pods can\'t pull their images' })),
  'StatefulSet': ({ spec }) => mapsIn(spec.volumeClaimTemplates).map((claim) => ({ type: 'StorageClass', name: claim.spec?.storageClassName, ...NO_NEW_VOLUME })),
  'ValidatingAdmissionPolicyBinding': ({ spec }) =>
    [{ type: 'ValidatingAdmissionPolicy', name: spec.policyName, consequence: 'nothing is validated', isDeferred: true }],
  'ValidatingWebhookConfiguration': webhooks,
  'Certificate.cert-manager.io': ({ spec }) => ofGroup(spec.issuerRef, 'cert-manager.io', 'Issuer', 'the certificate isn\'t renewed'),
  'ExternalSecret.external-secrets.io': ({ spec }) => ofGroup(spec.secretStoreRef, 'external-secrets.io', 'SecretStore', 'its Secret isn\'t refreshed'),
  'IngressRoute.traefik.io': traefik,
  'IngressRouteTCP.traefik.io': traefik,
  'Route.route.openshift.io': ({ spec }) => backends([spec.to, ...mapsIn(spec.alternateBackends)]),
  'ScaledObject.keda.sh': ({ spec }) => mapsIn(spec.triggers)
    .flatMap(({ authenticationRef }) => ofGroup(authenticationRef, 'keda.sh', 'TriggerAuthentication', 'its workload isn\'t scaled')),
}));

/** Returns what an object needs, apart from the needs of pods and the backends of routes. */
export function dependenciesOf(object: KubeObject): Target[] {
  return DEPENDENCIES.get(typeOf(object))?.(object) ?? [];
}
