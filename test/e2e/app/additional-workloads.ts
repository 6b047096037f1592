import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Shop } from '../../../apps/shop/shop';
import { FileSource, ImagePull, ImagePullPolicy } from '../../../lib';
import { KubeObject, apply, isReady, kubectl, list, tryKubectl, waitFor } from '../helpers/cluster';
import { LOAD_IMAGE } from '../helpers/load';
import { synth } from '../helpers/shop-under-test';

/** An image with Python that is on the nodes. */
export const TOOLS_IMAGE = 'docker.io/percona/percona-distribution-postgresql:17.12';

const FOLDER = '/srv/e2e';
const UP_SECONDS = 120;
/** The kinds of objects that a workload may have. */
const KINDS = 'deployments,jobs,cronjobs,pods,services,poddisruptionbudgets,networkpolicies,configmaps,serviceaccounts,roles,rolebindings';

interface Program {
  readonly image: string;
  readonly command: string[];
  readonly imagePull: ImagePull;
  readonly files: { [path: string]: FileSource };
}

/** The images are on the nodes. */
export const PULL: ImagePull = { policy: ImagePullPolicy.IF_NOT_PRESENT };

/** A program of `programs/`, in an image with Node and the database driver. */
export function program(file: string, ...args: string[]): Program {
  const text = (name: string) => FileSource.text(readFileSync(join(__dirname, 'programs', name), 'utf8'));
  return {
    image: LOAD_IMAGE,
    command: ['node', `${FOLDER}/${file}`, ...args],
    imagePull: PULL,
    files: { [`${FOLDER}/${file}`]: text(file), [`${FOLDER}/orders.js`]: text('orders.js') },
  };
}

/** Applies the shop with additional constructs. */
export const applyWith = (extra: (shop: Shop) => void, apiImage?: string): Promise<string> => apply(synth({ apiImage, extra }));

export const podsOf = (instance: string): Promise<KubeObject[]> => list('pods', `app.kubernetes.io/instance=${instance}`);

/** Waits until a Deployment's rollout is complete and it has this number of ready pods. */
export const running = (instance: string, pods: number): Promise<KubeObject[]> => waitFor(`${pods} pods of ${instance}`, UP_SECONDS, async () => {
  await kubectl(['rollout', 'status', `deployment/${instance}`, '--timeout=1s']);
  const ready = (await podsOf(instance)).filter(isReady);
  return ready.length === pods && ready;
});

/** Deletes the objects of additional workloads. */
export async function removeExtra(...instances: string[]): Promise<void> {
  for (const instance of instances) {
    await tryKubectl(['delete', KINDS, '-l', `app.kubernetes.io/instance=${instance}`, '--timeout=60s'], { seconds: 90 });
  }
}
