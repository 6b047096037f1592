import { Inventory, Replaced, hasCommandStarted, lastAttemptOf, replacedMigrations } from './rules';
import { KubeObject, ObjectSet, commandLine, displayName, namespaceOf } from '../../analysis/objects';
import { listed } from '../../analysis/updates';
import type { Narrator } from '../progress';
import { Waiting } from '../system';
import type { MigrationLog } from './migration-log';
import { withRetries } from './retries';
import type { ReleaseContext } from './context';

const POLL_SECONDS = 1;

const isOver = ({ jobs, pods }: Replaced): boolean => jobs.length + pods.length === 0;

/** Ends the other versions of the source's migrations before the apply, which could let one of them start. */
export class Replacement {
  /** The Jobs whose `backoffLimit` was lowered, as they were before, by UID. */
  private readonly limited = new Map<string, KubeObject>();

  public constructor(
    private readonly context: ReleaseContext, private readonly narrator: Narrator,
    private readonly log: MigrationLog | undefined,
    private readonly signal: AbortSignal,
  ) {}

  /** Returns whether nothing of them is active at the deadline. A command that is running is waited for. */
  public async run(before: Inventory, deadline: number): Promise<boolean> {
    let replaced = replacedMigrations(before);
    const followed = new Set<string>();
    for (let announced = ''; !isOver(replaced);) {
      const current = await withRetries(() => this.context.readLive(), this.signal);
      replaced = replacedMigrations(current);
      await withRetries(() => this.context.store.save(), this.signal);
      for (const job of replaced.jobs.filter(({ metadata }) => !metadata.deletionTimestamp)) {
        await withRetries(() => this.stop(job, current.live), this.signal);
      }
      const running = listed(replaced.pods.filter(hasCommandStarted).map(displayName));
      this.narrator.awaited = `the end of ${running || listed([...replaced.jobs, ...replaced.pods].map(displayName))}`;
      if (running !== '' && running !== announced) {
        announced = running;
        this.narrator.warn(`an earlier version of the migration is running in ${running}: the apply waits for its end`);
        replaced.pods.filter(hasCommandStarted).forEach((pod) => this.narrator.warn(
          `if it hangs, cdk8s-patterns inspect finds a lock, and this ends it: ${this.stopCommand(pod)}`));
      }
      replaced.pods.forEach(({ metadata }) => followed.add(metadata.uid!));
      await this.log?.show(current.live.ofType('Pod').filter(({ metadata }) => followed.has(metadata.uid!)));
      if (!isOver(replaced)) {
        if (Date.now() > deadline) {
          this.narrator.warn(`nothing was applied: the deploy has waited for ${this.narrator.awaited}`);
          return false;
        }
        await new Waiting(0, this.signal).sleep(POLL_SECONDS);
      }
    }
    await this.restoreLimits();
    return true;
  }

  private stopCommand(pod: KubeObject): string {
    const { flags } = this.context.kubectl;
    return commandLine('kubectl', ...flags, '-n', namespaceOf(pod), 'delete', 'pod', pod.metadata.name);
  }

  private async stop(job: KubeObject, live: ObjectSet): Promise<void> {
    const limit = lastAttemptOf(job, live);
    if (limit === undefined) {
      await this.context.writer.delete([job], live, this.signal);
      this.narrator.warn(`deleted ${displayName(job)}, which is replaced, and whose command wasn't running`);
    } else if (limit < (job.spec.backoffLimit ?? Infinity)) {
      await this.context.writer.patch(job, { spec: { backoffLimit: limit } });
      if (!this.limited.has(job.metadata.uid!)) {
        this.limited.set(job.metadata.uid!, job);
        this.narrator.warn(`${displayName(job)} is replaced, and gets no further attempt`);
      }
    }
  }

  /** A finished Job starts no pod. With another limit, a server-side apply of its version would have a conflict. */
  private async restoreLimits(): Promise<void> {
    for (const job of this.limited.values()) {
      const { backoffLimit } = job.spec;
      await withRetries(() => this.context.writer.patch(job, { spec: { backoffLimit } }), this.signal);
    }
  }
}
