import { App, Chart, Size } from 'cdk8s';
import {
  AccessMode, Account, AppSecret, BackupStore, EnvFrom, FolderBackup, HostSpread, Metrics, PatternDefaults,
  PersistentFolder, Rollout, Toleration, Volume,
} from '../../lib';
import { declaredSecrets, startOrder } from '../../lib/cli/releases/rules';
import { ObjectSet, backedUpSecrets, followsPodsOf, podTemplateOf } from '../../lib/analysis/objects';
import { statusOf } from '../../lib/cli/progress/diagnosis';
import { analyzeUpdate, servicesNamedBy } from '../../lib/analysis/updates';
import { aChart, aOneOffJob, aStatefulApp, aWebApp, aWorker, objectsOf } from '../given';
import { schemaErrors } from '../schemas/kubernetes-schema';
import { CIDRS, PASSPHRASE, aStore } from './given';

const store = aStore();

function aProtectedChart(backup: object = {}): Chart {
  const chart = aChart();
  PatternDefaults.of(chart).set({ backup: { store, passphrase: PASSPHRASE, autoRecover: true, ...backup } });
  return chart;
}

function withFolder(
  build: (chart: Chart, files: object) => unknown = aWebApp, backup?: object, ofFolder = {}, chart = aProtectedChart(),
): any[] {
  const folder = new PersistentFolder(chart, 'uploads', { size: Size.gibibytes(10), ...ofFolder });
  build(chart, { volumes: { '/srv': Volume.claim(folder) } });
  new FolderBackup(chart, 'uploads-backup', { folder, backup: backup && { store, ...backup } });
  return objectsOf(chart);
}

const find = (objects: any[], kind: string, name: string) =>
  objects.find((one) => one.kind === kind && one.metadata.name === name);
const podOf = (objects: any[], kind: string, name: string) => podTemplateOf(find(objects, kind, name));
const configOf = (objects: any[], name: string) =>
  JSON.parse(find(objects, 'ConfigMap', `${name}-backup-config`).data['config.json']);
const gateOf = ({ spec }: any) => spec.initContainers?.find(({ name }: any) => name === 'await-files');

