import { readFileSync } from 'node:fs';
import { NAMESPACE, apply, get } from '../helpers/cluster';
import { memberName, replaced, rolled } from '../helpers/engine';
import { deleteGracefully } from '../helpers/faults';
import { applyShop } from '../helpers/shop';
import { valueOf } from './superuser';

/** A libfaketimeMT.so.1 for the C library of the image, because all pods of a node share the kernel's clock. */
const LIBRARY = process.env.E2E_FAKETIME;
export const canSetClock = Boolean(LIBRARY);
export const NO_CLOCK = 'E2E_FAKETIME is not set';

const NAME = 'e2e-clock';
const FOLDER = '/e2e-clock';
const FILE = 'libfaketime.so';
/** Replaces `time.sleep`, because libfaketime applies the offset to Python's sleep until a time of the monotonic clock. */
const SLEEP = 'import select, time\ntime.sleep = lambda seconds: select.select([], [], [], seconds)\n';

/** Applies the shop with an offset of one member's clock, in seconds, and waits until it has it. The monotonic clock is unchanged. */
export async function applyWithClock(ordinal: number, seconds: number): Promise<void> {
  await apply(JSON.stringify({
    apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: NAME, namespace: NAMESPACE },
    binaryData: { [FILE]: readFileSync(LIBRARY!).toString('base64') },
    data: { 'sitecustomize.py': SLEEP, 'offset': `${seconds < 0 ? '' : '+'}${seconds}` },
  }));
  const script = `if [ "$HOSTNAME" = ${memberName(ordinal)} ]; then
    export PYTHONPATH=${FOLDER} LD_PRELOAD=${FOLDER}/${FILE} FAKETIME=$(cat ${FOLDER}/offset) FAKETIME_DONT_FAKE_MONOTONIC=1 DONT_FAKE_MONOTONIC=1
  fi
  exec "$@"`;
  const before = await get(`pod/${memberName(ordinal)}`);
  await applyShop({
    change: (object) => {
      if (object.kind !== 'StatefulSet' || object.metadata.name !== 'orders') return;
      const { spec } = object.spec.template;
      const container = spec.containers.find((c: { name: string }) => c.name === 'postgresql');
      container.command = ['sh', '-c', script, 'clock', ...container.command];
      container.volumeMounts.push({ name: 'e2e-clock', mountPath: FOLDER, readOnly: true });
      spec.volumes.push({ name: 'e2e-clock', configMap: { name: NAME } });
    },
  });
  await rolled();
  // another offset doesn't change the pod template
  if ((await get(`pod/${before.metadata.name}`)).metadata.uid !== before.metadata.uid) return;
  await deleteGracefully(before.metadata.name);
  await replaced(before);
  await rolled();
}

/** In seconds. For a clock that is further behind, the certificate of the API server may not be valid yet. */
export const ageOfCluster = async (): Promise<number> =>
  Math.floor((Date.now() - Date.parse((await get('namespace/kube-system')).metadata.creationTimestamp!)) / 1000);

const clockOf = async (pod: string): Promise<number> => Number(await valueOf(pod, 'select extract(epoch from clock_timestamp())'));

/** The difference between the clocks of two members in seconds. */
export const ahead = async (pod: string, other: string): Promise<number> => await clockOf(pod) - await clockOf(other);
