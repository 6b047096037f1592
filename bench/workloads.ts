// Writes the manifests of a number of workloads to its own folder. It runs compiled, with the built
// package in the place of `../lib`.
import { Chart, Size } from 'cdk8s';
import {
  DatabaseEngine, PatternApp, PatternDefaults, PostgresVersion, ReplicatedDatabase, StatelessWebApp,
} from '../lib';

/** Web apps, and databases that they are connected to, half of each. */
function synthesise(workloads: number): void {
  const app = new PatternApp({ outdir: __dirname });
  PatternDefaults.of(app).acknowledge('missing-backup', 'it is never deployed');
  const chart = new Chart(app, 'bench', { namespace: 'bench' });
  const engine = DatabaseEngine.postgresql({ version: PostgresVersion.V17 });
  for (let i = 0; i < workloads; i += 2) {
    new StatelessWebApp(chart, `app-${i}`, { image: 'ghcr.io/acme/app:1.4.2', port: 8080, env: { LOG_LEVEL: 'info' } })
      .connectTo(new ReplicatedDatabase(chart, `db-${i}`, { engine, storage: { size: Size.gibibytes(50) } }));
  }
  app.synth();
}

synthesise(Number(process.argv[2]));
