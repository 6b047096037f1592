import { blocksOf } from '../../markdown';
import { asClient } from '../helpers/clients';
import { get, kubectl, waitFor } from '../helpers/cluster';
import { PodOptions, startPod, stopPod } from '../helpers/load';

const CELERY_IMAGE = 'ghcr.io/cdk8s-patterns/e2e-celery:1.0.0';
/** The longest time between two jobs while nothing fails. */
const UNDISTURBED_MS = 2000;

interface Line {
  readonly at: number;
  readonly event: 'accepted' | 'done' | 'failed';
  readonly value: number | string;
}

/** The effects of a fault on a job queue. */
export interface JobsResult {
  /** The longest times without an accepted job, and without a completed one. */
  readonly producerSeconds: number;
  readonly workerSeconds: number;
  readonly accepted: number;
  /** Accepted jobs that no worker has completed. */
  readonly missing: number;
  readonly errors: string[];
}

const settings = (language: string): string => blocksOf('docs/how-to/valkey.md', 'Client settings', language)[0];

function longestGap(lines: Line[], event: Line['event'], since: number): number {
  const times = [since, ...lines.filter((line) => line.event === event && line.at > since).map(({ at }) => at)];
  return Math.max(...times.slice(1).map((at, i) => at - times[i])) / 1000;
}

/**
 * A producer and a worker, with the code of the docs. Their pods aren't restarted, so a process that exits fails the
 * test.
 */
export class JobClients {
  static bullmq(): JobClients {
    return new JobClients('BullMQ', { 'e2e-bullmq': ['node', '/load/bullmq-jobs.js'] },
      { env: { SETTINGS: settings('js') } });
  }

  static celery(): JobClients {
    const commands = Object.fromEntries(['produce', 'work'].map((task) =>
      [`e2e-celery-${task}`, ['python3', '/load/celery_jobs.py', task]]));
    const env = { SETTINGS: settings('python'), PYTHONPATH: '/app/packages', TMPDIR: '/dev/shm' };
    return new JobClients('Celery', commands, { image: CELERY_IMAGE, env });
  }

  private constructor(readonly name: string, private readonly commands: Record<string, string[]>,
    private readonly options: PodOptions) {}

  async start(): Promise<void> {
    await Promise.all(Object.entries(this.commands)
      .map(([pod, command]) => startPod(pod, command, asClient(this.options))));
  }

  async stop(): Promise<void> {
    await Promise.all(Object.keys(this.commands).map((pod) => stopPod(pod)));
  }

  /** Waits until a job that was added after this call is done. */
  async waitForJobs(seconds: number): Promise<void> {
    const since = Date.now();
    await waitFor(`${this.name} to complete new jobs`, seconds, async () => {
      const lines = await this.lines();
      const added = lines.filter(({ event, at }) => event === 'accepted' && at > since).map(({ value }) => value);
      const last = lines.filter(({ event }) => event === 'done').at(-1);
      return added.includes(last?.value as number) && Date.now() - last!.at < UNDISTURBED_MS;
    });
  }

  /** The result for the jobs that were added between two times, in milliseconds. */
  async result(since: number, until: number): Promise<JobsResult> {
    const all = await this.lines();
    const lines = all.filter(({ at }) => at > since && at < until);
    const values = (from: Line[], wanted: Line['event']) =>
      from.filter(({ event }) => event === wanted).map(({ value }) => value);
    const [accepted, done] = [values(lines, 'accepted'), new Set(values(all, 'done'))];
    return {
      producerSeconds: longestGap(all, 'accepted', since),
      workerSeconds: longestGap(all, 'done', since),
      accepted: accepted.length,
      missing: accepted.filter((number) => !done.has(number)).length,
      errors: [...new Set(values(lines, 'failed').map((message) => String(message).slice(0, 40)))],
    };
  }

  private async lines(): Promise<Line[]> {
    const logs = await Promise.all(Object.keys(this.commands).map(async (pod) => {
      const [{ status }, log] = await Promise.all([get(`pod/${pod}`), kubectl(['logs', pod])]);
      if (status.phase !== 'Running') throw new Error(`${pod} has exited: ${log.slice(-1000)}`);
      return log;
    }));
    return logs.join('\n').split('\n').filter((line) => line.startsWith('{"at"')).map((line) => JSON.parse(line));
  }
}
