import { ConstructStatus, Diagnosis, Status, conditionOf, isReady, stateOf, timeOf } from '../../progress/diagnosis';
import type { ObjectSet } from '../../../analysis/objects';
import { constructOf } from './order';

/** An app that has started, or that responds with an error. A closed port or a 503 during the start may be a migration. */
const FAILING = /^Readiness probe failed|^Startup probe failed.*statuscode: (?!503)/;
/** How many times as long as the previous version a new one may take to become ready. */
const SLOWER = 2;

/** Fails an update by its probes before its progress deadline. Unlike `status`, it knows how long the previous version took to start. */
export class ProbeWatch {
  private readonly limits = new Map<string, number>();
  private failingSince = new Map<string | undefined, number>();

  constructor(before: ObjectSet, seconds: number) {
    const serving = before.ofType('Pod').filter((pod) => isReady(pod) && pod.metadata.ownerReferences?.[0].kind === 'ReplicaSet');
    for (const [construct, pods] of Map.groupBy(serving, constructOf)) {
      const starts = pods.map((pod) =>
        timeOf(conditionOf(pod, 'Ready').lastTransitionTime) - timeOf(pod.status.containerStatuses?.[0].state.running?.startedAt));
      this.limits.set(construct, Math.max(seconds * 1000, SLOWER * Math.min(...starts)));
    }
  }

  /** Returns the status with these failures. Call it for each reading. */
  public judge(status: Status, now: number): Status {
    const failing = status.constructs.flatMap(({ diagnoses }) => diagnoses)
      .filter(({ state, evidence = [] }) => state === 'waiting' && FAILING.test(evidence[0]));
    this.failingSince = new Map(failing.map(({ object }) => [object, this.failingSince.get(object) ?? now]));
    const constructs = status.constructs.map((construct): ConstructStatus => {
      const limit = this.limits.get(`${construct.namespace}/${construct.name}`) ?? Infinity;
      const advice = `if this version needs more than ${Math.round(limit / 1000)} s to become ready, raise --probe-timeout`;
      const diagnoses = construct.diagnoses.map((one): Diagnosis => failing.includes(one) && now - this.failingSince.get(one.object)! >= limit
        ? { ...one, state: 'failed', solutions: [...one.solutions ?? [], { advice }] } : one);
      return { ...construct, diagnoses, state: stateOf(diagnoses) };
    });
    return { ...status, constructs, state: stateOf(constructs) };
  }
}
