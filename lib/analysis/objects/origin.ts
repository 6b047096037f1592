// Kustomize and Flux can rewrite manifests after the synthesis, but not the host names, rights and digests in them.
import type { KubeObject } from './kube-object';
import { podTemplateOf } from './pod-template';

/** The annotation of a workload with `<namespace>/<name>`, or only its name if its chart has no namespace. */
const SYNTHESIZED_AS = 'cdk8s-patterns/synthesized-as';
/** The annotation with the image of a workload that waits for a migration. */
const SYNTHESIZED_IMAGE = 'cdk8s-patterns/synthesized-image';

const qualifiedName = ({ metadata: { namespace, name } }: KubeObject): string =>
  namespace ? `${namespace}/${name}` : name;

/** Whether a variable keeps its container from starting until a migration has succeeded. */
export const isGate = (variable: any): boolean =>
  /^AFTER_/.test(variable?.name) && /-done$/.test(variable.valueFrom?.configMapKeyRef?.name);

/** Adds the annotations by which `status` and the policy in docs/how-to/kustomize.md recognise a rewritten workload. */
export function withOrigin(manifest: KubeObject): KubeObject {
  const containers = podTemplateOf(manifest)?.spec?.containers;
  if (!Array.isArray(containers) || !manifest.metadata?.name) {
    return manifest;
  }
  const gated = containers.find((container) => Array.isArray(container?.env) && container.env.some(isGate));
  const annotations = {
    ...manifest.metadata.annotations,
    [SYNTHESIZED_AS]: qualifiedName(manifest),
    ...gated && { [SYNTHESIZED_IMAGE]: gated.image },
  };
  return { ...manifest, metadata: { ...manifest.metadata, annotations } };
}

/** Returns the name that a workload had at the synthesis, if it has another name or namespace now. */
export function formerName(object: KubeObject): string | undefined {
  const origin = object.metadata.annotations?.[SYNTHESIZED_AS];
  return [object.metadata.name, qualifiedName(object)].includes(origin!) ? undefined : origin;
}
