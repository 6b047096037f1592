import {
  HIBERNATED, KubeObject, componentOf, idOf, isBackupPod, isOfMembers, namespaceOf, typeOf,
} from '../../../analysis/objects';
import { unappliedField } from './applied';
import { unscaled } from './autoscaled';
import { ClusterView, LogRequest, Snapshot, parsed } from './cluster-view';
import { Diagnosis, State, stateOf, waiting } from './diagnosis';
import { gatedBy, newestOf } from './jobs';
import { RULES, WORKLOADS } from './kinds';
import { isReady } from './pods/pod-state';
import { constructName, progressOf } from './progress';
import { NO_WORKLOAD, rewritten, stopped, terminatingClaims, withOtherPath } from './remarks';
import { unpruned } from './unpruned';
import { runningVersion } from './versions';

const ORDER: State[] = ['failed', 'waiting', 'done'];
const HOOKS = ['helm.sh/hook', 'argocd.argoproj.io/hook'];
/** Each log is a call of kubectl. */
const MAX_OPTIONAL_LOGS = 8;

/** The state of a construct, or of an object from elsewhere. */
export interface ConstructStatus {
  readonly namespace: string;
  readonly name: string;
  /** The component of a construct, such as `web` or `database`, or the kind of another object. */
  readonly kind: string;
  readonly state: State;
  /** The tag of an app's image. During a rollout, it is `OLD → NEW`. */
  readonly version?: string;
  readonly pods?: { readonly ready: number; readonly wanted: number };
  readonly primary?: string;
  /** The times of the last successes, in ISO 8601. */
  readonly lastBackup?: string;
  readonly lastDrill?: string;
  /** The worst first. */
  readonly diagnoses: Diagnosis[];
}

/** The state of an apply. */
export interface Status {
  readonly state: State;
  readonly constructs: ConstructStatus[];
  /** The objects that have no rule, or weren't read, such as `Ingress web`. */
  readonly notChecked: string[];
  /** What a second call needs in its snapshot for the complete diagnosis. */
  readonly missing: { readonly logs: LogRequest[]; readonly namespaces: string[] };
}

/** Decides for each construct whether it is done, is waiting or has failed, and why. */
export function statusOf(snapshot: Snapshot): Status {
  const view = new ClusterView(snapshot);
  const all = snapshot.declared ?? currentObjects(view);
  const objects = snapshot.names?.flatMap((name) => objectsCalled(view, all, name)) ?? all;
  const checked = objects.filter((object) => isCheckable(view, object));
  const byConstruct = Map.groupBy(checked, (object) =>
    [namespaceOf(object), constructName(object), componentOf(object) ? '' : object.kind].join('/'));
  const constructs = [...byConstruct.keys()].sort().flatMap((key) => statusOfConstruct(view, byConstruct.get(key)!) ?? []);
  for (const name of snapshot.names?.filter((one) => objectsCalled(view, all, one).length === 0) ?? []) {
    constructs.push({ namespace: snapshot.namespaces[0], name, kind: '', state: 'waiting', diagnoses: [waiting('not-applied', 'there is no such construct')] });
  }
  return {
    state: stateOf(constructs),
    constructs,
    notChecked: objects.filter((object) => !RULES.has(typeOf(object)) || !isCheckable(view, object))
      .filter((object) => !isBackupPod(object))
      .map(({ kind, metadata }) => `${kind} ${metadata.name ?? metadata.generateName}`)
      .concat(snapshot.names ? [] : unpruned(view).map(({ kind, metadata }) => `${kind} ${metadata.name} (not in the source)`)),
    missing: { logs: logsToRead(view, stateOf(constructs)), namespaces: [...view.missingNamespaces] },
  };
}

/** A wait reads the logs of ready containers only for its result. */
function logsToRead({ missingLogs, snapshot }: ClusterView, state: State): LogRequest[] {
  const all = [...missingLogs.values()];
  const optional = state === 'waiting' && snapshot.since !== undefined ? [] : all.filter(({ isOptional }) => isOptional);
  return [...all.filter(({ isOptional }) => !isOptional), ...optional.slice(0, MAX_OPTIONAL_LOGS)];
}

/** Returns the objects of the namespace that no other object owns. Of the Jobs of a construct, only one is current. */
function currentObjects(view: ClusterView): KubeObject[] {
  const objects = view.live.all.filter(({ kind, metadata }) => metadata.namespace === view.snapshot.namespaces[0] && !metadata.deletionTimestamp
    && !['Event', 'Pod', 'ReplicaSet'].includes(kind) && !(kind === 'Job' && metadata.ownerReferences));
  const jobs = Map.groupBy(objects.filter(({ kind }) => kind === 'Job'), (job) => `${constructName(job)}/${componentOf(job)}`);
  const current = [...jobs.values()].map((versions) => versions.find((job) => gatedBy(view, job).length > 0) ?? newestOf(versions)!);
  return [...objects.filter(({ kind }) => kind !== 'Job'), ...current];
}

