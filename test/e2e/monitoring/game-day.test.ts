// @engines postgresql-18
// @needs s3 pager kube-state-metrics
// @set-up real/set-up.ts
import { Duration, Size } from 'cdk8s';
import { AppSecret, DatabaseEngine, ServerTls, StorageClass } from '../../../lib';
import { POSTGRES_VERSION } from '../engines/images';
import { putCertificate } from '../helpers/certificates';
import { NAMESPACE, OUTSIDE, apply, get, resetNamespaces, waitFor } from '../helpers/cluster';
import { documentedCommands } from '../helpers/documented-commands';
import { HAS_STORE, backupStore, deleteObjects, installStoreSecret, newPrefix } from '../helpers/object-store';
import { scenarioIf } from '../helpers/scenario';
import { SMALL_CLASS, SmallDisks } from '../helpers/small-disks';
import { PATIENCE_SECONDS, PagedDatabase, runbook } from './paged-database';
import { HAS_PAGER, Pager } from './pager';

const isPossible = HAS_PAGER && HAS_STORE;
const scenario = (name: string, body: () => Promise<void>) =>
  scenarioIf(isPossible, 'it needs an object store, and the programs of Prometheus', name, body);
const OUTAGE_MINUTES = 5;
const STARTING = 'cdk8s_patterns:starting_since:timestamp_seconds';
const VOLUME = '/var/lib/postgresql';

const pager = new Pager();
const prefix = newPrefix();
const store = backupStore(prefix);
const storage = { size: Size.gibibytes(1), storageClass: StorageClass.existing(SMALL_CLASS) };
const tls = ServerTls.fromSecret(AppSecret.existing('orders-tls', ['tls.crt', 'tls.key', 'ca.crt']));
// Both namespaces have the same names. Each database gets other faults, so that they run side by side.
const small = new PagedDatabase(pager, NAMESPACE, 'orders', {
  members: 1,
  storage,
  engine: DatabaseEngine.postgresql({ version: POSTGRES_VERSION, tls }),
  // the content of a tmpfs counts as memory
  resources: { cpu: '200m', memory: Size.gibibytes(2) },
});
const replicated = new PagedDatabase(pager, OUTSIDE, 'orders', { members: 3 });
const archived = new PagedDatabase(pager, NAMESPACE, 'ledger', { members: 1, backup: { store } });
const neglected = new PagedDatabase(pager, OUTSIDE, 'ledger', { members: 1, backup: { store } });
const databases = [small, replicated, archived, neglected];

const certify = (days: number) =>
  putCertificate('orders-tls', ['orders-primary'], new Date(Date.now() + Duration.days(days).toMilliseconds()));
const inMember = (database: PagedDatabase, script: string, pod = `${database.name}-0`) =>
  database.kubectl('exec', pod, '--', 'sh', '-ec', script);

/** Lets all steps end, so that one failure doesn't hide the other results. */
async function sideBySide(...steps: Promise<unknown>[]): Promise<void> {
  const errors = (await Promise.allSettled(steps)).flatMap((one) => (one.status === 'rejected' ? [one.reason] : []));
  if (errors.length > 0) throw new Error(errors.map(({ message }) => message).join('\n\n'));
}

/** Waits until the start period is over, and no alert is even pending. */
async function quiet(database: PagedDatabase): Promise<void> {
  await database.ready();
  const own = `{namespace="${database.namespace}",app_kubernetes_io_instance="${database.name}"}`;
  await waitFor(`no alert of ${own}`, PATIENCE_SECONDS, async () => {
    const found = await pager.query(`ALERTS${own} or ${STARTING}${own} > 0 or absent(${STARTING}${own})`);
    if (found.length > 0) throw new Error(JSON.stringify(found));
    return true;
  });
}

async function updateAndSwitchOver(): Promise<void> {
  await quiet(replicated);
  await replicated.apply({ resources: { cpu: '210m' } });
  await replicated.ready();
  await replicated.kubectl('delete', 'pod', '-l', 'app.kubernetes.io/instance=orders,role=primary');
}

