// @engines postgresql-18
// @needs main readme postgresql-17
// @set-up updates/set-up.ts
import { Chart, Size } from 'cdk8s';
import { DatabaseEngine, DatabasePrivileges, PostgresVersion, ReplicatedDatabase } from '../../../lib';
import { analyzeUpdate } from '../../../lib/analysis/updates';
import { NAMESPACE, apply, exec, get, kubectl, list, waitFor } from '../helpers/cluster';
import { runDocumented } from '../helpers/documented-commands';
import { newApp, objectsIn } from '../helpers/new-app';
import { scenario } from '../helpers/scenario';
import { ROLLED_SECONDS, SETTLED_SECONDS } from '../helpers/time-budgets';

const { V17, V18 } = PostgresVersion;
const COUNT = 'select count(*) from items where id <= 100';

function objectsOf(name: string, version: PostgresVersion, gibibytes = 1): any[] {
  const chart = new Chart(newApp(), name, { namespace: NAMESPACE });
  new ReplicatedDatabase(chart, name, {
    engine: DatabaseEngine.postgresql({ version, extensions: [{ name: 'pgcrypto' }] }),
    members: 1,
    storage: { size: Size.gibibytes(gibibytes) },
    resources: { cpu: '500m' },
    databases: [{ name: 'orders', users: [{ name: 'reports', privileges: DatabasePrivileges.READ_ONLY }] }],
  });
  return objectsIn(chart);
}

const applyAll = (items: object[]) => apply(JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
const commandsOf = (rule: string, before: any[], after: any[]) =>
  analyzeUpdate(before, after).findings.find((found) => found.rule === rule)!.commands!;
const why = async (name: string) => (await get(`statefulset/${name}`)).metadata.annotations?.['cdk8s-patterns/why'];
const eventsOf = (name: string) => list('events', '', `--field-selector=involvedObject.kind=StatefulSet,involvedObject.name=${name}`) as Promise<any[]>;

async function secretOf(name: string, key: string): Promise<string> {
  return Buffer.from((await get(`secret/${name}`)).data![key], 'base64').toString();
}

/** Logs in with a password, as apps and the controller do. */
async function query(cluster: string, user: string, password: string, sql: string): Promise<string> {
  const connection = `host=${cluster}-0.${cluster}-headless user=${user} password=${password} dbname=orders connect_timeout=30`;
  return (await exec(`${cluster}-0`, ['psql', '-Atq', connection, '-c', sql])).trim();
}

const asOwner = async (cluster: string, sql: string) => query(cluster, 'orders', await secretOf(`${cluster}-db-orders`, 'password'), sql);

beforeAll(() => jest.spyOn(console, 'warn').mockImplementation());
afterAll(() => kubectl(['delete', 'statefulsets,deployments', '--all']));

describe('the commands that diff prints for a database', () => {
  scenario('work on a database that was loaded from pg_dumpall, which keeps the passwords of its Secrets', async () => {
    const commands = [
      'kubectl exec service/orders-primary -- pg_dumpall > dump.sql',
      'kubectl exec service/orders-v18-primary -i -- psql --quiet < dump.sql',
    ];
    await applyAll([...objectsOf('orders', V17), ...objectsOf('orders-v18', V18)]);
    await waitFor('both databases', ROLLED_SECONDS, async () => await asOwner('orders', 'select 1') && asOwner('orders-v18', 'select 1'));
    await asOwner('orders', 'create table items (id serial primary key, hash text default crypt(\'a\', gen_salt(\'md5\')));'
      + 'insert into items select from generate_series(1, 100)');
    await exec('orders-0', ['psql', '-d', 'orders', '-c', 'create role manual login password \'kept\' in role orders']);
    expect((await eventsOf('orders')).filter(({ type }) => type === 'Warning')).toEqual([]);

    const output = await runDocumented(['exec 2>&1', ...commands]);
    await kubectl(['delete', 'statefulset/orders', 'deployment/orders-controller', '--wait=false']);

    expect(output.split('\n').filter((line) => line.includes('ERROR') && !line.includes('already exists'))).toEqual([]);
    const logins = [['orders', 'db-orders', 'password'], ['reports', 'user-reports', 'password'], ['postgres', 'system', 'superuser-password']];
    for (const [user, secret, key] of logins) {
      const password = await secretOf(`orders-v18-${secret}`, key);
      expect(await waitFor(`the new password of ${user}`, SETTLED_SECONDS, () => query('orders-v18', user, password, COUNT))).toBe('100');
    }
    await expect(query('orders-v18', 'orders', await secretOf('orders-db-orders', 'password'), 'select 1')).rejects.toThrow('authentication failed');
    expect(await query('orders-v18', 'manual', 'kept', 'select current_setting(\'server_version_num\')::int / 10000')).toBe('18');
    expect(await asOwner('orders-v18', 'insert into items default values returning id')).toBe('101');
    await waitFor('the controller to settle', SETTLED_SECONDS, async () => await why('orders-v18') === undefined);
  });

  scenario('retain its volumes', async () => {
    await runDocumented(commandsOf('volume-shrunk', objectsOf('orders-v18', V18, 2), objectsOf('orders-v18', V18)));
    const volume = `pv/${(await get('pvc/data-orders-v18-0')).spec.volumeName}`;
    const { spec } = await get(volume);
    await kubectl(['patch', volume, '-p', '{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}']);

    expect(spec.persistentVolumeReclaimPolicy).toBe('Retain');
  });

  scenario('recreate its StatefulSet, and a claim that wasn\'t expanded is reported', async () => {
    const [before, larger] = [objectsOf('orders-v18', V18), objectsOf('orders-v18', V18, 2)];
    // for the library's own objects, diff advises `expansion` instead
    const foreign = (objects: any[]) => objects.map((one) => ({ ...one, metadata: { ...one.metadata, labels: {} } }));
    const [, orphan] = commandsOf('immutable-field', foreign(before), foreign(larger));
    await runDocumented([orphan]);
    await applyAll(larger);

    const message = 'the size 2Gi is declared, but there is only 1Gi in data-orders-v18-0';
    await waitFor('the reason', ROLLED_SECONDS, async () => (await why('orders-v18'))?.includes(message));
    await waitFor('the Event', SETTLED_SECONDS, async () => (await eventsOf('orders-v18')).some(({ reason }) => reason === 'VolumeDiffers'));
    await runDocumented([orphan]);
    await applyAll(before);
    await waitFor('the controller to settle', ROLLED_SECONDS, async () => (await kubectl(['logs', 'deployment/orders-v18-controller'])).endsWith('done\n'));
    expect(await asOwner('orders-v18', COUNT)).toBe('100');
  });
});
