import { spawnSync } from 'child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'fs';
import { tmpdir } from 'os';
import { Chart, Size } from 'cdk8s';
import { BackupStore, FolderBackup, Metrics, PersistentFolder, SnapshotBackup, StatefulAppProps, Volume } from '../../lib';
import { brokenReferences } from '../../lib/replicated/references';
import { MemoEngine } from '../engines/memo';
import { aBroker, aChart, aLenientChart, aDatabase, aStatefulApp, objectOf, objectsOf } from '../given';
import { testWithPython } from '../python';
import { KUBERNETES_MINORS, schemaErrors } from '../schemas/kubernetes-schema';
import { aStore } from './given';

const warn = jest.spyOn(console, 'warn').mockImplementation();
afterAll(() => warn.mockRestore());

const store = BackupStore.snapshots();
const size = Size.gibibytes(1);
const volumes = { '/logs': Volume.perPod(size, { name: 'logs' }), '/data': Volume.perPod(size) };
const restoreFrom = { backup: 'queue-20261124-020000' };

const drill = { command: ['queue', 'verify'] };

const anApp = (props: Partial<StatefulAppProps> = {}) => Chart.of(aStatefulApp(aLenientChart(), { members: 2, volumes, ...props }));
const settingsOf = (chart: Chart) => JSON.parse(objectsOf(chart).find(({ data }) => data?.['settings.json']).data['settings.json']);
const execRules = (chart: Chart, role: string) => objectOf(chart, 'Role', role).rules.filter(({ resources }: any) => resources[0] === 'pods/exec');

const alertsOf = (chart: Chart, name: string) => objectOf(chart, 'PrometheusRule', name).spec.groups[0].rules.map(({ alert }: any) => alert);
const BACKUP_ALERTS = ['BackupStatusMissing', 'BackupMissing', 'BackupTooOld', 'BackupFailed'];

function aFolderBackup(backup: SnapshotBackup): Chart {
  const chart = aLenientChart();
  new FolderBackup(chart, 'backup', { folder: new PersistentFolder(chart, 'uploads', { size }), backup });
  return chart;
}

describe('backup of a StatefulApp', () => {
  test('snapshots all volumes of each member nightly, and keeps them for 14 days', () => {
    const chart = anApp({ backup: { store } });
    expect(objectOf(chart, 'CronJob', 'queue-backup').spec).toMatchObject({ schedule: '0 2 * * *', timeZone: 'Etc/UTC', concurrencyPolicy: 'Forbid' });
    expect(settingsOf(chart)).toEqual({
      name: 'queue', hooks: {}, retentionDays: 14, retentionCount: 1, deadlineSeconds: 21600,
      groups: [{ 'data-queue-0': '-data-0', 'logs-queue-0': '-logs-0' }, { 'data-queue-1': '-data-1', 'logs-queue-1': '-logs-1' }],
    });
  });

  test('passes class, retention and hooks unchanged', () => {
    const hooks = { before: ['sh', '-c', 'echo "$(HOME)" \\ é'], after: ['thaw'] };
    const backup = { store: BackupStore.snapshots({ snapshotClass: 'ebs' }), retention: { count: 3 }, ...hooks };
    expect(settingsOf(anApp({ backup }))).toMatchObject({ snapshotClass: 'ebs', retentionCount: 3, hooks });
  });

  test('may run commands only with a hook, and only in the members', () => {
    expect(execRules(anApp({ backup: { store } }), 'queue-backup')).toEqual([]);
    expect(execRules(anApp({ backup: { store, before: ['sync'] } }), 'queue-backup')).toMatchObject([{ resourceNames: ['queue-0', 'queue-1'] }]);
  });

  test('changes no other object, and a restore adds only its check', () => {
    const objects = objectsOf(anApp({ backup: { store, before: ['sync'] }, restoreFrom }));
    const pod = objects.find(({ kind }) => kind === 'StatefulSet').spec.template.spec;
    expect(pod.initContainers).toHaveLength(1);
    delete pod.initContainers;
    expect(objects).toEqual(expect.arrayContaining(objectsOf(anApp())));
  });

  test.each(KUBERNETES_MINORS)('is valid for Kubernetes %s', (minor) => {
    const objects = objectsOf(anApp({ backup: { store, before: ['sync'], drill }, restoreFrom }));
    expect([...objects.flatMap((object) => schemaErrors(object, minor)), ...brokenReferences(objects)]).toEqual([]);
  });
});

