import {
  KubeObject, differences, differs, mapsIn, podTemplateOf, rejectedFields, selects, valueAt,
} from '../../objects';
import { claimNames, claimPairs, claimTemplatesOf, growth, membersOf, retainVolumes, sizeOf } from '../claims';
import { Finding, FindingDetails, finding, kubectl, kubectlIn, listed } from '../finding';
import type { Change, Update } from '../update';
import { expandInstead } from './expansion';
import { invalidFields } from './validity';

/** What else happens when an object is deleted and applied again. */
const COST_OF_DELETION = new Map([
  ['ConfigMap', 'running pods keep the previous content'],
  ['DaemonSet', 'all its pods stop at once'],
  ['Deployment', 'all its pods stop at once'],
  ['Job', 'it runs again'],
  ['Secret', 'running pods keep the previous content'],
  ['Service', 'its addresses change'],
  ['StorageClass', 'existing volumes keep their settings'],
]);
/** A Job with this `ttlSecondsAfterFinished` is usually deleted before the next apply. */
const SHORT_TTL_SECONDS = 3600;
/** Deleting these objects is never the solution. */
const HOLDS_DATA = /^(CustomResourceDefinition|PersistentVolume(Claim)?|VolumeSnapshot|(Cluster|Database|DatabaseRole)\.postgresql\.cnpg\.io)$/;

/** Changes that the API server rejects. */
export function* rejections(change: Change, update: Update): Iterable<Finding> {
  const { type, before, after, fields, status } = change;
  const ttl = type === 'Job' && !status && !before.spec.suspend ? before.spec.ttlSecondsAfterFinished : undefined;
  const condition = ttl === undefined ? '' : `; the apply fails only until the Job is deleted, ${ttl} seconds after it has finished`;
  const rejected = rejectedFields(change);
  if (rejected.length > 0 && isCreatedOnly(after)) {
    yield finding('change-ignored', after, `${listed(rejected)} is immutable, and Flux or kapp skips the object, as its annotation requests; kubectl and Helm fail`,
      { field: rejected[0], solution: 'give the object another name, if it has to change' });
  } else if (rejected.length > 0 && isForced(after)) {
    yield* forcedReplacement(change, rejected);
  } else {
    for (const field of rejected) {
      const inner = fields.filter((path) => path.startsWith(field) && path !== field).map((path) => path.slice(field.length).replace(/^\./, ''));
      yield finding('immutable-field', after, `${field} is immutable, and changes${inner.length > 0 ? ` in ${listed(inner)}` : ''}${condition}`,
        { field, ...solutionFor(change, field), ...ttl <= SHORT_TTL_SECONDS && { severity: 'warning' } });
    }
  }
  const results = fields.length > 0 ? [...invalidResults(change, update)] : [];
  yield* results;
  // the type of a field and the version of the object aren't among the changed fields
  const mayBeInvalid = fields.length > 0 || differences(change.applied, change.manifest).length > 0;
  yield* (mayBeInvalid ? invalidFields(change) : []).filter(({ field }) => !results.some((found) => found.field === field));
}

/** Whether the object remains as it is, or is replaced as a whole. */
export function isRejected(change: Change, update: Update): boolean {
  return rejectedFields(change).length > 0 || [...rejections(change, update)].some(({ severity }) => severity === 'error');
}

export function isCreatedOnly({ metadata: { annotations = {} } }: KubeObject): boolean {
  return /^(IfNotPresent|Ignore)$/i.test(annotations['kustomize.toolkit.fluxcd.io/ssa'])
    || annotations['kustomize.toolkit.fluxcd.io/reconcile'] === 'disabled' || annotations['kapp.k14s.io/update-strategy'] === 'skip';
}

function isForced({ metadata: { annotations = {} } }: KubeObject): boolean {
  return /Force=true/.test(annotations['argocd.argoproj.io/sync-options']) || /^enabled$/i.test(annotations['kustomize.toolkit.fluxcd.io/force'])
    || /replace$/.test(annotations['kapp.k14s.io/update-strategy']);
}

function* forcedReplacement(change: Change, rejected: string[]): Iterable<Finding> {
  const { type, before, after } = change;
  const { solution, commands } = solutionFor(change, rejected[0]);
  const deletesClaims = claimTemplatesOf(before).length > 0 && before.spec.persistentVolumeClaimRetentionPolicy.whenDeleted === 'Delete';
  const message = `${listed(rejected)} is immutable, so Argo CD, Flux or kapp deletes and recreates the object, as its annotation requests`;
  if (HOLDS_DATA.test(type) || deletesClaims) {
    yield finding('claims-deleted', after, `${message}, which deletes its data`, { solution: `remove the annotation, and ${solution}`, commands });
  } else {
    yield finding('recreated', after, `${message}${podTemplateOf(after) ? ', with all its pods' : ''}; kubectl and Helm fail`,
      { field: rejected[0], solution: `with kubectl or Helm, ${solution}`, commands });
  }
}

