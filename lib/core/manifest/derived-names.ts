import type { ApiObject } from 'cdk8s';

/** A name that an object uses in addition to its own. */
interface DerivedName {
  readonly kind: string;
  readonly name: string;
  /** Undefined for cluster-scoped names. */
  readonly namespace?: string;
}

type Name = Pick<DerivedName, 'kind' | 'name'>;

/** Kubernetes creates an object of this kind for each Service with a selector. */
export const ENDPOINTS = 'core/Endpoints';
/** The annotations that make cert-manager issue a certificate for an Ingress or a Gateway. @see https://cert-manager.io/docs/usage/ingress/ */
export const ISSUERS = ['cert-manager.io/cluster-issuer', 'cert-manager.io/issuer', 'kubernetes.io/tls-acme'];

/** The derived names of a manifest, by its kind. */
const DERIVED_NAMES: { [kind: string]: ((manifest: any) => Name[]) | undefined } = {
  'cert-manager.io/Certificate': ({ spec }) => secrets([spec?.secretName]),
  'external-secrets.io/ExternalSecret': ({ spec, metadata }) => secrets([spec?.target?.name ?? metadata.name]),
  'bitnami.com/SealedSecret': ({ spec, metadata }) => secrets([spec?.template?.metadata?.name ?? metadata.name]),
  'networking.k8s.io/Ingress': (ingress) => [
    ...addresses(ingress), ...issuedSecrets(ingress, (ingress.spec?.tls ?? []).map(({ secretName }: any) => secretName)),
  ],
  'gateway.networking.k8s.io/Gateway': (gateway) =>
    issuedSecrets(gateway, (gateway.spec?.listeners ?? []).flatMap(({ tls }: any) => (tls?.certificateRefs ?? []).map(({ name }: any) => name))),
  'discovery.k8s.io/EndpointSlice': ({ metadata }) => named(ENDPOINTS, [metadata.labels?.['kubernetes.io/service-name']]),
};

/** Returns the names of the objects that controllers create for an object of the user, and the addresses that it serves. */
export function derivedNamesOf(object: ApiObject): DerivedName[] {
  const derive = DERIVED_NAMES[`${object.apiGroup}/${object.kind}`];
  if (derive === undefined) {
    return [];
  }
  const manifest = object.toJson();
  return derive(manifest).map((name) => name.kind === ADDRESS ? name : { ...name, namespace: manifest.metadata.namespace });
}

function named(kind: string, names: (string | undefined)[]): Name[] {
  return names.flatMap((name) => name === undefined ? [] : [{ kind, name }]);
}

function secrets(names: (string | undefined)[]): Name[] {
  return named('core/Secret', names);
}

/** Returns the Secrets that cert-manager creates if the object has an issuer annotation. */
function issuedSecrets({ metadata }: any, names: (string | undefined)[]): Name[] {
  return ISSUERS.some((issuer) => metadata.annotations?.[issuer] !== undefined) ? secrets(names) : [];
}

/** The kind under which the addresses of Ingresses are registered. */
export const ADDRESS = 'address';

/** Returns one name for a rule of an Ingress. */
export function address(host: string, path: string, pathType: string, ingressClass: string): string {
  return `${host}${path.replace(/(.)\/$/, '$1')} (${pathType}, ${ingressClass})`;
}

function addresses({ spec = {}, metadata }: any): Name[] {
  const ingressClass = spec.ingressClassName ?? metadata.annotations?.['kubernetes.io/ingress.class'];
  return (spec.rules ?? []).flatMap(({ host, http }: any) =>
    (http?.paths ?? []).map(({ path = '/', pathType }: any) => ({ kind: ADDRESS, name: address(host, path, pathType, ingressClass) })));
}
