/**
 * The health rules of Argo CD and Flux, as conditions on the applied objects. They assume that pods start once their objects exist, and that volumes
 * are bound at the first consumer.
 *
 * @see https://github.com/argoproj/argo-cd/tree/master/resource_customizations
 * @see https://github.com/kubernetes-sigs/cli-utils/blob/master/pkg/kstatus/status/core.go
 */

import { selects } from '../../lib/analysis/objects';

/** Returns the reasons why an object doesn't get healthy. */
type Rule = (object: any, applied: any[]) => string[];

const unless = (holds: boolean, reason: string) => holds ? [] : [reason];
const missing = (names: string[], applied: any[]) => [...new Set(names)].filter((name) => !applied.flatMap(provides).includes(name)).map((name) => `${name} is missing`);

const always: Rule = () => [];
const podsStart: Rule = ({ spec }, applied) => spec.replicas === 0 ? [] : missing(needsOf(spec.template.spec), applied);
const podsStartUnlessOnDelete: Rule = (object, applied) => object.spec.updateStrategy?.type === 'OnDelete' ? [] : podsStart(object, applied);
const hasTarget: Rule = ({ spec: { scaleTargetRef: { kind = 'Deployment', name } } }, applied) => missing([`${kind}/${name}`], applied);
const hasBackends: Rule = ({ spec }, applied) => missing(spec.rules.flatMap(({ backendRefs = [] }) => backendRefs.map(({ name }) => `Service/${name}`)), applied);
const isActive: Rule = ({ spec, status }) =>
  [...unless(!spec.suspend, 'suspended'), ...unless(!(status?.lastSuccessfulTime < status?.lastScheduleTime), 'its last run has failed')];
const isBound: Rule = (claim, applied) =>
  unless(applied.some(({ spec }) => spec?.template?.spec && spec.replicas !== 0 && needsOf(spec.template.spec).includes(idOf(claim))), 'no pod mounts it');
/** A budget fails to sync if it selects pods of a Job, which has no scale. */
const canSync: Rule = ({ spec: { selector } }, applied) => unless(!applied.filter(({ kind }) => kind.endsWith('Job')).some(({ spec }) =>
  Object.entries(selector.matchLabels).every(([label, value]) => (spec.jobTemplate?.spec ?? spec).template.metadata.labels[label] === value)), 'SyncFailed');

/** A load balancer of k3s has only the addresses of nodes with a ready pod. */
const hasAddress: Rule = ({ spec: { type, selector } }, applied) => unless(type !== 'LoadBalancer' || applied.some(({ spec }) =>
  spec?.replicas !== 0 && selects({ matchLabels: selector }, spec?.template?.metadata?.labels)), 'no address');

const RULES: { [kind: string]: { argoCd: Rule; flux: Rule } } = {
  Deployment: { argoCd: podsStart, flux: podsStart },
  StatefulSet: { argoCd: podsStart, flux: podsStartUnlessOnDelete },
  Job: { argoCd: podsStart, flux: podsStart },
  CronJob: { argoCd: isActive, flux: always },
  PersistentVolumeClaim: { argoCd: isBound, flux: isBound },
  Service: { argoCd: hasAddress, flux: always },
  PodDisruptionBudget: { argoCd: canSync, flux: always },
  HorizontalPodAutoscaler: { argoCd: hasTarget, flux: always },
  ScaledObject: { argoCd: hasTarget, flux: hasTarget },
  HTTPRoute: { argoCd: hasBackends, flux: always },
  GRPCRoute: { argoCd: hasBackends, flux: always },
};

/** Kinds without a health check, or whose health depends only on their controller. */
const INDEPENDENT = [
  'Certificate', 'ConfigMap', 'ExternalSecret', 'Ingress', 'NetworkPolicy', 'PodMonitor', 'PrometheusRule', 'Role', 'RoleBinding', 'ServiceAccount',
  'StorageClass', 'TriggerAuthentication', 'VerticalPodAutoscaler',
];

/** Applies the steps in order, and returns the reasons why the tool doesn't get past one of them. `existing`: objects that the cluster has before. */
export function obstacles(tool: 'argoCd' | 'flux', steps: any[][], existing: any[] = []): string[] {
  return steps.flatMap((step, i) => step.filter(({ kind }) => !INDEPENDENT.includes(kind)).flatMap((object) =>
    (RULES[object.kind]?.[tool](object, [...existing, ...steps.slice(0, i + 1).flat()]) ?? ['no rule for this kind'])
      .map((reason) => `${idOf(object).replace(/-d[0-9a-f]{9}$/, '')}: ${reason}`)));
}

/** The objects of each sync wave. */
export function wavesOf(objects: any[]): any[][] {
  const waveOf = ({ metadata }: any) => Number(metadata.annotations?.['argocd.argoproj.io/sync-wave'] ?? 0);
  return [...new Set(objects.map(waveOf))].sort((a, b) => a - b).map((wave) => objects.filter((object) => waveOf(object) === wave));
}

export const idOf = ({ kind, metadata }: any): string => `${kind}/${metadata.name}`;

/** An object, and the Secrets that are created for it in the cluster. */
function provides(object: any): string[] {
  const secrets = ['ExternalSecret', 'Certificate'].includes(object.kind) ? [object.metadata] : JSON.parse(object.data?.['secrets.json'] ?? '[]');
  const { certificate } = JSON.parse(object.data?.['want.json'] ?? '{}');
  const ofController = certificate ? [certificate.secretName, certificate.authority] : [];
  return [idOf(object), ...[...secrets.map(({ name }: any) => name), ...ofController].map((name) => `Secret/${name}`)];
}

const KINDS: [RegExp, string][] = [[/^configMap(Ref|KeyRef)?$/, 'ConfigMap'], [/^secret(Ref|KeyRef)?$/, 'Secret'], [/^persistentVolumeClaim$/, 'PersistentVolumeClaim']];

/** The objects without which a pod doesn't start. */
export function needsOf(node: any): string[] {
  return Object.entries<any>(typeof node === 'object' ? node : {}).flatMap(([field, value]) => {
    const kind = KINDS.find(([pattern]) => pattern.test(field))?.[1];
    if (kind === undefined) {
      return field === 'serviceAccountName' ? [`ServiceAccount/${value}`] : needsOf(value);
    }
    return value.optional || value.name === 'kube-root-ca.crt' ? [] : [`${kind}/${value.name ?? value.secretName ?? value.claimName}`];
  });
}
