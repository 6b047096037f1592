import { Chart, Duration, Size } from 'cdk8s';
import {
  DatabaseEngine, Health, Migration, PostgresVersion, ReplicatedDatabase, Rollout, StatelessWebApp,
} from '../../../lib';
import { worker } from '../deploy/project';

export const DJANGO = 'ghcr.io/cdk8s-patterns/e2e-django';
export const POSTGRESQL = DatabaseEngine.postgresql({ version: PostgresVersion.V18 });
const ENV = { PGHOST: 'host', PGUSER: 'username', PGPASSWORD: 'password', PGDATABASE: 'database' };
/** Prints one line for each request. */
const VISITOR = `
import time, urllib.request
while True:
    try:
        print(urllib.request.urlopen('http://web/groups', timeout=20).status, flush=True)
    except OSError as error:
        print('failed:', error, flush=True)
    time.sleep(0.2)`;

/** A database of one member. */
export function database(chart: Chart, engine = POSTGRESQL, names = ['database']): ReplicatedDatabase {
  const props = { members: 1, storage: { size: Size.gibibytes(10) }, resources: { cpu: '50m' } };
  return new ReplicatedDatabase(chart, 'database', { ...props, engine, databases: names.map((name) => ({ name })) });
}

/** Django with its database and its migration, and with two pods a client that requests a page. */
export function site(chart: Chart, version: number, replicas: number): void {
  const data = database(chart);
  const resources = { cpu: '20m', memory: Size.mebibytes(256) };
  const program = { image: `${DJANGO}:${version}`, workingDir: '/app', resources };
  const web = new StatelessWebApp(chart, 'web', {
    ...program,
    command: ['gunicorn', '--bind=:8080', '--threads=4', '--access-logfile=-', 'manage'],
    port: 8080,
    replicas,
    health: Health.http('/groups', '/healthz'),
    rollout: Rollout.rolling({ minReady: Duration.seconds(1) }),
  });
  const migrate = new Migration(chart, 'migrate', { ...program, command: ['./manage.py', 'migrate'], before: [web] });
  [web, migrate].forEach((client) => client.connectTo(data, { env: ENV }));
  if (replicas > 1) {
    worker(chart, { command: ['python3', '-c', VISITOR], replicas: 1 }, 'visitor').connectTo(web);
  }
}
