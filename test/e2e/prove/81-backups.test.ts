// @engines postgresql-18 mysql-9.7 rabbitmq-4.3
// @needs s3
// @needs(postgresql-18) readme postgresql-17
// @set-up real/set-up.ts
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { App, Chart, Size } from 'cdk8s';
import { AppSecret, BackupStore, BrokerEngine, DatabaseEngine, MessageBroker, ReplicatedDatabase } from '../../../lib';
import { NAMESPACE, apply, find, kubectl, list, resetNamespaces, waitFor } from '../helpers/cluster';
import { backupCommand } from '../helpers/backup-commands';
import { documentedCommands, runDocumented } from '../helpers/documented-commands';
import { MYSQL_IMAGE, MYSQL_VERSION, POSTGRES_VERSION, RABBITMQ_IMAGE, RABBITMQ_VERSION } from '../engines/images';
import { newApp } from '../helpers/new-app';
import { STORE, STORE_PODS, STORE_POD_PORT, STORE_SECRET, deleteObjects, installStoreSecret, newPrefix, scenarioWithStore } from '../helpers/object-store';
import { print } from '../helpers/scenario';
import { ROLLED_SECONDS } from '../helpers/time-budgets';

const PRODUCT = process.env.E2E_ENGINE ?? 'postgresql';
const MAIN = process.env.E2E_CLI ?? join(__dirname, '../../../lib/cli/main.ts');
const CLI = process.env.E2E_CLI ? [MAIN] : ['-r', require.resolve('ts-node/register/transpile-only'), MAIN];
const DENY_ALL = {
  apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { name: 'deny-all' }, spec: { podSelector: {}, policyTypes: ['Ingress', 'Egress'] },
};

const prefix = newPrefix();
const store = BackupStore.s3({
  ...STORE, prefix, credentials: STORE_SECRET, caConfigMap: 'kube-root-ca.crt', pods: STORE_PODS, podPort: STORE_POD_PORT,
});
const location = { store, path: 'orders', passphrase: STORE_SECRET };

function manifests(props: object): string {
  const chart = new Chart(newApp(), 'shop', { namespace: NAMESPACE });
  const common = { members: 1, storage: { size: Size.gibibytes(5) }, resources: { cpu: '500m' }, ...props };
  if (PRODUCT === 'rabbitmq') {
    new MessageBroker(chart, 'orders', { ...common, engine: BrokerEngine.rabbitmq({ version: RABBITMQ_VERSION, image: RABBITMQ_IMAGE }) });
  } else {
    const engine = PRODUCT === 'mysql'
      ? DatabaseEngine.mysql({ version: MYSQL_VERSION, image: MYSQL_IMAGE }) : DatabaseEngine.postgresql({ version: POSTGRES_VERSION });
    new ReplicatedDatabase(chart, 'orders', { ...common, engine, databases: [{ name: 'orders' }] });
  }
  return App.of(chart).synthYaml();
}

function backups(args: string[], input = '') {
  let finish: (result: { code: unknown; stderr: string; listing: any }) => void;
  const result = new Promise<Parameters<typeof finish>[0]>((resolve) => { finish = resolve; });
  const child = execFile(process.execPath, [...CLI, 'backups', '--format=json', ...args],
    (error, stdout, stderr) => finish({ code: error?.code ?? 0, stderr, listing: stdout && JSON.parse(stdout) }));
  child.stdin!.end(input);
  return { child, result };
}

const content = () => kubectl(['get', 'pods,configmaps,networkpolicies,serviceaccounts', '-o', 'name']);

beforeAll(() => jest.spyOn(console, 'warn').mockImplementation());
afterAll(() => deleteObjects(prefix).catch(() => {}));

describe('cdk8s-patterns backups', () => {
  let names: string[];
  let empty: string;

  scenarioWithStore('lists the backups of a running cluster', async () => {
    await installStoreSecret();
    await apply(manifests({ backup: location }));
    await waitFor('the first backup', ROLLED_SECONDS, async () => (await find('configmap/orders-backup-status'))?.data?.['backup.success']);
    await runDocumented([backupCommand('orders', '--now')]);

    const fromCluster = () => backups(['--cluster', `--namespace=${NAMESPACE}`]).result;
    const { code, listing, stderr } = await fromCluster();

    expect({ code, stderr, listing }).toMatchObject({ code: 0, listing: { path: `${prefix}/orders`, problems: [] } });
    names = listing.backups.map(({ name }: any) => name);
    expect(names).toHaveLength(2);
    await waitFor('a time to restore to', ROLLED_SECONDS, async () => listing.windows[0] ?? (await fromCluster()).listing.windows[0]);
    expect(await list('pods,configmaps,networkpolicies', 'cdk8s-patterns/listing')).toEqual([]);
  });

  scenarioWithStore('needs only the Secret of the store when the namespace was lost, and leaves nothing behind', async () => {
    await resetNamespaces();
    await installStoreSecret();
    await apply(JSON.stringify(DENY_ALL));
    await waitFor('the default objects', 60, async () => /kube-root-ca[^]*serviceaccount\/default/.test(empty = await content()));
    const npx = `mkdir dist; mv shop.yaml dist; npx() { shift 2; TS_NODE_PROJECT=${join(__dirname, '../../../tsconfig.json')} node ${CLI.join(' ')} "$@"; }`;

    const output = await runDocumented([npx, ...documentedCommands('how-to/restore.md', 'List the backups')], { 'shop.yaml': manifests({ backup: location }) });
    print(81, output);
    const { code, listing } = await backups(['-'], manifests({ restoreFrom: location })).result;

    names.forEach((name) => expect(output).toContain(name));
    expect([code, listing.backups.map(({ name }: any) => name)]).toEqual([0, names]);
    expect(await content()).toBe(empty);
  });

  scenarioWithStore('fails with the reason for a wrong passphrase', async () => {
    await kubectl(['create', 'secret', 'generic', 'wrong', '--from-literal=passphrase=another one']);

    const { code, listing } = await backups(['-'], manifests({ backup: { ...location, passphrase: AppSecret.existing('wrong', ['passphrase']) } })).result;

    expect([code, JSON.stringify(listing)]).toEqual([1, expect.stringContaining('passphrase')]);
  });

  scenarioWithStore('leaves nothing behind after SIGINT', async () => {
    const { child, result } = backups(['-'], manifests({ backup: location, scheduling: { nodeSelector: { 'example.com/missing': 'true' } } }));
    await waitFor('the pod and its parts', ROLLED_SECONDS, async () => (await list('configmaps', 'cdk8s-patterns/listing')).length > 0);
    child.kill('SIGINT');

    expect(await result).toMatchObject({ code: 2, stderr: expect.stringContaining('stopped by SIGINT') });
    expect(await content()).toBe(empty);
  });
});
