import {
  KubeObject, ObjectSet, differences, followsRollout, idFor, idOf, isOfMembers, mapsIn, namespaceOf, podSpecOf,
  targetsOfPod,
} from '../../objects';
import { Finding, finding, listed } from '../finding';
import type { Update } from '../update';
import { CNPG_CLUSTER } from './cloudnative-pg';

const solution = 'apply it without an automatic rollback of Helm or Flux, and correct a failure with another update';
const PROMOTION = 'the standby is promoted, and can\'t follow its source again';

/** Changes that an apply of the previous manifests doesn't take back. Major versions and larger volumes have their own rules. */
export function* irreversible({ before, after, added, changes }: Update): Iterable<Finding> {
  for (const members of after.ofType('StatefulSet').filter(isOfMembers)) {
    const next = controllerConfigOf(members, after);
    const old = before.get(idOf(members)) ? controllerConfigOf(members, before) : { ...next, cutOver: false };
    yield* [...old && next ? finalSteps(old, next) : []].map((message) => finding('irreversible', members, message, { solution }));
    if (old?.cutOver && next?.cutOver === false) {
      yield finding('change-ignored', members, 'cutOver is turned off, which doesn\'t undo a finished cut-over: the source remains read-only',
        { solution: 'keep cutOver, unless the import is still waiting for it' });
    }
  }
  yield* changes.filter((change) => change.type === CNPG_CLUSTER && change.before.spec.replica?.enabled && !change.after.spec.replica?.enabled)
    .map((change) => finding('irreversible', change.after, PROMOTION, { solution }));
  const followed = changes.flatMap((change) => Object.values(change.after.metadata.annotations ?? {}));
  yield* added.filter((job) => job.kind === 'Job' && followsRollout(job) && followed.includes(job.metadata.name)).map((job) =>
    finding('irreversible', job, 'the migration runs after the rollout, and may remove what the previous version needs', { severity: 'warning', solution }));
}

function* finalSteps(old: any, next: any): Iterable<string> {
  if (next.cutOver && !old.cutOver) {
    yield 'cutOver makes the source of the import read-only, and later writes reach only this database';
  }
  if (old.standby && !next.standby) {
    yield PROMOTION;
  }
  const removed = mapsIn(next.removed).filter((one) => mapsIn(old.removed).every((other) => differences(one, other).length > 0));
  if (removed.length > 0) {
    yield `the controller deletes ${listed(removed.map(({ kind, name }) => name ? `the ${kind} ${name}` : `a ${kind}`))}`;
  }
  for (const { name, version } of mapsIn(next.extensions)) {
    if (version && mapsIn(old.extensions).some((other) => other.name === name && other.version !== version)) {
      yield `the extension ${name} is updated to ${version}, and few extensions can be downgraded`;
    }
  }
}

/** Returns the configuration of the controller of a StatefulSet, if the objects have it. */
export function controllerConfigOf(members: KubeObject, objects: ObjectSet): any {
  const find = (type: string, name: string): KubeObject | undefined => objects.get(idFor(type, namespaceOf(members), name));
  try {
    const targets = targetsOfPod(podSpecOf(find('Deployment', `${members.metadata.name}-controller`)!));
    return JSON.parse(targets.map(({ type, name }) => find(type, name)?.data?.['want.json']).find(Boolean));
  } catch {
    return undefined;
  }
}