describe('the drill of a StatefulApp', () => {
  test('runs weekly, with the image and the user of the app, and without a token for the command', () => {
    const chart = anApp({ image: 'ghcr.io/acme/queue:9.0.0', security: { user: 20_000 }, backup: { store, drill } });
    expect(objectOf(chart, 'CronJob', 'queue-drill').spec).toMatchObject({ schedule: '0 5 * * 0', suspend: false });
    const { suspend, jobTemplate } = objectOf(chart, 'CronJob', 'queue-verify').spec;
    expect([suspend, jobTemplate.spec.template.spec]).toMatchObject([true, {
      automountServiceAccountToken: false, securityContext: { runAsUser: 20_000 }, containers: [{ image: 'ghcr.io/acme/queue:9.0.0', ...drill }],
    }]);
  });
});

describe('the metrics of snapshots', () => {
  const metrics = Metrics.prometheus({ labels: { release: 'main' } });

  test('are scraped like the app', () => {
    const chart = anApp({ metrics, backup: { store, drill } });
    expect(alertsOf(chart, 'queue-backup-metrics')).toEqual([...BACKUP_ALERTS, 'RestoreDrillFailed', 'RestoreDrillMissing', 'RestoreDrillTooOld']);
    expect(objectOf(chart, 'PodMonitor', 'queue-backup-metrics').metadata.labels.release).toBe('main');
  });

  test('need a pod only if they are requested', () => {
    expect(alertsOf(aFolderBackup({ store, metrics }), 'uploads-backup-metrics')).toEqual(BACKUP_ALERTS);
    expect(objectsOf(aFolderBackup({ store })).map(({ kind }) => kind)).not.toContain('Deployment');
  });
});

describe('restore of a StatefulApp', () => {
  test('warns until the prop is removed', () => {
    warn.mockClear();
    [{ backup: { store, drill } }, { restoreFrom }].forEach((props) => objectsOf(anApp(props)));
    expect(warn.mock.calls).toEqual([[expect.stringContaining('restoreFrom creates every missing claim')]]);
  });

  test('creates each claim from its own snapshot, before the StatefulSet and safe from pruning', () => {
    const objects = objectsOf(anApp({ name: 'copy', restoreFrom }));
    const claims = objects.slice(0, objects.findIndex(({ kind }) => kind === 'StatefulSet')).filter(({ kind }) => kind === 'PersistentVolumeClaim');
    expect(Object.fromEntries(claims.map(({ metadata, spec }) => [metadata.name, spec.dataSource.name]))).toEqual({
      'data-copy-0': 'queue-20261124-020000-data-0', 'logs-copy-0': 'queue-20261124-020000-logs-0',
      'data-copy-1': 'queue-20261124-020000-data-1', 'logs-copy-1': 'queue-20261124-020000-logs-1',
    });
    claims.forEach(({ metadata }) => expect(metadata.annotations).toMatchObject({ 'helm.sh/resource-policy': 'keep' }));
  });
});

describe('the check of restored claims', () => {
  const initOf = (chart: Chart) => objectsOf(chart).find(({ kind }) => kind === 'StatefulSet').spec.template.spec.initContainers;

  test('precedes all containers that could write, and ends with the restore', () => {
    const sidecars = [{ name: 'agent', image: 'ghcr.io/acme/agent:1.0.0' }];
    expect(initOf(anApp({ restoreFrom, sidecars })).map(({ name }: any) => name)).toEqual(['check-restored-claims', 'agent']);
    expect(initOf(anApp())).toBeUndefined();
  });

  test('guards a custom engine', () => {
    const engine = new MemoEngine(() => ({ clientUri: 'memo://{username}:{password}@{host}:{port}/{database}' }));
    const database = aDatabase(aLenientChart(), { engine, restoreFrom: { store, path: 'orders-20261124-020000' } });
    expect(initOf(Chart.of(database))[0].command.at(-1)).toBe('/restored/data');
  });

  testWithPython('fails until any volume has a file', () => {
    const folder = mkdtempSync(`${tmpdir()}/restored-`);
    const [program, ...args] = initOf(anApp({ restoreFrom }))[0].command.map((word: string) => word.replace(/^\/restored/, folder));
    ['data/lost+found', 'data/sub', 'logs'].forEach((path) => mkdirSync(`${folder}/${path}`, { recursive: true }));
    const results = ['data/lost+found/a', 'data/sub/a', 'logs/a'].map((file) => {
      writeFileSync(`${folder}/${file}`, '');
      const { status, stderr } = spawnSync(program, args, { encoding: 'utf8' });
      return [status, /the volume (\w+) has no files/.exec(stderr)?.[1]];
    });
    rmSync(folder, { recursive: true });
    expect(results).toEqual([[1, 'data'], [0, undefined], [0, undefined]]);
  });
});

describe('a PersistentFolder', () => {
  test('has one snapshot with the name of the backup', () => {
    const chart = aFolderBackup({ store });
    expect(settingsOf(chart)).toMatchObject({ name: 'uploads', groups: [{ uploads: '' }] });
    expect(execRules(chart, 'uploads-backup')).toEqual([]);
  });

  test('is restored from that snapshot', () => {
    const { claim } = new PersistentFolder(aChart(), 'uploads', { size, restoreFrom });
    expect(claim.toJson().spec.dataSource).toEqual({ apiGroup: 'snapshot.storage.k8s.io', kind: 'VolumeSnapshot', name: restoreFrom.backup });
  });
});

