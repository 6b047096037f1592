import { Chart, Size } from 'cdk8s';
import type { Construct } from 'constructs';
import {
  AppSecret, Connection, DatabaseEngine, DatabasePrivileges, IConnectable, Migration, PatternDefaults, PostgresSslMode,
  PostgresVersion, ReplicatedDatabase, Stage, StatelessWebApp,
} from '../../lib';
import type { Platform } from './platform';

const IMAGE = 'docker.io/miniflux/miniflux:2.3.4';

function stageChart(scope: Construct, id: string, stage: Stage): Chart {
  const chart = new Chart(scope, id, { namespace: `news-${id}` });
  PatternDefaults.of(chart).set({ stage });
  return chart;
}

/** The same in every stage, with any database. */
function feedReader(chart: Chart, database: IConnectable): StatelessWebApp {
  const web = new StatelessWebApp(chart, 'web', { image: IMAGE, port: 8080 });
  const migrate = new Migration(chart, 'migrate', { image: IMAGE, command: ['miniflux', '-migrate'], before: [web] });
  for (const client of [web, migrate]) {
    client.connectTo(database, { env: { DATABASE_URL: 'uri' } });
  }
  return web;
}

function ownDatabase(chart: Chart): ReplicatedDatabase {
  return new ReplicatedDatabase(chart, 'feeds', {
    engine: DatabaseEngine.postgresql({ version: PostgresVersion.V18 }),
    storage: { size: Size.gibibytes(5) },
    databases: [{ name: 'feeds', users: [{ name: 'reports', privileges: DatabasePrivileges.READ_ONLY }] }],
  });
}

/** It has PostgreSQL of this library, which the sales team may read. */
export function development(scope: Construct, isShared = true): void {
  const chart = stageChart(scope, 'development', Stage.DEVELOPMENT);
  const feeds = ownDatabase(chart);
  const web = feedReader(chart, feeds);
  if (isShared) {
    feeds.user('reports').allowClient('reports', 'sales');
    web.endpoint.allowClient('reports', 'sales');
  }
}

/** It has a managed PostgreSQL, whose password comes from the company's secret store. */
export function production(scope: Construct, { database }: Platform): void {
  feedReader(stageChart(scope, 'production', Stage.PRODUCTION), Connection.postgresql({
    ...database,
    name: 'feeds',
    database: 'feeds',
    sslMode: PostgresSslMode.REQUIRE,
    entries: { username: 'feeds' },
    secret: AppSecret.external('feeds', { store: 'vault', clusterStore: true, keys: { password: { key: 'feeds' } } }),
  }));
}

/** All its objects are in its own namespace, so it is removed with that. */
export function preview(scope: Construct, pullRequest: string): void {
  const chart = stageChart(scope, `pr-${pullRequest}`, Stage.DEVELOPMENT);
  feedReader(chart, ownDatabase(chart));
}
