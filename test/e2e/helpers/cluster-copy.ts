// A copy of the engine's cluster in the outside namespace.
import { KubeObject, NAMESPACE, OUTSIDE, apply } from './cluster';
import { getObject, listObjects } from './object-store';

export const IN_COPY = ['-n', OUTSIDE];

/** Copies Secrets or ConfigMaps as Velero does: with their labels and annotations, and with new UIDs. */
export async function copyObjects(kind: string, objects: KubeObject[]): Promise<void> {
  const items = objects.map(({ metadata: { name, labels, annotations }, ...content }) =>
    ({ ...content, apiVersion: 'v1', kind, metadata: { name, labels, annotations } }));
  await apply(JSON.stringify({ apiVersion: 'v1', kind: 'List', items }), ...IN_COPY);
}

/** Another namespace stands for another Kubernetes cluster: the host names differ, and the path doesn't. */
export const applyAsCopy = (manifests: string): Promise<string> =>
  apply(manifests.replace(new RegExp(`(?<=namespace"?: "?|\\.)${NAMESPACE}\\b`, 'g'), OUTSIDE), ...IN_COPY);

/** The keys under a prefix, without the log that the original continues to archive, and a copy's request. */
export const backupKeys = async (prefix: string): Promise<string[]> =>
  (await listObjects(prefix)).map(({ key }) => key)
    .filter((key) => !/\/binlogs\/|\/00000001\w{8}\/|\/lease-request\.json$/.test(key));

export const leaseIn = async (prefix: string): Promise<{ holder: string; asleep: boolean }> =>
  JSON.parse(String(await getObject((await backupKeys(prefix)).find((key) => key.endsWith('lease.json'))!)));
