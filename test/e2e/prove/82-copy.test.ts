// @engines main
// @needs s3
// @needs(postgresql-18) readme postgresql-17
// @set-up real/set-up.ts
import { apply, exec, get, kubectl, list, resetNamespaces, waitFor } from '../helpers/cluster';
import { IN_COPY, applyAsCopy, backupKeys, copyObjects, leaseIn } from '../helpers/cluster-copy';
import { synthCluster } from '../helpers/cluster-under-test';
import { engine, memberName } from '../helpers/engine';
import {
  HAS_STORE, backupStore, deleteObjects, firstBackup, installStoreSecret, newPrefix, runBackupJob, scenarioWithStore,
} from '../helpers/object-store';
import { print } from '../helpers/scenario';
import { ROLLED_SECONDS } from '../helpers/time-budgets';

const PREFIX = newPrefix();
const MEMBER = memberName(0);
const PRODUCT = engine.clients.driver;

const inMember = (command: string): Promise<string> => exec(MEMBER, command.split(' '), { container: PRODUCT });
const sql = (statement: string): Promise<unknown> => engine.lifecycle!.asSuperuser(MEMBER, statement);
/** Creates something with the name `precious`, and lists such names. */
const [write, read] = {
  rabbitmq: ['add_vhost precious', 'list_vhosts'].map((words) => () => inMember(`rabbitmqctl ${words}`)),
  valkey: ['SET precious 1', 'KEYS *'].map((words) => () => inMember(`sh /etc/valkey/cli.sh ${words}`)),
}[PRODUCT] ?? ['create schema precious', 'select schema_name from information_schema.schemata']
  .map((statement) => () => sql(statement));

const manifests = (hibernate = false): string => synthCluster({
  members: 1,
  hibernate,
  backup: { store: backupStore(PREFIX), path: 'own', autoRecover: true, retention: { count: 1 } },
});
const status = () => get(`configmap/${engine.cluster}-backup-status`);
const [backups, lease] = [() => backupKeys(PREFIX), () => leaseIn(PREFIX)];

describe('a backup path', () => {
  beforeAll(() => jest.spyOn(console, 'warn').mockImplementation());
  afterAll(async () => {
    await resetNamespaces();
    if (HAS_STORE) await deleteObjects(PREFIX);
  });

  scenarioWithStore('isn\'t changed by a copy of its running cluster', async () => {
    await installStoreSecret();
    await apply(manifests());
    await firstBackup();
    expect(await kubectl(['logs', MEMBER, '--all-containers'])).not.toContain('Traceback');
    await copyObjects('Secret', [await get('secret/object-store')]);
    await applyAsCopy(manifests());
    await write();
    expect(await runBackupJob(82, 'backup')).toContain('backup succeeded');
    const before = await backups();
    print(82, await waitFor('the refusal of the copy', ROLLED_SECONDS, async () => {
      const why = (await get(`statefulset/${engine.cluster}`, ...IN_COPY)).metadata.annotations?.['cdk8s-patterns/why'];
      if (!why?.includes('is in use by another cluster')) throw new Error(`the annotation is: ${why}`);
      return why;
    }));
    expect([await backups(), (await lease()).holder]).toEqual([before, (await status()).metadata.uid]);
  });

  scenarioWithStore('is recovered by a plain apply after a disaster, and not by the waiting copy', async () => {
    await kubectl(['delete', 'cronjobs,jobs,statefulsets,deployments,replicasets', '--all', '--cascade=orphan']);
    await kubectl(['delete', 'pods', '--all', '--grace-period=1']);
    await kubectl(['delete', 'persistentvolumeclaims,configmaps,secrets', '--all']);
    await installStoreSecret();
    const began = Date.now();
    await apply(manifests());
    await firstBackup();
    print(82, `recovered and backed up ${((Date.now() - began) / 1000).toFixed(0)} s after the apply`);
    expect(String(await read())).toContain('precious');
    expect((await lease()).holder).toBe((await status()).metadata.uid);
    expect(await list('events', '', '--field-selector=reason=ProvisioningFailed')).toEqual([]);
  });

  scenarioWithStore('gets a first backup again after it has lost all its objects', async () => {
    // the copy of a PostgreSQL would start on the empty path
    await kubectl(['delete', 'statefulsets,deployments', '--all', '--cascade=foreground', ...IN_COPY]);
    const success = async () => (await status()).data?.['backup.success'];
    const [before, began] = [await success(), Date.now()];
    await deleteObjects(PREFIX);
    await waitFor('a new backup', ROLLED_SECONDS, async () => ![before, undefined].includes(await success()));
    print(82, `backed up ${((Date.now() - began) / 1000).toFixed(0)} s after the loss`);
    expect((await lease()).holder).toBe((await status()).metadata.uid);
    expect(await runBackupJob(82, 'drill')).toContain('drill succeeded');
  });

  scenarioWithStore('stays reserved while its cluster hibernates', async () => {
    await apply(manifests(true));
    await waitFor('the last renewal', 120, async () => (await lease()).asleep);
    print(82, JSON.stringify(await lease()));
  });
});