describe('a folder with a backup in a bucket', () => {
  test('has valid objects, and the settings of the defaults', () => {
    const objects = withFolder(aWebApp, { retention: { days: 30 }, metrics: Metrics.prometheus() });

    expect(objects.filter(({ apiVersion }) => !apiVersion.includes('coreos'))
      .flatMap((one) => schemaErrors(one, '1.37'))).toEqual([]);
    expect(configOf(objects, 'uploads').backup).toMatchObject({
      autoRecover: true, retentionDays: 30, location: { path: 'shop/uploads', passphraseFile: expect.any(String) },
    });
    expect(JSON.stringify(find(objects, 'PrometheusRule', 'uploads-backups')))
      .toMatch(/BackupTooOld.*RestoreDrillFailed/);
  });

  test('makes its app wait, without giving it the keys or a way to the store', () => {
    const objects = withFolder();
    const ofApp = objects.filter(({ metadata }) => metadata.name === 'api');

    expect(podOf(objects, 'Deployment', 'api').spec.initContainers[0].name).toBe('await-files');
    expect(JSON.stringify(ofApp)).not.toMatch(/s3-keys|encryption|203\.0\.113/);
  });

  test.each([['CronJob', 'uploads-backup'], ['ReplicaSet', 'uploads-backup-now']])(
    'runs its %s as the app\'s user, on its node, and also alone', (kind, name) => {
      const scheduling = { nodeSelector: { pool: 'files' }, tolerations: [Toleration.of('files')] };
      const objects = withFolder((chart, files) =>
        aWebApp(chart, { ...files, scheduling, security: { user: 33, fsGroup: 44 } }));
      const pod = podOf(objects, kind, name);

      expect([followsPodsOf(pod, podOf(objects, 'Deployment', 'api')), followsPodsOf(pod)]).toEqual([true, true]);
      expect(pod.spec).toMatchObject({
        securityContext: { runAsUser: 33, fsGroup: 44, runAsNonRoot: true, fsGroupChangePolicy: 'OnRootMismatch' },
        nodeSelector: { pool: 'files' },
        tolerations: [{ key: 'files' }],
      });
    });

  test('is backed up as root only for an app that runs as it was built', () => {
    const objects = withFolder((chart, files) => aWebApp(chart, { ...files, security: { asBuilt: 'it is Apache' } }));
    const [backup] = podOf(objects, 'CronJob', 'uploads-backup').spec.containers;

    expect(backup.securityContext)
      .toMatchObject({ runAsUser: 0, capabilities: { add: expect.arrayContaining(['CHOWN']) } });
    expect(gateOf(podOf(objects, 'Deployment', 'api')).securityContext.runAsUser).toBe(0);
  });

  test('binds no pod to a node if it is shared, and no app that is alone', () => {
    const shared = withFolder(aWebApp, undefined, { shared: true });
    const alone = withFolder((chart, files) => aWebApp(chart, { ...files, replicas: 1, rollout: Rollout.recreate() }));
    const pods =
      [podOf(shared, 'CronJob', 'uploads-backup'), ...[shared, alone].map((one) => podOf(one, 'Deployment', 'api'))];

    expect(pods.map((pod) => followsPodsOf(pod))).toEqual([false, false, false]);
    expect(pods.slice(1).map(gateOf)).not.toContain(undefined);
  });

  test('doesn\'t make a finished OneOffJob run again', () => {
    const jobIn = (objects: any[]) => objects.find(({ kind }) => kind === 'Job').metadata.name;

    expect(jobIn(withFolder(aOneOffJob))).toBe(jobIn(withFolder(aOneOffJob, undefined, {}, aChart())));
  });

  test('has no objects in a stage without backups', () => {
    expect(withFolder(aWebApp, undefined, {}, aChart()).filter(({ kind }) => kind === 'CronJob')).toEqual([]);
  });

  test('is deployed before its new app', () => {
    const { servers, clients } = startOrder(withFolder(), new ObjectSet([]));

    expect(clients.map(({ metadata }) => metadata.name)).toEqual(['api']);
    expect(servers.map(({ metadata }) => metadata.name)).toContain('uploads-backup-now');
  });

  test.each([
    [{}, 'waiting', 'the volume has to be compared with its backups'],
    [{ 'volumes.wait': { message: 'restoring: 40 %' } }, 'waiting', 'restoring: 40 %'],
    [{ why: 'no such bucket' }, 'waiting', 'no such bucket'],
    [{ 'volumes.ready': {}, 'why': 'the last backup failed' }, 'done', 'the last backup failed'],
  ])('with the results %j is %s', (results, state, message) => {
    const data = Object.fromEntries(Object.entries(results).map(([key, value]) => [key, JSON.stringify(value)]));
    const live = withFolder().filter(({ kind, metadata }) => kind === 'ConfigMap' && /^uploads-/.test(metadata.name))
      .map((one) => one.data ? one : { ...one, data });

    const [found] = statusOf({ now: 0, namespaces: ['shop'], live, unread: [], logs: {} }).constructs;

    expect([found.name, found.state, found.diagnoses[0].message]).toEqual(['uploads', state, message]);
  });

  test.each([
    [{ suspend: true }, 'backups-stopped'],
    [{ retention: { days: 2 } }, 'retention-weakened'],
    [{ passphrase: AppSecret.existing('other', ['passphrase']) }, 'backups-stopped'],
  ])('the change %j is reported by diff', (change, rule) => {
    expect(analyzeUpdate(withFolder(), withFolder(aWebApp, change)).findings.map((one) => one.rule)).toContain(rule);
  });

  test.each<[string, () => unknown]>([
    ['no app or job mounts the folder', () => withFolder(() => undefined)],
    ['api writes to the volume as the user 10001, and mailer as 33', () => withFolder((chart, files) =>
      [aWebApp(chart, files), aWorker(chart, { ...files, security: { user: 33 } })])],
    ['which its access mode forbids',
      () => withFolder(aOneOffJob, {}, { adopt: { accessModes: [AccessMode.READ_WRITE_ONCE_POD] } })],
    ['backup.drill.command doesn\'t apply to an object store',
      () => withFolder(aWebApp, { drill: { command: ['check'] } })],
    ['restic reaches BackupStore.gcs() only at that of its cloud', () => withFolder(aWebApp, {
      store: BackupStore.gcs({
        bucket: 'backups',
        endpoint: 'https://gcs.acme.test',
        cidrs: CIDRS,
        account: Account.gcp('backups@acme-shop.iam.gserviceaccount.com'),
      }),
    })],
    ['scheduling.hostSpread spreads the pods', () => withFolder((chart, files) =>
      aWebApp(chart, { ...files, scheduling: { hostSpread: HostSpread.REQUIRED } }))],
  ])('is refused with: %s', (message, build) => {
    expect(build).toThrow(message);
  });

  test('without a passphrase fails until that is acknowledged', () => {
    const chart = new Chart(new App(), 'shop', { namespace: 'shop' });

    expect(() => withFolder(aWebApp, {}, {}, chart)).toThrow('unencrypted-backup');
  });
});