/** Returns the objects of a construct, or else a single Job or workload. */
function objectsCalled(view: ClusterView, objects: KubeObject[], name: string): KubeObject[] {
  const ofConstruct = objects.filter((object) => constructName(object) === name);
  const single = [...view.live.ofType('Job'), ...objects.filter((object) => WORKLOADS.includes(typeOf(object)))];
  return ofConstruct.length > 0 ? ofConstruct : single.filter(({ metadata }) => metadata.name === name).slice(0, 1);
}

/** Hooks, and Jobs with a time to live, leave no trace of their result. */
function isCheckable(view: ClusterView, object: KubeObject): boolean {
  const { metadata: { name, annotations = {} }, spec } = object;
  const mayBeGone = name === undefined || spec?.ttlSecondsAfterFinished !== undefined || HOOKS.some((hook) => hook in annotations);
  return view.live.get(idOf(object)) !== undefined || (!mayBeGone && !view.snapshot.unread.includes(typeOf(object)));
}

function statusOfConstruct(view: ClusterView, objects: KubeObject[]): ConstructStatus | undefined {
  const [main] = WORKLOADS.flatMap((type) => objects.filter((object) => typeOf(object) === type));
  const found = [...new Set([main ?? [], objects].flat())].flatMap((object) => diagnose(view, object)).map(withOtherPath);
  if (main === undefined && found.length === 0) {
    return undefined;
  }
  if (main === undefined && componentOf(objects[0]) === 'web') {
    found.unshift(NO_WORKLOAD);
  }
  const distinct = [...Map.groupBy(found, ({ state, cause, message }) => state + (cause === 'not-applied' ? cause : message)).values()]
    .map((alike) => alike.find(({ solutions }) => solutions?.length) ?? alike[0]);
  const named = main ?? objects[0];
  const live = main && view.live.get(idOf(main));
  return {
    namespace: namespaceOf(named),
    name: constructName(named),
    kind: componentOf(named) ?? named.kind,
    state: stateOf(found),
    version: live && runningVersion(view, live),
    ...live && !live.kind.endsWith('Job') && podsOf(view, live),
    ...backupsOf(view, named),
    // the first one is the summary, and the controller knows of a restore only that a member has no data
    diagnoses: distinct.sort((a, b) => ORDER.indexOf(a.state) - ORDER.indexOf(b.state) || Number(b.cause === 'restoring') - Number(a.cause === 'restoring')),
  };
}

function diagnose(view: ClusterView, object: KubeObject): Diagnosis[] {
  const what = `the ${object.kind} ${object.metadata.name}`;
  const live = view.live.get(idOf(object)) ?? view.live.ofType(typeOf(object)).find(({ metadata }) =>
    metadata.namespace === undefined && metadata.name === object.metadata.name);
  if (live === undefined || live.metadata.deletionTimestamp) {
    return [waiting('not-applied', `${what} ${live ? 'is being deleted' : 'isn\'t applied'}`)];
  }
  const field = live === object || view.snapshot.rewritten?.includes(idOf(object)) ? undefined : unappliedField(object, unscaled(view, object, live));
  if (field !== undefined) {
    return [waiting('not-applied', `${what} differs from its manifest in ${field}`), ...terminatingClaims(view, live)];
  }
  const remarks: Diagnosis[] = live.metadata.annotations?.[HIBERNATED] ? [{ state: 'done', cause: 'hibernated', message: 'hibernated' }] : [];
  const found = RULES.get(typeOf(live))?.(view, live) ?? [];
  return [...terminatingClaims(view, live), ...found, ...rewritten(live, found), ...remarks.length > 0 ? remarks : stopped(live)];
}

function podsOf(view: ClusterView, workload: KubeObject): Pick<ConstructStatus, 'pods' | 'primary'> {
  const { ready, wanted } = progressOf(view, workload);
  const members = isOfMembers(workload) ? view.ownedBy(workload, 'Pod').filter(isReady) : [];
  const primary = workload.status?.currentPrimary ?? members.find(({ metadata }) => metadata.labels?.role === 'primary')?.metadata.name;
  return { pods: { ready, wanted }, primary };
}

function backupsOf(view: ClusterView, object: KubeObject): Pick<ConstructStatus, 'lastBackup' | 'lastDrill'> {
  const results = view.find('ConfigMap', `${constructName(object)}-backup-status`, object)?.data ?? {};
  const [lastBackup, lastDrill] = ['backup', 'drill'].map((task) => parsed(results[`${task}.success`])?.at)
    .map((seconds) => Number.isFinite(seconds) ? new Date(seconds * 1000).toISOString() : undefined);
  return { lastBackup, lastDrill };
}
