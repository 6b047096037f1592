import { KubeObject, ObjectSet, idFor, idOf } from '../../../analysis/objects';
import { ConstructStatus, Diagnosis, Snapshot, Status, stateOf, statusesOf, timesSeen } from '../../progress/diagnosis';

/** The kubelet's longest delay between two starts or pulls, and its longest between two mounts, with a margin. */
const RETRY_SECONDS = { backOff: 330, other: 150 };
const WITH_BACK_OFF = /^(crash|evicted|image-not-found|out-of-memory|pull-.*|start-error)$/;
const FAILED_ATTEMPT = /^(Failed to (pull|apply default image)|Container image .* is not present|MountVolume)/;

/** Counts a failure that may be older than an apply only after another attempt. The apply may have mended it. */
export class OldFailures {
  /** The time of the first reading after the apply, and the attempts of the old pods until then, by UID. */
  private first?: { at: number; attempts: Map<string, number> };

  constructor(private readonly before: { readonly live: ObjectSet; readonly status: Status }) {}

  /** Returns the status in which these failures are waits. Call it for each reading. */
  public judge(status: Status, { now, live }: Snapshot): Status {
    const objects = new ObjectSet(live);
    const old = objects.ofType('Pod')
      .filter((pod) => this.before.live.get(idOf(pod))?.metadata.uid === pod.metadata.uid);
    const { at, attempts } = this.first
      ??= { at: now, attempts: new Map(old.map((pod) => [pod.metadata.uid!, attemptsOf(pod, objects, true)])) };
    const isOld = (construct: ConstructStatus, { cause, object = '' }: Diagnosis): boolean => {
      const pod = objects.get(idFor('Pod', construct.namespace, object.replace(/^Pod /, '')));
      const hasBackOff = WITH_BACK_OFF.test(cause)
        || (pod && statusesOf(pod).some(({ restartCount }) => restartCount > 0));
      if (cause === 'job-failed' || now - at > RETRY_SECONDS[hasBackOff ? 'backOff' : 'other'] * 1000) {
        return false;
      }
      return pod ? attemptsOf(pod, objects) <= (attempts.get(pod.metadata.uid!) ?? -1)
        : this.hadFailed(construct, cause);
    };
    const constructs = status.constructs.map((construct): ConstructStatus => {
      const diagnoses = construct.diagnoses.map((one): Diagnosis => one.state === 'failed' && isOld(construct, one)
        ? { ...one, state: 'waiting', message: `${one.message}; the next attempt decides` } : one);
      return { ...construct, diagnoses, state: stateOf(diagnoses) };
    });
    return { ...status, constructs, state: stateOf(constructs) };
  }

  private hadFailed({ namespace, name }: ConstructStatus, cause: string): boolean {
    return this.before.status.constructs.some((one) => one.namespace === namespace && one.name === name
      && one.diagnoses.some((diagnosis) => diagnosis.state === 'failed' && diagnosis.cause === cause));
  }
}

/** Counts the runs that have ended, and the pulls and mounts that have failed. */
function attemptsOf(pod: KubeObject, objects: ObjectSet, countsRunning = false): number {
  const runs = statusesOf(pod).map(({ restartCount = 0, state }) =>
    restartCount + (state?.running && !countsRunning ? 0 : 1));
  const failures = objects.ofType('Event').filter(({ involvedObject, message }) =>
    involvedObject?.uid === pod.metadata.uid && FAILED_ATTEMPT.test(message));
  return runs.reduce((sum, count) => sum + count, timesSeen(failures));
}