async function hibernateAndWake(): Promise<void> {
  await quiet(neglected);
  await neglected.apply({ hibernate: true });
  await neglected.kubectl('wait', '--for=delete', 'pod/ledger-0');
  await waitFor('the end of the rules', PATIENCE_SECONDS, async () =>
    (await pager.query(`${STARTING}{namespace="${OUTSIDE}",app_kubernetes_io_instance="ledger"}`)).length === 0);
  await neglected.apply({ hibernate: false });
}

const noPrimary = () => small.survive({
  fault: 'no primary', alert: 'PostgresqlNoPrimary', section: 'No primary',
  withinMinutes: OUTAGE_MINUTES, diagnosis: /Patroni is paused/,
  cause: () => inMember(small, `patronictl pause --wait; kill -INT $(head -1 ${VOLUME}/pgdata/postmaster.pid)`),
  repair: () => small.run(...runbook('No automatic failover')),
});

const fillingVolume = () => small.survive({
  fault: 'a filling volume', alert: 'VolumeNearlyFull', section: 'Filling volume',
  withinMinutes: 10, diagnosis: /Capacity: +1Gi/,
  cause: () => inMember(small, `cd ${VOLUME}; fallocate -l $(($(df -m --output=avail . | tail -1) - 120))M ballast`),
  repair: () => small.apply({ storage: { ...storage, expansion: { size: Size.gibibytes(2) } } }),
});

const expiringCertificate = () => small.survive({
  fault: 'an expiring certificate', alert: 'ServerCertificateExpiring', section: 'Expiring certificate',
  withinMinutes: 10, diagnosis: /orders-tls/,
  cause: () => certify(3),
  repair: () => certify(90),
});

/** Without the controller, nothing repairs the member before its alert. */
async function noControllerAndMissingMember(): Promise<void> {
  const since = Date.now();
  const member = await replicated.kubectl('get', 'pods', '-l', 'role=replica', '-o=jsonpath={.items[0].metadata.name}');
  const [, newCopy] = documentedCommands('how-to/troubleshooting.md', 'A member isn\'t ready');
  await sideBySide(replicated.survive({
    fault: 'no controller', alert: 'ControllerMissing', section: 'No controller',
    withinMinutes: 8, diagnosis: /0 desired/,
    cause: () => replicated.kubectl('scale', 'deployment/orders-controller', '--replicas=0'),
    repair: () => replicated.paged('PostgresqlMemberMissing', 'firing', since, 120).finally(() => replicated.apply()),
  }), replicated.survive({
    fault: 'a missing member', alert: 'PostgresqlMemberMissing', section: 'Missing member',
    withinMinutes: 8, diagnosis: new RegExp(`${member} +0/1`),
    cause: () => inMember(replicated,
      `cd ${VOLUME}/pgdata; rm -r pg_notify; kill -INT $(head -1 postmaster.pid)`, member),
    repair: () => replicated.run(newCopy.replace(/stock-2/g, member)),
  }));
}

const allPodsGone = () => replicated.survive({
  fault: 'all pods gone', alert: 'PostgresqlNoPrimary', section: 'No primary',
  withinMinutes: OUTAGE_MINUTES, diagnosis: /0\/0/,
  cause: () => replicated.kubectl('scale', 'statefulset/orders', 'deployment/orders-controller', '--replicas=0'),
  repair: () => replicated.apply(),
});

async function failingArchivingAndDrill(): Promise<void> {
  const since = Date.now();
  await archived.kubectl('patch', 'secret/object-store', '-p', '{"stringData":{"secret-access-key":"revoked"}}');
  const archiving = archived.survive({
    fault: 'failing archiving', alert: 'BackupArchiveFailed', section: 'Failing archiving',
    withinMinutes: 12, diagnosis: /archiving failed/,
    // the kubelet then updates the mounted Secret at once
    cause: () => archived.kubectl('annotate', 'pod/ledger-0', 'e2e=revoked'),
    repair: () => archived.paged('RestoreDrillFailed', 'firing', since, 300).finally(installStoreSecret),
  });
  await sideBySide(archiving, archived.survive({
    fault: 'a failed drill', alert: 'RestoreDrillFailed', section: 'Failed drill',
    withinMinutes: 12, diagnosis: /drill\.failure/,
    cause: () => archived.kubectl('create', 'job', 'sunday', '--from=cronjob/ledger-drill'),
    repair: () => archiving.then(() => archived.run(runbook('Failed drill')[1])),
  }));
}

