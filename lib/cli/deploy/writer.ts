import { releasedReplicas } from '../../analysis/deploy';
import type { KubeObject } from '../../analysis/objects';
import { ObjectSet, RECALL_MANAGER, idOf, recallConflict, withoutContent } from '../../analysis/updates';
import type { CallOptions, Kubectl } from '../kubectl';

/** The time limit of a call. Admission webhooks may delay each object. */
const SECONDS = { call: 90, object: 5, deletion: 600 };
/** A dry run creates nothing, so it misses the namespace or the Role that the same apply creates. */
const NOT_YET = /(namespaces|(cluster)?role(binding)?s\.rbac\S+) "[^"]+" not found$/;

/** Changes objects in the cluster. kubectl does all merging. */
export class ClusterWriter {
  private readonly applying: string[];

  constructor(private readonly kubectl: Kubectl, private readonly serverSide: boolean) {
    this.applying = ['apply', ...serverSide ? ['--server-side'] : []];
  }

  /** Returns the objects as the API server would store them. Those in `dependent` are checked only as far as it can. */
  public async dryRun(objects: KubeObject[], dependent: KubeObject[], pruned: KubeObject[], live: ObjectSet): Promise<ObjectSet> {
    const recalled = this.recalled(objects, live);
    const [predicted, forced] = await Promise.all([
      this.send([...this.applying, '--dry-run=server'], objects.filter((object) => !recalled.includes(object))),
      this.send([...this.applying, '--dry-run=server', '--force-conflicts'], recalled),
      this.call([...this.applying, '--dry-run=server'], dependent, { harmless: NOT_YET }),
      this.call(['delete', '--dry-run=server', '--ignore-not-found'], pruned.map(withoutContent)),
    ]);
    return new ObjectSet([...predicted, ...forced]);
  }

  /** Applies definitions before their objects, and keeps the number of pods when an autoscaler takes it over. */
  public async apply(objects: KubeObject[], live: ObjectSet): Promise<ObjectSet> {
    const definitions = objects.filter(({ kind }) => kind === 'CustomResourceDefinition');
    await this.call(this.applying, definitions);
    await this.call(['wait', '--for=condition=Established', '--timeout=60s'], definitions);
    await this.call(['apply', 'set-last-applied'], this.serverSide ? [] : releasedReplicas(objects, live));
    for (const object of this.recalled(objects, live)) {
      await this.takeReplicasBack(object);
    }
    return new ObjectSet(await this.send(this.applying, objects));
  }

  /** Returns when the objects are gone, which a finalizer can delay. */
  public async delete(objects: KubeObject[], signal: AbortSignal): Promise<void> {
    await this.call(['delete', '--ignore-not-found', '--timeout=10m'], objects.map(withoutContent), { signal, seconds: SECONDS.deletion + SECONDS.call });
  }

  /** Runs a command of kubectl for the objects, and returns the objects that it prints. */
  public async send(args: string[], objects: KubeObject[]): Promise<KubeObject[]> {
    const result = JSON.parse(await this.call([...args, '--output=json', '--show-managed-fields'], objects) || '{"items":[]}');
    return result.items ?? [result];
  }

  /** Returns the StatefulSets whose `replicas` the apply changes, although their controllers own this field. */
  private recalled(objects: KubeObject[], live: ObjectSet): KubeObject[] {
    return objects.filter((object) => this.serverSide && recallConflict(object, live.get(idOf(object))) !== undefined);
  }

  /** Unlike `--force-conflicts`, this takes no field from another manager. */
  private async takeReplicasBack(object: KubeObject): Promise<void> {
    const [current] = await this.send(['get'], [withoutContent(object)]);
    const index = recallConflict(object, current);
    if (index !== undefined) {
      const path = `/metadata/managedFields/${index}`;
      const patch = [{ op: 'test', path: `${path}/manager`, value: RECALL_MANAGER }, { op: 'remove', path }];
      await this.call(['patch', '--type=json', `--patch=${JSON.stringify(patch)}`], [withoutContent(object)]);
    }
  }

  /** Ctrl-C doesn't reach kubectl, so it doesn't stop between two objects. */
  private async call(args: string[], objects: KubeObject[], options: CallOptions = {}): Promise<string> {
    if (objects.length === 0) {
      return '';
    }
    const input = objects.map((object) => JSON.stringify(object)).join('\n');
    const stdout = await this.kubectl.run([...args, '--filename=-'], {
      input,
      seconds: SECONDS.call + SECONDS.object * objects.length,
      detached: process.platform !== 'win32',
      showsWarnings: args.includes('--dry-run=server'),
      ...options,
    });
    return stdout.trim();
  }
}
