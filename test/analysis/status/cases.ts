// Apps with one fault each, and apps that only wait. test/e2e/status runs them on a cluster, and records what `status` reads.
import * as cdk8s from 'cdk8s';
import { ApiObject, Chart, Duration, Size } from 'cdk8s';
import * as library from '../../../lib';
import {
  AppSecret, DatabaseEngine, FileSource, Health, HostSpread, Migration, OneOffJob, PatternApp, PatternDefaults, PersistentFolder, PostgresVersion,
  Probe, RandomSecret, ReplicatedDatabase, Rollout, Stage, StatelessWebApp, StorageClass, UpdateStrategy, Variable, Volume, Worker,
} from '../../../lib';
import { aKeyValueStore, aStatefulApp } from '../../given';

export const PYTHON = 'docker.io/library/python:3.13.9-alpine3.22';
/** A registry on the loopback interface of a node, which knows no image and denies those in `private/`. */
export const REGISTRY_PORT = 5999;
const MINIFLUX = 'docker.io/miniflux/miniflux:2.3.4';
const POSTGRES = 'docker.io/percona/percona-distribution-postgresql:18.7';
const SERVE = 'exec python3 -um http.server 8080';

/** `changed`: props that replace those of the faulty construct. */
type Build = (chart: Chart, changed: object) => unknown;

const shell = (script: string) => ({ command: ['sh', '-ec', script] });
const python = (code: string) => shell(`python3 -uc "${code}"; ${SERVE}`);
const QUICK = { lifecycle: { preStopSleep: Duration.seconds(0), shutdownTimeout: Duration.seconds(1) }, resources: { cpu: '10m' } };
const web = (props: object, id = 'app') => (chart: Chart, changed: object = {}) =>
  new StatelessWebApp(chart, id, { image: PYTHON, port: 8080, replicas: 1, health: Health.tcp(), ...shell(SERVE), ...QUICK, ...props, ...changed });
const database = (props: object, id = 'app') => (chart: Chart, changed: object = {}) => new ReplicatedDatabase(chart, id, {
  engine: DatabaseEngine.postgresql({ version: PostgresVersion.V18 }), storage: { size: Size.gibibytes(2) }, ...props, ...changed,
});
const beside = (kind: string, fields: object, build: Build): Build => (chart, changed) => {
  new ApiObject(chart, 'given', { apiVersion: 'v1', kind, metadata: { name: 'given' }, ...fields });
  build(chart, changed);
};
const migration = (props: object, appProps: object = {}): Build => (chart, changed) => {
  const app = web(appProps, 'web')(chart);
  new Migration(chart, 'app', { image: PYTHON, before: [app], ...props, ...changed }).connectTo(web({}, 'server')(chart));
};
const fromRegistry = (path: string): Build => (chart, changed) => web({
  image: `127.0.0.1:${REGISTRY_PORT}/${path}:1.0.0`,
  scheduling: { nodeSelector: { 'kubernetes.io/hostname': chart.node.tryGetContext('registryNode') ?? 'node' } },
})(chart, changed);
const REDIRECT = `import http.server as s
class Handler(s.BaseHTTPRequestHandler):
  def do_GET(self):
    self.send_response(200 if self.headers['X-Forwarded-Proto'] else 301)
    self.send_header('Location', 'https://' + self.headers['Host'] + '/')
    self.end_headers()
s.test(Handler, port=8080)`;
/** A probe that may pass later gets its solution only when its time is up. */
const SOON = { period: Duration.seconds(2), failureThreshold: 6 };
const IMPATIENT = Health.of({ startup: Probe.tcp(SOON), readiness: Probe.tcp(), liveness: Probe.tcp() });
const mail = AppSecret.existing('mail', ['password']);

/**
 * The construct `app` of each has the fault. `paste`: the code of the solution, if it has no placeholder but a path, and mends the fault.
 * `waits`: the prop is named while the construct is still waiting, because a slow start looks the same.
 * `isLate`: the app first gets the time for its start, or for that of its database, so the diagnosis has no aim.
 */
