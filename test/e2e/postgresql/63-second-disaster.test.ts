// @engines postgresql-18
// @needs s3 readme postgresql-17
import { AppSecret, RecoveryTarget, ReplicatedDatabaseProps } from '../../../lib';
import { decoded, entries, remountSecrets } from '../helpers/accounts';
import { apply, exec, find, get, isReady, kubectl, list, waitFor } from '../helpers/cluster';
import {
  HAS_STORE, backupStore, deleteObject, deleteObjects, installStoreSecret, listObjects, newPrefix, scenarioWithStore,
} from '../helpers/object-store';
import { print } from '../helpers/scenario';
import { SECONDS, blockedStore, firstBackup, reportOf } from './backups';
import { synthDatabase } from './database-under-test';

const STEPS = "select string_agg(step::text, ',' order by step) from steps";
const PASSPHRASE = 'the first passphrase';

describe('a cluster whose backup path has a history', () => {
  const secret = AppSecret.existing('passphrase', ['passphrase']);
  const location = { store: backupStore(), path: newPrefix(), passphrase: secret };
  const recovering = { backup: { ...location, autoRecover: true } };

  const start = (props: Partial<ReplicatedDatabaseProps>, name = 'copy'): Promise<string> =>
    apply(synthDatabase({}, { members: 1, ...props }, name));
  const setPassphrase = (passphrase: string): Promise<string> => apply(JSON.stringify(
    { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'passphrase' }, stringData: { passphrase } }));
  const asSuperuser = async (sql: string, name = 'copy'): Promise<string> =>
    (await exec(`${name}-0`, ['psql', '-XAtq', 'orders', '-c', sql])).trim();
  const ready = (name = 'copy'): Promise<boolean> =>
    waitFor(`${name} to be ready`, SECONDS, async () => isReady(await get(`pod/${name}-0`)));
  const event = (reason: string): Promise<string> => waitFor(`the Event ${reason}`, SECONDS, async () =>
    (await list('events', '', `--field-selector=reason=${reason}`) as any[]).pop()?.message);

  /** With the password of the app's Secret, and without a second attempt. */
  async function asApp(sql: string, name = 'copy'): Promise<string> {
    const password = decoded((await entries(`secret/${name}-db-orders`)).password);
    const command = ['psql', '-XAtqw', '-h', 'localhost', '-U', 'orders', 'orders', '-c', sql];
    return (await exec(`${name}-0`, ['env', `PGPASSWORD=${password}`, ...command])).trim();
  }

  async function archiveStep(step: number, name = 'copy'): Promise<void> {
    await asApp(`insert into steps values (${step})`, name);
    const segment = await asSuperuser('select pg_walfile_name(pg_switch_wal() - 1)', name);
    await waitFor(`${segment} in the archive`, SECONDS, async () =>
      (await listObjects(location.path)).some(({ key }) => key.includes(`${segment}-`)));
  }

  /** Deletes what the loss of the namespace would, except the Secrets of the store. */
  async function lose(name = 'copy', { keepVolumes = false } = {}): Promise<void> {
    const selector = `--selector=app.kubernetes.io/instance=${name}`;
    await kubectl(['delete', 'statefulsets,deployments,cronjobs,jobs', selector, '--cascade=foreground']);
    await kubectl(['delete', keepVolumes ? 'configmaps' : 'configmaps,persistentvolumeclaims', selector]);
    await kubectl(['delete', 'secret', `${name}-system`, `${name}-db-orders`, '--ignore-not-found']);
  }

  async function listing(): Promise<{ backups: { name: string; problem?: string }[]; windows: object[]; problems: [] }> {
    const { spec } = (await get('cronjob/copy-backup')).spec.jobTemplate;
    spec.template.spec.containers[0].command.push('list');
    await apply(JSON.stringify({ apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'listing' }, spec }));
    await waitFor('the listing', SECONDS, async () => (await get('job/listing')).status.succeeded);
    const log = await kubectl(['logs', 'job/listing']);
    await kubectl(['delete', 'job/listing']);
    return JSON.parse(log.trim().split('\n').pop()!);
  }

  beforeAll(async () => {
    if (!HAS_STORE) return;
    await installStoreSecret();
    await setPassphrase(PASSPHRASE);
    await start({ backup: location });
    await firstBackup('copy');
    await asApp('create table steps (step int)');
    await archiveStep(1);
  });
  afterAll(async () => {
    if (!HAS_STORE) return;
    for (const name of ['copy', 'other']) await lose(name);
    await deleteObjects(location.path);
  });

  scenarioWithStore('waits for the store, its passphrase and autoRecover, and then has every row', async () => {
    await lose();
    await setPassphrase('another passphrase');
    await start({ backup: { ...location, store: blockedStore() } });
    print(63, await reportOf('copy', 'that NetworkPolicies allow it'));
    await start({ backup: location });
    print(63, await reportOf('copy', 'is encrypted with another passphrase'));
    await setPassphrase(PASSPHRASE);
    print(63, await reportOf('copy', 'backup.autoRecover: true'));
    expect(await exec('copy-0', ['ls', '/var/lib/postgresql'])).not.toMatch(/^pgdata$/m);
    await start(recovering);
    await ready();
    expect(await asApp(STEPS)).toBe('1');
    expect((await get('pod/copy-0')).status.containerStatuses[0].restartCount).toBe(0);
    await archiveStep(2);
    print(63, `${await event('RestoreSucceeded')}; the next backup: ${await firstBackup('copy')}`);
  });

  scenarioWithStore('recovers again, from the backup before the first disaster if the newest is damaged', async () => {
    await archiveStep(3);
    const bundles = (await listObjects(`${location.path}/backup`)).filter(({ key }) => key.endsWith('/bundle/1'));
    await deleteObject(bundles.pop()!.key);
    const { backups, windows, problems } = await listing();
    print(63, JSON.stringify({ backups, windows }));
    expect(backups.map(({ problem }) => problem)).toEqual([undefined, expect.stringContaining('bundle/1 is missing')]);
    expect([windows.length, problems]).toEqual([1, []]);
    await lose();
    await start({ ...recovering, restoreFrom: { ...location, path: `${location.path}-absent` } });
    await ready();
    expect(await asApp(STEPS)).toBe('1,2,3');
    expect(await kubectl(['logs', 'copy-0'])).toContain(`restored ${backups[0].name} and all WAL`);
    await archiveStep(4);
  });

  scenarioWithStore('archives nothing with another passphrase, and reports that', async () => {
    // otherwise the backup after the recovery would fail, and be reported first
    await firstBackup('copy');
    await setPassphrase('another passphrase');
    await remountSecrets();
    const why = await waitFor('the report', SECONDS, async () => {
      await asSuperuser('select txid_current(), pg_switch_wal()');
      const text = (await find('statefulset/copy'))?.metadata.annotations?.['cdk8s-patterns/why'];
      return text?.includes('passphrase') && text;
    }).finally(() => setPassphrase(PASSPHRASE));
    print(63, String(why));
    expect(why).toMatch(/^[ -~]*archiving failed: [ -~]*is encrypted with another passphrase[ -~]*$/);
    await remountSecrets();
    await archiveStep(5);
  });

  scenarioWithStore('starts from old volumes only if they have all that is archived', async () => {
    await lose('copy', { keepVolumes: true });
    await start(recovering);
    await ready();
    expect(await asSuperuser(STEPS)).toBe('1,2,3,4,5');
    const { metadata: { name, labels, annotations } } = await waitFor('the seal of the marker', SECONDS, async () => {
      const marker = await get('configmap/copy-config');
      return marker.metadata.annotations?.['cdk8s-patterns/uid'] !== undefined && marker;
    });
    await lose('copy', { keepVolumes: true });
    await start(recovering, 'other');
    await ready('other');
    await archiveStep(6, 'other');
    await lose('other');
    await start(recovering);
    print(63, await reportOf('copy', 'the volumes are older than the backups'));
    await lose('copy', { keepVolumes: true });
    // as Velero would restore it
    await apply(JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, labels, annotations } }));
    await start(recovering);
    await reportOf('copy', 'the volumes are older than the backups');
    expect(isReady(await get('pod/copy-0'))).toBe(false);
    await lose();
  });

  scenarioWithStore('is a source for restoreFrom, whose mistakes and later changes are reported', async () => {
    const { passphrase: _, ...withoutPassphrase } = location;
    await start({ restoreFrom: withoutPassphrase });
    print(63, await reportOf('copy', 'set restoreFrom.passphrase'));
    await start({ restoreFrom: { ...location, backup: 'absent' } });
    print(63, await reportOf('copy', 'there is no backup absent'));
    await start({ restoreFrom: location });
    await ready();
    expect(await asApp(STEPS)).toBe('1,2,3,4,5,6');
    await start({ restoreFrom: { ...location, target: RecoveryTarget.time('2026-01-01T00:00:00Z') } });
    print(63, await event('RestoreSourceChanged'));
  });
});
