// An init container fetches or derives a password once for each pod, so a restart doesn't heal a rotation.
import { commandLine, namespaceOf } from '../../../../analysis/objects';
import type { Solution } from '../diagnosis';
import type { ContainerContext } from '../pods/pod-state';

export const AFTER_ROTATION = 'After a rotation, replace the pods';

/** Returns the bindings that init containers have completed. */
export function foldersFromStart({ pod }: Pick<ContainerContext, 'pod'>): string[] {
  return (pod.spec.initContainers ?? []).flatMap(({ name }: any) => /^bind-(.+)/.exec(name)?.[1] ?? []);
}

/** Returns the command that replaces the pods, if they got the password for this type of server at their start. */
export function passwordOfStart({ view, workload, pod }: ContainerContext, type: string): Solution[] {
  const typeOf = (folder: string): string | undefined => {
    const { projected } = pod.spec.volumes?.find(({ name }: any) => name === `binding-${folder}`) ?? {};
    const entries = view.find('ConfigMap', projected?.sources[0].configMap?.name, pod)?.data;
    // only its owner knows the type of a shared server
    return entries?.['shared-by'] ? type : entries?.type;
  };
  const folders = foldersFromStart({ pod }).filter((folder) => typeOf(folder) === type);
  const command = commandLine('kubectl', ...view.snapshot.flags ?? [], '-n', namespaceOf(pod), 'rollout', 'restart',
    `${workload.kind.toLowerCase()}/${workload.metadata.name}`, '--field-manager=flux-client-side-apply');
  const advice = `the pod has the password of ${folders.join(' and ')} from its start. ${AFTER_ROTATION}: ${command}`;
  return folders.length > 0 && !workload.kind.endsWith('Job') ? [{ advice }] : [];
}