export const FAULTS: { [name: string]: { build: Build; cause: string; prop: string; paste?: string; waits?: true; isLate?: true } } = {
  'image-not-found': { build: fromRegistry('acme/shop'), cause: 'image-not-found', prop: 'image' },
  'pull-denied': { build: fromRegistry('private/shop'), cause: 'pull-denied', prop: 'imagePull' },
  'no-probe-path': { build: web({ health: undefined }), cause: 'probe-rejected', prop: 'health', paste: 'health: Health.single(\'/<path>\')' },
  'other-port': {
    build: web({ port: 3000, health: IMPATIENT }),
    cause: 'port-closed', prop: 'port', paste: 'port: 8080', isLate: true,
  },
  'localhost': {
    build: web({ ...shell(`${SERVE} --bind $BIND`), env: { BIND: '127.0.0.1' }, health: IMPATIENT }),
    cause: 'port-closed', prop: 'env', paste: 'env: { \'BIND\': \'0.0.0.0\' }', isLate: true,
  },
  'liveness': {
    build: web({ health: Health.of({ startup: Probe.tcp(), readiness: Probe.http('/'), liveness: Probe.http('/live', { period: Duration.seconds(2), failureThreshold: 1 }) }) }),
    cause: 'probe-rejected', prop: 'health', paste: 'health: Health.http(\'/\', \'/<path>\')',
  },
  'read-only': {
    build: web(python('import os; os.makedirs(\'/var/cache/shop/pages\', exist_ok=True)')),
    cause: 'crash', prop: 'volumes', paste: 'volumes: { \'/var/cache/shop\': Volume.scratch(Size.mebibytes(256)) }',
  },
  'nginx': { build: web({ image: 'docker.io/library/nginx:1.28', command: ['nginx', '-g', 'daemon off;'], port: 80 }), cause: 'crash', prop: 'volumes' },
  'permission-denied': { build: web(shell(`ls /root; ${SERVE}`)), cause: 'crash', prop: 'security.user' },
  'needs-root': {
    build: web(shell(`touch /tmp/a; chown 33 /tmp/a; ${SERVE}`)),
    cause: 'crash', prop: 'security.asBuilt', paste: 'security: { asBuilt: \'it changes owners or its user at the start\' }',
  },
  'capability': {
    build: web({ image: 'docker.io/library/caddy:2.10', command: ['caddy', 'file-server', '--listen=:8080'] }),
    cause: 'crash', prop: 'security.capabilities', paste: 'security: { capabilities: [Capability.NET_BIND_SERVICE] }',
  },
  'no-program': { build: web({ command: ['gunicorn', 'shop.wsgi'] }), cause: 'start-error', prop: 'command' },
  'ends': { build: (chart, changed) => new Worker(chart, 'app', { image: PYTHON, ...shell('sleep 1'), ...changed }), cause: 'crash', prop: 'command' },
  'no-variable': { build: web(python('import os; os.environ[\'SITE_URL\']')), cause: 'crash', prop: 'env' },
  'no-database-url': { build: web({ image: MINIFLUX, command: undefined }), cause: 'crash', prop: 'connectTo' },
  'memory': {
    build: web({ command: ['python3', '-c', 'import http.server as s; a = b"x" * 300_000_000; s.test(port=8080)'] }),
    cause: 'out-of-memory', prop: 'resources.memory', paste: 'resources: { memory: Size.gibibytes(1) }',
  },
  'memory-of-init': {
    build: web({ init: [{ name: 'warm', command: ['python3', '-c', 'b"x" * 300_000_000'], resources: { memory: Size.mebibytes(64) } }] }),
    cause: 'out-of-memory', prop: 'init.resources.memory',
  },
  'full-tmp': {
    build: web(shell(`head -c 80000000 /dev/zero > /tmp/upload; ${SERVE}`)),
    cause: 'evicted', prop: 'volumes', paste: 'volumes: { \'/tmp\': Volume.scratch(Size.mebibytes(256)) }',
  },
  'full-root': {
    build: web({ ...shell(`head -c 300000000 /dev/zero > /var/tmp/upload; ${SERVE}`), security: { writableRoot: 'uploads' } }),
    cause: 'evicted', prop: 'resources.ephemeralStorage', paste: 'resources: { ephemeralStorage: Size.gibibytes(1) }',
  },
  'cpu': { build: database({ resources: { cpu: '640' } }), cause: 'unschedulable', prop: 'resources.cpu', paste: 'resources: { cpu: \'500m\' }' },
  'members': {
    build: (chart, changed) => aKeyValueStore(chart, { members: 5, scheduling: { hostSpread: HostSpread.REQUIRED }, ...changed }, 'app'),
    cause: 'unschedulable', prop: 'members',
  },
  'node-selector': {
    build: web({ scheduling: { nodeSelector: { 'example.com/pool': 'gpu' } } }),
    cause: 'unschedulable', prop: 'scheduling.nodeSelector', paste: 'scheduling: { nodeSelector: {} }',
  },
  'storage-class': {
    build: database({ storage: { size: Size.gibibytes(2), storageClass: StorageClass.existing('no-such-class') } }),
    cause: 'claim-pending', prop: 'storage.storageClass',
  },
  'quota': {
    build: beside('ResourceQuota', { spec: { hard: { 'requests.memory': '128Mi' } } }, web({})),
    cause: 'pod-rejected', prop: 'resources.memory', paste: 'resources: { memory: Size.mebibytes(128) }',
  },
  'limit-range': {
    build: beside('LimitRange', { spec: { limits: [{ type: 'Container', max: { cpu: '500m' } }] } }, web({})),
    cause: 'pod-rejected', prop: 'resources.cpuLimit', paste: 'resources: { cpuLimit: \'500m\' }',
  },
  'no-secret': { build: web({ variables: { PASSWORD: Variable.secret(mail, 'password') } }), cause: 'reference-missing', prop: 'AppSecret.existing' },
  'no-key': {
    build: beside('Secret', { stringData: { user: 'shop' } }, web({ files: { '/etc/shop/key': FileSource.secret(AppSecret.existing('given', ['key']), 'key') } })),
    cause: 'reference-missing', prop: 'AppSecret.existing',
  },
  'not-connected': {
    build: (chart, changed) => {
      web({}, 'search')(chart);
      web(python('import time, urllib.request as r; time.sleep(2); r.urlopen(\'http://search/\', timeout=2)'))(chart, changed);
    },
    cause: 'crash', prop: 'connectTo',
  },
  'copied-site': {
    build: web({
      ...shell(`cp /etc/hostname /srv/index.html || true; ${SERVE} -d /srv`),
      health: Health.of({ startup: Probe.http('/index.html', SOON), readiness: Probe.tcp(), liveness: Probe.tcp() }),
    }),
    cause: 'probe-rejected', prop: 'security.asBuilt', paste: 'security: { asBuilt: \'it writes to /srv/index.html\' }',
    isLate: true,
  },
  'hidden-files': {
    build: web({ ...shell(`ls /var/lib; ${SERVE}`), volumes: { '/var': Volume.ephemeral(Size.gibibytes(1)) } }),
    cause: 'crash', prop: 'volumes',
  },
  'redirect': {
    build: web({ ...python(REDIRECT), health: Health.single('/') }),
    cause: 'probe-rejected', prop: 'health', paste: 'health: Health.single(\'/\', { headers: { \'X-Forwarded-Proto\': \'https\' } })',
  },
  'endless-init': {
    build: web({
      init: [{ name: 'wait', ...shell('until getent hosts db; do echo waiting for db; sleep 2; done') }],
      rollout: Rollout.recreate({ progressDeadline: Duration.seconds(30) }),
    }),
    cause: 'running', prop: 'init.command', waits: true,
  },
  'extension': {
    build: (chart, changed) => web({ image: POSTGRES, ...shell('psql "$URL" -c "create extension earthdistance cascade"') })(chart, changed)
      .connectTo(database({}, 'places')(chart), { env: { URL: 'uri' } }),
    cause: 'crash', prop: 'extensions', isLate: true,
  },
  'migration': { build: migration({ ...shell('touch /var/log/shop.log'), retries: 0 }), cause: 'job-failed', prop: 'volumes' },
  'deadline': {
    build: (chart, changed) => new OneOffJob(chart, 'app', { image: PYTHON, ...shell('sleep 15'), deadline: Duration.seconds(10), ...changed }),
    cause: 'job-failed', prop: 'deadline', paste: 'deadline: Duration.seconds(40)',
  },
};

