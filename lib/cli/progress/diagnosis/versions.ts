import { KubeObject, componentOf, containersOf, podTemplateOf } from '../../../analysis/objects';
import type { ClusterView } from './cluster-view';
import { isReady } from './pods/pod-state';
import { isApp } from './solutions';

const DEFAULT_CONTAINER = 'kubectl.kubernetes.io/default-container';
/** As many digits of a digest as Docker shows. */
const SHORT_DIGEST = 12;
const IMAGE = /^(.*?)(?::([^:/@]+))?(?:@\w+:(\w+))?$/s;

/** The fields of a container that identify its program. */
export interface Program {
  readonly name: string;
  readonly image?: string;
  readonly command?: string[];
  readonly env?: { readonly name: string }[];
}

/** Whether a workload runs a user's program, as opposed to a database or a tool of this library. */
export function isOfTeam(workload: KubeObject): boolean {
  return podTemplateOf(workload) !== undefined && (isApp(workload) || componentOf(workload) === undefined);
}

/** Returns the container that `kubectl logs` chooses for a pod, or for the pods of a workload. */
export function mainContainerOf(object: KubeObject): Program | undefined {
  const { metadata, spec } = podTemplateOf(object) ?? {};
  const named = containersOf(spec).find(({ name }) => name === metadata?.annotations?.[DEFAULT_CONTAINER]);
  return named ?? spec?.containers?.[0];
}

/** Returns the tag of an image, or the start of its digest. */
export function versionOf(image: string): string {
  const [, , tag, digest] = IMAGE.exec(image)!;
  return tag ?? digest?.slice(0, SHORT_DIGEST) ?? 'latest';
}

/** Returns `1.4.1 → 1.4.2`, with the parts of the images that differ. */
export function versionChange(before: string, after: string): string {
  const [old, next] = [before, after].map((image) => IMAGE.exec(image)!);
  const shown = ([image, , tag, digest]: string[]): string => old[1] !== next[1] ? image
    : old[2] === next[2] && digest ? `${tag ?? ''}@${digest.slice(0, SHORT_DIGEST)}` : versionOf(image);
  return `${shown(old)} → ${shown(next)}`;
}

/** Returns the version of an app. While a pod with another image is ready, it has both. */
export function runningVersion(view: ClusterView, workload: KubeObject): string | undefined {
  const wanted = isOfTeam(workload) ? mainContainerOf(workload)?.image : undefined;
  if (typeof wanted !== 'string') {
    return undefined;
  }
  // an admission webhook may give pods another registry than their template has
  const pods = [workload, ...view.ownedBy(workload, 'ReplicaSet')].flatMap((owner) => view.ownedBy(owner, 'Pod'));
  const old = pods.filter(isReady).flatMap((pod) => mainContainerOf(pod)?.image ?? [])
    .find((image) => versionOf(image) !== versionOf(wanted));
  return old === undefined ? versionOf(wanted) : `${versionOf(old)} → ${versionOf(wanted)}`;
}
