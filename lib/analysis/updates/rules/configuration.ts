import {
  CALLED_BY_API_SERVER, Provider, Reference, componentOf, displayName, hasController, idOf, keysOf, providersIn,
  referencesIn, templateChanges, typeOf,
} from '../../objects';
import { Finding, finding, kubectl, listed } from '../finding';
import { Change, Update } from '../update';
import { changesOnlyRestore } from './backups';
import { isKept } from './removals';

const LONG_RUNNING = ['DaemonSet', 'Deployment', 'StatefulSet'];
const CONFIG = /^(ConfigMap|Secret)\//;
/** The annotations of Reloader, which restarts pods when their configuration changes. */
const RELOADER = /reloader\.stakater\.com\/(auto|reload|search)$/;

/** The targets and references at one time, by the identity of the target. */
interface Links {
  readonly providers: Map<string, Provider>;
  readonly references: Map<string, Reference[]>;
}

/** References that break, keys that are removed, and values that running pods don't get. */
export function* configuration(update: Update): Iterable<Finding> {
  const [before, after] = [update.before, update.after].map((objects) => ({ providers: providersIn(objects), references: referencesIn(objects) }));
  // a key that leaves `stringData` remains only until the Secret is recreated, so it counts as removed
  for (const { after: object, applied, manifest } of update.changes.filter(({ type }) => type === 'Secret')) {
    after.providers.set(idOf(object), { object, parts: keysOf(object).filter((key) =>
      keysOf(manifest).includes(key) || !keysOf(applied).includes(key)) });
  }
  yield* brokenReferences(before, after);
  yield* unservedCalls(update, after);
  yield* removedKeys(before, after);
  yield* changedValues(update, after);
}

function resolves({ id, part }: Reference, { providers }: Links): boolean {
  return providers.has(id) && (part === undefined || (providers.get(id)!.parts?.includes(part) ?? true));
}

function* brokenReferences(before: Links, after: Links): Iterable<Finding> {
  for (const reference of [...after.references.values()].flat().filter((candidate) => !candidate.optional && !resolves(candidate, after))) {
    const { id, part, type, name, from, read, isDeferred, consequence = read && 'no new pod starts without it' } = reference;
    const [old, next] = [before.providers.get(id), after.providers.get(id)];
    // a target without keys is filled in the cluster
    const isNew = next?.parts?.length && !before.references.get(id)?.some((known) => known.part === part);
    if (resolves(reference, before) || isNew) {
      const problem = next ? `the ${part} of the ${type} ${name}, which the manifests don't have` : `the ${type} ${name}, which leaves the manifests`;
      yield finding('reference-broken', from, `it refers to ${problem}${consequence ? `: ${consequence}` : ''}`, {
        severity: isDeferred || (!next && isKept(old!.object)) ? 'warning' : 'error',
        solution: 'keep both until the reference has changed, and remove the target in a second apply',
      });
    }
  }
}

/** Webhooks and APIs whose Service remains, while its pods are scaled to zero. */
function* unservedCalls(update: Update, { references }: Links): Iterable<Finding> {
  const calls = [...references.values()].flat().filter(({ from }) => CALLED_BY_API_SERVER.includes(from.kind));
  for (const { id, name, from, consequence, isDeferred } of calls) {
    const [old, next] = [update.before, update.after].map((objects) => objects.get(id) ? objects.behind(objects.get(id)!) : []);
    if (next.length > 0 && next.every(({ spec }) => spec.replicas === 0) && old.some(({ spec }) => spec.replicas !== 0)) {
      yield finding('reference-broken', from, `it refers to the Service ${name}, whose pods are scaled to 0: ${consequence}`,
        { severity: isDeferred ? 'warning' : 'error', solution: 'keep a pod, or remove the reference first' });
    }
  }
}

function* removedKeys(before: Links, after: Links): Iterable<Finding> {
  for (const [id, { object, parts = [] }] of [...before.providers].filter(([key]) => CONFIG.test(key))) {
    const [next, isSecret] = [after.providers.get(id), id.startsWith('Secret/')];
    const [oldUsers, users] = [before, after].map(({ references }) => references.get(id) ?? []);
    const running = oldUsers.filter(({ from, optional }) => !optional && LONG_RUNNING.includes(typeOf(from)) && after.providers.has(idOf(from)));
    const solution = 'remove it in a second apply, when no pod or other client uses it';
    const affected = (references: Reference[]) => references.length === 0 ? 'clients outside of the manifests may still use it'
      : `the pods of ${listed([...new Set(references.map(({ from }) => displayName(from)))])} use it`;
    if (!next && users.length === 0 && (isSecret || (running.length > 0 && !isKept(object)))) {
      const subject = id === idOf(object) ? 'it' : `the Secret ${id.split('/').pop()}`;
      yield finding('key-removed', object, `${subject} leaves the manifests, and ${affected(running)}`, { severity: 'warning', solution });
    }
    for (const key of parts.filter((old) => next?.parts?.includes(old) === false && !users.some(({ part, optional }) => part === old && !optional))) {
      const readers = running.filter(({ part, read }) => part === key || (part === undefined && (isSecret || read === 'at-start')));
      if (isSecret || readers.length > 0) {
        const isInUse = isSecret && (oldUsers.length === 0 || users.some(({ part }) => part === undefined));
        yield finding('key-removed', object, `the ${key} is removed, and ${affected(readers)}`, { severity: isInUse ? 'error' : 'warning', solution });
      }
    }
  }
}

function* changedValues(update: Update, { references }: Links): Iterable<Finding> {
  const starting = new Set([...update.added, ...update.changes.filter((change) => templateChanges(change).length > 0).map(({ after }) => after)]);
  const isRead = (change: Change) => CONFIG.test(idOf(change.after)) && !change.before.immutable && !changesOnlyRestore(change);
  for (const { before, after } of update.changes.filter(isRead)) {
    const [old, next] = [before, after].map(({ data, binaryData }) => ({ ...data, ...binaryData }));
    const changed = Object.keys(next).filter((key) => old[key] !== next[key]).map((key) => `key ${key}`);
    const readers = (references.get(idOf(after)) ?? []).filter(({ from, part, read }) =>
      read && LONG_RUNNING.includes(typeOf(from)) && !starting.has(from) && changed.some((key) => key === (part ?? key)));
    const source = `the ${after.kind} ${after.metadata.name}`;
    for (const { from, read } of readers) {
      if (Object.entries(from.metadata.annotations ?? {}).some(([key, value]) => RELOADER.test(key) && String(value).split(/, */).some((name) => ['true', after.metadata.name].includes(name)))) {
        yield finding('restart', from, `Reloader replaces the pods, because ${source} changes`);
      } else if (read === 'at-start') {
        yield finding('stale-config', from, `${source} changes, but running pods keep their variables and subPath mounts`,
          { solution: 'restart the pods after the apply', commands: [kubectl('rollout restart', from, '--field-manager=flux-client-side-apply')] });
      } else {
        const mayRestart = ['database', 'key-value-store'].includes(componentOf(from)!) && hasController(from, update.after);
        yield finding('config-reloaded', from, `the files of ${source} change in running pods${mayRestart ? '; members restart if a setting requires it' : ''}`);
      }
    }
  }
}
