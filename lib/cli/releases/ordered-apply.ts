import { areUntouched, constructOf, hasMadeWay, heldBack, isComplete, startOrder } from './rules';
import { KubeObject, idOf } from '../../analysis/objects';
import { Snapshot, State, constructName } from '../progress/diagnosis';
import { listed } from '../../analysis/updates';
import type { Approved } from './preparation';

/** What an ordered apply needs of the rollout. */
export interface Steps {
  /** Returns whether all objects were accepted. */
  apply(objects: KubeObject[]): Promise<boolean>;
  /** Waits until the objects are done, or until `isEnough` holds. It reports any other result. */
  wait(objects: KubeObject[], isEnough?: (snapshot: Snapshot) => boolean): Promise<State>;
  warn(line: string): void;
}

const namesOf = (objects: KubeObject[]): string => listed([...new Set(objects.map(constructName))]);

/** Applies a new app after its servers, and the new version of an app after its migrations. */
export class OrderedApply {
  /** The objects whose turn hasn't come. */
  public unapplied: KubeObject[] = [];
  /** The Jobs that have succeeded, by their identity. */
  private readonly succeeded: Set<string>;

  public constructor(private readonly approved: Approved, private readonly steps: Steps) {
    this.succeeded = new Set(approved.before.live.ofType('Job').filter(isComplete).map(idOf));
  }

  /** Returns `done` when all objects are applied. */
  public async run(): Promise<State> {
    const { plan, before: { manifests, live, status } } = this.approved;
    const { servers, clients } = startOrder(manifests, live);
    const early = areUntouched(servers, plan.objects, status) ? [] : clients;
    this.unapplied = manifests;
    let state = await this.applyAllBut(early);
    if (state === 'done' && early.length > 0) {
      this.steps.warn(`${namesOf(early)} will start after ${namesOf(servers)}`);
      state = await this.steps.wait(servers);
      state = state === 'done' ? await this.applyAllBut([]) : state;
    }
    while (state === 'done' && this.unapplied.length > 0) {
      state = await this.awaitMigration();
      state = state === 'done' ? await this.applyAllBut([]) : state;
    }
    if (state === 'waiting') {
      this.steps.warn(`the new version of ${namesOf(this.unapplied)} isn't applied yet, which the next deploy does`);
    }
    return state;
  }

  /** Waits for the first of the Jobs that hold objects back. A failure of any applied object ends the wait too. */
  private awaitMigration(): Promise<State> {
    const { objects, jobs } = this.heldBack();
    const held = new Set(objects.map(constructOf));
    this.steps.warn(`${namesOf(objects)} will start after ${namesOf(jobs)}`);
    const applied = this.approved.before.manifests.filter((object) => !held.has(constructOf(object)));
    const gone = new Set<string>();
    return this.steps.wait(applied, (snapshot) => {
      for (const id of jobs.map(idOf)) {
        const job = snapshot.live.find((one) => one.kind === 'Job' && idOf(one) === id);
        // its time to live may have deleted it. A failure shows in its events, which the next reading has at the latest
        if (isComplete(job) || (job && hasMadeWay(job, snapshot)) || gone.has(id)) {
          this.succeeded.add(id);
        } else if (job === undefined) {
          gone.add(id);
        }
      }
      return jobs.some((job) => this.succeeded.has(idOf(job)));
    });
  }

  /** Applies what remains, except these objects and those that a migration holds back. */
  private async applyAllBut(objects: KubeObject[]): Promise<State> {
    const later = new Set([...objects, ...this.heldBack().objects]);
    const now = this.unapplied.filter((object) => !later.has(object));
    this.unapplied = this.unapplied.filter((object) => later.has(object));
    return now.length === 0 || await this.steps.apply(now) ? 'done' : 'failed';
  }

  private heldBack(): ReturnType<typeof heldBack> {
    return heldBack(this.approved.before.manifests, (job) => this.succeeded.has(idOf(job)));
  }
}