describe('a StatefulApp with the backup of the defaults', () => {
  const chart = aProtectedChart();
  aStatefulApp(chart, {
    volumes: { '/data': Volume.perPod(Size.gibibytes(1)), '/log': Volume.perPod(Size.gibibytes(2), { name: 'log' }) },
  });
  const objects = objectsOf(chart);

  test('has a CronJob for the claims of each member', () => {
    const { metadata, spec } = podOf(objects, 'CronJob', 'queue-backup-2');

    expect(spec.volumes.flatMap((one: any) => one.persistentVolumeClaim?.claimName ?? []))
      .toEqual(['data-queue-2', 'log-queue-2']);
    expect(spec.containers[0].env).toContainEqual({ name: 'BACKUP_GROUP', value: '2' });
    expect(metadata.labels['apps.kubernetes.io/pod-index']).toBe('2');
    expect(objects.flatMap((one) => schemaErrors(one, '1.37'))).toEqual([]);
  });

  test('restores a claim only after its member has chosen a node', () => {
    const pod = podOf(objects, 'ReplicaSet', 'queue-backup-1-now');
    const member = { metadata: { labels: { 'statefulset.kubernetes.io/pod-name': 'queue-1' } } };

    expect([followsPodsOf(pod), followsPodsOf(pod, member)]).toEqual([false, true]);
  });

  test('has no tool that diff takes for one of its clients', () => {
    const all = new ObjectSet(objects);
    const tools = all.workloads.filter(({ kind }) => kind !== 'StatefulSet');

    expect(tools.flatMap((one) => servicesNamedBy(one, all))).toEqual([]);
  });

  test('waits for all its volumes, and drills each member on a volume for all of them', () => {
    const { spec: job } = find(objects, 'CronJob', 'queue-drill').spec.jobTemplate;

    expect(gateOf(podOf(objects, 'StatefulSet', 'queue')).volumeMounts.map(({ name }: any) => name))
      .toEqual(['data', 'log']);
    expect([job.completions, JSON.stringify(job.template.spec.volumes)]).toEqual([3, expect.stringContaining('"3Gi"')]);
  });
});

describe('the declared Secrets', () => {
  const withSecrets = (chart = aProtectedChart()) => {
    const envFrom = ['settings', 'mail.example'].map((name) => EnvFrom.secret(AppSecret.existing(name, ['KEY'])));
    aWebApp(chart, { envFrom });
    aStatefulApp(chart);
    return objectsOf(chart);
  };

  test('are mounted by one Job, except for those of the store, and no Role can read any', () => {
    const objects = withSecrets();

    expect(backedUpSecrets(find(objects, 'CronJob', 'shop-secrets-backup')).sort())
      .toEqual(['mail.example', 'settings']);
    expect(JSON.stringify(objects.filter(({ kind }) => kind === 'Role').map(({ rules }) => rules)))
      .not.toContain('"secrets"');
    expect(objects.flatMap((one) => schemaErrors(one, '1.37'))).toEqual([]);
  });

  test('aren\'t needed by that Job, which runs after a disaster too', () => {
    const job = find(withSecrets(), 'CronJob', 'shop-secrets-backup');

    expect(declaredSecrets([job]).map(({ secret }) => secret.metadata.name).sort()).toEqual(['encryption', 's3-keys']);
  });

  test('are never backed up without a passphrase', () => {
    expect(find(withSecrets(aProtectedChart({ passphrase: undefined })), 'CronJob', 'shop-secrets-backup'))
      .toBeUndefined();
  });

  test('lose their backup with the last construct that declares one', () => {
    const chart = aProtectedChart();
    aWebApp(chart, { envFrom: [EnvFrom.secret(AppSecret.existing('settings', ['KEY']))] });
    aWorker(chart);
    chart.node.tryRemoveChild('api');

    expect(objectsOf(chart).filter(({ metadata }) => /secrets|restic/.test(metadata.name))).toEqual([]);
  });
});
