import {
  WHEN_SCALED, containersOf, differs, hasController, idFor, podSpecOf, podTemplateOf, rejectedFields, valueAt,
} from '../../objects';
import { claimNames, claimPairs, claimTemplatesOf, dataMounts, folderOf, growth, retainVolumes, sizeOf } from '../claims';
import { Finding, finding, kubectl, kubectlIn } from '../finding';
import { productOf } from '../products';
import type { Change, Update } from '../update';
import { expansion } from './expansion';

const SIZE = 'spec.resources.requests.storage';
const RETENTION = [
  'spec.persistentVolumeClaimRetentionPolicy.whenDeleted', 'spec.persistentVolumeClaimRetentionPolicy.whenScaled', 'spec.persistentVolumeReclaimPolicy',
];
/** The variables with which common images of data stores choose their data directory. */
const DATA_DIRECTORY = /^(PGDATA|(ETCD|MARIADB|MONGODB|MYSQL|PATRONI_POSTGRESQL|POSTGRESQL|ZOO)_DATA_DIR|KAFKA_(CFG_)?LOG_DIRS|RABBITMQ_MNESIA_(BASE|DIR))$/;

/** Changes of claims, claim templates and their mounts. */
export function* volumes(change: Change, update: Update): Iterable<Finding> {
  const { type, before, after } = change;
  yield* replacements(change, update);
  yield* expansion(change, update);
  yield* mounts(change);
  yield* dataDirectories(change);
  yield* type === 'PersistentVolumeClaim' ? resize(change, update) : [];
  yield* RETENTION.filter((field) => differs(before, after, field) && valueAt(after, field) === 'Delete').map((field) =>
    finding('retention-weakened', after, `${field} becomes Delete`, { field, solution: 'keep Retain, unless the data has a backup or can be rebuilt' }));
  const previous = before.metadata.annotations?.[WHEN_SCALED] ?? before.spec?.persistentVolumeClaimRetentionPolicy?.whenScaled;
  if (previous !== 'Delete' && after.metadata.annotations?.[WHEN_SCALED] === 'Delete') {
    yield finding('retention-weakened', after, 'the controller will delete the claims of members that are removed from now on',
      { solution: 'to keep them, set storage.whenScaled to RETAIN' });
  }
}

/** A request may shrink after an expansion that has failed. */
const isAboveCapacity = ({ after, status }: Change) => growth(status?.capacity?.storage, sizeOf(after)) > 0;

function* replacements(change: Change, update: Update): Iterable<Finding> {
  const { type, before, after } = change;
  for (const [old, next] of claimPairs(before, after)) {
    const [name, claims] = type === 'StatefulSet' ? [`the claim template ${old.metadata.name}`, claimNames(before, [old])] : ['the claim', [old.metadata.name]];
    const copy = hasController(after, update.after) && before.spec.replicas > 1
      ? 'replace one member after the other (docs/how-to/storage.md)' : 'copy the data to new claims';
    const details = { solution: `keep the previous value, or retain the volumes and ${copy}`, commands: claims.length > 0 ? [retainVolumes(before, claims)] : [] };
    if (growth(sizeOf(old), sizeOf(next)) < 0 && !isAboveCapacity(change)) {
      yield finding('volume-shrunk', after, `${name} shrinks from ${sizeOf(old)} to ${sizeOf(next)}, which only a new, empty volume can do`, details);
    }
    if (differs(old, next, 'spec.storageClassName') && rejectedFields(change).length > 0) {
      const [from, to] = [old, next].map(({ spec }) => spec.storageClassName === undefined ? 'the default class' : `'${spec.storageClassName}'`);
      yield finding('storage-class-changed', after, `${name} changes from ${from} to ${to}, and a volume of another class starts empty`, details);
    }
  }
}

