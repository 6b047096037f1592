// @engines postgresql-18 valkey-9.1
// @needs s3 snapshots
// @set-up real/set-up.ts
import { Size } from 'cdk8s';
import { StorageClass } from '../../../lib';
import { OUTSIDE, apply, get, isReady, kubectl, list, resetNamespaces, waitFor } from '../helpers/cluster';
import { IN_COPY, applyAsCopy, backupKeys, copyObjects, leaseIn } from '../helpers/cluster-copy';
import { synthCluster } from '../helpers/cluster-under-test';
import { engine, memberName } from '../helpers/engine';
import {
  HAS_STORE, backupStore, deleteObjects, firstBackup, installStoreSecret, newPrefix, runBackupJob,
} from '../helpers/object-store';
import { print, scenarioIf } from '../helpers/scenario';
import { ROLLED_SECONDS, SETTLED_SECONDS } from '../helpers/time-budgets';
import { HAS_SNAPSHOTS, SNAPSHOT_CLASS } from './jobs';

const PREFIX = newPrefix();
const MEMBER = memberName(0);
const STATUS = `configmap/${engine.cluster}-backup-status`;

/** A clone has the namespace of its source, so its volume is then bound to a claim of the copy. */
async function cloneClaim(name: string): Promise<void> {
  const kind = 'PersistentVolumeClaim';
  const { accessModes, resources, storageClassName } = (await get(`pvc/${name}`)).spec;
  const claim = (metadata: object, source: object) =>
    JSON.stringify({ apiVersion: 'v1', kind, metadata, spec: { accessModes, resources, storageClassName, ...source } });
  const annotations = { 'volume.kubernetes.io/selected-node': (await get(`pod/${MEMBER}`)).spec.nodeName };
  await apply(claim({ name: 'clone', annotations }, { dataSource: { kind, name } }));
  const volumeName = await waitFor('the clone', SETTLED_SECONDS, async () => (await get('pvc/clone')).spec.volumeName);
  const claimRef = { namespace: OUTSIDE, name, uid: null, resourceVersion: null };
  await kubectl(['patch', `pv/${volumeName}`, '--type=merge', '--patch', JSON.stringify({ spec: { claimRef } })]);
  await apply(claim({ name }, { volumeName }), ...IN_COPY);
}

describe('a copy with a clone of the volume, and with the objects of its running original', () => {
  beforeAll(() => jest.spyOn(console, 'warn').mockImplementation());
  afterAll(async () => {
    await resetNamespaces();
    if (HAS_STORE) await deleteObjects(PREFIX);
  });

  const needs = 'it needs a CSI driver and an object store';
  scenarioIf(HAS_SNAPSHOTS && HAS_STORE, needs, 'serves, and neither writes nor expires backups', async () => {
    const manifests = synthCluster({
      members: 1,
      storage: { size: Size.gibibytes(10), storageClass: StorageClass.existing(SNAPSHOT_CLASS) },
      backup: { store: backupStore(PREFIX), path: 'own', retention: { count: 1 } },
    });
    await installStoreSecret();
    await apply(manifests);
    await firstBackup();
    const before = await backupKeys(PREFIX);

    await cloneClaim(`data-${MEMBER}`);
    await copyObjects('Secret', await list('secrets'));
    // the manifests have the immutable ones, with other host names
    await copyObjects('ConfigMap', (await list('configmaps')).filter((one) => !('immutable' in one)));
    await applyAsCopy(manifests);
    // an empty member would wait, because the path has backups
    await waitFor('the copy', ROLLED_SECONDS, async () => isReady(await get(`pod/${MEMBER}`, ...IN_COPY)));
    await kubectl(['create', 'job', 'now', `--from=cronjob/${engine.cluster}-backup`, ...IN_COPY]);
    print('operations', await waitFor('the refusal of its backup', ROLLED_SECONDS, async () => {
      const failure = (await get(STATUS, ...IN_COPY)).data?.['backup.failure'];
      if (!failure?.includes('is in use by another cluster')) throw new Error(`the last failure is: ${failure}`);
      return failure;
    }));

    expect(await backupKeys(PREFIX)).toEqual(before);
    expect((await leaseIn(PREFIX)).holder).toBe((await get(STATUS)).metadata.uid);
    // the same Job of the original does expire the first backup
    expect(await runBackupJob('operations', 'backup')).toContain('backup succeeded');
    expect(await backupKeys(PREFIX)).not.toEqual(expect.arrayContaining(before));
  });
});