function solutionFor(change: Change, field: string): FindingDetails {
  const { type, before, after, status } = change;
  if (type === 'StatefulSet') {
    return (field === 'spec.volumeClaimTemplates' && expandInstead(change)) || recreateStatefulSet(change, field);
  }
  if (type === 'PersistentVolumeClaim' && !status && /Name$/.test(field) && valueAt(before, field) === undefined) {
    return { solution: 'use the value that the cluster has assigned, which is accepted', commands: [kubectl('get', after, '-o', `jsonpath={.${field}}`)] };
  }
  if (HOLDS_DATA.test(type)) {
    return {
      solution: 'keep the previous value, or create a second object and copy the data: deleting this object can delete the data',
      commands: type === 'PersistentVolumeClaim' ? [retainVolumes(before, [before.metadata.name])] : [],
    };
  }
  if (type !== 'Job' && field === 'spec.selector' && selects(after.spec.selector, before.spec.template?.metadata?.labels)) {
    return { solution: 'delete the object without its pods, then apply: the new selector adopts them', commands: [kubectl('delete', after, '--cascade=orphan')] };
  }
  const cost = COST_OF_DELETION.has(type) ? ` (${COST_OF_DELETION.get(type)})` : '';
  return { solution: `give the object another name, or delete it before the apply${cost}`, commands: [kubectl('delete', after)] };
}

function recreateStatefulSet({ before, after }: Change, field: string): FindingDetails {
  const orphan = kubectl('delete', after, '--cascade=orphan');
  const solution = 'delete the StatefulSet without its pods, then apply';
  if (field === 'spec.selector' && !selects(after.spec.selector, before.spec.template?.metadata?.labels) && before.spec.replicas > 0) {
    const labels = Object.entries(after.spec.selector?.matchLabels ?? after.spec.template?.metadata?.labels ?? {}).map((pair) => pair.join('='));
    return {
      solution: 'delete the StatefulSet without its pods, give them the new labels, then apply',
      commands: [orphan, kubectlIn(after, 'label', '--overwrite', ...membersOf(before).map((member) => `pod/${member}`), ...labels)],
    };
  }
  if (field !== 'spec.volumeClaimTemplates') {
    return { solution: `${solution}${field === 'spec.serviceName' ? '; the DNS name of each member changes when it restarts' : ''}`, commands: [orphan] };
  }
  const expansions = claimPairs(before, after).filter(([old, next]) => growth(sizeOf(old), sizeOf(next)) > 0).flatMap(([old, next]) => {
    const patch = JSON.stringify({ spec: { resources: { requests: { storage: sizeOf(next) } } } });
    return claimNames(before, [old]).map((claim) => kubectlIn(after, 'patch', `pvc/${claim}`, '-p', patch));
  });
  return { solution: expansions.length > 0 ? `expand each claim, ${solution}` : `${solution}; existing claims don't change`, commands: [...expansions, orphan] };
}

function* invalidResults({ type, before, after, applied, status }: Change, { serverSide }: Update): Iterable<Finding> {
  const { spec } = after;
  const invalid = (field: string, problem: string, solution: string, ...commands: string[]) =>
    finding('invalid-update', after, `${field} ${problem}`, { field, solution, commands });
  if (['DaemonSet', 'Deployment', 'ReplicaSet', 'StatefulSet'].includes(type) && !selects(spec.selector, spec.template?.metadata?.labels)) {
    yield invalid('spec.template.metadata.labels', 'no longer match the selector', 'keep the labels of the selector, and add the new labels beside them');
  }
  const strategy = type === 'Deployment' ? 'strategy' : 'updateStrategy';
  if (['Deployment', 'StatefulSet'].includes(type) && spec[strategy].type !== 'RollingUpdate' && spec[strategy].rollingUpdate) {
    yield invalid(`spec.${strategy}.rollingUpdate`, `remains${serverSide ? ' in a server-side apply' : ''}, and isn't allowed with ${spec[strategy].type}`,
      'leave it out of the manifest, and remove it from the object before the apply',
      kubectl('patch', after, '-p', JSON.stringify({ spec: { [strategy]: { type: spec[strategy].type, rollingUpdate: null } } })));
  }
  if (type === 'Service' && spec.type !== 'LoadBalancer' && spec.loadBalancerSourceRanges) {
    yield invalid('spec.loadBalancerSourceRanges', `isn't allowed with the type ${spec.type}`, 'remove it');
  }
  if (type === 'Service' && spec.clusterIP === 'None' && ['LoadBalancer', 'NodePort'].includes(spec.type)) {
    yield invalid('spec.type', `can't be ${spec.type}, because the Service remains headless`, 'add a second Service, or delete this Service before the apply', kubectl('delete', after));
  }
  if (type === 'CustomResourceDefinition' && differs(before, after, 'spec.versions')) {
    const names = (versions: any[]) => versions.map(({ name }) => name);
    const inUse: string[] = status?.storedVersions ?? names(mapsIn(applied.spec?.versions).filter(({ storage }) => storage));
    const patch = JSON.stringify({ status: { storedVersions: names(mapsIn(spec.versions).filter(({ storage }) => storage)) } });
    yield* inUse.filter((version) => !names(mapsIn(spec.versions)).includes(version)).map((version) =>
      invalid('spec.versions', `must keep the stored version ${version}`, 'apply both versions, rewrite all objects, then update the stored versions',
        kubectl('patch', after, '--subresource=status', '--type=merge', '-p', patch)));
  }
}
