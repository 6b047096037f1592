import { Size } from 'cdk8s';
import { Account, DatabaseEngine, MysqlVersion, ReplicatedDatabaseProps } from '../../lib';
import { selects } from '../../lib/analysis/objects';
import { COMPLETE, MINIMAL, PASSPHRASE, aCluster, aStore } from '../backup/given';
import { aBroker, aChart, aDatabase, aKeyValueStore, objectsOf, rabbitmq } from '../given';
import { folderWith, invoke } from './invoke';

const LISTING = {
  path: 'shop/orders',
  backups: [{ name: '20261124-020000F', finished: '2026-11-24T02:01:00Z', bytes: 3 * 1024 ** 2 }],
  windows: [{ from: '2026-11-24T02:01:00Z', to: '2026-11-24T03:46:12Z' }],
  problems: [],
};
const ENDED = { phase: 'Succeeded', containerStatuses: [{ name: 'list', state: { terminated: {} } }] };

/** A namespace whose pods have `status` and `log`. */
class Namespace {
  public objects: any[] = [{ kind: 'Secret', metadata: { name: 's3-keys' } }, { kind: 'Secret', metadata: { name: 'encryption' } }];
  public status: object = ENDED;
  public log = `reading the store\n${JSON.stringify(LISTING)}\n`;
  public rejects?: RegExp;
  public onPoll = () => {};

  public async run(all: string[], input = '') {
    const args = all.filter((arg) => !/^--(context|namespace)=/.test(arg));
    return this.rejects?.test(`${args.join(' ')} ${input}`)
      ? { code: 1, stdout: '', stderr: 'denied' } : { code: 0, stdout: this.answer(args, input), stderr: '' };
  }

  private answer([verb, kinds, name]: string[], input: string): string {
    const isOfKinds = ({ kind }: any) => kinds.toLowerCase().split(',').some((one) => one.split('.')[0] === kind.toLowerCase());
    if (verb === 'create') {
      this.objects.push(...JSON.parse(input).items ?? [JSON.parse(input)]);
      return 'the-uid';
    }
    if (verb === 'delete') {
      const matchExpressions = name.replace('--selector=', '').split(',').map((term) => term.split('='))
        .map(([key, value]) => value ? { key, operator: 'In', values: [value] } : { key: key.slice(1), operator: 'DoesNotExist' });
      this.objects = this.objects.filter((object) => !isOfKinds(object) || !selects({ matchExpressions }, object.metadata.labels));
      return '';
    }
    if (verb === 'logs') {
      return this.log;
    }
    const [wanted] = input ? JSON.parse(input).items : [];
    if (wanted?.kind === 'Pod') {
      this.onPoll();
      return JSON.stringify({ status: this.status });
    }
    const items = this.objects.filter(({ kind, metadata }) => kind === wanted?.kind && metadata.name === wanted.metadata.name);
    return JSON.stringify({ items });
  }
}

let mockNamespace: Namespace;
jest.mock('../../lib/cli/system/process', () => ({ run: (_: string, args: string[], { input }: any) => mockNamespace.run(args, input) }));
beforeEach(() => {
  mockNamespace = new Namespace();
});

const store = aStore();
const backup = { store, passphrase: PASSPHRASE };
const restoreFrom = { store: aStore({ cidrs: ['198.51.100.0/24'] }), path: 'old' };
const databases = [{ name: 'orders' }];
const manifestsOf = (construct: any) => folderWith({ 'shop.json': objectsOf(construct) });
const database = (props: Partial<ReplicatedDatabaseProps>) => manifestsOf(aDatabase(aChart(), { databases, ...props }));
const ORDERS = database({ backup });
const names = () => mockNamespace.objects.map(({ metadata }) => metadata.name);

async function planned(manifests: string, ...args: string[]): Promise<{ pod: any; items: any[] }> {
  const { stdout, stderr } = await invoke('backups', manifests, '--dry-run', ...args);
  expect(stderr).toBe('');
  const { items } = JSON.parse(stdout);
  return { items, pod: items.find(({ kind }: any) => kind === 'Pod') };
}

