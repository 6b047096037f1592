import { KubeObject, containersOf, displayName, podTemplateOf } from '../objects';
import { OPERATOR_CLUSTER, parsed } from '../status';
import {
  Change, ObjectSet, Update, componentOf, dataMounts, differences, idFor, idOf, isOfMembers, listed, namespaceOf, targetsOfPod,
} from '../updates';
import { isDisposable } from './disposable';
import { changesServer, switchesServer } from './servers';
import { isNeverPulled } from './started';

const METADATA = /^metadata\.(labels|annotations\.(?!cdk8s-patterns\/(expansion|hibernated|when-scaled)|cnpg\.io\/))/;
const OF_STATEFUL_APP = /^spec\.(template|minReadySeconds|updateStrategy|revisionHistoryLimit)/;
const OF_OPERATOR = /^spec\.(resources|affinity|topologySpreadConstraints|priorityClassName|postgresql\.parameters)/;
const OF_MEMBERS = [
  /^spec\.template\.(metadata|spec\.(affinity|nodeSelector|tolerations|topologySpreadConstraints|priorityClassName|imagePullSecrets))/,
  /[cC]ontainers\[[^\]]+\]\.(resources|image|\w+Probe|env\[[^\]]+\]\.value$)/,
  /\.volumes\[[^\]]+\]\.(emptyDir\.sizeLimit|.*configMap\.name)$/,
];
/** The files of members and controllers, and the fields in them, that follow from `resources` and `parameters`. */
const SETTINGS = [
  /^(patroni\.yml|parameters\.json|my\.cnf|rabbitmq\.conf)/,
  /^(want|config)\.json\.(revision|memory|addsKeys|config\.cdk8s_patterns\.managed\.parameters)\b/,
  // PostgreSQL doesn't start with the previous values of these two once a slot or a transaction needs the new ones
  /^(want|config)\.json\.(startupParameters|parameters|config\.postgresql\.parameters)\b(?!\.(wal_level|max_prepared_transactions))/,
];

/** Returns the changes of an update that aren't on the list of those that an apply of the previous manifests takes back. */
export function unsafeChanges(update: Update, live: ObjectSet, beforeApply: ObjectSet): string[] {
  const added = update.added.filter((object) => !isDisposable(object) && !/Secret$/.test(object.kind));
  return [
    ...added.map((object) => `${displayName(object)} is new, and may hold data`),
    ...switchesServer(update.removed, update.added, update, live) ? ['a renamed object names another server, which may have new data'] : [],
    // `rollbackOf` judges the Jobs
    ...update.added.filter((object) => object.kind !== 'Job' && !added.includes(object)).flatMap((object) =>
      mayHaveRun(newOnVolumes(object, update.before.workloads), object, live, beforeApply)
        .map((image) => `${displayName(object)} may have converted its data with ${image}`)),
    ...update.changes.flatMap((change) => {
      const unknown = [...change.fields.filter((field) => !isSafe(field, change)), ...unsafeSettings(change, update)];
      return [
        ...unknown.length > 0 ? [`changes in ${listed(unknown)}, which isn't known to be reversible`] : [],
        ...convertingImages(change, live, beforeApply).map((image) => `may have converted its data with ${image}`),
        ...leavesVolume(change) ? ['was stopped, and another workload may have converted its data'] : [],
        ...changesServer(change, update, live) ? ['connects to another server, which may have new data'] : [],
      ].map((problem) => `${displayName(change.after)} ${problem}`);
    }),
  ];
}

function isSafe(field: string, { type, after }: Change): boolean {
  if (METADATA.test(field)) {
    return true;
  }
  if (type === 'StatefulSet') {
    return (isOfMembers(after) ? OF_MEMBERS : [OF_STATEFUL_APP]).some((pattern) => pattern.test(field));
  }
  return type === OPERATOR_CLUSTER ? OF_OPERATOR.test(field) : isDisposable(after) && !(componentOf(after) === 'import' && /\.command/.test(field));
}

function unsafeSettings({ before, after }: Change, update: Update): string[] {
  if (!podTemplateOf(after) || !(isOfMembers(after) || componentOf(after) === 'controller')) {
    return [];
  }
  return differences(filesOf(before, update.before), filesOf(after, update.after)).filter((path) => !SETTINGS.some((pattern) => pattern.test(path)));
}

