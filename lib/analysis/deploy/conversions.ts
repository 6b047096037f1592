// An image that has run on a volume may have converted its data, which the previous image then mustn't open.
import { KubeObject, containersOf, displayName, podTemplateOf } from '../objects';
import { Change, ObjectSet, Update, dataMounts, idOf, namespaceOf } from '../updates';
import { isDisposable } from './disposable';
import { isNeverPulled } from './started';

/** Returns the workloads whose data an update may have converted, as reasons against its rollback. */
export function conversions({ added, changes, before: previous }: Update, live: ObjectSet, old: ObjectSet): string[] {
  const ofWorkload = (workload: KubeObject, predecessors: KubeObject[]): string[] =>
    newImages(workload, predecessors.filter((one) => isPrecedent(one, workload)))
      .filter((image) => !isIdle(workload, live, old) && !isNeverPulled(image, workload, live))
      .map((image) => `${displayName(workload)} may have converted its data with ${image}`);
  return [
    // other rules judge new Jobs, and new objects with data
    ...added.filter((one) => one.kind !== 'Job' && isDisposable(one))
      .flatMap((one) => ofWorkload(one, previous.workloads.filter((other) => namespaceOf(other) === namespaceOf(one)))),
    ...changes.flatMap(({ before, after }) => ofWorkload(after, [before])),
    ...changes.filter(leavesVolume)
      .map(({ after }) => `${displayName(after)} was stopped, and another workload may have converted its data`),
  ];
}

const isStopped = ({ spec }: KubeObject): boolean => spec?.replicas === 0 || spec?.suspend === true;

/** The image of a stopped workload or of a CronJob may never have run, so each counts only for its like. */
function isPrecedent(earlier: KubeObject, workload: KubeObject): boolean {
  return (!isStopped(earlier) || isStopped(workload)) && (earlier.kind !== 'CronJob' || workload.kind === 'CronJob');
}

const imagesOf = (object: KubeObject): string[] => containersOf(podTemplateOf(object)?.spec).map(({ image }) => image);

/** Includes the mounts of init containers, in which migrations often run, and block devices. */
function mountsOf(workload: KubeObject, onlyWritable = false): ReturnType<typeof dataMounts> {
  const copy: KubeObject = JSON.parse(JSON.stringify(workload));
  const pod = podTemplateOf(copy)?.spec ?? {};
  const isWritable = ({ name, readOnly }: any): boolean =>
    !readOnly && !pod.volumes?.find((volume: any) => volume.name === name)?.persistentVolumeClaim?.readOnly;
  const containers = containersOf(pod).map((container) => {
    const devices = (container.volumeDevices ?? [])
      .map(({ name, devicePath }: any) => ({ name, mountPath: devicePath }));
    const mounts = [...container.volumeMounts ?? [], ...devices];
    return { ...container, volumeMounts: onlyWritable ? mounts.filter(isWritable) : mounts };
  });
  Object.assign(pod, { containers, initContainers: [] });
  return dataMounts(copy);
}

/** Returns the images of a workload with a volume that its predecessors lacked, or didn't run on that volume. */
function newImages(workload: KubeObject, predecessors: KubeObject[]): string[] {
  if (mountsOf(workload).length === 0) {
    return [];
  }
  const knownImages = predecessors.flatMap(imagesOf);
  // an image that has only read a volume is new to it as a writer
  const moved = [false, true].flatMap((onlyWritable) => {
    const knownMounts = predecessors.flatMap((one) => mountsOf(one, onlyWritable));
    return mountsOf(workload, onlyWritable).flatMap(({ source, container: { image } }) =>
      knownMounts.some((known) => known.source === source && known.container.image === image) ? [] : [image]);
  });
  return [...new Set([...imagesOf(workload).filter((image) => !knownImages.includes(image)), ...moved])];
}

/** Whether a workload is a CronJob without a run since the apply. The Job of a run may already be deleted. */
function isIdle(workload: KubeObject, live: ObjectSet, old: ObjectSet): boolean {
  const [earlierRun, lastRun] = [old, live].map((side) => side.get(idOf(workload))?.status?.lastScheduleTime);
  return workload.kind === 'CronJob' && lastRun === earlierRun && !live.ofType('Job')
    .filter((job) => job.metadata.ownerReferences?.[0]?.name === workload.metadata.name)
    .some((job) => imagesOf(job).join() === imagesOf(workload).join());
}

function leavesVolume({ type, before, after }: Change): boolean {
  return type === 'Deployment' && isStopped(after) && !isStopped(before) && mountsOf(before).length > 0;
}
