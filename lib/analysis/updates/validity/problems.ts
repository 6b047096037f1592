import { KubeObject, isMap, parseQuantity } from '../../objects';
import { API_TYPES, API_VERSIONS } from './api-types';
import { FORMATS, FieldCheck, Format, Problem, TypeRules } from './field-check';
import { OBJECT_RULES } from './object-rules';
import { POD_RULES } from './pod-rules';
import { WORKLOAD_RULES } from './workload-rules';

const RULES: TypeRules = { ...OBJECT_RULES, ...POD_RULES, ...WORKLOAD_RULES };
/** The schemas have only the kinds that the library renders. */
const TYPES: typeof API_TYPES = {
  ...API_TYPES,
  DaemonSet: 'apiVersion:string kind:string metadata:ObjectMeta spec:DaemonSetSpec status:any',
  DaemonSetSpec: 'minReadySeconds:int32 revisionHistoryLimit:int32 selector:LabelSelector template:PodTemplateSpec updateStrategy:any',
};
const FIELDS = new Map(Object.entries(TYPES).map(([type, fields]) =>
  [type, new Map(fields.split(' ').map((one) => one.split(':') as [string, string]))]));
const VERSIONS = new Map([...Object.entries(API_VERSIONS), ['DaemonSet', 'apps/v1']]);
/** Built-in kinds without a schema here. */
const OTHER_KINDS = ['ControllerRevision', 'LimitRange', 'PersistentVolume', 'ReplicaSet', 'ReplicationController', 'ResourceQuota'];

const isInt32 = (value: any) => Number.isInteger(value) && Math.abs(value) <= 2 ** 31;
const SCALARS = new Map(Object.entries<[(value: any) => boolean, string]>({
  'any': [() => true, ''],
  'base64': [(value) => typeof value === 'string' && isBase64(value.replace(/[\r\n]/g, '')), 'must be base64'],
  'boolean': [(value) => typeof value === 'boolean', 'must be true or false, without quotes'],
  'int-or-string': [(value) => typeof value === 'string' || isInt32(value), 'must be a whole number or a string'],
  'int32': [isInt32, 'must be a whole number of 32 bits, without quotes'],
  'integer': [Number.isInteger, 'must be a whole number, without quotes'],
  // Kubernetes reads a suffix without a number as 0
  'quantity': [(value) => [value, `0${value}`].some((one) => value !== '' && parseQuantity(one) !== undefined), 'must be a quantity such as 500m or 1Gi'],
  'string': [(value) => typeof value === 'string', 'must be a string, so a number or a boolean needs quotes'],
}));

/** The versions that no supported Kubernetes serves. @see https://kubernetes.io/docs/reference/using-api/deprecation-guide/ */
const REMOVED = new RegExp(`^(${[
  '(extensions|apps|batch|policy|autoscaling)/v\\d(alpha|beta)\\d .*',
  '(rbac\\.authorization|apiextensions|apiregistration|discovery|events|node|flowcontrol\\.apiserver)\\.k8s\\.io/v1beta\\d .*',
  '\\w+\\.k8s\\.io/v1beta1 (Ingress(Class)?|PriorityClass|StorageClass|CSI(Driver|Node)|\\w+WebhookConfiguration)',
].join('|')})$`);
const withLength = (most: number): Format =>
  [new RegExp(`^(?=.{1,${most}}$)${FORMATS.subdomain[0].source}`), FORMATS.subdomain[1].replace('253', String(most))];
/** Other kinds of Kubernetes and aggregated APIs have rules of their own. */
const NAMES = new Map<string, Format>([
  ...['ConfigMap', 'DaemonSet', 'Deployment', 'HorizontalPodAutoscaler', 'Ingress', 'NetworkPolicy', 'PersistentVolumeClaim', 'Pod', 'Secret',
    'ServiceAccount', 'StorageClass'].map((kind) => [kind, FORMATS.subdomain] as const),
  ['CronJob', withLength(52)], ['Job', withLength(63)], ['Namespace', FORMATS.label], ['Service', FORMATS.label], ['StatefulSet', FORMATS.label],
]);

function isBase64(text: string): boolean {
  return text.length % 4 === 0 && /^[A-Za-z\d+/]*={0,2}$/.test(text);
}

