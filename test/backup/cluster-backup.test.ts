import { Size } from 'cdk8s';
import { Account, AppSecret, BackupStore, ClusterBackup, Metrics, PatternDefaults, Peer, RecoveryTarget, ReplicatedDatabase, StorageClass } from '../../lib';
import { withoutOnDemand } from '../../lib/analysis/objects';
import { brokenReferences } from '../../lib/replicated/references';
import { aChart, aKeyValueStore, aLenientChart, objectOf, objectsOf } from '../given';
import { KUBERNETES_MINORS, schemaErrors } from '../schemas/kubernetes-schema';
import { CIDRS, COMPLETE, MINIMAL, PASSPHRASE, aCluster, aStore } from './given';

const store = aStore();
const withBackup = (backup: Partial<ClusterBackup> = {}) => aCluster({ backup: { store, ...backup } });
const configOf = (cluster: ReplicatedDatabase): any => JSON.parse(objectOf(cluster, 'ConfigMap', `${cluster.name}-backup-config`).data['config.json']);
const cronJobsOf = (cluster: ReplicatedDatabase): any[] =>
  withoutOnDemand(objectsOf(cluster)).filter(({ kind }) => kind === 'CronJob');
const podOf = (cluster: ReplicatedDatabase, name: string): any => objectOf(cluster, 'CronJob', name).spec.jobTemplate.spec.template.spec;
const volumeOf = ({ volumes }: any, name: string): any => volumes.find((volume: any) => volume.name === name);
const ALL_TYPES = { differentialSchedule: '0 14 * * *', incrementalSchedule: '30 * * * *' };

afterEach(() => jest.restoreAllMocks());

describe('a cluster with backups', () => {
  test('has a daily backup and a weekly drill, and keeps 14 days in its own path', () => {
    expect(cronJobsOf(withBackup()).map(({ metadata, spec }) => [metadata.name, spec.schedule, spec.timeZone, spec.concurrencyPolicy]))
      .toEqual([['orders-backup', '0 2 * * *', 'Etc/UTC', 'Forbid'], ['orders-drill', '0 5 * * 0', 'Etc/UTC', 'Forbid']]);
    expect(configOf(withBackup()).backup).toMatchObject({ retentionDays: 14, retentionCount: 1, location: { path: 'shop/orders' } });
  });

  test('keeps only a number of backups if no days are given', () => {
    expect(configOf(withBackup({ retention: { count: 3 } })).backup).toEqual({ retentionCount: 3, location: expect.anything() });
  });

  test('has a CronJob for each type of backup', () => {
    const cluster = withBackup({ ...ALL_TYPES, drill: { enabled: false } });
    expect(Object.values(cluster.cronJobs).map(({ name }) => [name, podOf(cluster, name).containers[0].env[0].value]))
      .toEqual([['orders-backup', 'full'], ['orders-backup-diff', 'differential'], ['orders-backup-incr', 'incremental']]);
  });

  test('is valid and complete with all options and the longest name', () => {
    const objects = objectsOf(aCluster({
      name: 'n'.repeat(40), backup: { store, passphrase: PASSPHRASE, ...ALL_TYPES }, restoreFrom: { store, path: 'old' }, metrics: Metrics.prometheus(),
    }, { ...COMPLETE, controllerUsesStore: true }));
    expect(brokenReferences(objects, { secrets: ['s3-keys', 'encryption'] })).toEqual([]);
    expect(objects.flatMap((object) => schemaErrors(object, KUBERNETES_MINORS[0]))).toEqual([]);
    expect(objects.filter(({ kind, metadata }) => kind === 'CronJob' && metadata.name.length > 52)).toEqual([]);
  });

  test('restarts no member for a new schedule or retention', () => {
    expect(objectOf(withBackup({ schedule: '0 3 * * 0', retention: { days: 30 }, suspend: true }), 'StatefulSet', 'orders').spec)
      .toEqual(objectOf(withBackup(), 'StatefulSet', 'orders').spec);
  });

  test('mounts keys, CA and passphrase as files that follow their Secrets, and that no member waits for', () => {
    const cluster = withBackup({ store: aStore({ ca: AppSecret.existing('s3-ca', ['ca.crt']) }), passphrase: PASSPHRASE });
    const pod = objectOf(cluster, 'StatefulSet', 'orders').spec.template.spec;
    const secrets = volumeOf(pod, 'backup').projected.sources.flatMap(({ secret }: any) => secret ?? []);
    const { credentialsFolder, caFile, passphraseFile } = configOf(cluster).backup.location;
    expect(secrets.flatMap(({ items }: any) => items.map(({ path }: any) => `/etc/backup/${path}`)))
      .toEqual([`${credentialsFolder}/access-key-id`, `${credentialsFolder}/secret-access-key`, caFile, passphraseFile]);
    expect(secrets.map(({ optional }: any) => optional)).toEqual([true, true, true]);
    expect(pod.containers[0].volumeMounts).toContainEqual({ name: 'backup', mountPath: '/etc/backup', readOnly: true });
  });

  test('gives the store only to the pods that the engine names', () => {
    const users = objectsOf(aCluster({ backup: { store } }, MINIMAL)).filter((object) => /s3-keys|203\.0\.113/.test(JSON.stringify(object)));
    expect(users.map(({ kind, metadata }) => `${kind} ${metadata.name}`))
      .toEqual(['CronJob orders-backup', 'NetworkPolicy orders-backup', 'CronJob orders-backup-now']);
  });

  test('lets no program create Jobs or pods', () => {
    const rules = objectsOf(withBackup()).flatMap((object) => object.rules ?? []);
    expect(rules.filter(({ resources, verbs }) => verbs.includes('create') && ['jobs', 'cronjobs', 'pods'].includes(resources[0]))).toEqual([]);
  });

  test('doesn\'t take scratch volumes from a default class that retains its disks', () => {
    const chart = aChart();
    PatternDefaults.of(chart).set({ storageClass: StorageClass.awsEbs() });
    const cluster = aCluster({ backup: { store }, storage: { size: Size.gibibytes(7) } }, COMPLETE, chart);
    const { spec } = volumeOf(podOf(cluster, 'orders-drill'), 'scratch').ephemeral.volumeClaimTemplate;
    expect([spec.storageClassName, spec.resources.requests.storage]).toEqual([undefined, '7Gi']);
  });

  test.each([['30 * * * *', 2], ['0 2 * * *', 25], ['0 2 * * 0', 169], ['0 2 1 * *', 745]])('with the schedule %s alerts after %d hours and the deadline', (schedule, hours) => {
    const { spec } = objectOf(aCluster({ backup: { store, schedule }, metrics: Metrics.prometheus() }), 'PrometheusRule', 'orders-controller');
    expect(spec.groups[0].rules.find(({ alert }: any) => alert === 'BackupTooOld').expr).toContain(`> ${(hours + 6) * 3600}) unless`);
  });
});

