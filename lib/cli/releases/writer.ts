import { hasRunningJob, releasedReplicas } from './rules';
import { KubeObject, ObjectSet, displayName, idOf } from '../../analysis/objects';
import { RECALL_MANAGER, listed, recallConflict, withoutContent } from '../../analysis/updates';
import { CallOptions, Session, resourceOf } from '../cluster';
import { Waiting } from '../system';
import { InputError } from '../terminal';

/** The time limit of a call. Admission webhooks may delay each object. */
const SECONDS = { call: 90, object: 5, deletion: 600 };
/** A dry run creates nothing, so it misses the namespace, the Role or the needs of a Pod that the same apply creates. */
const NOT_YET = /(namespaces|serviceaccount|RuntimeClass|(cluster)?role(binding)?s\.rbac\S+) "[^"]+" not found$|no PriorityClass with name/;
/** The rejections that the change of another object in the same apply may end, by its kind. */
const LIFTED_BY = { LimitRange: /usage per \w+ is/, ResourceQuota: /exceeded quota/, StorageClass: /must support resize/ };
/** The API server uses a changed definition a moment after it has stored it. */
const SCHEMA_SECONDS = 10;

/** Changes objects in the cluster. kubectl does all merging. */
export class ClusterWriter {
  private readonly applying: string[];

  constructor(private readonly session: Session, private readonly serverSide: boolean, forcesConflicts = false) {
    this.applying = ['apply', ...serverSide ? ['--server-side'] : [], ...forcesConflicts ? ['--force-conflicts'] : []];
  }

  /** Returns the objects as the API server would store them. Those in `dependent` are checked only as far as it can. */
  public async dryRun(all: KubeObject[], dependent: KubeObject[], changed: KubeObject[], pruned: KubeObject[], live: ObjectSet): Promise<ObjectSet> {
    const objects = all.filter((object) => !isDefinedBy(changed, object));
    const recalled = this.recalled(objects, live);
    const lifted = Object.entries(LIFTED_BY).filter(([kind]) => changed.some((object) => object.kind === kind)).map(([, { source }]) => source);
    const harmless = lifted.length > 0 ? new RegExp(lifted.join('|')) : undefined;
    const [predicted, forced] = await Promise.all([
      this.send([...this.applying, '--dry-run=server'], objects.filter((object) => !recalled.includes(object)), { harmless }),
      this.send([...this.applying, '--dry-run=server', '--force-conflicts'], recalled),
      this.call([...this.applying, '--dry-run=server'], dependent.filter((object) => !isDefinedBy(changed, object)), { harmless: NOT_YET }),
      this.call(['delete', '--dry-run=server', '--ignore-not-found'], pruned.map(withoutContent)),
    ]);
    return new ObjectSet([...predicted, ...forced]);
  }

  /** Applies definitions and limits before their objects, and keeps the number of pods when an autoscaler takes it over. */
  public async apply(objects: KubeObject[], live: ObjectSet): Promise<ObjectSet> {
    const definitions = objects.filter(({ kind }) => kind === 'CustomResourceDefinition');
    await this.call(this.applying, [...definitions, ...objects.filter(({ kind }) => kind in LIFTED_BY)]);
    await this.call(['wait', '--for=condition=Established', '--timeout=60s'], definitions);
    const defined = objects.filter((object) => isDefinedBy(definitions, object));
    // the apply reports a rejection that lasts
    await new Waiting(1000).until('the schemas', SCHEMA_SECONDS, () => this.call([...this.applying, '--dry-run=server'], defined)).catch(() => {});
    await this.call(['apply', 'set-last-applied'], this.serverSide ? [] : releasedReplicas(objects, live));
    for (const object of this.recalled(objects, live)) {
      await this.takeReplicasBack(object);
    }
    return new ObjectSet(await this.send(this.applying, objects));
  }

  /** Returns when the objects are gone, which a finalizer can delay. The running Job of a CronJob continues. */
  public async delete(objects: KubeObject[], live: ObjectSet, signal: AbortSignal): Promise<void> {
    for (const cascade of ['background', 'orphan']) {
      const some = objects.filter((object) => hasRunningJob(object, live) === (cascade === 'orphan')).map(withoutContent);
      const args = ['delete', '--ignore-not-found', `--cascade=${cascade}`, `--timeout=${SECONDS.deletion}s`];
      await this.call(args, some, { signal, seconds: SECONDS.deletion + SECONDS.call });
    }
    const remaining = (await this.session.cluster.find(objects))
      .filter((found) => objects.some(({ metadata }) => metadata.uid === found.metadata.uid));
    if (remaining.length > 0) {
      throw new InputError(`${listed(remaining.map(displayName))} still exists after kubectl delete: check its finalizers, and any wrapper of kubectl`);
    }
  }

  /** Sets and removes labels outside of the applied manifest, so a plain apply keeps them. */
  public async label(changes: string[], objects: KubeObject[]): Promise<void> {
    await this.call(['label', '--overwrite', '--field-manager=cdk8s-patterns-deploy', ...changes], objects.map(withoutContent), { harmless: /\(NotFound\)/ });
  }

  /** Changes fields of an object, if it still exists. */
  public async patch(object: KubeObject, fields: object): Promise<void> {
    await this.call(['patch', '--type=merge', `--patch=${JSON.stringify(fields)}`], [withoutContent(object)], { harmless: /\(NotFound\)/ });
  }

  /** Runs a command of kubectl for the objects, and returns the objects that it prints. */
  public async send(args: string[], objects: KubeObject[], options?: CallOptions): Promise<KubeObject[]> {
    const result = JSON.parse(await this.call([...args, '--output=json', '--show-managed-fields'], objects, options) || '{"items":[]}');
    return result.items ?? [result];
  }

  /** Returns the StatefulSets whose `replicas` the apply changes, although their controllers own this field. */
  private recalled(objects: KubeObject[], live: ObjectSet): KubeObject[] {
    return objects.filter((object) => this.serverSide && recallConflict(object, live.get(idOf(object))) !== undefined);
  }

  /** Unlike `--force-conflicts`, this takes no field from another manager. */
  private async takeReplicasBack(object: KubeObject): Promise<void> {
    const [current] = await this.session.cluster.find([object]);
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
    const stdout = await this.session.kubectl.run([...args, '--filename=-'], {
      input,
      seconds: SECONDS.call + SECONDS.object * objects.length,
      detached: process.platform !== 'win32',
      showsWarnings: args.includes('--dry-run=server'),
      ...options,
    });
    return stdout.trim();
  }
}

function isDefinedBy(objects: KubeObject[], object: KubeObject): boolean {
  return objects.some(({ kind, spec }) => kind === 'CustomResourceDefinition' && `${spec?.names?.kind}.${spec?.group}` === resourceOf(object));
}