test.each([[200, '256Mi'], [900, '900Mi']])('with %d MiB in backup.resources, the pod has %s', async (mebibytes, expected) => {
  const { pod } = await planned(database({ backup: { ...backup, resources: { memory: Size.mebibytes(mebibytes) } } }));
  expect(pod.spec.containers[0].resources.limits.memory).toBe(expected);
});

describe('the pod needs only the Secrets of the store', () => {
  const engine = DatabaseEngine.mysql({ version: MysqlVersion.V9_7 });

  test.each<[string, () => string, string[], string[]]>([
    ['PostgreSQL', () => ORDERS, [], ['list']],
    ['PostgreSQL with only a source', () => database({ restoreFrom }), [], ['list', 'restoreFrom']],
    ['MySQL', () => database({ engine, backup, restoreFrom }), [], ['list']],
    ['the source of MySQL', () => database({ engine, backup, restoreFrom }), ['--of=restoreFrom'], ['list', 'restoreFrom']],
    ['the source of RabbitMQ', () => manifestsOf(aBroker(aChart(), undefined, { engine: rabbitmq(), restoreFrom })), [], ['list', 'restoreFrom']],
    ['the source of Valkey', () => manifestsOf(aKeyValueStore(aChart(), { restoreFrom })), [], ['list', 'restoreFrom']],
    ['a custom engine', () => manifestsOf(aCluster({ backup })), [], ['/etc/backup-job/backup.py', 'list']],
  ])('%s', async (_, manifests, args, ending) => {
    const { pod, items } = await planned(manifests(), ...args);
    const { volumes, containers: [{ command, env, volumeMounts }] } = pod.spec;
    const sources = volumes.flatMap((volume: any) => volume.projected?.sources ?? volume);
    const policies = items.filter(({ kind }) => kind === 'NetworkPolicy');

    expect(command.slice(-ending.length)).toEqual(ending);
    expect(volumeMounts.map(({ mountPath }: any) => mountPath).sort()).toEqual(['/etc/backup', '/etc/backup-job', '/tmp']);
    expect(volumes.map(({ name }: any) => name).sort()).toEqual(volumeMounts.map(({ name }: any) => name).sort());
    expect([...new Set(sources.flatMap(({ configMap }: any) => configMap?.name ?? []))].sort())
      .toEqual(items.filter(({ kind }) => kind === 'ConfigMap').map(({ metadata }) => metadata.name).sort());
    expect(['s3-keys', 'encryption']).toEqual(expect.arrayContaining(sources.flatMap(({ secret }: any) => secret?.name ?? [])));
    expect(env.filter(({ valueFrom }: any) => valueFrom)).toEqual([]);
    expect(pod.spec.automountServiceAccountToken).toBe(false);
    expect(pod.metadata.labels['app.kubernetes.io/component']).toBe('backup');
    expect(policies.map(({ spec }) => selects(spec.podSelector, pod.metadata.labels))).toEqual([true]);
    expect(JSON.stringify(policies)).toContain(ending.includes('restoreFrom') ? '198.51.100.0/24' : '203.0.113.0/24');
  });

  test('a cloud identity keeps the name of its ServiceAccount', async () => {
    const role = 'arn:aws:iam::123456789012:role/backups';
    const { pod, items } = await planned(database({ backup: { store: aStore({ credentials: undefined, account: Account.aws(role) }) } }));

    expect(pod.spec.serviceAccountName).toBe('orders-backup');
    expect(items[0].metadata).toMatchObject({ name: 'orders-backup', annotations: { 'eks.amazonaws.com/role-arn': role } });
  });
});

