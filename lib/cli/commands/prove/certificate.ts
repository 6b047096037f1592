import { KubeObject, generatedSecretNames } from '../../../analysis/objects';
import { moved } from './isolated-copy';

/**
 * Returns the Certificate of `ServerTls.certManager()` for the names of a copy, unless `given` has its Secret. Only a
 * ClusterIssuer also serves the namespace of the copy.
 */
export function certificatesFor(
  { metadata: members }: KubeObject, all: KubeObject[], given: KubeObject[], namespace: string,
): KubeObject[] {
  const name = `${members.name}-server-tls`;
  const original = all.find(({ kind, metadata }) =>
    kind === 'Certificate' && metadata.name === name && metadata.namespace === members.namespace);
  if (!/ClusterIssuer$/.test(original?.spec?.issuerRef?.kind) || given.some(({ metadata }) => metadata.name === name)) {
    return [];
  }
  const copy = moved(original!, namespace);
  const suffix = `.${members.namespace}`;
  // a patch may have added public names, which remain those of the original
  const dnsNames = original!.spec.dnsNames.flatMap((host: string, i: number) => {
    if (host.endsWith(suffix)) {
      return `${host.slice(0, -suffix.length)}.${namespace}`;
    }
    return host.includes(`${suffix}.svc`) || !host.includes('.') ? copy.spec.dnsNames[i] : [];
  });
  return [{ ...copy, spec: { ...copy.spec, dnsNames } }];
}

/** Returns the names of the Secrets that cert-manager, the Job and the controller create for some objects. */
export function issuedSecrets(objects: KubeObject[]): string[] {
  return objects.flatMap((object) =>
    object.kind === 'Certificate' ? object.spec.secretName : generatedSecretNames(object));
}
