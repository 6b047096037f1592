// Keeps the pods that mount a ReadWriteOnce folder on one node, where all of them can use its volume.
import type { ApiObject } from 'cdk8s';
import type { Construct } from 'constructs';
import { podTemplateOf, selects } from '../analysis/objects';
import { addRestoreGate, besidePods } from '../backup';
import { Check, addExemptions, rejectNow, tidy } from '../core';
import { changeLate } from '../core/manifest';
import {
  HostSpread, PREFERRED_TERMS, REQUIRED_TERMS, Scheduling, Volumes, ZoneSpread, spreadExemptions, unlessEmpty,
} from '../pod';
import { MOUNTING_OBJECT, PersistentFolder } from '../pod/storage';
import type { ResolvedRollout, ResolvedScale } from '../workload';

type Labels = Record<string, string>;

/** The rules for the pods of an app or a job that mounts folders, or other volumes that only one node can use. */
export class FolderNode {
  private readonly check: Check;

  public constructor(private readonly scope: Construct, private readonly volumes: Volumes) {
    this.check = new Check(scope);
  }

  /** Rejects a second pod if a volume is exclusive: on another node, that pod would never start. */
  public checkPods(maxPods: number, { recreates }: ResolvedRollout, maxUnavailable?: number): void {
    const { check, folders, volumes: { exclusiveVolume } } = this;
    check.that(exclusiveVolume === undefined || maxPods < 2, recreates && folders.length > 0
      ? `${exclusiveVolume} is for one pod, because of Rollout.recreate(), but there can be several: `
        + 'give replicas: 1, or leave rollout out if the pods can share their files'
      : `${exclusiveVolume} can be mounted on only one node at a time, but there can be several pods: make it shared, `
        + 'give replicas: 1, or use StatefulApp with Volume.perPod(), which gives each pod its own volume');
    check.that(exclusiveVolume === undefined || recreates, `${exclusiveVolume} can be mounted on only one node at a `
      + 'time, so a rolling update would never finish: give rollout: Rollout.recreate(), or make it shared');
    check.that(maxUnavailable === undefined || !this.movesAsOne, () =>
      `maxUnavailable is ${maxUnavailable}, but the pods of the folder ${folders[0].name} can only leave their node `
      + 'together: leave it out, or make the folder shared');
  }

  /** Returns `maxUnavailable` of the PodDisruptionBudget. A pod that a drain spared would keep all others there. */
  public disruptions(scale: ResolvedScale): number | string | undefined {
    return scale.disruptions !== undefined && this.movesAsOne ? '100%' : scale.disruptions;
  }

  /**
   * Labels the pods with their folders, makes them follow the others with that label, and wait for restores. A pod that
   * is alone follows none. With `keepsTemplate` it then gets nothing, because its Job would run again.
   */
  public addTo(workload: ApiObject, given: Scheduling | undefined, keepsTemplate: boolean): void {
    const { scope, folders, volumes: { folders: all } } = this;
    if (all.length === 0) {
      return;
    }
    MOUNTING_OBJECT.set(scope, workload);
    changeLate(workload, (manifest) => {
      const template = podTemplateOf(manifest);
      const isAlone = manifest.kind === 'StatefulSet'
        || folders.every(({ _users }) => _users.length === 1 && hasOnePod(manifest));
      if (template === undefined || (isAlone && keepsTemplate)) {
        return;
      }
      const restored = keepsTemplate ? [] : all.filter(({ _isRestored }) => _isRestored);
      const labelled = [...manifest.kind === 'StatefulSet' ? [] : folders, ...restored];
      const labels: Labels = Object.assign({}, template.metadata?.labels, ...labelled.map(({ _label }) => _label));
      template.metadata = tidy({ ...template.metadata, labels }, true);
      addRestoreGate(scope, manifest, restored.map(({ name }) => name));
      if (!isAlone) {
        const folder = this.mostShared();
        this.checkScheduling(template.spec, given ?? {}, labels, folder);
        template.spec = besidePods(withoutSpread(template.spec, labels), folder._label);
        const exemptions = spreadExemptions({ hostSpread: HostSpread.NONE });
        const annotations = addExemptions(manifest.metadata.annotations, exemptions);
        manifest.metadata = tidy({ ...manifest.metadata, annotations }, true);
      }
    });
  }

  /** The folders that only one node can use. */
  private get folders(): PersistentFolder[] {
    return this.volumes.folders.filter(({ shared }) => !shared);
  }

  private get movesAsOne(): boolean {
    return this.folders.length > 0 && this.volumes.exclusiveVolume === undefined;
  }

  /** Kubernetes follows only pods that match all terms, so one folder has to stand for the others. */
  private mostShared(): PersistentFolder {
    const { scope, folders } = this;
    const users = new Set(folders.flatMap(({ _users }) => _users));
    const found = folders.find(({ _users }) => _users.length === users.size);
    if (found === undefined) {
      rejectNow(scope, `volumes: it shares the folders ${folders.map(({ name }) => name).join(' and ')} with different `
        + 'workloads, which can start on different nodes: mount one of these folders in all of them, '
        + 'or make one shared');
    }
    return found ?? folders[0];
  }

  /** Only the spread of the defaults gives way to the folder. */
  private checkScheduling(pod: any, given: Scheduling, labels: Labels, { name }: PersistentFolder): void {
    if (pod.affinity?.podAffinity?.[REQUIRED_TERMS] !== undefined) {
      rejectNow(this.scope, 'scheduling.podAffinity is required, and the pods must also follow those of the folder '
        + `${name}, which Kubernetes can't combine: give it a weight, or leave it out`);
    }
    const spreads = Object.entries({
      hostSpread: (given.hostSpread ?? HostSpread.NONE) !== HostSpread.NONE,
      zoneSpread: (given.zoneSpread ?? ZoneSpread.NONE) !== ZoneSpread.NONE,
      podAntiAffinity: given.podAntiAffinity?.some(({ labels: matchLabels, namespaces }) =>
        namespaces === undefined && selects({ matchLabels }, labels)),
    });
    spreads.filter(([, isGiven]) => isGiven).forEach(([prop]) => rejectNow(this.scope,
      `scheduling.${prop} spreads the pods, but they have to run on the node of the folder ${name}: `
      + 'leave it out, or make the folder shared'));
  }
}

function hasOnePod({ kind, spec }: any): boolean {
  if (kind === 'Deployment') {
    return spec.strategy?.type === 'Recreate';
  }
  return spec.concurrencyPolicy !== 'Allow' && ((spec.jobTemplate?.spec ?? spec).parallelism ?? 1) === 1;
}

/** Removes the rules that keep these pods from each other. */
function withoutSpread(pod: any, labels: Labels): any {
  const isOwn = ({ labelSelector, namespaces, namespaceSelector }: any): boolean =>
    (namespaces ?? namespaceSelector) === undefined && selects(labelSelector, labels);
  const others = (terms: any[] = []): any[] | undefined =>
    unlessEmpty(terms.filter((term) => !isOwn(term.podAffinityTerm ?? term)));
  const [required, preferred] = [REQUIRED_TERMS, PREFERRED_TERMS]
    .map((field) => others(pod.affinity?.podAntiAffinity?.[field]));
  const podAntiAffinity = (required ?? preferred) && { [REQUIRED_TERMS]: required, [PREFERRED_TERMS]: preferred };
  const topologySpreadConstraints = others(pod.topologySpreadConstraints);
  return { ...pod, topologySpreadConstraints, affinity: { ...pod.affinity, podAntiAffinity } };
}
