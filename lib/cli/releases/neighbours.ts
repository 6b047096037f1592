import { Inventory, Owners, covers, currentEntries, foreignRemoval, isPlain, managerOf } from './rules';
import { KubeObject, ObjectSet, displayName, idOf } from '../../analysis/objects';
import { listed } from '../../analysis/updates';
import { unclearData } from '../cluster';
import { InputError } from '../terminal';
import type { ReleaseOptions } from './options';
import type { Plan } from './plan';
import type { ReleaseContext } from './context';

const names = (objects: KubeObject[]): string => listed(objects.map(displayName));

/** Throws if a plan changes an object of another tool or source. */
export function checkOwners({ source, options }: ReleaseContext, inventory: Inventory, plan: Plan): void {
  const foreign = existing(inventory.manifests, inventory).filter(managerOf);
  if (foreign.length > 0) {
    throw new InputError(`${managerOf(foreign[0])} manages ${names(foreign)}: `
      + 'deploy with that tool, or remove its marks (docs/reference/deploy.md)');
  }
  const changed = plan.objects.filter(({ fields }) => fields.some((field) => !field.startsWith('metadata.')));
  const overwritten = byOwner(changed.map(({ object }) => object), inventory).map(([owner, objects]) =>
    `${names(objects)} was deployed with ${owner}, and would change: use another name, or move it with --take-over`);
  const problem = overwritten[0]
    ?? inventory.own.map((record) => foreignRemoval(record, plan.prune, source.repository)).find(Boolean);
  if (problem !== undefined && !options.takeOver) {
    throw new InputError(problem);
  }
}

/** Returns what the user should know about the objects around the source. */
export function warningsOf({ source, options }: ReleaseContext, inventory: Inventory, { untracked }: Plan): string[] {
  const { manifests, own, others, live } = inventory;
  const declared = new ObjectSet(manifests);
  const isAbsent = (object: KubeObject): boolean => !declared.get(idOf(object));
  const absent = own.flatMap(currentEntries).map(({ object }) => object).filter(isAbsent);
  const nearby = others.filter((record) => own.some(({ namespace }) => namespace === record.namespace));
  const running = nearby.filter(({ entries }) => entries.some(({ object }) => live.get(idOf(object))))
    .map((record) => isPlain(record) ? record.name : `${record.namespace}/${record.name}`);
  const lost = nearby.flatMap(currentEntries).filter(({ files }) => files?.every((file) => covers(source, file)))
    .map(({ object }) => object).filter(isAbsent);
  const added = manifests.filter((object) => !live.get(idOf(object)));
  const unclear = added.length > 0 ? unclearData(untracked.unrelated, added) : [];
  const lines: [subject: string, line: (subject: string) => string][] = [
    [listed(running), (charts) => `charts that aren't in the source remain as they are: ${charts}`],
    [names(existing(lost, inventory)), (some) => `warning: the source no longer has ${some}, which isn't pruned`],
    [names(unclear), (some) => `warning: no label links ${some} to the manifests: check that they don't replace it`],
    [listed(foreignNamespaces(manifests, options)), (namespaces) =>
      `warning: --namespace is ${options.namespace}, but objects name ${namespaces}, and are deployed there`],
  ];
  return [
    ...byOwner(manifests, inventory).map(([owner, objects]) =>
      `${names(objects)} is ${options.takeOver ? 'taken from' : 'shared with'} ${owner}`),
    ...byOwner(absent, inventory).map(([owner, objects]) =>
      `${names(objects)} isn't in the source, and remains because it was deployed with ${owner}`),
    ...lines.filter(([subject]) => subject !== '').map(([subject, line]) => line(subject)),
  ];
}

/** Returns the namespaces of objects that differ from `--namespace`. */
function foreignNamespaces(manifests: KubeObject[], { namespace }: ReleaseOptions): string[] {
  const all = new Set<string>(manifests.flatMap(({ metadata }) => metadata.namespace ?? []));
  return namespace === undefined ? [] : [...all].filter((one) => one !== namespace);
}

function byOwner(objects: KubeObject[], inventory: Inventory): [owner: string, objects: KubeObject[]][] {
  const owners = new Owners(inventory);
  return [...Map.groupBy(existing(objects, inventory), (object) => listed(owners.withFormer(object)))]
    .filter(([owner]) => owner);
}

function existing(objects: KubeObject[], { live }: Inventory): KubeObject[] {
  return objects.flatMap((object) => live.get(idOf(object)) ?? []);
}
