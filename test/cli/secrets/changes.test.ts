import { Size } from 'cdk8s';
import { AppSecret, BackupStore, EnvFrom, Variable } from '../../../lib';
import {
  KEY_CHANGES, SECRETS_MANAGER, changedAt, declaredSecrets, keyChangesAfter,
} from '../../../lib/cli/releases/rules';
import { ObjectSet } from '../../../lib/analysis/objects';
import { checkChanges, checkOwner } from '../../../lib/cli/commands/secrets/guards';
import { keyStates, rowsOf } from '../../../lib/cli/commands/secrets/listing';
import { Readers } from '../../../lib/cli/commands/secrets/readers';
import { missingSecrets } from '../../../lib/cli/releases/missing-secrets';
import { ago, running } from '../../analysis/status/failing-app';
import { aChart, aDatabase, aScheduledJob, aWebApp, aWorker, objectsOf } from '../../given';
import { invoke } from '../invoke';

const settings = AppSecret.existing('settings', ['A', 'B']);
const backups = AppSecret.existing('backups', ['access-key-id', 'secret-access-key', 'passphrase']);
const store = BackupStore.s3({ bucket: 'acme', region: 'eu-west-1', credentials: backups, cidrs: ['203.0.113.0/24'] });
/** Its pods have started 100 seconds ago. */
const LIVE = new ObjectSet(running({ envFrom: [EnvFrom.secret(settings)] }, (app, chart) => {
  aWorker(chart, { variables: { A: Variable.secret(settings, 'A') } });
  aScheduledJob(chart, { envFrom: [EnvFrom.secret(settings)] });
  const database = aDatabase(chart, { storage: { size: Size.gibibytes(10) }, backup: { store, passphrase: backups } });
  app.connectTo(database, { env: { DATABASE_URL: 'uri' } });
}));

function secretWith(keys: string[], name = 'settings', metadata = {}): any {
  const data = Object.fromEntries(keys.map((key) => [key, 'eA==']));
  const own = { name, namespace: 'shop', creationTimestamp: ago(900) };
  return { apiVersion: 'v1', kind: 'Secret', data, metadata: { ...own, ...metadata } };
}

/** Returns a Secret as the API server has it after a write of the command. */
function changed(secret: any, keys: string[], secondsAgo: number): any {
  const annotations = { [KEY_CHANGES]: keyChangesAfter(secret, keys) };
  const managedFields = [{ manager: SECRETS_MANAGER, time: ago(secondsAgo), fieldsV1: { 'f:data': { 'f:A': {} } } }];
  return { ...secret, metadata: { ...secret.metadata, annotations, managedFields } };
}

describe('a change of a Secret', () => {
  const restarted = (secret: any, changes: string[], keys = changes) =>
    new Readers(secret.metadata.name, LIVE).toRestart(secret, changes, keys).map(({ metadata }) => metadata.name)
      .sort();

  test.each([
    ['settings', ['A'], ['app', 'mailer']],
    ['settings', ['NEW'], ['app']],
    ['settings', [], []],
    ['backups', ['access-key-id'], []],
  ])('%s with the keys %j restarts %j', (name, keys, apps) =>
    expect(restarted(secretWith([], name), keys)).toEqual(apps));

  test('that was interrupted restarts the apps with old values when it is repeated', () => {
    expect(restarted(changed(secretWith(['A', 'B']), ['B'], 50), [], ['A', 'B'])).toEqual(['app']);
  });

  test('that has failed restarts the app again, although only pods of an older revision run', () => {
    const live = LIVE.all.map((object) => object.kind !== 'ReplicaSet' ? object
      : { ...object, metadata: { ...object.metadata, annotations: {} } });
    const secret = changed(secretWith(['B']), ['B'], 50);

    expect(new Readers('settings', new ObjectSet(live)).toRestart(secret, [], ['B'])).toHaveLength(1);
  });

  test('keeps the time of each key', () => {
    const secret = changed(changed(secretWith(['A']), ['A'], 500), ['GONE'], 50);

    expect([changedAt(secret, 'A'), changedAt(secret, 'GONE'), changedAt(secret)])
      .toEqual([500, 50, 50].map(ago).map(Date.parse));
  });

  test.each([
    [secretWith([], 'orders-db-orders'), /written by .*orders.*passwords\.md/],
    [secretWith([], 'mail',
      { ownerReferences: [{ kind: 'ExternalSecret', name: 'mail' }] }), 'the ExternalSecret mail'],
    [secretWith([], 'tls', { annotations: { 'cert-manager.io/certificate-name': 'tls' } }), 'cert-manager'],
  ])('is refused if a controller writes it (%#)', (secret, message) =>
    expect(() => checkOwner(secret, LIVE)).toThrow(message));

  const WRONG = { diagnoses: [{ message: 'the path shop/orders is encrypted with another passphrase' }] };
  const BACKED_UP = { lastBackup: ago(60) };
  test.each<[string, string[], object, boolean, string | undefined]>([
    ['a new value', ['passphrase'], BACKED_UP, false, 'encrypts the backups of orders'],
    ['a new value before the first backup', ['passphrase'], {}, false, 'encrypts the backups of orders'],
    ['a generated value instead of a lost one', [], BACKED_UP, true, 'set that from your copy'],
    ['the copy of a lost value', [], BACKED_UP, false, undefined],
    ['the correction of a value that opens nothing', ['passphrase'], WRONG, false, undefined],
  ])('of the passphrase to %s', (_, keys, facts, isGenerated, message) => {
    const status: any = { constructs: [{ name: 'orders', diagnoses: [], ...facts }] };
    const check = () => checkChanges(new Map([['passphrase', Buffer.from('new')]]), secretWith(keys, 'backups'),
      new Readers('backups', LIVE), status, isGenerated);

    (message ? expect(check) : expect(check).not).toThrow(message);
  });

  test('can\'t remove a declared key', () => {
    const remove = (key: string) => () =>
      checkChanges(new Map([[key, undefined]]), secretWith([key]), new Readers('settings', LIVE),
        { constructs: [] } as any, false);

    expect(remove('B')).toThrow(/B is declared for .*report/);
    expect(remove('OTHER')).not.toThrow();
  });

  test('knows the variables that hide a key', () => {
    expect(['DATABASE_URL', 'A'].map((key) => new Readers('settings', LIVE).overriding(key))).toEqual([['app'], []]);
  });
});