function* resize(change: Change, update: Update): Iterable<Finding> {
  const { before, after, status } = change;
  const [bytes, storageClass] = [growth(sizeOf(before), sizeOf(after)), update.after.get(idFor('StorageClass', '', after.spec.storageClassName))];
  const invalid = (problem: string, solution: string, ...commands: string[]) =>
    finding('invalid-update', after, `${SIZE} ${problem}`, { field: SIZE, solution, commands });
  if (bytes < 0 && !isAboveCapacity(change)) {
    yield invalid('can\'t be less than the capacity of the volume', `keep ${sizeOf(before)}`);
  } else if (bytes > 0 && status?.phase === 'Pending') {
    yield invalid('can\'t change while the claim isn\'t bound', 'wait until it is bound', kubectl('wait', after, '--for=jsonpath={.status.phase}=Bound'));
  } else if (bytes > 0 && after.spec.storageClassName === '') {
    yield invalid('can\'t grow without a StorageClass', 'copy the data to a larger claim');
  } else if (bytes > 0 && storageClass && !storageClass.allowVolumeExpansion) {
    yield invalid(`can't grow, because the StorageClass ${storageClass.metadata.name} doesn't allow it`, 'allow expansion, if the driver supports it',
      kubectl('patch', storageClass, '-p', '{"allowVolumeExpansion":true}'));
  } else if (bytes > 0) {
    const condition = storageClass ? '' : ', if its StorageClass has allowVolumeExpansion';
    yield finding('volume-expanded', after, `the volume grows from ${sizeOf(before)} to ${sizeOf(after)}${condition}; it can't shrink again`, { field: SIZE });
  }
}

/** Data that the new pods of a workload, or the pods of its successor, don't find at its previous path. */
export function* mounts({ before, after }: Pick<Change, 'before' | 'after'>): Iterable<Finding> {
  const [old, next] = [before, after].map(dataMounts);
  const details = { solution: 'keep the previous claim and mount, or copy the data before the apply', commands: [kubectlIn(after, 'get', 'pvc')] };
  const isOf = (source: string, whole: string) => source.endsWith(whole);
  const dropped = claimTemplatesOf(before).filter((template) => !claimPairs(before, after).some(([kept]) => kept === template))
    .map(({ metadata }) => `claim template ${metadata.name}`);
  yield* dropped.map((source) => finding('volume-replaced', after, `the ${source} is removed or renamed, so new pods start without its data`, details));
  for (const { source, path, container } of old.filter((mount) => !dropped.some((template) => isOf(mount.source, template)))) {
    const successor = next.find((mount) => mount.path === path && mount.container.name === container.name);
    // a sidecar that keeps the volume is of no use to the server
    const containers = containersOf(podTemplateOf(after)?.spec);
    const isServer = container === (old.find((mount) => productOf(mount.container.image))?.container ?? podSpecOf(before).containers?.[0])
      && containers.some(({ name }) => name === container.name);
    const remaining = next.filter((mount) => isOf(source, mount.source) && (!isServer || mount.container.name === container.name));
    if (successor ? successor.source !== source : remaining.length === 0) {
      yield finding('volume-replaced', after, `${path} is ${successor ? `the ${successor.source} instead of` : 'no longer'} the ${source}, so new pods start without its data`, details);
    } else if (!successor && !remaining.some((mount) => old.some((known) => known.path === mount.path))) {
      yield finding('volume-replaced', after, `the ${source} moves from ${path} to ${remaining[0].path}`,
        { solution: 'check that the program uses the new path: files at the previous path are lost with the pod' });
    }
  }
}

function* dataDirectories({ before, after }: Change): Iterable<Finding> {
  const [old, next] = [before, after].map(dataMounts);
  for (const mount of old) {
    const successor = next.find(({ source, container }) => source === mount.source && container.name === mount.container.name);
    const sides = successor ? [mount, successor] : [];
    for (const { name } of sides.flatMap(({ container }) => container.env ?? []).filter((variable) => DATA_DIRECTORY.test(variable.name))) {
      const values = sides.map(({ container }) => container.env?.find((variable: any) => variable.name === name)?.value);
      const [from, to] = sides.map(({ path }, i) => folderWithin(path, values[i] ?? path));
      if (values[0] !== values[1] && from !== undefined && from !== to && (values[0] !== undefined || to !== undefined)) {
        // the default of the image, and the result of $(VARIABLE), are unknown
        const isCertain = values.every((value) => value !== undefined && !String(value).includes('$('));
        yield finding('volume-replaced', after, `${name} changes, so the server ${isCertain ? 'starts' : 'may start'} without its data in the ${mount.source}`,
          { solution: 'keep the data directory, or move the files while the server is stopped' });
      }
    }
  }
}

function folderWithin(mountPath: string, path: unknown): string | undefined {
  return `${folderOf(path)}/`.startsWith(`${mountPath}/`) ? folderOf(path).slice(mountPath.length) : undefined;
}
