import {
  KubeObject, POD_NAME_LABEL, containersOf, differs, displayName, hookOf, idOf, isOfMembers, namespaceOf, podTemplateOf,
  typeOf,
} from '../../objects';
import { claimNames, claimTemplatesOf, membersOf, retainVolumes } from '../claims';
import { servicesNamedBy } from '../clients/calls';
import { Finding, finding, kubectl, listed } from '../finding';
import { imageName } from '../products';
import { Change, Update } from '../update';
import { CNPG_CLUSTER } from './cloudnative-pg';
import { customLoss } from './custom-resources';
import { mounts } from './volumes';

const KEEP = { 'helm.sh/resource-policy': 'keep', 'argocd.argoproj.io/sync-options': 'Prune=false', 'kustomize.toolkit.fluxcd.io/prune': 'disabled' };
/** The types whose controller installs other objects, and may delete them with their owner. */
const INSTALLER = /^(HelmRelease|Kustomization)\..*fluxcd\.io$|^Application(Set)?\.argoproj\.io$|^HelmChart\.helm\.cattle\.io$|^Release\.helm\./;

/** Whether an annotation keeps Helm, Argo CD or Flux from pruning an object. */
export function isKept(object: KubeObject): boolean {
  return protectionsOf(object).length > 0;
}

function protectionsOf({ metadata }: KubeObject): string[] {
  return Object.entries(KEEP).filter(([key, value]) => String(metadata.annotations?.[key]).includes(value))
    .map(([key]) => key);
}

/** Objects that leave the manifests, or get another name. */
export function* removals(update: Update): Iterable<Finding> {
  const candidates = new Set(update.added);
  let calls: { workload: KubeObject; service: KubeObject }[] | undefined;
  const named = () => calls ??= update.after.workloads.filter(({ kind }) => kind !== 'Job').flatMap((workload) =>
    servicesNamedBy(workload, update.after, update.before).map(({ service }) => ({ workload, service })));
  for (const object of update.removed) {
    const loss = lossOf(object, update);
    const isRunning = podTemplateOf(object) && !['Job', 'CronJob'].includes(object.kind);
    const successor = loss || isRunning ? successorOf(object, [...candidates]) : undefined;
    candidates.delete(successor!);
    if (loss) {
      yield dataRemoved(object, loss, successor);
    } else if (INSTALLER.test(typeOf(object))) {
      yield finding('data-removed', object, 'it leaves the manifests, and pruning can make its controller delete all that it has installed, including claims',
        { solution: 'keep it, or check that its objects have no data and no clients' });
    } else if (successor) {
      yield* mounts({ before: object, after: successor });
      yield finding('recreated', object, `it is replaced by ${displayName(successor)}: pruning stops the old pods before the new pods are ready`,
        { solution: 'apply without pruning, and delete the old object when the new pods are ready', commands: [kubectl('delete', object)] });
    } else if (isRunning) {
      yield finding('pods-stopped', object, 'it leaves the manifests, and pruning stops its pods',
        { solution: 'check that it has no clients; without pruning, delete it yourself', commands: [kubectl('delete', object)] });
    } else if (typeOf(object) === 'Service' && !isOfRemovedMember(object, update)) {
      const pods = update.before.behind(object);
      const isRetired = pods.length > 0 && !pods.some((workload) => update.after.get(idOf(workload)) ?? successorOf(workload, update.added));
      const clients = named().filter(({ service }) => service === object).map(({ workload }) => displayName(workload));
      const use = clients.length > 0 ? `, which the settings of ${listed([...new Set(clients)])} still have` : '';
      yield finding('service-removed', object, `it leaves the manifests, and pruning removes its DNS name and addresses${use}`,
        { severity: isRetired && !use ? 'warning' : 'error', solution: 'keep it until no client uses it, then delete it', commands: [kubectl('delete', object)] });
    }
  }
}

/** The Service of one member has no use after a scale-down has removed this member. */
function isOfRemovedMember(service: KubeObject, update: Update): boolean {
  const member = service.spec.selector?.[POD_NAME_LABEL];
  return isOfMembers(service) && update.changes.some(({ type, before, after }) => type === 'StatefulSet'
    && namespaceOf(after) === namespaceOf(service) && membersOf(before).includes(member) && !membersOf(after).includes(member));
}