function filesOf(workload: KubeObject, objects: ObjectSet): object {
  const names = new Set(targetsOfPod(podTemplateOf(workload).spec).filter(({ type }) => type === 'ConfigMap').map(({ name }) => name));
  const files: { [file: string]: any } = {};
  for (const name of names) {
    for (const [file, text] of Object.entries<string>(objects.get(idFor('ConfigMap', namespaceOf(workload), name))?.data ?? {})) {
      // several ConfigMaps can have a file of the same name
      files[file in files || name.endsWith('-backup-config') ? `${name}/${file}` : file] = file.endsWith('.json') ? parsed(text) ?? text : text;
    }
  }
  return files;
}

/** Whether a pod of the previous version runs until one of the new version is ready. */
function overlaps({ kind, spec: { replicas, strategy } }: KubeObject): boolean {
  const { maxSurge, maxUnavailable } = strategy?.rollingUpdate ?? {};
  const stopsAll = parseInt(maxUnavailable) >= (String(maxUnavailable).endsWith('%') ? 100 : replicas);
  return kind === 'Deployment' && strategy.type !== 'Recreate' && parseInt(maxSurge) !== 0 && !stopsAll;
}

/** Whether a Deployment has no pod of an earlier version left. */
function isReplaced(deployment?: KubeObject): boolean {
  return deployment?.status?.updatedReplicas >= deployment?.status?.replicas;
}

/** Includes the mounts of init containers, in which migrations often run. */
function mountsOf(workload: KubeObject): ReturnType<typeof dataMounts> {
  const copy: KubeObject = JSON.parse(JSON.stringify(workload));
  const pod = podTemplateOf(copy)?.spec ?? {};
  Object.assign(pod, { containers: containersOf(pod), initContainers: [] });
  return dataMounts(copy);
}

function leavesVolume({ type, before, after }: Change): boolean {
  return type === 'Deployment' && after.spec.replicas === 0 && before.spec.replicas !== 0 && mountsOf(before).length > 0;
}

/** A version that has a volume for itself may convert it. */
function convertingImages({ before, after }: Change, live: ObjectSet, beforeApply: ObjectSet): string[] {
  if (mountsOf(after).length === 0) {
    return [];
  }
  // old pods that still run show that the data is readable, but only on the volumes that they have
  const isShared = overlaps(after) && !isReplaced(live.get(idOf(after)))
    && mountsOf(after).every(({ source }) => mountsOf(before).some((old) => old.source === source));
  const added = imagesOf(after).filter((image) => !imagesOf(before).includes(image));
  return isShared ? [] : mayHaveRun([...added, ...newOnVolumes(after, [before])], after, live, beforeApply);
}

const imagesOf = (object: KubeObject): string[] => containersOf(podTemplateOf(object)?.spec).map(({ image }) => image);

/** Returns the images that a workload runs on a volume on which none of the previous workloads ran them. */
function newOnVolumes(workload: KubeObject, previous: KubeObject[]): string[] {
  const known = previous.filter((one) => namespaceOf(one) === namespaceOf(workload)).flatMap(mountsOf);
  return mountsOf(workload).flatMap(({ source, container: { image } }) =>
    known.some((old) => old.source === source && old.container.image === image) ? [] : [image]);
}

/** Returns those of the images that a workload may have started since the apply. */
function mayHaveRun(images: string[], workload: KubeObject, live: ObjectSet, beforeApply: ObjectSet): string[] {
  // a history limit or a time to live may have deleted the Job of a run
  const [earlierRun, lastRun] = [beforeApply, live].map((side) => side.get(idOf(workload))?.status?.lastScheduleTime);
  const isIdle = workload.kind === 'CronJob' && lastRun === earlierRun && !live.ofType('Job')
    .filter((job) => job.metadata.ownerReferences?.[0]?.name === workload.metadata.name)
    .some((job) => imagesOf(job).join() === imagesOf(workload).join());
  return isIdle ? [] : [...new Set(images)].filter((image) => !isNeverPulled(image, workload, live));
}
