import { readFileSync } from 'fs';
import { join } from 'path';
import { App, Chart, Size } from 'cdk8s';
import {
  CloudNativePgDatabase, DatabaseEngine, KeyValueStore, MessageBroker, PatternDefaults, PostgresVersion,
  ReplicatedDatabase, Worker,
} from '../../lib';
import { IMAGES } from '../../test/e2e/engines/images';
import { NAMESPACE } from '../../test/e2e/helpers/cluster';
import { mysql, postgresql, rabbitmq, valkey } from '../../test/given';

/** The size of each cluster. */
export interface Shape {
  readonly members: number;
  readonly accounts: number;
}

/** A kind of cluster. */
interface Subject {
  /** The image of a shell script that writes once a second on one connection, and prints a number for each write. */
  readonly image: string;
  readonly script: string;
  create(chart: Chart, name: string, accounts: { name: string }[], members: number): Parameters<Worker['connectTo']>[0];
}

export const YARDSTICK = 'cloudnative-pg';

const SMALL = { storage: { size: Size.gibibytes(10) }, resources: { cpu: '20m', memory: Size.mebibytes(512) } };
const LARGER = { ...SMALL, resources: { cpu: '20m', memory: Size.gibibytes(1) } };
const TABLE = 'create table if not exists ticks (id serial primary key);';
const eachSecond = (sql: string): string => `(echo '${TABLE}'; while echo '${sql}'; do sleep 1; done)`;
const PSQL = {
  image: IMAGES.postgresql,
  script: `${eachSecond('insert into ticks default values returning id;')} | `
    + 'PATH=$PATH:/usr/pgsql-17/bin psql -qAt "$URI"',
};
const database = (engine: ReturnType<typeof postgresql>, size = SMALL): Subject['create'] =>
  (chart, name, databases, members) =>
    new ReplicatedDatabase(chart, name, { ...size, members, engine, databases }).database('app0');

export const SUBJECTS: { [kind: string]: Subject } = {
  [YARDSTICK]: {
    ...PSQL,
    create: (chart, name, databases, members) =>
      new CloudNativePgDatabase(chart, name, { ...SMALL, members, engine: postgresql(), databases }).database('app0'),
  },
  'postgresql-17': { ...PSQL, create: database(postgresql()) },
  'postgresql-18': { ...PSQL, create: database(DatabaseEngine.postgresql({ version: PostgresVersion.V18 })) },
  'mysql': {
    image: IMAGES.mysql,
    script: `${eachSecond('insert into ticks values (); select 1;')} | `
      + 'MYSQL_PWD=$PASSWORD mysql --no-defaults -nN -h "$HOST" -u "$USERNAME" app0',
    create: database(mysql(), LARGER),
  },
  'rabbitmq': {
    image: IMAGES.postgresql,
    script: `python3 - <<'END'\n${readFileSync(join(__dirname, 'publish.py'), 'utf8')}END`,
    create: (chart, name, accounts, members) =>
      new MessageBroker(chart, name, { ...LARGER, engine: rabbitmq(), accounts, members }).account('app0'),
  },
  'valkey': {
    image: IMAGES.valkey,
    script: 'valkey-cli --no-auth-warning -u "$URI" -r -1 -i 1 incr ticks',
    create: (chart, name, accounts, members) =>
      new KeyValueStore(chart, name, { ...SMALL, engine: valkey(), accounts, members }).account('app0'),
  },
};

export const clusterNames = (kind: string, clusters: number): string[] =>
  Array.from({ length: clusters }, (_, i) => `${kind}-n${i}`);

/** Returns the manifests of the clusters, and those of a writer for each. */
export function manifests(plan: Map<string, string[]>, shape: Shape): { servers: string; writers: string } {
  const app = new App();
  PatternDefaults.of(app).set({ strict: false, separatePrograms: false });
  const [servers, writers] = ['servers', 'writers'].map((id) => new Chart(app, id, { namespace: NAMESPACE }));
  const logins = Array.from({ length: shape.accounts }, (_, i) => ({ name: `app${i}` }));
  const env = { URI: 'uri', HOST: 'host', USERNAME: 'username', PASSWORD: 'password' };
  for (const [kind, names] of plan) {
    const { create, image, script } = SUBJECTS[kind];
    for (const name of names) {
      const props = { image, command: ['sh', '-c', script], replicas: 1, resources: { cpu: '10m' } };
      new Worker(writers, `writer-${name}`, props).connectTo(create(servers, name, logins, shape.members), { env });
    }
  }
  const asList = (chart: Chart): string => JSON.stringify({ apiVersion: 'v1', kind: 'List', items: chart.toJson() });
  return { servers: asList(servers), writers: asList(writers) };
}