/** Apps that are done in the end, and show the cause on their way. */
export const WAITS: { [name: string]: { build: Build; cause: string } } = {
  'first-start': {
    cause: 'dependency-pending',
    build: (chart) => {
      const admin = new RandomSecret(chart, 'admin', { keys: ['password'] });
      const props = { image: MINIFLUX, command: undefined, health: undefined, env: { RUN_MIGRATIONS: '1' } };
      web({ ...props, variables: { ADMIN_PASSWORD: Variable.secret(admin.secret, 'password') } })(chart)
        .connectTo(database({}, 'feeds')(chart), { env: { DATABASE_URL: 'uri' } });
    },
  },
  'long-migration': {
    cause: 'migration-pending',
    build: migration(shell('sleep 45'), { rollout: Rollout.rolling({ progressDeadline: Duration.seconds(30) }) }),
  },
  'slow-start': { cause: 'port-closed', build: web(shell(`sleep 45; ${SERVE}`)) },
  'idle-parts': {
    cause: 'starting',
    build: (chart) => {
      new PersistentFolder(chart, 'unmounted', { size: Size.gibibytes(1) });
      web({ replicas: 0 }, 'off')(chart);
      aStatefulApp(chart, {
        image: PYTHON, ...shell(SERVE), ...QUICK, members: 2, ports: [library.Port.http('http', 8080)], health: Health.tcp(),
        volumes: { '/data': Volume.perPod(Size.gibibytes(1)) }, updateStrategy: UpdateStrategy.rolling({ partition: 1 }),
      }, 'app');
    },
  },
};

/** Returns the objects of a case, with the code of a solution pasted into the props of `app`. */
export function manifestsOf(build: Build, namespace: string, paste = '', registryNode?: string): any[] {
  const app = new PatternApp();
  app.node.setContext('registryNode', registryNode);
  PatternDefaults.of(app).set({ stage: Stage.DEVELOPMENT, strict: false, separatePrograms: false });
  const chart = new Chart(app, 'shop', { namespace });
  const known = { ...cdk8s, ...library, chart };
  build(chart, new Function(...Object.keys(known), `return { ${paste.replace('<path>', 'etc/')} };`)(...Object.values(known)));
  return chart.toJson();
}
