import { parseAllDocuments } from 'yaml';
import { containersOf, podTemplateOf } from '../../../lib/analysis/objects';
import { OUTSIDE, apply, kubectl } from './cluster';

const NAME = 'pull-images';
const PULL_SECONDS = 600;

/** Makes all nodes pull the images of the manifests, so that no measured time includes a download. */
export async function pullImages(manifests: string): Promise<void> {
  const pods = parseAllDocuments(manifests).map((document) => podTemplateOf(document.toJS())?.spec);
  const images = new Set<string>(pods.flatMap(containersOf).map(({ image }) => image));
  const containers = [...images].map((image, i) => ({ name: `image-${i}`, image, imagePullPolicy: 'IfNotPresent', command: ['sleep', '3600'] }));
  const labels = { app: NAME };
  const template = { metadata: { labels }, spec: { containers, terminationGracePeriodSeconds: 0 } };
  const spec = { selector: { matchLabels: labels }, template };
  await apply(JSON.stringify({ apiVersion: 'apps/v1', kind: 'DaemonSet', metadata: { name: NAME }, spec }), '-n', OUTSIDE);
  await kubectl(['rollout', 'status', `daemonset/${NAME}`, '-n', OUTSIDE, `--timeout=${PULL_SECONDS}s`], { seconds: PULL_SECONDS + 10 })
    .catch((error) => {
      throw new Error(`the nodes can't run all of ${[...images].join(', ')}: ${error.message}`);
    });
  await kubectl(['delete', `daemonset/${NAME}`, '-n', OUTSIDE]);
}
