import {
  KubeObject, componentOf, containersOf, isGate, isOfMembers, namespaceOf, targetsOfPod,
} from '../../../../analysis/objects';
import { conditionOf } from '../cluster-view';
import { Diagnosis, Solution, failedIf, waiting } from '../diagnosis';
import { OPERATOR_CLUSTER, hasFailed, isRunningJob, progressOf } from '../progress';
import { literal } from '../solutions';
import { PodContext, statusesOf } from './pod-state';

/** The time in which the same apply may still create an object that a pod needs. */
export const APPLY_SECONDS = 15;
/** The types whose objects tell that a Secret will be created. */
const SECRET_SOURCES = ['ConfigMap', 'Certificate.cert-manager.io', 'ExternalSecret.external-secrets.io', 'SealedSecret.bitnami.com'];

interface Missing {
  readonly type: string;
  readonly name: string;
  readonly key?: string;
}

/** Returns the keys by which the pods of a `spec` wait for migrations. Each is the name of a Job. */
export function gatesOf(spec: any): { readonly name: string; readonly key: string }[] {
  return containersOf(spec).flatMap(({ env }) => env ?? []).filter(isGate)
    .map(({ valueFrom }) => valueFrom!.configMapKeyRef);
}

/** Diagnoses a pod that lacks a Secret, a ConfigMap, one of their keys, or a volume. */
export function referenceProblem(context: PodContext): Diagnosis | undefined {
  const { view, pod } = context;
  const blocked = statusesOf(pod).find(({ state }) => state?.waiting?.reason === 'CreateContainerConfigError');
  const isMounted = conditionOf(pod, 'PodReadyToStartContainers')?.status === 'True' || pod.status.phase !== 'Pending';
  if (blocked) {
    return problemOf(context, blocked.state.waiting.message ?? '', view.secondsSince(view.snapshot.since) >= APPLY_SECONDS);
  }
  const events = isMounted ? [] : view.eventsOf(pod, 'FailedMount', 'FailedAttachVolume', 'FailedCreatePodSandBox');
  // the kubelet's status is late while it pulls an image
  if (events.length === 0 || view.eventsOf(pod, 'Pulling', 'Pulled').length > 0) {
    return undefined;
  }
  const problems = events.flatMap((event) => problemOf(context, event.message, view.isCurrent(event)) ?? []);
  return problems.find(({ solutions }) => solutions) ?? problems[0] ?? waiting('pod-setup', events[0].message);
}

function problemOf(context: PodContext, reported: string, isCurrent: boolean): Diagnosis | undefined {
  const { view, pod } = context;
  const missing = missingIn(reported, pod);
  if (missing === undefined) {
    return undefined;
  }
  const { type, name, key } = missing;
  const gate = gatesOf(pod.spec).find((one) => type === 'ConfigMap' && one.name === name);
  if (gate) {
    const job = view.find('Job', gate.key, pod);
    const outcome = job === undefined ? ', which doesn\'t exist' : hasFailed(job) ? ', which has failed' : '';
    return waiting('migration-pending', `the pods wait for the Job ${gate.key}${outcome}`);
  }
  const what = `the ${type} ${name}`;
  if (isComing(context, missing)) {
    return waiting('reference-pending', `the pods wait for ${what}`);
  }
  const isUnknown = view.snapshot.unread.some((unread) => SECRET_SOURCES.includes(unread)) && view.snapshot.declared === undefined;
  return {
    state: failedIf(isCurrent && !isUnknown && !mayBeCreated(context, name) && view.secondsSince(pod.metadata.creationTimestamp) >= APPLY_SECONDS),
    cause: 'reference-missing',
    message: key === undefined ? `${what} doesn't exist` : `${what} has no key ${key}`,
    evidence: [reported],
    solutions: [solutionFor(pod, missing)],
  };
}

function missingIn(reported: string, pod: KubeObject): Missing | undefined {
  const object = /(secret|configmap) "([^"]+)" not found/.exec(reported);
  if (object) {
    return { type: object[1] === 'secret' ? 'Secret' : 'ConfigMap', name: object[2] };
  }
  const variable = /couldn't find key (\S+) in (Secret|ConfigMap) [^/]+\/(\S+)/.exec(reported);
  if (variable) {
    return { key: variable[1], type: variable[2], name: variable[3] };
  }
  const [, volume, key] = /volume "([^"]+)".*non-existent (?:secret|config) key: ([\w.-]+)/.exec(reported) ?? [];
  const containers = [{ volumeMounts: [{ name: volume }] }];
  const target = targetsOfPod({ containers, volumes: pod.spec.volumes }).find(({ part }) => part === `key ${key}`);
  return target && { type: target.type, name: target.name, key };
}

function isComing({ view, pod }: PodContext, { type, name, key }: Missing): boolean {
  const provider = view.providerOf(type, name, pod);
  return provider !== undefined && (key === undefined || provider.parts?.includes(`key ${key}`) !== false);
}

/** Whether a running Job with access to the API, or a database that is being set up, could create an object. */
function mayBeCreated({ view, pod, workload }: PodContext, name: string): boolean {
  const jobs = view.list('Job', pod).filter((job) => job !== workload && isRunningJob(job) && componentOf(job) !== 'credentials');
  const clusters = [...view.list('StatefulSet', pod).filter(isOfMembers), ...view.list(OPERATOR_CLUSTER, pod)];
  return jobs.some(({ spec }) => spec.template.spec.automountServiceAccountToken !== false)
    || clusters.some((cluster) => name.startsWith(`${cluster.metadata.name}-`) && progressOf(view, cluster).pending !== undefined);
}

function solutionFor(pod: KubeObject, { type, name, key }: Missing): Solution {
  if (type === 'ConfigMap') {
    return { advice: 'create it, or correct the name and the key in Variable.configMap(), Volume.configMap() or envFrom' };
  }
  const parts = targetsOfPod(pod.spec).filter((target) => target.type === type && target.name === name).flatMap(({ part }) => part ?? []);
  const keys = [...new Set(parts)].map((part) => part.replace('key ', ''));
  const create = `kubectl -n ${namespaceOf(pod)} create secret generic ${name}${keys.map((one) => ` --from-file=${one}=FILE`).join('') || ' --from-env-file=FILE'}`;
  return {
    prop: 'AppSecret.existing',
    code: `AppSecret.existing(${literal(key ? name : '<name>')}, [${keys.map((one) => literal(one === key ? '<key>' : one)).join(', ')}])`,
    advice: key === undefined ? `run "${create}", or correct the name` : 'add the key to the Secret, or name one that it has',
  };
}
