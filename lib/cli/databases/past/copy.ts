import { createInterface } from 'readline';
import { Readable } from 'stream';
import { KubeObject, ObjectSet, idFor, podSpecOf } from '../../../analysis/objects';
import { COPY_OF, COPY_TIME, TASK_LABEL, mainContainerOf, statusesOf } from '../../progress/diagnosis';
import { RequestError, Session, Task, kubectlFor } from '../../cluster';
import { Waiting } from '../../system';
import { InputError, Terminal } from '../../terminal';
import { labelOf } from '../instance';
import { TYPED, copyObjects, restoresFromStore } from './copy-job';
import { parseTime } from './time';

/** A line of copy_job.py for the user, with its level and its text. */
const MARKED = /^\S+ (INFO|ERROR) copy: (.*)/;
const READY = 'ready';

/** A temporary server with the data of an earlier time. */
export class Copy {
  private readonly time: string;

  constructor(
    private readonly session: Session, private readonly typed: string, private readonly warn: Terminal['warn'],
  ) {
    this.time = parseTime(typed, Date.now());
  }

  /** Returns the name of its pod, once that serves. A copy that exists for the same time or the same words is used. */
  public async open(members: KubeObject, objects: ObjectSet): Promise<string> {
    // a copy of the present must have the latest writes
    const isPresent = Date.now() - Date.parse(this.time) < 60_000;
    const found = objects.ofType('Pod').find(({ metadata: { labels, annotations, deletionTimestamp }, status }) =>
      labels?.[COPY_OF] === members.metadata.name && !deletionTimestamp && ['Pending', 'Running'].includes(status.phase)
      && (annotations![COPY_TIME] === this.time || (annotations![TYPED] === this.typed && !isPresent)));
    const pod = found ?? await this.create(members, objects);
    const { metadata } = pod;
    const remove = kubectlFor(this.session, 'delete', 'job', metadata.labels![TASK_LABEL]);
    const summary = await this.awaitServer(pod, found === undefined);
    this.warn(`this is a read-only copy of ${members.metadata.name} at ${metadata.annotations![COPY_TIME]}${summary}`);
    if (metadata.annotations![COPY_TIME] !== this.time) {
      this.warn(`it is the copy of your first '${this.typed}'. For a new one, use --at ${this.time}`);
    }
    if (found === undefined) {
      this.warn(`it is deleted after 30 minutes without use, or by: ${remove}`);
    }
    return metadata.name;
  }

  private async create(members: KubeObject, objects: ObjectSet): Promise<KubeObject> {
    const { session, time, typed, warn } = this;
    const [{ name }, engine] = [members.metadata, labelOf(members, 'name')];
    if (!['postgresql', 'mysql'].includes(engine)) {
      throw new InputError(`--at needs PostgreSQL or MySQL, and ${name} is ${engine}: use restoreFrom instead`);
    }
    const drill = (await session.cluster.list(['CronJob.batch'], session.namespace))
      .find((one) => one.metadata.name === `${name}-drill` && restoresFromStore(one));
    if (drill === undefined) {
      throw new InputError(`--at restores in the pod of the drill, and ${name} has none for a store: `
        + 'set the prop backup with a store, and leave its drill on');
    }
    const { job, programs } = copyObjects(drill, { name, engine, time, typed, timeZone: timeZoneOf(members, objects) });
    const task = new Task(session, job, [programs], warn);
    warn(`restoring ${name} as of ${time} into ${task.name}. If you stop this command, the next one continues`);
    await task.start(new AbortController().signal).catch(async (error) => {
      await task.remove();
      throw error;
    });
    return (await task.read())!;
  }

  /** Shows the progress in the log, and returns what the server says of its data. */
  private async awaitServer(pod: KubeObject, isNew: boolean): Promise<string> {
    const { namespace, cluster } = this.session;
    const began = Date.now();
    for (let hasEnded = false; ; await new Waiting(0).sleep(1)) {
      const end = new AbortController();
      const others: string[] = [];
      let problem: string | undefined;
      for await (const line of createInterface({ input: Readable.from(this.logOf(pod, end.signal)) })) {
        const [, level, text] = MARKED.exec(line) ?? [];
        if (level === 'INFO' && text.startsWith(READY)) {
          end.abort();
          return text.slice(READY.length);
        }
        if (level === 'INFO' && (isNew || Date.parse(line.split(' ')[0]) > began)) {
          this.warn(text);
        }
        problem = level === 'ERROR' ? text : problem;
        others.push(line);
      }
      const [live] = await cluster.find([pod], namespace);
      if (problem !== undefined || hasEnded) {
        throw new InputError(problem ?? `the copy has ended: ${causeOf(live) ?? others.slice(-5).join(' ')}`);
      }
      // the log of a pod that has just ended is read once more
      hasEnded = !['Pending', 'Running'].includes(live?.status.phase);
      isNew = false;
    }
  }

  /** The log ends with its container or its connection. A pod that hasn't started has none. */
  private async* logOf(pod: KubeObject, signal: AbortSignal): AsyncIterable<Buffer> {
    const { cluster, namespace } = this.session;
    try {
      const options = { container: mainContainerOf(pod)!.name, follow: true };
      yield* cluster.logStream(namespace, pod.metadata.name, options, signal);
    } catch (error) {
      if (!(error instanceof RequestError)) {
        throw error;
      }
    }
  }
}

function causeOf(pod: KubeObject | undefined): string | undefined {
  const isKilled = pod && statusesOf(pod).some(({ state }) => state.terminated?.reason === 'OOMKilled');
  return isKilled ? 'it needs more memory than the drill has' : pod ? pod.status.message : 'its pod was deleted';
}

function timeZoneOf(members: KubeObject, objects: ObjectSet): string {
  const { namespace } = members.metadata;
  const sources = podSpecOf(members).volumes!.flatMap((one) => one.projected?.sources ?? one);
  const files = sources.map(({ configMap }) => objects.get(idFor('ConfigMap', namespace!, configMap?.name)));
  const settings = files.map((file) => file?.data?.['my.cnf'] ?? '').join('\n');
  return /^default[-_]time[-_]zone *= *["']?([^"'\n]+)/m.exec(settings)?.[1] ?? 'SYSTEM';
}
