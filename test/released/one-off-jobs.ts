// Each kind of OneOffJob that the manual shows. It is recorded with each release, so that none of them runs again.
import { Chart, Duration, Size } from 'cdk8s';
import {
  Account, AppConfig, AppSecret, ClusterProfile, Connection, FileSource, OneOffJob, PatternApp,
  PatternDefaults, RunOnceProps, Stage, Volume,
} from '../../lib';
import { aDatabase, aKeyValueStore, aWebApp, mysql } from '../given';

const PROFILES = {
  plain: ClusterProfile.of(),
  karpenter: ClusterProfile.eksAutoMode().withFacts({ networkPoliciesEnforced: true }),
  openshift: ClusterProfile.openShift(),
};

const app = new PatternApp();
PatternDefaults.of(app).set({ strict: false, stage: Stage.STAGING, apiServer: { cidrs: ['10.0.0.1/32'] } });

for (const [name, cluster] of Object.entries(PROFILES)) {
  const chart = new Chart(app, name, { namespace: name });
  PatternDefaults.of(chart).set({ cluster });
  const job = (id: string, props: Partial<RunOnceProps> = {}) =>
    new OneOffJob(chart, id, { image: 'ghcr.io/acme/shop:1.4.2', command: ['shop', id], ...props });
  const orders = aDatabase(chart, { name: 'shop' });
  const login = AppSecret.existing('managed', ['username', 'password']);

  job('alone');
  job('postgresql').connectTo(orders, { env: { DATABASE_URL: 'uri' } });
  job('with-proxy').connectTo(orders, { proxy: true });
  job('mysql').connectTo(aDatabase(chart, { engine: mysql() }, 'blog'), { env: { DATABASE_URL: 'uri' } });
  job('valkey').connectTo(aKeyValueStore(chart), { env: { REDIS_URL: 'uri' } });
  job('web').connectTo(aWebApp(chart));
  job('external').connectTo(
    Connection.postgresql({ host: 'orders.example.com', cidrs: ['10.20.0.0/16'], database: 'orders', secret: login }),
    { env: { DATABASE_URL: 'uri' } },
  );
  job('shared').connectTo(Connection.shared('feeds', 'news'), { env: { DATABASE_URL: 'uri' } });
  job('configured', {
    config: [new AppConfig(chart, 'settings', { env: { REGION: 'eu' } })],
    files: { '/etc/shop/shop.ini': FileSource.text('level = info\n') },
    account: Account.existing('importer'),
  });
  job('large', {
    volumes: { '/scratch': Volume.scratch(Size.gibibytes(1)) },
    resources: { memory: Size.gibibytes(2) },
    init: [{ name: 'prepare', command: ['shop', 'prepare'] }],
    deadline: Duration.hours(6),
  });
  job('repeated', { retries: 3 });
  job('never-repeated', { retries: 0 });
  job('by-exit-code', { failOnExitCodes: [2], ignoreDisruptions: true });
  job('parallel', { completions: 10, parallelism: 3 });
  job('indexed', { completions: 10, parallelism: 3, indexed: true });
  job('harmless', { rerunOnUpgrade: true, files: { '/etc/shop/shop.ini': FileSource.text('level = info\n') } });
}

app.synth();
