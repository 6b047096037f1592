import { Chart } from 'cdk8s';
import type { Construct } from 'constructs';
import { Connection, PatternDefaults, Stage, Worker } from '../../lib';

const REPORT =
  'trap exit TERM; while :; do psql "$DATABASE_URL" -c "select count(*) from feeds"; sleep 60 & wait; done';

/** A client of the news team's database and web app. It imports none of that team's code. */
export function reports(scope: Construct, namespace = 'sales'): void {
  const chart = new Chart(scope, 'reports', { namespace });
  PatternDefaults.of(chart).set({ stage: Stage.DEVELOPMENT });
  const worker = new Worker(chart, 'reports', {
    image: 'docker.io/percona/percona-distribution-postgresql:18.7',
    command: ['sh', '-c', REPORT],
  });
  worker.connectTo(Connection.shared('feeds', 'news-development'), { env: { DATABASE_URL: 'uri' } });
  worker.connectTo(Connection.shared('web', 'news-development'), { env: { NEWS_URL: 'uri' } });
}