/** Returns the problem of an `apiVersion` and a `kind` that are meant for a built-in kind, and name none. */
export function identityProblem({ apiVersion, kind }: KubeObject): Problem | undefined {
  if (VERSIONS.get(kind) === apiVersion) {
    return undefined;
  }
  const spelled = kind.trim().toLowerCase();
  const meant = [...VERSIONS.keys(), ...OTHER_KINDS].find((one) => [spelled, spelled.replace(/s$/, '')].includes(one.toLowerCase()));
  const version = VERSIONS.get(meant!);
  const group = apiVersion.includes('/') ? apiVersion.split('/')[0] : '';
  // the group of a custom resource has a dot
  if (group.includes('.') && apiVersion.trim().toLowerCase() !== version) {
    return undefined;
  }
  if (meant !== kind) {
    const isBuiltIn = meant !== undefined || /^(apps|autoscaling|batch)\//.test(apiVersion);
    return isBuiltIn ? { field: 'kind', rule: `must be ${meant ?? `a kind of ${apiVersion}`}, got ${kind}` } : undefined;
  }
  const isOtherVersion = REMOVED.test(`${apiVersion} ${kind}`) || apiVersion === 'autoscaling/v1';
  return version === undefined || isOtherVersion ? undefined : { field: 'apiVersion', rule: `must be ${version}, got ${apiVersion}` };
}

/**
 * Returns why the API server rejects an object: first by the types of the fields in its `manifest`, then by the rules
 * for the `result` of the apply. Of kinds without a known schema, only the metadata is checked.
 */
export function problemsOf(manifest: KubeObject, result: KubeObject): Problem[] {
  const { apiVersion, kind } = manifest;
  if (REMOVED.test(`${apiVersion} ${kind}`)) {
    return [{ field: 'apiVersion', rule: `must be a version that Kubernetes still serves, got ${apiVersion}` }];
  }
  // SOPS has encrypted it, and the deployment tool applies the decrypted form
  if (isMap(manifest.sops)) {
    return [];
  }
  const isKnown = VERSIONS.get(kind) === apiVersion;
  const misspelt = identityProblem(manifest);
  if (misspelt) {
    return [misspelt];
  }
  const inspect = (object: KubeObject, rules?: TypeRules): Problem[] => {
    const problems: Problem[] = [];
    walk(isKnown ? object : object.metadata, isKnown ? kind : 'ObjectMeta', isKnown ? '' : 'metadata', problems, rules);
    return problems;
  };
  const isFatal = ({ isUncertain }: Problem) => !isUncertain;
  const problems = inspect(manifest);
  // the rules rely on the types
  if (!problems.some(isFatal) && !inspect(result).some(isFatal)) {
    problems.push(...inspect(result, RULES));
    const check = new FieldCheck(result.metadata, 'metadata', problems);
    check.format('namespace', FORMATS.label);
    check.format('name', (isKnown && NAMES.get(kind)) || [/^[^/%]*$/, 'without / and %']);
  }
  return problems;
}

function walk(value: any, type: string, field: string, problems: Problem[], rules?: TypeRules): void {
  const inner = (key: string) => field ? `${field}.${key}` : key;
  const [fits, rule] = SCALARS.get(type) ?? (type.startsWith('[]') ? [Array.isArray, 'must be a list'] : [isMap, 'must be a map']);
  if (value === undefined || value === null || (SCALARS.has(type) && fits(value))) {
    return;
  }
  if (!fits(value)) {
    problems.push({ field, rule });
  } else if (type.startsWith('[]')) {
    value.forEach((item: any, i: number) => walk(item, type.slice(2), `${field}[${typeof item?.name === 'string' ? item.name : i}]`, problems, rules));
  } else if (type.startsWith('{}')) {
    Object.keys(value).forEach((key) => walk(value[key], type.slice(2), inner(key), problems, rules));
  } else {
    const fields = FIELDS.get(type)!;
    for (const key of Object.keys(value).filter((name) => value[name] !== undefined)) {
      if (fields.has(key)) {
        walk(value[key], fields.get(key)!, inner(key), problems, rules);
      } else if (!rules && value[key] !== null) {
        problems.push({ field: inner(key), rule: 'is an unknown field, which kubectl rejects and other tools drop', isUncertain: true });
      }
    }
    // an unknown field has its own problem
    rules?.[type]?.(Object.fromEntries(Object.entries(value).filter(([key]) => fields.has(key))), new FieldCheck(value, field, problems));
  }
}
