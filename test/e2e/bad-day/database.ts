import { Chart, Duration, Size } from 'cdk8s';
import { DatabaseEngine, ReplicatedDatabase, ReplicatedDatabaseProps, Worker } from '../../../lib';
import { MYSQL_IMAGE, MYSQL_VERSION, POSTGRES_VERSION } from '../engines/images';
import { NAMESPACE, exec, get } from '../helpers/cluster';
import { runDocumented } from '../helpers/documented-commands';
import { engine } from '../helpers/engine';
import { IDLE, LOAD_IMAGE } from '../helpers/load';
import { newApp } from '../helpers/new-app';

export const IS_MYSQL = engine.clients.driver === 'mysql';
export const POD = 'database-0';
export const CLI = 'npx --no-install cdk8s-patterns';

// a single member causes a warning
beforeAll(() => jest.spyOn(console, 'warn').mockImplementation());

/** Returns the manifests of one member with the name and the statistics that a new project has. */
export function manifests(props: Partial<ReplicatedDatabaseProps> = {}, { withApp = false } = {}): string {
  const app = newApp();
  const [parameters, extensions] = [{ max_connections: '40' }, [{ name: 'pg_stat_statements' }]];
  const chart = new Chart(app, 'myapp', { namespace: NAMESPACE });
  const database = new ReplicatedDatabase(chart, 'database', {
    engine: IS_MYSQL
      ? DatabaseEngine.mysql({ version: MYSQL_VERSION, image: MYSQL_IMAGE, parameters })
      : DatabaseEngine.postgresql({ version: POSTGRES_VERSION, parameters, extensions }),
    databases: [{ name: 'app' }],
    members: 1,
    resources: { cpu: '100m' },
    storage: { size: Size.gibibytes(10) },
    ...props,
  });
  if (withApp) {
    const [resources, lifecycle] = [{ cpu: '10m' }, { shutdownTimeout: Duration.seconds(1) }];
    new Worker(chart, 'web', { image: LOAD_IMAGE, command: IDLE, replicas: 1, resources, lifecycle })
      .connectTo(database);
  }
  return app.synthYaml();
}

/** Runs a script in the member, in which `sql` runs its standard input as the app. */
export async function besideServer(script: string, input = ''): Promise<string> {
  const password = Buffer.from((await get('secret/database-db-app')).data!.password, 'base64').toString();
  const client = IS_MYSQL
    ? 'mysql --no-defaults -h database-primary -u app -NB --unbuffered app'
    : 'psql -Atq -v ON_ERROR_STOP=1';
  const variables = 'MYSQL_PWD=$0 PGPASSWORD=$0 PGHOST=database-primary PGUSER=app PGDATABASE=app';
  const command = ['sh', '-c', `export ${variables}; sql() { ${client}; }; ${script}`, password];
  return (await exec(POD, command, { container: engine.clients.driver, input, seconds: 600 })).trim();
}

export const asApp = (statements: string): Promise<string> => besideServer('sql', statements);

/** Runs commands as a user types them, and returns both streams. */
export const typed = (...blocks: string[]): Promise<string> =>
  runDocumented(['exec 2>&1', ...blocks.map((block) => block.replace(/myapp-production/g, NAMESPACE))]);

/** Returns the seconds that a step takes, and its result. */
export async function timed<T>(step: () => Promise<T>): Promise<[number, T]> {
  const began = Date.now();
  const result = await step();
  return [Math.round((Date.now() - began) / 1000), result];
}
