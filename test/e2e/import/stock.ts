import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Chart, Duration, Size } from 'cdk8s';
import {
  DataImport, DatabaseEngine, DatabasePrivileges, Health, IConnectable, PostgresImage, PostgresVersion, Probe, ReplicatedDatabase, Worker,
} from '../../../lib';
import { NAMESPACE, apply, exec, get, isReady, kubectl, list, waitFor } from '../helpers/cluster';
import { documentedCommands, runDocumented } from '../helpers/documented-commands';
import { ROLLED_SECONDS, SETTLED_SECONDS } from '../helpers/time-budgets';
import { newApp, objectsIn } from '../helpers/new-app';

export const [OLD, NEW] = ['stock', 'stock-v18'];
export const FIRST_ROWS = 200_000;

/** The manifests of one step. */
export interface Step extends Omit<DataImport, 'sources'> {
  readonly members: number;
  readonly parameters?: { [name: string]: string };
  /** Without it, there is no import. */
  readonly source?: (old: ReplicatedDatabase) => IConnectable;
  readonly withNew?: boolean;
  readonly usesNew?: boolean;
}

export function applyStep({ members, parameters, source, cutOver, offline, withNew = true, usesNew = cutOver }: Step): Promise<string> {
  const chart = new Chart(newApp(), 'stock', { namespace: NAMESPACE });
  const shared = {
    members,
    storage: { size: Size.gibibytes(5) },
    resources: { cpu: '100m', memory: Size.mebibytes(512) },
    databases: [{ name: 'stock', users: [{ name: 'reports', privileges: DatabasePrivileges.READ_ONLY }] }],
  };
  const engine = (version: PostgresVersion, more?: object) => DatabaseEngine.postgresql({ version, extensions: [{ name: 'pgcrypto' }], ...more });
  const extensions = [{ name: 'pgcrypto' }, { name: 'pg_cron' }];
  const old = new ReplicatedDatabase(chart, OLD, { ...shared, engine: engine(PostgresVersion.V17, { parameters, extensions }) });
  const dataImport = source && { sources: { stock: source(old) }, cutOver, offline };
  const upgraded = withNew ? new ReplicatedDatabase(chart, NEW, { ...shared, engine: engine(PostgresVersion.V18), dataImport }) : undefined;
  const writer = new Worker(chart, 'writer', {
    image: PostgresImage.percona(PostgresVersion.V17).options.image,
    command: ['python3', '-c', readFileSync(join(__dirname, 'writer.py'), 'utf8')],
    replicas: 1,
    health: Health.of({ readiness: Probe.exec(['test', '-e', '/tmp/ready'], { period: Duration.seconds(5) }), liveness: Probe.exec(['true']) }),
  });
  writer.connectTo(usesNew ? upgraded! : old, { name: 'stock', env: { DATABASE_URL: 'uri' } });
  writer.connectTo(old, { networkOnly: true });
  return apply(JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objectsIn(chart) }));
}

export const documented = (heading: string) => runDocumented(documentedCommands('how-to/postgresql-import.md', heading));
export const podsOf = (name: string, more = 'app.kubernetes.io/component=database') => list('pods', `app.kubernetes.io/instance=${name},${more}`);
export const sql = async (cluster: string, text: string, database = 'stock') =>
  (await exec(`service/${cluster}-primary`, ['psql', '-Atq', database, '-c', text])).trim();
/** Waits for a string that isn't empty. */
export const waitForOutput = (what: string, output: () => Promise<string | undefined>) =>
  waitFor(what, ROLLED_SECONDS, async () => await output() || undefined);
export const annotation = async (key: string) => (await get(`statefulset/${NEW}`)).metadata.annotations?.[`cdk8s-patterns/${key}`];
export const waitForPhase = (phase: string) => waitFor(`the phase ${phase}`, ROLLED_SECONDS, async () => await annotation('import') === phase);
export const waitForMembers = (cluster: string, members: number) =>
  waitFor(`the members of ${cluster}`, ROLLED_SECONDS, async () => (await podsOf(cluster)).filter(isReady).length === members);

export async function startSource(step: Step): Promise<void> {
  await applyStep({ ...step, source: undefined, withNew: false });
  await waitForOutput('the source', () => sql(OLD, 'select 1 from pg_default_acl'));
  await sql(OLD, `set role stock; create table items (id serial primary key, tag text); create table keyless as select ${FIRST_ROWS} as writes;
    insert into items (tag) select md5(n::text) from generate_series(1, ${FIRST_ROWS}) n`);
}

/** Follows the log of the writer's current pod. The returned function waits for the end of this pod. */
export async function followWriter(): Promise<() => Promise<string>> {
  await kubectl(['rollout', 'status', 'deployment/writer'], { seconds: SETTLED_SECONDS });
  const log = kubectl(['logs', '--follow', 'deployment/writer'], { seconds: 900 });
  log.catch(() => undefined);
  return () => log;
}

/** Compares the new database with the logs of the writer's old and new pod. */
export async function outcome(oldLog: string): Promise<{ acknowledged: number; lost: number; pause: number }> {
  const [pod] = (await list('pods', 'app.kubernetes.io/instance=writer')).filter(({ metadata }) => !metadata.deletionTimestamp);
  const newLog = await kubectl(['logs', pod.metadata.name]);
  const [before, after] = [oldLog, newLog].map((log) => [...log.matchAll(/^ack (\S+) (\d+) (\w{32})$/gm)]);
  const stored = new Set((await sql(NEW, `select tag from items where id > ${FIRST_ROWS}`)).split('\n'));
  expect([before.at(-1)![2], after[0][2]]).toEqual(['17', '18']);
  expect(newLog).not.toMatch(/duplicate key|relation/);
  expect(await sql(NEW, 'select writes - (select count(*) from items) from keyless')).toBe('0');
  return {
    acknowledged: before.length + after.length,
    lost: [...before, ...after].filter(([, , , tag]) => !stored.has(tag)).length,
    pause: Number(after[0][1]) - Number(before.at(-1)![1]),
  };
}
