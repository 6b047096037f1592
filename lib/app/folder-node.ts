// Keeps the pods that mount a ReadWriteOnce folder on one node, where all of them can use its volume.
import type { ApiObject } from 'cdk8s';
import type { Construct } from 'constructs';
import { podTemplateOf, selects } from '../analysis/objects';
import { addExemptions, rejectNow, tidy } from '../core';
import { changeLate } from '../core/manifest';
import { HOST, HostSpread, spreadExemptions, unlessEmpty } from '../pod';
import type { PersistentFolder } from '../pod/storage';

type Labels = Record<string, string>;

const REQUIRED = 'requiredDuringSchedulingIgnoredDuringExecution';
const PREFERRED = 'preferredDuringSchedulingIgnoredDuringExecution';

const labelOf = ({ name }: PersistentFolder): Labels => ({ [`folder.cdk8s-patterns/${name}`]: 'true' });

/**
 * Labels the pods with their folders, and makes them follow the others with that label. A pod that is alone gets only
 * the label, by which later pods find it. With `keepsTemplate` it gets nothing, because its Job would run again.
 */
export function keepOnNodeOf(
  scope: Construct, workload: ApiObject, folders: PersistentFolder[], keepsTemplate: boolean,
): void {
  if (folders.length === 0) {
    return;
  }
  changeLate(workload, (manifest) => {
    const template = podTemplateOf(manifest);
    const isAlone = hasOnePod(manifest) && folders.every(({ _users }) => _users.length === 1);
    if (template === undefined || manifest.kind === 'StatefulSet' || (isAlone && keepsTemplate)) {
      return;
    }
    const labels: Labels = Object.assign({}, template.metadata?.labels, ...folders.map(labelOf));
    template.metadata = tidy({ ...template.metadata, labels }, true);
    if (!isAlone) {
      template.spec = tidy(following(scope, withoutSpread(template.spec, labels), mostShared(scope, folders)), true);
      const exemptions = spreadExemptions({ hostSpread: HostSpread.NONE });
      const annotations = addExemptions(manifest.metadata.annotations, exemptions);
      manifest.metadata = tidy({ ...manifest.metadata, annotations }, true);
    }
  });
}

function hasOnePod({ kind, spec }: any): boolean {
  if (kind === 'Deployment') {
    return spec.strategy?.type === 'Recreate';
  }
  return spec.concurrencyPolicy !== 'Allow' && ((spec.jobTemplate?.spec ?? spec).parallelism ?? 1) === 1;
}

/** Kubernetes follows only pods that match all terms, so one folder has to stand for the others. */
function mostShared(scope: Construct, folders: PersistentFolder[]): PersistentFolder {
  const users = new Set(folders.flatMap(({ _users }) => _users));
  const found = folders.find(({ _users }) => _users.length === users.size);
  if (found === undefined) {
    rejectNow(scope, `volumes: it shares the folders ${folders.map(({ name }) => name).join(' and ')} with different `
      + 'workloads, which can start on different nodes: mount one of these folders in all of them, or make one shared');
  }
  return found ?? folders[0];
}

/** Removes the rules that keep these pods from each other. */
function withoutSpread(pod: any, labels: Labels): any {
  const others = (terms: any[] = []): any[] | undefined =>
    unlessEmpty(terms.filter((term) => !selects((term.podAffinityTerm ?? term).labelSelector, labels)));
  const [required, preferred] = [REQUIRED, PREFERRED].map((field) => others(pod.affinity?.podAntiAffinity?.[field]));
  const podAntiAffinity = (required ?? preferred) && { [REQUIRED]: required, [PREFERRED]: preferred };
  const topologySpreadConstraints = others(pod.topologySpreadConstraints);
  return { ...pod, topologySpreadConstraints, affinity: { ...pod.affinity, podAntiAffinity } };
}

function following(scope: Construct, pod: any, folder: PersistentFolder): any {
  const { podAffinity } = pod.affinity;
  if (podAffinity?.[REQUIRED] !== undefined) {
    rejectNow(scope, 'scheduling.podAffinity is required, and the pods must also follow those of the folder '
      + `${folder.name}, which Kubernetes can't combine: give it a weight, or leave it out`);
  }
  const term = { topologyKey: HOST, labelSelector: { matchLabels: labelOf(folder) } };
  return { ...pod, affinity: { ...pod.affinity, podAffinity: { ...podAffinity, [REQUIRED]: [term] } } };
}