const noUsableBackup = () => neglected.survive({
  fault: 'no usable backup', alert: 'BackupMissing', section: 'No usable backup',
  withinMinutes: 10, diagnosis: /ledger-backup .* True/,
  cause: () => neglected.apply({ backup: { store, path: 'moved', suspend: true, deadline: Duration.minutes(3) } }),
  repair: () => neglected.run(runbook('No usable backup')[1]),
});

/** The repair has the steps of docs/how-to/storage.md. */
const terminatingClaim = () => neglected.survive({
  fault: 'a deleted claim', alert: 'ClaimTerminating', section: 'Terminating claim',
  withinMinutes: 13, diagnosis: /Status: +Terminating/,
  cause: () => neglected.kubectl('delete', 'pvc/data-ledger-0', '--wait=false'),
  repair: async () => {
    const { volumeName } = (await get('pvc/data-ledger-0', '-n', OUTSIDE)).spec;
    const patch = (spec: object) => neglected.kubectl('patch', 'pv', volumeName, '-p', JSON.stringify({ spec }));
    await patch({ persistentVolumeReclaimPolicy: 'Retain' });
    await neglected.apply({ hibernate: true });
    await neglected.kubectl('wait', '--for=delete', 'pvc/data-ledger-0');
    await patch({ claimRef: { uid: null, resourceVersion: null } });
    // a new claim needs a new first backup, so the backups can't remain suspended
    await neglected.apply({ hibernate: false, backup: { store, path: 'moved' } });
    await neglected.ready();
    await patch({ persistentVolumeReclaimPolicy: 'Delete' });
  },
});

describe('the person on call for one of two namespaces with the same names', () => {
  let disks: SmallDisks | undefined;
  let stopDriver: (() => Promise<void>) | undefined;

  beforeAll(async () => {
    if (!isPossible) return;
    await pager.start([NAMESPACE, OUTSIDE]);
    disks = await SmallDisks.make(storage.size.toMebibytes(), true);
    await Promise.all([installStoreSecret(), certify(90)]);
    const { data, metadata: { name } } = await get('secret/object-store');
    await apply(JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name }, data }), '-n', OUTSIDE);
  });

  afterAll(async () => {
    if (!isPossible) return;
    pager.stop();
    await stopDriver?.();
    await resetNamespaces();
    await disks?.remove();
    await deleteObjects(prefix);
  });

  scenario('isn\'t paged by a first start, a rolling update, a switchover or a hibernation', async () => {
    await sideBySide(...databases.map((database) => database.apply()));
    await sideBySide(updateAndSwitchOver(), hibernateAndWake());
    await sideBySide(...databases.map(quiet));
    expect(await pager.query('last_over_time(ALERTS{alertstate="firing"}[1h])')).toEqual([]);
    expect(pager.pages).toEqual([]);
  });

  scenario('is paged by each fault, and ends it with its runbook', async () => {
    stopDriver = disks!.expandAfter(0);
    await sideBySide(
      noPrimary(), fillingVolume(), expiringCertificate(), noControllerAndMissingMember().finally(allPodsGone),
      failingArchivingAndDrill(), noUsableBackup(), terminatingClaim());
  });

  scenario('gets no page of the other namespace, and none remains', async () => {
    await sideBySide(...databases.map(quiet));
    expect(databases.flatMap(({ pages }) => pages)).toHaveLength(pager.pages.length);
    // these follow from the faults, if a repair takes some minutes
    small.expected.add('PostgresqlMemberMissing');
    replicated.expected.add('PostgresqlNotStreaming').add('PostgresqlMetricsMissing');
    archived.expected.add('BackupArchiveStalled');
    expect(databases.flatMap(({ pages, expected }) => pages.filter(({ labels }) => !expected.has(labels.alertname))))
      .toEqual([]);
  });
});
