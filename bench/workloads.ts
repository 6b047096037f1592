// Writes the manifests of a number of workloads to its own folder, and prints what they cost. It runs compiled, with
// the built package in the place of `../lib`.
import { Chart, Size } from 'cdk8s';
import {
  DatabaseEngine, PatternApp, PatternDefaults, PostgresVersion, ReplicatedDatabase, StatelessWebApp,
} from '../lib';

/** Enough for the JIT compiler, so that one-time costs don't count for the smaller size. */
const WARM_UP = 50;

/** Web apps, and databases that they are connected to, half of each. */
function synthesised(workloads: number): PatternApp {
  const app = new PatternApp({ outdir: __dirname });
  PatternDefaults.of(app).acknowledge('missing-backup', 'it is never deployed');
  const chart = new Chart(app, 'bench', { namespace: 'bench' });
  const engine = DatabaseEngine.postgresql({ version: PostgresVersion.V17 });
  for (let i = 0; i < workloads; i += 2) {
    new StatelessWebApp(chart, `app-${i}`, { image: 'ghcr.io/acme/app:1.4.2', port: 8080, env: { LOG_LEVEL: 'info' } })
      .connectTo(new ReplicatedDatabase(chart, `db-${i}`, { engine, storage: { size: Size.gibibytes(50) } }));
  }
  app.synth();
  return app;
}

/** Returns the CPU time and the retained heap for each workload. */
function costs(workloads: number): object {
  synthesised(WARM_UP);
  const [before, start] = [heap(), process.cpuUsage()];
  const app = synthesised(workloads);
  const { user, system } = process.cpuUsage(start);
  const kibibytes = (heap() - before) / 1024 / workloads;
  // uses the app, so that it isn't collected before the measurement
  return { milliseconds: (user + system) / 1000 / workloads, kibibytes, charts: app.node.children.length };
}

function heap(): number {
  global.gc!();
  return process.memoryUsage().heapUsed;
}

const [count, mode] = process.argv.slice(2);
if (mode === 'costs') {
  console.log(JSON.stringify(costs(Number(count))));
} else {
  synthesised(Number(count));
}
