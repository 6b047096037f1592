import { KubeObject, isOfMembers, namespaceOf, parseQuantity } from '../../../analysis/objects';
import { ClusterView, secondsSeen } from './cluster-view';
import { Diagnosis, Solution, failedIf } from './diagnosis';
import { isRoomComing } from './pods/scheduling';
import { literal, propSolution, setProp, sizeCode } from './solutions';

/** The same apply may still create a ServiceAccount, or raise a quota. Controllers retry at intervals that double. */
const REJECTED_SECONDS = 5;
const PASSING = /failed calling webhook|timeout|timed out|status unknown for quota|being deleted|already exists|please apply your changes/i;
const RESOURCE_PROPS = new Map([['cpu', 'cpu'], ['memory', 'memory'], ['ephemeral-storage', 'ephemeralStorage']]);

/** Diagnoses pods that the API server rejects. `creator`: the workload, or its newest ReplicaSet. */
export function rejectionProblem(view: ClusterView, workload: KubeObject, creator: KubeObject): Diagnosis | undefined {
  const events = view.eventsOf(creator, 'FailedCreate');
  if (events.length === 0) {
    return undefined;
  }
  const [event] = events;
  const reported = event.message.replace(/^.*?is forbidden: /, '');
  const [oldest] = events.slice(-1);
  const hasLasted = Math.max(secondsSeen(event), secondsSeen({ ...event, firstTimestamp: oldest.firstTimestamp })) >= REJECTED_SECONDS;
  const isReplacing = workload.kind === 'Deployment' && creator.status.replicas > (creator.status.availableReplicas ?? 0);
  const mayPass = PASSING.test(reported) || (/exceeded quota/.test(reported) && (isReplacing || isRoomComing(view, workload)));
  return {
    state: failedIf(hasLasted && !mayPass && view.isCurrent(event)),
    cause: 'pod-rejected',
    message: 'the API server rejects a pod',
    object: `${creator.kind} ${creator.metadata.name}`,
    evidence: [reported],
    solutions: solutionsFor(workload, reported),
  };
}

function solutionsFor(workload: KubeObject, reported: string): Solution[] {
  const place = { workload };
  if (/exceeded quota/.test(reported)) {
    return forQuota(workload, reported);
  }
  const [, bound, resource, amount] = /(maximum|minimum) (\S+) usage per \w+ is ([\d.]+[A-Za-z]*)/.exec(reported) ?? [];
  if (bound !== undefined) {
    return setResource(workload, resource, bound === 'maximum', parseQuantity(amount)!, `keep to the ${bound} of the namespace's LimitRange`);
  }
  if (/violates PodSecurity "restricted/.test(reported)) {
    const label = `kubectl label --overwrite namespace ${namespaceOf(workload)} pod-security.kubernetes.io/enforce=baseline`;
    return [{ prop: 'security.asBuilt', advice: `leave security.asBuilt out, or allow it with "${label}"` }];
  }
  if (/serviceaccount ".*" not found/.test(reported)) {
    return [setProp(place, 'account', 'Account.existing(\'<name>\')', 'create the ServiceAccount, or correct its name')];
  }
  if (/no PriorityClass/.test(reported)) {
    return [setProp(place, 'scheduling.priorityClass', '\'<name>\'', 'name a class of "kubectl get priorityclass"')];
  }
  return [];
}

function forQuota(workload: KubeObject, reported: string): Solution[] {
  const [, quota, key = ''] = /exceeded quota: ([^,]+), requested: ([^=]+)=/.exec(reported) ?? [];
  const [requested, used, limited] = ['requested', 'used', 'limited'].map((part) =>
    parseQuantity(new RegExp(`${part}: [^=]+=([\\d.]+[A-Za-z]*)`).exec(reported)?.[1]) ?? 0);
  const { replicas: wanted = 1 } = workload.spec;
  const { replicas: existing = 0, updatedReplicas = 0 } = workload.status ?? {};
  const raise = { advice: `raise ${key} of the ResourceQuota ${quota}` };
  if (workload.kind === 'Deployment' && existing >= wanted && updatedReplicas < wanted && requested * wanted <= limited) {
    return [raise, setProp({ workload }, 'rollout', 'Rollout.rolling({ maxSurge: 0 })', 'stop an old pod before a new one starts')];
  }
  if (key.endsWith('requests.storage') && isOfMembers(workload) && limited > used) {
    return [raise, propSolution('storage.size', sizeCode((limited - used) / wanted), 'create the database with smaller volumes')];
  }
  const share = (limited - used + updatedReplicas * requested) / wanted;
  return [raise, ...setResource(workload, key.replace(/^\w+\./, ''), key.startsWith('limits.'), share, 'fit the pods into the quota')];
}

function setResource(workload: KubeObject, resource: string, isLimit: boolean, amount: number, advice: string): Solution[] {
  const prop = resource === 'cpu' && isLimit ? 'cpuLimit' : RESOURCE_PROPS.get(resource);
  const value = resource === 'cpu' ? literal(`${Math.floor(amount * 1000)}m`) : sizeCode(amount);
  return prop === undefined || amount <= 0 ? [] : [setProp({ workload }, `resources.${prop}`, value, advice)];
}
