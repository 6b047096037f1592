import type { ApiObject, GroupVersionKind } from 'cdk8s';
import { Check, quote, warnNow } from '..';
import { warnOfHalvedDollars } from './flux-substitution';
import { PatternApp } from './pattern-app';
import { checkHelmActions } from './plain-app';
import { isMisread } from './yaml';

/** The supported and tested minor versions of Kubernetes. @see https://kubernetes.io/releases/ */
export const SUPPORTED_MINORS = ['1.34', '1.35', '1.36', '1.37', '1.38'];

/** The API server's limit for the total size of an object's annotations. @see https://kubernetes.io/docs/concepts/overview/working-with-objects/annotations/ */
const MAX_ANNOTATION_BYTES = 256 * 1024;
/** The API server's limit for the data of a ConfigMap. @see https://kubernetes.io/docs/concepts/configuration/configmap/ */
const MAX_DATA_BYTES = 1024 * 1024;
/** In characters of JSON. Each takes at most 6 bytes in kubectl's copy, and 3 more if it is in an annotation. */
const ALWAYS_SMALL_ENOUGH = MAX_ANNOTATION_BYTES / 10;
/** The start of an unpaired surrogate in the result of `JSON.stringify`. */
const ESCAPED_SURROGATE = '\\ud';

/** A string that can't be written, and its path in the manifest. */
interface InvalidString {
  readonly path: string;
  readonly text: string;
}

/** Checks the size limits and the strings of a final manifest, after all patches. */
export function checkManifest(object: ApiObject, manifest: any): void {
  const check = new Check(object);
  checkSizes(check, manifest);
  const json = JSON.stringify(manifest);
  warnOfHalvedDollars(object, manifest, json);
  if (!PatternApp._contains(object)) {
    checkStrings(check, manifest, isReadable);
    checkHelmActions(object, json);
  } else if (json.includes(ESCAPED_SURROGATE)) {
    checkStrings(check, manifest, isWellFormed);
  }
  if (json.length > ALWAYS_SMALL_ENOUGH && clientSideBytes(manifest, json) > MAX_ANNOTATION_BYTES) {
    warnNow(object, 'too-large-for-client-side-apply',
      `the ${manifest.kind} is too large for client-side apply, which copies it into an annotation of at most 256 KiB: `
      + 'use server-side apply (kubectl apply --server-side, ServerSideApply=true in Argo CD)');
  }
}

/** Whether a map has the key `constructor`, which cdk8s mistakes for the class of the map. */
export function hasConstructorKey(fields: unknown): boolean {
  return findInvalid(fields, (text, isKey) => !isKey || text !== 'constructor') !== undefined;
}

function checkSizes(check: Check, manifest: any): void {
  checkBytes(check, 'annotations', bytesOf(manifest.metadata?.annotations), MAX_ANNOTATION_BYTES, '256 KiB');
  checkBytes(check, 'pods\' annotations', bytesOf(manifest.spec?.template?.metadata?.annotations), MAX_ANNOTATION_BYTES, '256 KiB');
  if (manifest.kind === 'ConfigMap') {
    checkBytes(check, 'data', bytesOf(manifest.data) + bytesOf(manifest.binaryData, 'base64'), MAX_DATA_BYTES, '1 MiB');
  }
}

/** The size of an object's annotations after a client-side apply. */
function clientSideBytes(manifest: any, json: string): number {
  return bytesOf({ ...manifest.metadata?.annotations, 'kubectl.kubernetes.io/last-applied-configuration': `${asKubectlWrites(json)}\n` });
}

/** Returns JSON of the size that kubectl writes: it escapes the characters of HTML. */
export function asKubectlWrites(json: string): string {
  return json.replace(/[<>&\u2028\u2029]/g, '\\u0000');
}

function bytesOf(texts: { [key: string]: string } = {}, encoding: BufferEncoding = 'utf8'): number {
  return Object.keys(texts).reduce((sum, key) => sum + Buffer.byteLength(key) + Buffer.byteLength(String(texts[key]), encoding), 0);
}

function checkBytes(check: Check, what: string, bytes: number, most: number, shown: string): void {
  check.that(bytes <= most, () => `its ${what} must have at most ${shown} together, got ${bytes} bytes: leave some out, or keep them in a volume`);
}

/** Rejects strings that aren't valid Unicode, or that kubectl would misread in the output. */
function checkStrings(check: Check, manifest: any, canWrite: (text: string, isKey: boolean) => boolean): void {
  const wrong = findInvalid(manifest, canWrite);
  if (wrong !== undefined) {
    throw check.error(isWellFormed(wrong.text)
      ? `${wrong.path} is a string that kubectl misreads in the YAML of cdk8s, got ${quote(wrong.text)}: create the app with \`new PatternApp()\`, which quotes it correctly`
      : `${wrong.path} contains an unpaired surrogate, which UTF-8 cannot encode, got ${quote(wrong.text)}: leave it out`);
  }
}

/** Returns the first key or value that can't be written. */
function findInvalid(value: unknown, canWrite: (text: string, isKey: boolean) => boolean): InvalidString | undefined {
  if (typeof value === 'string') {
    return canWrite(value, false) ? undefined : { path: '', text: value };
  }
  if (typeof value !== 'object' || value === null) {
    return undefined;
  }
  for (const key of Array.isArray(value) ? value.keys() : Object.keys(value)) {
    const wrong = typeof key === 'number' || canWrite(key, true) ? findInvalid((value as any)[key], canWrite) : { path: '', text: key };
    if (wrong !== undefined) {
      return { path: `/${key}${wrong.path}`, text: wrong.text };
    }
  }
  return undefined;
}

/** Whether a string has no unpaired surrogate. */
function isWellFormed(text: string): boolean {
  // newer than the types of the oldest Node.js that the library runs on
  return (text as any).isWellFormed();
}

function isReadable(text: string, isKey: boolean): boolean {
  return isWellFormed(text) && !isMisread(text, isKey);
}

/** The cluster-scoped kinds that an app is likely to contain. */
const CLUSTER_WIDE = [
  'core/Namespace', 'core/PersistentVolume', 'storage.k8s.io/StorageClass', 'storage.k8s.io/VolumeAttributesClass', 'storage.k8s.io/CSIDriver',
  'scheduling.k8s.io/PriorityClass', 'networking.k8s.io/IngressClass', 'gateway.networking.k8s.io/GatewayClass', 'node.k8s.io/RuntimeClass',
  'rbac.authorization.k8s.io/ClusterRole', 'rbac.authorization.k8s.io/ClusterRoleBinding', 'apiextensions.k8s.io/CustomResourceDefinition',
  'admissionregistration.k8s.io/ValidatingWebhookConfiguration', 'admissionregistration.k8s.io/MutatingWebhookConfiguration',
  'apiregistration.k8s.io/APIService', 'cert-manager.io/ClusterIssuer', 'external-secrets.io/ClusterSecretStore',
];
const GROUP_OF_KIND = new Map(CLUSTER_WIDE.map((name) => name.split('/').reverse() as [string, string]));

/** Whether a kind is cluster-scoped. */
export function isClusterWide({ apiVersion, kind }: GroupVersionKind): boolean {
  const group = GROUP_OF_KIND.get(kind);
  return group !== undefined && (group === 'core' ? !apiVersion.includes('/') : apiVersion.startsWith(`${group}/`));
}