describe('backups reports its result, and leaves nothing behind', () => {
  const listing = (changes: object) => ({ log: JSON.stringify({ ...LISTING, ...changes }) });
  const waiting = (reason: string) => ({ phase: 'Pending', containerStatuses: [{ name: 'list', state: { waiting: { reason, message: 'no image' } } }] });
  const pending = waiting('ContainerCreating');

  test.each<[string, Partial<Namespace>, string[], number, RegExp]>([
    ['as tables', {}, [], 0, /20261124-020000F +2026-11-24T02:01:00Z +3.0 MiB[^]*2026-11-24T02:01:00Z +2026-11-24T03:46:12Z/],
    ['as JSON', {}, ['--format=json'], 0, /"to": "2026-11-24T03:46:12Z"/],
    ['for an empty path', listing({ backups: [], windows: [] }), [], 1, /Backups in shop\/orders: none/],
    ['for a damaged backup', listing({ backups: [{ name: 'a', problem: 'a file is missing' }] }), [], 1, /a +a file is missing/],
    ['for a path that can\'t be read', listing({ backups: [], problems: ['wrong \u001b key'] }), [], 1, /^Problems of shop\/orders\n {2}wrong \\u001b key/],
    ['when the program crashes', { log: 'Traceback\nMemoryError\n' }, [], 2, /printed no listing: Traceback \| MemoryError/],
    ['when the image is missing', { status: waiting('ImagePullBackOff') }, [], 2, /can't run: no image/],
    ['when the pod is rejected', { rejects: /"kind":"Pod","metadata"/ }, [], 2, /kubectl create failed: denied/],
    ['when a policy is rejected', { rejects: /"kind":"NetworkPolicy"/ }, [], 2, /kubectl create failed: denied/],
    ['at the time limit', { status: pending }, ['--timeout=1s'], 2, /stopped by --timeout after 1s, while the pod .* was Pending/],
    ['after SIGINT', { status: pending, onPoll: () => process.emit('SIGINT', 'SIGINT') }, [], 2, /error: stopped by SIGINT/],
  ])('%s', async (_, changes, args, code, output) => {
    Object.assign(mockNamespace, changes);
    const result = await invoke('backups', ORDERS, '--context=simulated', ...args);

    expect([result.code, result.stdout + result.stderr]).toEqual([code, expect.stringMatching(output)]);
    expect(names()).toEqual(['s3-keys', 'encryption']);
  });

  test('except a ServiceAccount that existed, or that an apply has taken over', async () => {
    const account = () => mockNamespace.objects.find(({ kind }) => kind === 'ServiceAccount');
    mockNamespace.onPoll = () => account().metadata.labels['app.kubernetes.io/instance'] = 'orders';
    await invoke('backups', ORDERS, '--context=simulated');
    await invoke('backups', ORDERS, '--context=simulated');

    expect(names()).toEqual(['s3-keys', 'encryption', 'orders-backup']);
  });

  test('or fails, with the command that deletes it', async () => {
    mockNamespace.rejects = /^delete Pod/;

    expect(await invoke('backups', ORDERS, '--context=simulated'))
      .toMatchObject({ code: 2, stderr: expect.stringContaining('run kubectl delete Pod,NetworkPolicy.networking.k8s.io,ConfigMap') });
  });
});

test.each<[string, () => string[], string]>([
  ['manifests without a store', () => [database({})], 'the manifests, there is no server with an object store'],
  ['an unknown instance', () => [ORDERS, '--instance=sales'], 'got \'sales\': use one of orders'],
  ['a prop that isn\'t set', () => [ORDERS, '--of=restoreFrom'], 'orders has no restoreFrom with an object store: leave --of out'],
  ['two sources', () => [ORDERS, '--cluster'], 'backups needs either --cluster or manifests, got both'],
  ['an engine that would take a backup instead', () => [manifestsOf(aCluster({ backup }, { ...COMPLETE, ...MINIMAL, listing: false }))],
    'the engine of orders, memo, has no backup Job with listing'],
  ['a missing passphrase', () => {
    mockNamespace.objects.pop();
    return [ORDERS];
  }, 'the Secret encryption doesn\'t exist'],
])('backups rejects %s', async (_, args, message) => {
  expect(await invoke('backups', ...args(), '--context=simulated')).toMatchObject({ code: 2, stderr: expect.stringContaining(message) });
});
