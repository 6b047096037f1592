import {
  KubeObject, ObjectSet, containersOf, idFor, idOf, mapsIn, namespaceOf, parseQuantity, podSpecOf, podTemplateOf,
} from '../../objects';
import { Finding, finding } from '../finding';
import type { Update } from '../update';
import { FORMATS } from '../validity/field-check';

/** The label `controller-revision-hash` has the name, a dash and up to 10 characters, and may have 63. */
const MAX_STATEFULSET_NAME = 52;

type Obstacle = [reason: string, solution: string];

/** Workloads that the API server accepts, while it rejects their pods. Only obstacles that the update adds count. */
export function rejectedPods({ before, after }: Update): Finding[] {
  return after.workloads.flatMap((workload) => {
    const old = before.get(idOf(workload));
    const known = old && podTemplateOf(old) ? obstaclesOf(old, before).map(([reason]) => reason) : [];
    return obstaclesOf(workload, after).filter(([reason]) => !known.includes(reason))
      .map(([reason, solution]) => finding('rollout-blocked', workload, `it gets no new pod, because ${reason}`, { severity: 'error', solution }));
  });
}

function obstaclesOf(workload: KubeObject, objects: ObjectSet): Obstacle[] {
  const pod = podSpecOf(workload);
  const namespace = namespaceOf(workload);
  const specsOf = (type: string): any[] => objects.ofType(type).filter((one) => namespaceOf(one) === namespace).map(({ spec }) => spec);
  const ranges = specsOf('LimitRange').flatMap(({ limits }) => mapsIn(limits)).filter(({ type }) => type === 'Container');
  const level = objects.get(idFor('Namespace', '', namespace))?.metadata.labels?.['pod-security.kubernetes.io/enforce'];
  return [
    ...workload.kind === 'StatefulSet' ? ofNames(workload) : [],
    ...ofPodSecurity(pod, level),
    ...containersOf(pod).flatMap((container) => ranges.flatMap((range) => [...ofLimitRange(container, range)])),
  ];
}

function* ofNames({ metadata: { name = '' }, spec }: KubeObject): Iterable<Obstacle> {
  const [label] = FORMATS.label;
  if (name.length > MAX_STATEFULSET_NAME && label.test(name)) {
    yield [`its name of ${name.length} characters makes a label of its pods too long`, `use a name of at most ${MAX_STATEFULSET_NAME} characters`];
  }
  const inPods = [spec.serviceName, ...mapsIn(spec.volumeClaimTemplates).map(({ metadata }) => metadata?.name)];
  for (const invalid of inPods.filter((one) => one && !label.test(one))) {
    yield [`'${invalid}' is no valid subdomain or volume name of a pod`, 'use at most 63 lower-case letters, digits and dashes'];
  }
}

/** The usual violations. @see https://kubernetes.io/docs/concepts/security/pod-security-standards/ */
function ofPodSecurity(pod: any, level: string | undefined): Obstacle[] {
  const contexts = containersOf(pod).map(({ securityContext }) => ({ ...pod.securityContext, ...securityContext }));
  const baseline = {
    'the namespaces of the node': pod.hostNetwork || pod.hostPID || pod.hostIPC,
    'a hostPath volume': mapsIn(pod.volumes).some(({ hostPath }) => hostPath),
    'a hostPort': containersOf(pod).flatMap(({ ports }) => mapsIn(ports)).some(({ hostPort }) => hostPort),
    'a privileged container': contexts.some(({ privileged }) => privileged),
  };
  const restricted = {
    'a container that may run as root': pod.hostUsers !== false && contexts.some(({ runAsNonRoot }) => !runAsNonRoot),
    'privilege escalation': contexts.some(({ allowPrivilegeEscalation }) => allowPrivilegeEscalation !== false),
    'the default capabilities': contexts.some(({ capabilities }) => ![capabilities?.drop].flat().includes('ALL')),
    'a container without a seccomp profile': contexts.some(({ seccompProfile }) => !seccompProfile),
  };
  const rules = { ...['baseline', 'restricted'].includes(level!) && baseline, ...level === 'restricted' && pod.os?.name !== 'windows' && restricted };
  return Object.entries(rules).filter(([, isBroken]) => isBroken).slice(0, 1).map(([what]) =>
    [`the Pod Security level ${level} of its namespace forbids ${what}`, 'change the pod, or the label pod-security.kubernetes.io/enforce']);
}

function* ofLimitRange({ name, resources }: any, { min, max }: any): Iterable<Obstacle> {
  for (const [resource, value] of [resources?.requests, resources?.limits].flatMap((amounts) => Object.entries(amounts ?? {}))) {
    const amount = parseQuantity(value)!;
    if (amount > parseQuantity(max?.[resource])! || amount < parseQuantity(min?.[resource])!) {
      yield [`the ${resource} ${value} of the container ${name} is outside of the LimitRange`, 'change the resources, or the LimitRange'];
      return;
    }
  }
}