/** Objects with data that are deleted because they are hooks. Helm never deletes a CustomResourceDefinition that is a hook. */
export function* hooksWithData(update: Update): Iterable<Finding> {
  for (const object of update.replacedByHooks.filter((old) => lossOf(old, update) && !(hookOf(old) && old.kind === 'CustomResourceDefinition'))) {
    yield finding('data-removed', object, `it ${hookOf(object) ? 'is' : 'becomes'} a hook, so Helm or Argo CD deletes it in the update, which ${lossOf(object, update)}`,
      { solution: 'remove the hook annotation, unless the data is temporary' });
  }
}

/** Objects with data that lose an annotation that keeps them from being pruned. Each tool has its own. */
export function* pruningProtection({ before, after }: Change, update: Update): Iterable<Finding> {
  const lost = protectionsOf(before).filter((key) => !protectionsOf(after).includes(key));
  if (lost.length > 0 && lossOf(after, update)) {
    yield finding('retention-weakened', after, `it is no longer excluded from pruning by ${listed(lost)}`,
      { field: 'metadata.annotations', solution: 'keep the annotation, unless the data has a backup or can be rebuilt' });
  }
}

/** What the deletion of an object does to data. */
function lossOf(object: KubeObject, { after }: Update): string | undefined {
  const { spec, metadata } = object;
  switch (typeOf(object)) {
    case 'StatefulSet': {
      const claims = `the claims ${listed(claimNames(object))}`.trim();
      return claimTemplatesOf(object).length === 0 ? undefined
        : spec.persistentVolumeClaimRetentionPolicy.whenDeleted === 'Delete' ? `deletes ${claims}` : `stops its pods, and leaves the data in ${claims} unused`;
    }
    case 'PersistentVolumeClaim': {
      const isAdopted = after.ofType('StatefulSet').some((owner) => namespaceOf(owner) === namespaceOf(object) && claimNames(owner).includes(metadata.name));
      return isAdopted && isKept(object) ? undefined : 'deletes the claim, and its data unless the reclaim policy is Retain';
    }
    case 'PersistentVolume':
      return spec.persistentVolumeReclaimPolicy === 'Delete' ? 'deletes the volume' : 'makes its data unavailable';
    case 'VolumeSnapshot':
      return 'deletes the snapshot, unless its deletion policy is Retain';
    case 'Namespace':
      return 'deletes all objects in the namespace, including claims and Secrets';
    case 'CustomResourceDefinition':
      return 'deletes all objects of its kind';
    case CNPG_CLUSTER:
      return 'deletes its volumes and Secrets';
    case 'Database.postgresql.cnpg.io':
      return spec.databaseReclaimPolicy === 'delete' ? 'drops the database' : undefined;
    default:
      return customLoss(object);
  }
}

/** The new object that most likely is the same object with another name, namespace or kind. */
function successorOf(object: KubeObject, added: KubeObject[]): KubeObject | undefined {
  const images = (workload: KubeObject) => containersOf(podTemplateOf(workload)?.spec).map(({ image }) => imageName(image)).join();
  const alike = added.filter((other) => podTemplateOf(object)
    ? !other.kind.endsWith('Job') && images(other) === images(object)
    : typeOf(other) === typeOf(object) && object.kind !== 'CustomResourceDefinition');
  const sameKind = alike.filter(({ kind }) => kind === object.kind);
  return alike.find(({ metadata }) => metadata.name === object.metadata.name) ?? sameKind.find((other) => !differs(object, other, 'spec')) ?? sameKind[0];
}

function dataRemoved(object: KubeObject, loss: string, successor: KubeObject | undefined): Finding {
  const { name } = object.metadata;
  const claims = object.kind === 'PersistentVolumeClaim' ? [name] : typeOf(object) === CNPG_CLUSTER ? ['-l', `cnpg.io/cluster=${name}`] : claimNames(object);
  const [protect, command] = claims.length > 0
    ? ['retain its volumes', retainVolumes(object, claims)]
    : ['exclude it from pruning', kubectl('annotate', object, ...Object.entries(KEEP).map((pair) => pair.join('=')), '--field-manager=flux-client-side-apply')];
  const pruning = `pruning${isKept(object) ? ' by a tool that ignores its annotations' : ''} ${loss}`;
  return successor
    ? finding('data-renamed', object, `it seems to be replaced by ${displayName(successor)}, which doesn't get its data; ${pruning}`,
        { solution: `keep its name, namespace and kind, or ${protect} and copy the data`, commands: [command] })
    : finding('data-removed', object, `it leaves the manifests, and ${pruning}`, { solution: `keep it, or take a backup and ${protect}`, commands: [command] });
}
