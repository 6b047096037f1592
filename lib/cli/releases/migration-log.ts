import { hasCommandStarted, isMigration } from './rules';
import { KubeObject, ObjectSet, namespaceOf } from '../../analysis/objects';
import { constructName, hasEnded, linesOf, mainContainerOf, statusesOf } from '../progress/diagnosis';
import type { ClusterReader } from '../cluster';
import type { Narrator } from '../progress';
import { InputError, forTerminal } from '../terminal';

const STAMPED = /^(\d{4}-\d\d-\d\dT[\d:]{8})(\.\d+)?(Z|[+-][\d:]{5}) (.*)$/s;

/** The end of what was shown of a log: its last second, and the number of lines in that second. */
interface Position {
  readonly second?: string;
  readonly lines: number;
}

/**
 * Shows the logs of migrations as they are written. It reads their new lines with each check of the cluster: a stream
 * would end with its connection, and lose or repeat lines.
 */
export class MigrationLog {
  private readonly positions = new Map<string | undefined, Position>();
  /** The pods whose log is complete, by UID. */
  private readonly finished: Set<string | undefined>;

  /** `before`: the cluster before the deploy, whose ended pods are no part of it. */
  public constructor(
    private readonly cluster: Pick<ClusterReader, 'log'>, private readonly narrator: Narrator, before: ObjectSet,
  ) {
    this.finished = new Set(before.ofType('Pod').filter(hasEnded).map(({ metadata }) => metadata.uid));
  }

  /** Prints the new lines of those pods that are of a migration. */
  public async show(pods: KubeObject[]): Promise<void> {
    for (const pod of pods.filter((one) => isMigration(one) && hasCommandStarted(one))) {
      if (!this.finished.has(pod.metadata.uid)) {
        // the next check tries again, and a diagnosis has the command for a log that can't be read
        await this.showNew(pod).catch((error) => error instanceof InputError || Promise.reject(error));
      }
    }
  }

  private async showNew(pod: KubeObject): Promise<void> {
    const [{ name, uid }, container] = [pod.metadata, mainContainerOf(pod)!.name];
    const isOver = statusesOf(pod).some((status) => status.name === container && status.state?.terminated);
    const last = this.positions.get(uid) ?? { lines: 0 };
    const output = await this.cluster.log(namespaceOf(pod), name,
      { container, timestamps: true, sinceTime: last.second });
    // the last line of a running command may be incomplete
    const stamped = output.split('\n').slice(0, isOver ? undefined : -1).flatMap((line) => {
      const [, time, , zone, text] = STAMPED.exec(line) ?? [];
      return time === undefined ? [] : { second: time + zone, text };
    });
    const known = new Set(stamped.filter(({ second }) => second === last.second).slice(0, last.lines));
    const fresh = stamped.filter((line) => !known.has(line));
    if (fresh.length > 0) {
      const { second } = stamped[stamped.length - 1];
      this.positions.set(uid, { second, lines: stamped.filter((line) => line.second === second).length });
      this.print(constructName(pod), fresh.flatMap(({ text }) => linesOf(text)));
    }
    if (isOver) {
      this.finished.add(uid);
    }
  }

  private print(name: string, lines: string[]): void {
    this.narrator.remember(lines);
    lines.forEach((line) => this.narrator.print(forTerminal(`${name} | ${line}`)));
  }
}
