import {
  KubeObject, ObjectSet, componentOf, idOf, isController, mapsIn, namespaceOf, podSpecOf, podTemplateOf, targetsOfPod,
} from '../../objects';
import { Finding, finding, listed } from '../finding';
import type { Update } from '../update';
import { hasRestoreSource } from './backups';
import { controllerConfigOf } from './irreversible';

/** A database that a `ReplicatedDatabase` declares. */
interface Declared {
  readonly members: KubeObject;
  readonly name: string;
  /** The Secrets of its owner and its users. */
  readonly secrets: string[];
  readonly isImported: boolean;
}

const isSame = (one: Declared, other: Declared): boolean =>
  one.name === other.name && idOf(one.members) === idOf(other.members);
const without = (all: Declared[], others: Declared[]): Declared[] =>
  all.filter((one) => !others.some((other) => isSame(one, other)));

/** Apps that leave a database for one that the same update creates, and which is therefore empty. */
export function* emptyDatabases({ before, after, changes }: Update): Iterable<Finding> {
  const [old, next] = [before, after].map(declaredIn);
  const isRestored = ({ members }: Declared): boolean => !before.get(idOf(members)) && hasRestoreSource(members, after);
  const clients = changes.filter((change) => podTemplateOf(change.after) && !isController(change.after));
  for (const empty of without(next, old).filter((one) => !one.isImported && !isRestored(one))) {
    const moves = clients.filter((change) => usedBy(change.after, [empty]).length > 0)
      .map((change) => ({ change, left: without(usedBy(change.before, old), usedBy(change.after, next)) }))
      // a server that leaves the manifests has a finding of its own
      .filter(({ left }) => left.some(({ members }) => after.get(idOf(members))));
    // the apps of other manifests follow a rename too
    const renamed = without(old, next).filter(({ members }) => idOf(members) === idOf(empty.members));
    const [previous] = moves[0]?.left ?? renamed;
    if (previous !== undefined) {
      const apps = moves.length > 0 ? listed(moves.map(({ change }) => change.after.metadata.name)) : 'its apps';
      const place = `the database ${previous.name} of ${previous.members.metadata.name}`;
      yield finding('data-renamed', empty.members,
        `${apps} would get the new, empty database ${empty.name}, and the data remains in ${place}`,
        { solution: `keep the name ${previous.name}, or declare both, copy the data, and then move the apps` });
    }
  }
}

function declaredIn(objects: ObjectSet): Declared[] {
  return objects.ofType('StatefulSet').filter((one) => componentOf(one) === 'database').flatMap((members) => {
    const { databases, imported } = controllerConfigOf(members, objects) ?? {};
    return mapsIn(databases).map((database) => ({
      members,
      name: database.name,
      secrets: [database, ...mapsIn(database.users)].map(({ secretName }) => secretName),
      isImported: Array.isArray(imported) && imported.includes(database.name),
    }));
  });
}

function usedBy(workload: KubeObject, databases: Declared[]): Declared[] {
  const targets = targetsOfPod(podSpecOf(workload)).filter(({ type }) => type === 'Secret');
  return databases.filter(({ members, secrets }) =>
    namespaceOf(members) === namespaceOf(workload) && targets.some(({ name }) => secrets.includes(name)));
}
