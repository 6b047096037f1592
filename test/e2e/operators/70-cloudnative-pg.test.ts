// @engines postgresql-17
// @needs cloudnative-pg
// @set-up real/set-up.ts
import type { Construct } from 'constructs';
import { CloudNativePgDatabase, CloudNativePgDatabaseProps, DatabasePrivileges, Peer } from '../../../lib';
import { changedObjects } from '../helpers/apply-output';
import { NAMESPACE, OUTSIDE, apply, exec, get, list, tryKubectl, waitFor } from '../helpers/cluster';
import { rollout } from '../helpers/engine';
import { CLIENT, IDLE, LOAD_LABELS, startPod, stopPod } from '../helpers/load';
import { allOpen, expectBlocked, reach, serviceIp } from '../helpers/reachability';
import { print, scenario } from '../helpers/scenario';
import { request } from '../helpers/shop';
import { synth } from '../helpers/shop-under-test';
import { deleteClusters, healthyPrimary, instancesOf, placeOrder } from './cloudnative-pg';
import { MORE_MEMORY_MI, measurePauses } from './pauses';

let mockPooler: CloudNativePgDatabaseProps['pooler'];

// the source of the shop is unchanged, except for the class of its database
jest.mock('../../../lib', () => {
  const library = jest.requireActual('../../../lib');
  function ReplicatedDatabase(scope: Construct, id: string, props: CloudNativePgDatabaseProps): unknown {
    return new library.CloudNativePgDatabase(scope, id, { ...props, pooler: mockPooler });
  }
  return { ...library, ReplicatedDatabase };
});

const POOLER = 'orders-pooler-rw';

/** The shop with a pooler, and a second database with users. */
function extended(memoryMi?: number): string {
  mockPooler = { replicas: 1 };
  const users = [{ name: 'reader', privileges: DatabasePrivileges.READ_ONLY }, { name: 'writer', privileges: DatabasePrivileges.READ_WRITE }];
  return synth({
    memoryMi,
    databases: [{ name: 'audit', users }],
    extra: ({ orders }) => (orders as unknown as CloudNativePgDatabase).poolerNetworkPolicy!.allowFrom(Peer.pods(LOAD_LABELS), [5432]),
  });
}

/** Runs SQL with the `uri` of a Secret. */
async function sqlAs(secret: string, sql: string, database = 'audit'): Promise<string> {
  const uri = Buffer.from((await get(`secret/${secret}`)).data!.uri, 'base64').toString();
  const input = `${uri.replace(/\/audit$/, `/${database}`)}\n`;
  return (await exec('orders-1', ['sh', '-c', 'read -r uri; psql "$uri" -qAtc "$0"', sql], { input, container: 'postgres' })).trim();
}

describe('the shop with CloudNativePG', () => {
  afterAll(deleteClusters);

  scenario('starts and serves', async () => {
    const started = Date.now();
    await apply(synth({}));
    await healthyPrimary('orders');
    expect(await request('GET', await placeOrder('http://frontend/api/orders', 'tea'))).toMatchObject({ status: 200, body: { item: 'tea' } });
    print(70, `up and serving after ${((Date.now() - started) / 1000).toFixed(0)} s`);
  });

  scenario('gets another database, whose users have only their privileges', async () => {
    await apply(extended());
    await waitFor('the owner of audit', 180, () => sqlAs('orders-owner-audit', 'create table if not exists log (id serial)'));
    await waitFor('the writer', 60, () => sqlAs('orders-role-writer', 'insert into log default values'));
    expect(await waitFor('the reader', 60, () => sqlAs('orders-role-reader', 'select min(id) from log'))).toBe('1');
    await expect(sqlAs('orders-role-reader', 'delete from log')).rejects.toThrow('permission denied');
    await expect(sqlAs('orders-role-writer', 'drop table log')).rejects.toThrow('must be owner');
    await expect(sqlAs('orders-role-reader', 'select 1', 'orders')).rejects.toThrow('pg_hba.conf rejects');
    expect((await get('secret/orders-role-reader')).metadata.labels).toEqual({ 'cnpg.io/reload': 'true' });
  });

  scenario('blocks unrelated pods', async () => {
    await rollout(POOLER);
    const instances = await instancesOf('orders');
    const onPort = (port: number) => Object.fromEntries(instances.map(({ metadata, status }) => [`${metadata.name}:${port}`, `${status.podIP}:${port}`]));
    const open = { ...onPort(5432), primary: `${await serviceIp('orders-rw')}:5432`, pooler: `${await serviceIp(POOLER)}:5432` };
    const closed = { ...onPort(8000), ...onPort(9187) };
    expect(await reach(CLIENT, open)).toEqual(allOpen(open));
    expectBlocked(await reach(CLIENT, closed));
    for (const namespace of [NAMESPACE, OUTSIDE]) {
      await startPod('e2e-unrelated', IDLE, { namespace });
      expectBlocked(await reach('e2e-unrelated', { ...open, ...closed }, namespace));
      await stopPod('e2e-unrelated', namespace);
    }
    print(70, `${Object.keys({ ...open, ...closed }).length} endpoints are blocked for unrelated pods of two namespaces`);
  });

  scenario('loses no acknowledged row in failovers and a rolling update', () => measurePauses({
    point: 70,
    secondLoad: 'through PgBouncer',
    ledger: { credentials: 'orders-app', hosts: [`orders-rw.${NAMESPACE}.svc`, `${POOLER}.${NAMESPACE}.svc`] },
    healthyPrimary: () => healthyPrimary('orders'),
    pods: () => instancesOf('orders'),
    synth: extended,
  }));

  scenario('is unchanged by the same apply', async () => {
    const manifests = extended(MORE_MEMORY_MI);
    const versions = async () => (await list('clusters,poolers,databases,pods', 'app.kubernetes.io/instance=orders')).map(({ metadata }) => [metadata.uid, metadata.generation]);
    const before = await versions();
    const lines = (await apply(manifests)).trim().split('\n');
    print(70, `apply again: ${lines.length} objects, ${changedObjects(lines).length} changed`);
    expect(changedObjects(lines)).toEqual([]);
    expect(await tryKubectl(['diff', '-f', '-'], { input: manifests })).toMatchObject({ code: 0, stdout: '' });
    expect(await versions()).toEqual(before);
  });
});
