import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'fs';
import { join } from 'path';
import { Chart, Duration, Size } from 'cdk8s';
import {
  DatabaseEngine, Health, Migration, Ordering, PatternApp, PatternDefaults, PostgresVersion, ReplicatedDatabase,
  Rollout, Stage, StatelessWebApp, Worker,
} from '../../lib';

const IMAGE = 'docker.io/library/python:3.13.9-alpine3.22';
/** Without a handler, the first process of a container ignores SIGTERM. */
const STOPS = 'import signal, sys; signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))';
const SERVER = `${STOPS}
from http.server import HTTPServer, SimpleHTTPRequestHandler
HTTPServer(('', 8080), SimpleHTTPRequestHandler).serve_forever()`;

/** One version of the app. */
export interface Version {
  readonly number: number;
  readonly replicas: number;
  /** That of the worker. */
  readonly minReadySeconds: number;
  /** How many times the stage has the shop. The names of the others end with their number. */
  readonly shops?: number;
}

/** Writes a web app, a worker, a database and a migration: as manifests, or as a chart whose migration is a hook. */
export function writeShop(folder: string, namespace: string, version: Version, isChart: boolean): void {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  const app = new PatternApp({ outdir: isChart ? join(folder, 'objects') : folder });
  PatternDefaults.of(app).set({ stage: Stage.DEVELOPMENT });
  const chart = new Chart(app, 'shop', { namespace });
  for (let i = 0; i < (version.shops ?? 1); i++) {
    addShop(chart, i === 0 ? '' : `-${i}`, version, isChart ? Ordering.helmHooks() : Ordering.gate());
  }
  app.synth();
  if (isChart) {
    mkdirSync(join(folder, 'templates'));
    writeFileSync(join(folder, 'Chart.yaml'), 'apiVersion: v2\nname: shop\nversion: 1.0.0\n');
    const files = readdirSync(join(folder, 'objects')).map((file) => `{{ .Files.Get "objects/${file}" }}`);
    writeFileSync(join(folder, 'templates/shop.yaml'), files.join('\n---\n'));
  }
}

function addShop(chart: Chart, suffix: string, version: Version, ordering: Ordering): void {
  const { number, replicas, minReadySeconds } = version;
  const program = { image: IMAGE, env: { VERSION: `${number}` }, resources: { cpu: '20m' } };
  const database = new ReplicatedDatabase(chart, `database${suffix}`, {
    engine: DatabaseEngine.postgresql({ version: PostgresVersion.V18 }),
    storage: { size: Size.gibibytes(5) },
    resources: { cpu: '100m' },
  });
  const web = new StatelessWebApp(chart, `web${suffix}`, {
    ...program, replicas, port: 8080, health: Health.single('/'), command: ['python3', '-c', SERVER],
  });
  const worker = new Worker(chart, `worker${suffix}`, {
    ...program, replicas, command: ['python3', '-c', `${STOPS}; signal.pause()`],
    rollout: Rollout.rolling({ minReady: Duration.seconds(minReadySeconds) }),
  });
  const migrate = new Migration(chart, `migrate${suffix}`, {
    ...program, command: ['echo', 'migrated'], before: [web, worker], ordering,
  });
  [web, worker, migrate].forEach((client) => client.connectTo(database, { env: { DATABASE_URL: 'uri' } }));
}