test('the list has missing keys, and the pods with old values, also of a removed key', () => {
  const secret = changed(changed(secretWith(['A']), ['A'], 500), ['GONE'], 50);
  const usual = { secret: 'settings', isMissing: false, overriddenIn: [], podsWithOldValue: [] };

  expect(keyStates('settings', secret, declaredSecrets(LIVE.all), LIVE)).toEqual([
    { ...usual, key: 'A', readBy: ['app', 'mailer', 'report'] },
    { ...usual, key: 'B', isMissing: true, readBy: ['app', 'report'] },
    { ...usual, key: 'GONE', readBy: [], podsWithOldValue: ['app-0'] },
  ]);
});

test('the list has no app as the reader of a key that its env overrides', () => {
  expect(rowsOf(keyStates('settings', secretWith(['DATABASE_URL']), [], LIVE))[1])
    .toEqual(['settings', 'DATABASE_URL', 'report (overridden in app)', 'set']);
});

describe('the plan', () => {
  const findingsWith = (secrets: object[], stage?: object, manifests = LIVE.all) => missingSecrets({
    manifests,
    cluster: { find: async () => secrets },
    session: { namespace: 'shop', kubectl: { flags: [] }, stage },
  } as any);
  const PRODUCTION = { isNamed: true, target: {}, command: (...words: string[]) =>
    `bin/production ${words.join(' ')}` };

  test('of a stage is stopped by a missing Secret or key, and names the command', async () => {
    expect((await findingsWith([secretWith(['A'])], PRODUCTION)).map(({ severity, commands }) =>
      `${severity}: ${commands}`).sort())
      .toEqual([
        'error: bin/production secrets set B',
        'error: bin/production secrets set access-key-id passphrase secret-access-key --secret backups',
      ]);
  });

  test('without a stage is stopped too', async () => {
    expect(await findingsWith([])).toMatchObject([{ severity: 'error' }, { severity: 'error' }]);
  });

  test('needs no optional Secret, and none that the manifests create', async () => {
    const chart = aChart();
    const external = AppSecret.external('mail', { store: 'vault', keys: { password: { key: 'mail' } } });
    aWebApp(chart, { envFrom: [EnvFrom.secret(settings, { optional: true }), EnvFrom.secret(external)] })
      .connectTo(aDatabase(chart));

    expect(await findingsWith([], PRODUCTION, objectsOf(chart))).toEqual([]);
  });

  test('has the same pods whatever keys are declared', () => {
    const [one, two] = [['A'], ['A', 'B']].map((keys) =>
      objectsOf(aWebApp(aChart(), { envFrom: [EnvFrom.secret(AppSecret.existing('settings', keys))] }))
        .map(({ spec }) => spec));

    expect(one).toEqual(two);
  });
});

test.each(['set KEY=hunter2', 'set KEY hunter2!', 'hunter2', 'unset KEY=hunter2'])(
  'secrets %s is refused, and not repeated', async (line) => {
    const { code, stderr } = await invoke('secrets', ...line.split(' '));

    expect([code, stderr]).toEqual([2, expect.stringMatching(/^error: (?!.*hunter2)/)]);
  });