test('a cluster without backups has none of their objects and programs', () => {
  expect(JSON.stringify(objectsOf(aCluster({})))).not.toMatch(/orders-backup|\/etc\/backup|backup[\w.]+\.py"/);
});

describe('a store', () => {
  const secret = (key: string) => ({ credentials: AppSecret.existing('key', [key]), cidrs: CIDRS });
  test.each<[string, BackupStore, object]>([
    ['Amazon S3', aStore({ prefix: 'prod' }), { host: 's3.eu-central-1.amazonaws.com', port: 443, pathStyle: false, path: 'prod/shop/orders' }],
    ['a bucket with dots', aStore({ bucket: 'a.b.c' }), { pathStyle: true }],
    ['an endpoint', aStore({ endpoint: 'http://[2001:db8::1]:9000/' }), { endpoint: 'http://[2001:db8::1]:9000', host: '2001:db8::1', port: 9000, tls: false, pathStyle: true }],
    ['Azure', BackupStore.azure({ storageAccount: 'acme', container: 'backups', ...secret('account-key') }), { host: 'acme.blob.core.windows.net', bucket: 'backups' }],
    ['Google Cloud', BackupStore.gcs({ bucket: 'backups', cidrs: CIDRS, account: Account.gcp('backups@my-project.iam.gserviceaccount.com') }), { host: 'storage.googleapis.com' }],
  ])('has the address of %s', (_, given, location) => {
    expect(configOf(withBackup({ store: given })).backup.location).toMatchObject(location);
  });

  test('in the cluster is reached at the port of its pods', () => {
    const cluster = withBackup({ store: aStore({ endpoint: 'https://minio', cidrs: undefined, pods: Peer.pods({ app: 'minio' }), podPort: 9000 }) });
    expect(objectOf(cluster, 'NetworkPolicy', 'orders').spec.egress).toContainEqual({ to: [{ podSelector: { matchLabels: { app: 'minio' } } }], ports: [{ port: 9000, protocol: 'TCP' }] });
  });

  test('gives its cloud identity to the ServiceAccounts that use it', () => {
    const objects = objectsOf(withBackup({ store: aStore({ credentials: undefined, account: Account.aws('arn:aws:iam::123456789012:role/backups') }) }));
    expect(objects.filter(({ metadata }) => metadata.annotations?.['eks.amazonaws.com/role-arn']).map(({ metadata }) => metadata.name))
      .toEqual(['orders', 'orders-backup', 'orders-drill']);
  });
});

describe('a restored cluster', () => {
  test('can be a clone, which reads the path of its source with its passphrase, and has no CronJobs', () => {
    const clone = aCluster({ name: 'copy', restoreFrom: withBackup({ passphrase: PASSPHRASE }).restoreSource(RecoveryTarget.restorePoint('v2')) });
    expect(configOf(clone).restoreFrom).toMatchObject({ targetType: 'restore-point', target: 'v2', location: { path: 'shop/orders', passphraseFile: '/etc/backup/source/passphrase' } });
    expect(cronJobsOf(clone)).toEqual([]);
  });

  test('warns if its default database has another name than that of the source', () => {
    const warn = jest.spyOn(console, 'warn').mockImplementation();
    ['orders', 'copy'].forEach((name) =>
      objectsOf(aCluster({ name, databases: undefined, restoreFrom: { store, path: 'shop/orders' } }, COMPLETE, aLenientChart())));
    expect(warn.mock.calls).toEqual([[expect.stringContaining('apps get the default database \'copy\', which may be empty')]]);
  });

  test.each([true, false])('suspends its CronJobs exactly if it is a standby: %s', (standby) => {
    expect(cronJobsOf(aCluster({ backup: { store }, restoreFrom: { store, path: 'shop/orders-1', standby } })).map(({ spec }) => spec.suspend)).toEqual([standby, standby]);
  });
});

test.each([
  [{}, '0 * * * *'], [{ retention: { days: 3 } }, '0 * * * *'], [{ retention: { count: 7 } }, '0 2 * * *'],
  [{ schedule: '30 4 * * *' }, '30 4 * * *'],
])('the backups of Valkey with %j have the schedule %s', (backup, schedule) => {
  const store = aKeyValueStore(aChart(), { backup: { store: aStore(), ...backup } });

  expect(objectOf(store, 'CronJob', 'jobs-backup').spec.schedule).toBe(schedule);
});
