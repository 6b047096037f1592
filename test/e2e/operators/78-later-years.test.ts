// @engines postgresql-17
// @needs snapshots cert-manager prometheus cloudnative-pg postgresql-18
// @set-up real/set-up.ts
import { readFileSync } from 'node:fs';
import { Chart, Duration, Size } from 'cdk8s';
import { CloudNativePgDatabaseProps, DataImport, Metrics, PostgresVersion, StorageClass, Worker } from '../../../lib';
import { aDatabase } from '../../given';
import { anOperatorDatabase, postgresqlWith } from '../../replicated/cloudnative-pg/given';
import { ISSUED, installIssuer } from '../cert-manager/issuer';
import { NAMESPACE, apply, exec, list, resetNamespaces, waitFor } from '../helpers/cluster';
import { NEW, OLD, sql, waitForPhase } from '../import/stock';
import { IDLE, LOAD_IMAGE } from '../helpers/load';
import { newApp } from '../helpers/new-app';
import { HAS_PROMETHEUS, dashboardQueries, loadedRules, unhealthyRules, waitForData } from '../helpers/prometheus';
import { print, scenario, scenarioIf } from '../helpers/scenario';
import { SETTLED_SECONDS } from '../helpers/time-budgets';
import { SHARED_CLASS } from '../helpers/volumes';
import { deleteClusters, healthyPrimary, instancesOf } from './cloudnative-pg';

const NAMES = ['stock', 'audit'];
const ROWS = '1000';
const metrics = HAS_PROMETHEUS ? Metrics.prometheus({ dashboard: true, interval: Duration.seconds(5) }) : undefined;
const storage = { size: Size.gibibytes(5), storageClass: StorageClass.existing(SHARED_CLASS) };
const expanded = { storage: { ...storage, expansion: { size: Size.gibibytes(6) } } };

function applyWith(props: Partial<CloudNativePgDatabaseProps>, dataImport?: Omit<DataImport, 'sources'>): Promise<string> {
  const app = newApp();
  const chart = new Chart(app, 'years', { namespace: NAMESPACE });
  const shared = { databases: NAMES.map((name) => ({ name })), resources: { cpu: '50m' }, storage, metrics };
  const source = anOperatorDatabase(chart, { ...shared, engine: postgresqlWith({ tls: ISSUED }), ...props }, OLD);
  new Worker(chart, 'client', { image: LOAD_IMAGE, command: IDLE, replicas: 1, env: { NODE_PATH: '/app/node_modules' } })
    .connectTo(source.database('audit'), { env: { URI: 'uri', MODE: 'sslmode', CA_FILE: 'ca-file' } });
  if (dataImport) {
    const sources = Object.fromEntries(NAMES.map((name) => [name, source.database(name)]));
    const engine = postgresqlWith({ version: PostgresVersion.V18 });
    aDatabase(chart, { ...shared, members: 1, engine, dataImport: { sources, ...dataImport } }, NEW);
  }
  return apply(app.synthYaml());
}

const inSource = async (database: string, text: string): Promise<string> =>
  (await exec(`service/${OLD}-rw`, ['psql', '-Atq', database, '-c', text], { container: 'postgres' })).trim();

describe('CloudNativePG with the props for later years', () => {
  beforeAll(async () => {
    jest.spyOn(console, 'warn').mockImplementation();
    await resetNamespaces();
    await installIssuer();
    await applyWith({});
    await healthyPrimary(OLD);
    for (const name of NAMES) {
      await waitFor(`the database ${name}`, SETTLED_SECONDS, () =>
        inSource(name, `set role ${name}; create table items (id serial primary key); insert into items select from generate_series(1, ${ROWS})`));
    }
  });

  afterAll(deleteClusters);

  scenario('has a certificate of cert-manager, which clients verify with sslmode and ca-file', async () => {
    const input = readFileSync(`${__dirname}/../cert-manager/verify.js`, 'utf8');
    const verify = 'URI="${URI%[?]*}?sslmode=$MODE&sslrootcert=$CA_FILE" node - postgresql';
    const connect = (host = '') => exec('deployment/client', ['sh', '-c', `${verify} ${host}`], { input });
    expect(await connect()).toMatch(/^[0-9A-F]+$/);
    await expect(connect((await healthyPrimary(OLD)).status.podIP)).rejects.toThrow('altnames');
  });

  scenarioIf(HAS_PROMETHEUS, 'E2E_PROMETHEUS is not set', 'has data for every query of its dashboard, and no alert', async () => {
    const queries = await dashboardQueries(OLD);
    await waitForData(queries);
    expect(await unhealthyRules()).toEqual([]);
    await waitFor('no pending alert', SETTLED_SECONDS, async () => (await loadedRules()).every(({ state }) => state === 'inactive'));
    print(78, `${queries.length} queries have data, and ${(await loadedRules()).length} rules are quiet`);
  });

  scenario('expands its volumes, hibernates, and wakes with its rows', async () => {
    await applyWith(expanded);
    await waitFor('larger volumes', SETTLED_SECONDS, async () =>
      (await list('persistentvolumeclaims')).filter(({ status }) => status.capacity.storage === '6Gi').length === 3);
    await applyWith({ ...expanded, hibernate: true });
    await waitFor('no instance', SETTLED_SECONDS, async () => (await instancesOf(OLD)).length === 0);
    await applyWith(expanded);
    await healthyPrimary(OLD);
    expect(await inSource('stock', 'select count(*) from items')).toBe(ROWS);
  });

  scenario('is the source of an import of two databases', async () => {
    await applyWith(expanded, { offline: true, cutOver: true });
    await waitForPhase('done');
    for (const name of NAMES) {
      expect(await sql(NEW, 'select count(*), nextval(\'items_id_seq\') from items', name)).toBe(`${ROWS}|${Number(ROWS) + 1}`);
      await expect(inSource(name, 'begin read write; delete from items')).rejects.toThrow('read-only, because it is imported');
    }
  });
});
