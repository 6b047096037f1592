import { parseQuantity } from '../../../lib/analysis/objects';
import { KubeObject, NAMESPACE, OUTSIDE, apply, exec, find, isReady, kubectl, list, sleep, waitFor } from './cluster';
import { MEMBERS, memberName } from './engine';
import { LOAD_IMAGE, stopPod } from './load';

/** The StorageClass of the small volumes. */
export const SMALL_CLASS = `${NAMESPACE}-e2e-small`;
/** The nominal capacity of the volumes, which must be enough for the claims. */
const CAPACITY = '10Gi';
const DRIVER_POLL_SECONDS = 2;

const mounterPod = (ordinal: number): string => `e2e-disk-${ordinal}`;
const pathOf = (ordinal: number): string => `/var/lib/${NAMESPACE}-e2e-disks/${memberName(ordinal)}`;
const volumeOf = (ordinal: number): string => `${SMALL_CLASS}-${ordinal}`;

/** The file with the PID of the container runtime's shim. */
const SHIM = '/tmp/shim';

/** Runs a script in the mount namespace of the node, which the shim has, so that the kubelet sees new mounts. */
const onNode = (ordinal: number, script: string): Promise<string> =>
  exec(mounterPod(ordinal), ['sh', '-c', `nsenter --mount="/proc/$(cat ${SHIM})/ns/mnt" sh -c "$0"`, script], { namespace: OUTSIDE, seconds: 60 });

async function startMounter(ordinal: number, node: string): Promise<void> {
  await stopPod(mounterPod(ordinal), OUTSIDE);
  await apply(JSON.stringify({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: mounterPod(ordinal), namespace: OUTSIDE },
    spec: {
      nodeName: node,
      hostPID: true,
      terminationGracePeriodSeconds: 0,
      automountServiceAccountToken: false,
      containers: [{
        name: 'main',
        image: LOAD_IMAGE,
        imagePullPolicy: 'IfNotPresent',
        command: ['sh', '-c', `echo $PPID > ${SHIM}; exec sleep infinity`],
        securityContext: { privileged: true, runAsUser: 0 },
      }],
    },
  }), '-n', OUTSIDE);
  await waitFor(`the pod ${mounterPod(ordinal)}`, 60, async () => {
    const pod = await find(`pod/${mounterPod(ordinal)}`, '-n', OUTSIDE);
    return pod && isReady(pod);
  });
}

const volume = (ordinal: number, node: string, storage: string): object => ({
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  metadata: { name: volumeOf(ordinal) },
  spec: {
    storageClassName: SMALL_CLASS,
    capacity: { storage },
    accessModes: ['ReadWriteOnce'],
    persistentVolumeReclaimPolicy: 'Retain',
    claimRef: { namespace: NAMESPACE, name: `data-${memberName(ordinal)}` },
    local: { path: pathOf(ordinal) },
    nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: [node] }] }] } },
  },
});

const ordinals = [...Array(MEMBERS).keys()];

/**
 * A small tmpfs for each member as its volume, because filling a folder on the node's disk would affect all other pods.
 */
export class SmallDisks {
  /**
   * Creates the volumes, spread over all nodes. The suite's namespaces have to exist, and the database not yet. Expandable volumes have their
   * real capacity.
   */
  static async make(mebibytes: number, allowVolumeExpansion = false): Promise<SmallDisks> {
    const nodes = (await list('nodes')).map((node: KubeObject) => node.metadata.name).sort();
    const place = (ordinal: number): string => nodes[ordinal % nodes.length];
    await Promise.all(ordinals.map(async (ordinal) => {
      await startMounter(ordinal, place(ordinal));
      const path = pathOf(ordinal);
      await onNode(ordinal, `mkdir -p ${path} && mount -t tmpfs -o size=${mebibytes}m,mode=0777 e2e ${path}`);
      await apply(JSON.stringify(volume(ordinal, place(ordinal), allowVolumeExpansion ? `${mebibytes}Mi` : CAPACITY)));
    }));
    await apply(JSON.stringify({
      apiVersion: 'storage.k8s.io/v1',
      kind: 'StorageClass',
      metadata: { name: SMALL_CLASS },
      provisioner: 'kubernetes.io/no-provisioner',
      volumeBindingMode: 'WaitForFirstConsumer',
      allowVolumeExpansion,
    }));
    return new SmallDisks();
  }

  private constructor() {}

  /** Fills a member's volume to the last byte. */
  async fill(ordinal: number): Promise<void> {
    await onNode(ordinal, `dd if=/dev/zero of=${pathOf(ordinal)}/ballast bs=1M 2> /dev/null; dd if=/dev/zero of=${pathOf(ordinal)}/crumbs bs=1 2> /dev/null; true`);
  }

  /** Stands in for a CSI driver: gives each volume the size that its claim requests, `seconds` later. Returns a function that stops it. */
  expandAfter(seconds: number): () => Promise<void> {
    let isStopped = false;
    const drivers = Promise.allSettled(ordinals.map(async (ordinal) => {
      while (!isStopped) {
        const name = `persistentvolumeclaim/data-${memberName(ordinal)}`;
        const claim = await find(name);
        const storage = claim?.spec.resources.requests.storage;
        const isRequested = claim !== undefined && storage !== claim.status.capacity.storage;
        await sleep(isRequested ? seconds : DRIVER_POLL_SECONDS);
        if (isRequested) {
          await onNode(ordinal, `mount -o remount,size=${parseQuantity(storage)} ${pathOf(ordinal)}`);
          await kubectl(['patch', `persistentvolume/${volumeOf(ordinal)}`, '-p', JSON.stringify({ spec: { capacity: { storage } } })]);
          await kubectl(['patch', name, '--subresource=status', '-p', JSON.stringify({ status: { capacity: { storage } } })]);
        }
      }
    }));
    return async () => {
      isStopped = true;
      for (const result of await drivers) if (result.status === 'rejected') process.stdout.write(`the driver failed: ${result.reason}\n`);
    };
  }

  async free(ordinal: number): Promise<void> {
    await onNode(ordinal, `rm -f ${pathOf(ordinal)}/ballast ${pathOf(ordinal)}/crumbs`);
  }

  /** Deletes the volumes, which must not be in use. */
  async remove(): Promise<void> {
    await kubectl(['delete', 'storageclass', SMALL_CLASS, '--ignore-not-found']);
    await kubectl(['delete', 'persistentvolume', ...ordinals.map(volumeOf), '--ignore-not-found', '--wait=false']);
    const nodes = (await list('nodes')).map((node: KubeObject) => node.metadata.name).sort();
    await Promise.all(ordinals.map(async (ordinal) => {
      await startMounter(ordinal, nodes[ordinal % nodes.length]);
      // a run that was stopped has left its mount below this one
      await onNode(ordinal, `while umount -l ${pathOf(ordinal)} 2> /dev/null; do :; done; rmdir ${pathOf(ordinal)}`);
      await stopPod(mounterPod(ordinal), OUTSIDE);
    }));
  }
}