describe('a database with a snapshot store', () => {
  const chart = Chart.of(aDatabase(aLenientChart(), { backup: { store }, restoreFrom: { store, path: 'orders-20261124-020000' } }));

  test('snapshots and restores the volume of each member', () => {
    expect(settingsOf(chart).groups).toEqual([0, 1, 2].map((i) => ({ [`data-orders-${i}`]: `-data-${i}` })));
    expect(objectOf(chart, 'PersistentVolumeClaim', 'data-orders-2').spec.dataSource.name).toBe('orders-20261124-020000-data-2');
  });

  test('keeps empty members from bootstrapping', () => {
    expect(objectOf(chart, 'StatefulSet', 'orders').metadata.annotations['cdk8s-patterns/restores-snapshots']).toBe('orders-20261124-020000');
  });

  test('has the same members as without backups', () => {
    expect(objectOf(chart, 'StatefulSet', 'orders').spec).toEqual(aDatabase(aLenientChart()).statefulSet.toJson().spec);
  });

  test('has the alerts of its controller', () => {
    const database = aDatabase(aChart(), { backup: { store, drill: { enabled: false }, autoRecover: false }, metrics: Metrics.prometheus() });
    expect(alertsOf(Chart.of(database), 'orders-controller')).toEqual([...BACKUP_ALERTS, 'ControllerMissing']);
  });

  test('can be restored from an object store', () => {
    const database = aDatabase(aChart(), { backup: { store }, restoreFrom: { store: aStore(), path: 'old/orders' } });
    expect(objectsOf(database).filter(({ metadata }) => metadata.name === 'orders-backup-status')).toHaveLength(1);
  });
});

describe('invalid snapshot props', () => {
  test.each<[string, () => unknown]>([
    ['[shop/queue] backup.path doesn\'t apply to volume snapshots', () => anApp({ backup: { store: BackupStore.snapshots(), path: 'a' } })],
    ['[shop/queue] backup.before is empty: name a program, or leave it out', () => anApp({ backup: { store, before: [] } })],
    ['[shop/queue] backup applies to volumes of Volume.perPod(), and the app has none', () => anApp({ volumes: {}, backup: { store } })],
    ['[shop/queue] restoreFrom applies to volumes of Volume.perPod(), and the app has none', () => anApp({ volumes: {}, restoreFrom })],
    ['[shop/queue] name must have at most 45 characters', () => anApp({ name: 'a'.repeat(46), backup: { store } })],
    ['[shop/queue] restoreFrom.backup must be the name of an object', () => anApp({ restoreFrom: { backup: 'A' } })],
    ['[shop/backup] backup.after: the value of --password looks like a secret', () => aFolderBackup({ store, after: ['thaw', '--password', 'hunter22'] })],
    ['[shop/backup] backup.drill.image is missing', () => aFolderBackup({ store, drill })],
    ['[shop/queue] backup.drill.command is empty', () => anApp({ backup: { store, drill: { command: [] } } })],
    ['[shop/orders] restoreFrom has volume snapshots, and backup an object store', () => aDatabase(aChart(), { backup: { store: aStore() }, restoreFrom: { store, path: 'orders-20261124-020000' } })],
    ['[shop/uploads] restoreFrom and adopt contradict each other', () => new PersistentFolder(aChart(), 'uploads', { size, restoreFrom, adopt: {} })],
    ['[shop/orders] backup.drill doesn\'t apply to volume snapshots', () => aDatabase(aChart(), { backup: { store, drill: {} } })],
    ['[shop/orders] restoreFrom.standby doesn\'t apply to volume snapshots', () => aDatabase(aChart(), { restoreFrom: { store, path: 'a', standby: true } })],
    ['[shop/orders] restoreFrom.path must be a snapshot backup of a database with the same name', () => aDatabase(aChart(), { restoreFrom: { store, path: restoreFrom.backup } })],
    ['[shop/orders] its backups are volume snapshots', () => aDatabase(aChart(), { backup: { store } }).restoreSource()],
    ['[shop/events] backup.store must be an object store', () => aBroker(aChart(), undefined, { backup: { store } })],
    ['[site/backup] folder is in the namespace \'shop\', and its backup in \'site\'', () => {
      const folder = new PersistentFolder(aChart(), 'uploads', { size });
      new FolderBackup(new Chart(folder.node.root, 'site', { namespace: 'site' }), 'backup', { folder, backup: { store } });
    }],
  ])('%s', (error, create) => {
    expect(create).toThrow(error);
  });
});
