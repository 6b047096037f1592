// The same line has another solution, or none, with other manifests. The lines follow the formats of their programs.
import { Size } from 'cdk8s';
import * as fc from 'fast-check';
import {
  AppSecret, DatabaseEngine, DatabasePrivileges, FileSource, Health, Port, PostgresVersion, ServerTls, Variable, Volume,
} from '../../../lib';
import { Diagnosis } from '../../../lib/cli/progress/diagnosis';
import { addressesIn, pathIn } from '../../../lib/cli/progress/diagnosis/logs/names';
import { KeptEvidence } from '../../../lib/cli/progress/kept-evidence';
import { aDatabase, aWebApp } from '../../given';
import {
  CRASH, ago, claimAt, crashed, diagnosisOf, probed, running, toMysql, toPostgres, toRabbitmq, toValkey, unready,
} from './failing-app';

const security = { asBuilt: 'it starts as root' };
const reader = { name: 'reader', privileges: DatabasePrivileges.READ_ONLY };
const otherPassword = { DB_PASSWORD: Variable.secret(AppSecret.existing('old', ['password']), 'password') };
const engine = DatabaseEngine.postgresql({ version: PostgresVersion.V18, tls: ServerTls.certManager('internal') });
const APPS = {
  plain: running(),
  nameless: running({ security: { passwdFile: false } }),
  claim: running({ security, ...claimAt('/var/www/html') }),
  scratch: running({ volumes: { '/run': Volume.scratch(Size.mebibytes(8)) } }),
  file: running({ files: { '/etc/app.yml': FileSource.text('a: 1') }, env: { LOG_LEVEL: 'loud', OPTS: '-Xmx32m' } }),
  sidecar: running({ sidecars: [{ name: 'proxy', image: 'acme/proxy:1', ports: [Port.tcp('sql', 5432)] }] }),
  postgres: running({ env: { DB_HOST: 'db' } }, toPostgres({ DATABASE_URL: 'uri' })),
  reader: running({}, (app, chart) =>
    app.connectTo(aDatabase(chart, { databases: [{ name: 'orders', users: [reader] }] }).user('reader'))),
  mysql: running({ variables: otherPassword }, toMysql()),
  valkey: running({}, toValkey({ REDIS_PASSWORD: 'password' }, { accounts: [{ name: 'a', keyPrefixes: ['a:'] }] })),
  tls: running({}, toPostgres({}, { engine })),
  proxy: running({}, (app, chart) => app.connectTo(aDatabase(chart), { proxy: true })),
  shared: running({ volumes: { '/data': Volume.existingClaim('data', true) } }),
  script: running({ command: ['/bin/sh', '/app/server'], files: { '/opt/a/run.sh': FileSource.text('a') } }),
  rabbitmq: running({}, toRabbitmq()),
  unconnected: running({ env: { SEARCH_URL: 'http://search' } }, (_, chart) => aWebApp(chart, {}, 'search')),
};
type App = keyof typeof APPS;
const firstOf = ({ solutions = [] }: Diagnosis) =>
  solutions.slice(0, 1).map(({ prop, advice, code }) => `${prop}: ${advice} ${code}`).join();

describe('a crash', () => {
  test.each<[App, string, RegExp]>([
    ['claim', 'Error: Cannot find module \'/var/www/html/a.js\'', /^volumes: the claim at \/var\/www\/html .* hides/],
    ['plain', 'Errno::EROFS: Read-only file system @ rb_sysopen - /usr/src/redmine/db/schema.rb', /^env: .*SCHEMA/],
    ['plain', 'Errno::EROFS: Read-only file system @ rb_sysopen - /rails/db/production.sqlite3', /^security.asBuilt/],
    ['plain', 'OSError: [Errno 30] Read-only file system: \'/code/data/migrations/0002_a.py\'', /^security.asBuilt/],
    ['plain', 'exec /docker-entrypoint.sh: exec format error', /^image: .*another CPU.*--platform/],
    ['mysql', 'Error: Server requested authentication using caching_sha2_password, which needs the server\'s RSA public key. '
      + 'Anyone can recover the password, so it is disabled by default.', /requires TLS/],
    ['mysql', 'java.sql.SQLNonTransientConnectionException: Public Key Retrieval is not allowed', /requires TLS/],
    ['plain', 'open /db/state: read-only file system', /^volumes/],
    ['claim', 'mkdir /var/www/html/uploads: permission denied', /^security.fsGroup/],
    ['claim', 'initdb: error: directory "/var/www/html" exists but is not empty', /^volumes.*lost\+found/],
    ['scratch', 'preinit: fatal: /run belongs to uid 0, has insecure permissions', /'\/run': Volume.memory/],
    ['plain', 'mkdir: can\'t create directory \'/run/s6\': Read-only file system', /'\/run': Volume.memory/],
    ['plain', 'No space left on device @ io_write - /dev/shm/upload20260101-7-a1', /'\/tmp': Volume.ephemeral/],
    ['plain', 'missing variables:\n- SITE_URL', /^env.*SITE_URL/],
    ['plain', 'dial tcp 10.96.0.1:443: i/o timeout', /^account/],
    ['plain', 'connect to a.rds.example.com:5432 timed out', /Peer.cidrs/],
    ['file', 'open /etc/app/app.yaml: no such file or directory', /^files: the file is mounted at \/etc\/app.yml/],
    ['file', 'error: can\'t parse /etc/app.yml', /^files/],
    ['file', 'error: LOG_LEVEL is invalid', /^env: the app rejects/],
    ['file', 'ValueError: Unknown level: \'loud\'', /^env.*LOG_LEVEL/],
    ['file', 'java.lang.OutOfMemoryError: Java heap space', /^env: the variable OPTS/],
    ['sidecar', 'listen tcp :5432: bind: address already in use', /^sidecars.*proxy/],
    ['postgres', 'dial tcp: lookup db on 10.96.0.10:53: no such host', /no Service db.*orders.*DB_HOST: 'host'/],
    ['postgres', 'pq: permission denied to create extension "earthdistance"', /^extensions.*'earthdistance'/],
    ['postgres', 'WARN type "vector" does not exist\nerror Command failed', /^extensions.*'vector'/],
    ['postgres', 'FATAL: permission denied for database "postgres"', /^connectTo.*only connect to orders/],
    ['postgres', 'FATAL: database "shop" does not exist', /^connectTo: orders declares orders/],
    ['postgres', 'ERROR: permission denied to create database', /^connectTo: an owner can't/],
    ['postgres', 'ERROR: permission denied to create role', /^databases.users/],
    ['postgres', 'ERROR: permission denied to set parameter "wal_level"', /^parameters/],
    ['postgres', 'FATAL: password authentication failed for user "postgres"', /^connectTo.*user in orders is orders/],
    ['postgres', 'KeyError: \'POSTGRES_PASSWORD\'', /POSTGRES_PASSWORD: 'password'/],
    ['plain', 'The "SALT" Environment Variable is missing', /^env.*SALT/],
    ['plain', 'mkdir() "/var/cache/web/tmp/body" failed (30: Read-only file system)', /'\/var\/cache\/web\/tmp':/],
    ['tls', 'Error: self-signed certificate in certificate chain', /'ca-file'/],
    ['tls', 'Error: unable to verify the first certificate', /restart the app if the certificate has been replaced/],
    ['tls', 'no pg_hba.conf entry for host "10.0.0.1", no encryption', /'sslmode'/],
    ['proxy', 'can\'t connect to the database on localhost', /^connectTo.*address of orders/],
    ['proxy', 'connect ECONNREFUSED 127.0.0.1:6379', /^connectTo/],
    ['reader', 'ERROR: permission denied for table a', /^databases.users.privileges/],
    ['mysql', 'Access denied for user \'orders\'@\'10.0.0.1\' (using password: YES)', /Secret old.*orders-db-orders/],
    ['mysql', 'Connections using insecure transport are prohibited', /^env: orders requires TLS/],
    ['valkey', 'WRONGPASS invalid username-password pair', /^connectTo: the account is a/],
    ['valkey', 'NOPERM No permissions to access a key', /^accounts.keyPrefixes/],
    ['rabbitmq', 'NOT_ALLOWED - vhost shop not found', /no virtual host shop/],
    ['claim', 'EACCES: permission denied, copyfile \'/app/a.js\' -> \'/var/www/html/a.js\'', /^security.fsGroup/],
    ['file', 'EROFS: read-only file system, copyfile \'/etc/app.yml\' -> \'/config/a.yml\'', /^volumes.*'\/config'/],
    ['plain', 'open /app/.output/server/a.js: read-only file system', /^security.asBuilt/],
    ['plain', 'open /opt/datatool/bin/env.sh: read-only file system', /^security.asBuilt/],
    ['plain', 'sed: can\'t create temp file \'/app/data/a.ini1\': Read-only file system', /^security.asBuilt/],
    ['plain', '/opt/a/run/start.sh: line 3: /opt/a/run/env: Read-only file system', /^security.asBuilt/],
    ['plain', 'sh: 1: /app/start.sh: Permission denied', /^image.*execute/],
    ['postgres', 'orders-primary.shop.svc:5432: FATAL: database "crm" does not exist', /^connectTo: orders declares/],
    ['file', 'sed: can\'t create temp file \'/etc/app.ymlXXXXXX\': Read-only file system', /^files/],
    ['file', 'sed: couldn\'t open temporary file /etc/sedAb1: Read-only file system', /^files/],
    ['file', 'open /etc/app.yml.tmp: read-only file system', /^files/],
    ['plain', 'sed: couldn\'t open temporary file /etc/sedAb1: Read-only file system', /^security.asBuilt/],
    ['plain', 'cp: cannot create directory \'/srv/data/themes/a\': Read-only file system', /'\/srv\/data\/themes':/],
    ['plain', 'open /venv/site-packages/a/data/b.json: read-only file system', /^security.asBuilt/],
    ['plain', 'mkdir /app/node_modules/.cache: read-only file system', /Volume.scratch/],
    ['plain', 'cannot create directory /srv/uploads\nRead-only file system\na\nb\nc\nd\nError: x', /^volumes/],
    ['plain', 'timed out, request: "GET /", upstream: "http://192.168.0.1:81/", host: "a.com:443"', /192.168.0.1:81/],
    ['claim', '[ERROR] the data directory has files in it', /lost\+found/],
    ['postgres', 'Error: MONGO_DB_URL is required', /^env/],
    ['postgres', 'Error: REDIS_DB is required', /^env/],
    ['tls', 'password authentication failed for user "orders"\nno pg_hba.conf entry, no encryption', /'password'/],
    ['claim', 'mkdir /var/www/html/a: permission denied\nopen /var/www/html/a/b: no such file', /^security.fsGroup/],
    ['plain', 'cp: /etc/a.conf: Read-only file system\nopen /etc/a.conf: no such file', /^security.asBuilt/],
    ['script', '/bin/sh: ./run.sh: Permission denied', /^files.*executable/],
    ['plain', 'Failed to resolve \'search\'', /no Service search/],
    ['claim', 'write: no space left on device', /^size/],
    ['claim', 'can not run search as root', /^security.user/],
    ['plain', 'failed to create server: open /etc/a/b.yaml: no such file or directory', /^files: nothing is mounted/],
    ['file', 'failed to create server: parsing /etc/app.yml: unknown key', /^files: the app rejects/],
    ['plain', 'Could not create lock file: /app/tmp/a.lock', /^volumes/],
    ['plain', 'mkdir /var/lib/apt/lists/partial: Read-only file system', /^security.asBuilt/],
    ['nameless', 'KeyError: \'getpwuid(): uid not found: 10001\'', /^security.passwdFile/],
    ['plain', 'open /var/run/secrets/kubernetes.io/serviceaccount/token: no such file or directory', /^account/],
    ['plain', 'nginx: [emerg] open() "/var/run/nginx.pid" failed (30: Read-only file system)', /Volume.memory/],
    ['plain', 'chown: changing ownership of \'/data\': Read-only file system', /^security.asBuilt/],
    ['plain', 'mkdir: cannot create directory \'/data\': Permission denied', /^volumes/],
    ['plain', 'sqlite3.OperationalError: unable to open database file', /^volumes/],
    ['plain', 'cat: /run/secrets/key: No such file or directory', /FileSource.secret/],
    ['plain', 'PHP Warning:  fopen(/data/a): Failed to open stream: Read-only file system\na\nb\nc', /^volumes/],
    ['plain', 'curl: (28) Failed to connect to vault.internal port 8200 after 2001 ms: Timeout was reached', /cidrs/],
    ['plain', 'read tcp 10.1.0.5:40312->192.168.0.1:25: i/o timeout', /192.168.0.1:25/],
    ['claim', 'find: \'/var/www/html/lost+found\': Permission denied', /lost\+found/],
    ['mysql', 'ERROR 1044 (42000): Access denied for user \'orders\'@\'%\' to database \'crm\'', /declares orders/],
    ['mysql', 'sh: 1: MYSQL_USER: parameter not set', /MYSQL_USER: 'username'/],
    ['mysql', 'KeyError: \'MYSQL_ROOT_PASSWORD\'', /^variables/],
    ['rabbitmq', 'KeyError: \'RABBITMQ_PORT\'', /RABBITMQ_PORT: 'port'/],
    ['postgres', 'Could not resolve placeholder \'JDBC_DATABASE_URL\' in value "${JDBC_DATABASE_URL}"', /'jdbc'/],
    ['plain', 'Cannot connect to amqp://guest:***@192.168.0.1:5672//: timed out.', /192.168.0.1:5672/],
    ['plain', 'Unable to create directory /srv/uploads. Is its parent directory writable?', /'\/srv\/uploads':/],
    ['valkey', 'NOAUTH Authentication required.', /'password'/],
    ['tls', 'psql: error: SSL error: certificate verify failed', /'ca-file'/],
    ['unconnected', 'TimeoutError: timed out', /app.connectTo\(search\)/],
  ])('of the app %s with the log %j has a solution, and shows the line', (app, log, solution) => {
    const diagnosis = crashed(APPS[app], log);

    expect(firstOf(diagnosis)).toMatch(solution);
    expect(diagnosis.evidence).toEqual(log.split('\n'));
  });

  test.each<[App, string]>([
    ['plain', 'Error: Cannot find module \'/var/www/html/a.js\''],
    ['plain', 'WRONGPASS invalid username-password pair'],
    ['plain', 'git@example.com: Permission denied (publickey).'],
    ['plain', 'sh: 1: cannot create /proc/sys/vm/max_map_count: Read-only file system'],
    ['plain', 'dial unix /run/app.sock: connect: permission denied'],
    ['plain', 'NameError: name \'SITE_URL\' is not defined'],
    ['plain', 'KeyError: \'ALLOW_EMPTY_PASSWORD\''],
    ['plain', 'Error: getaddrinfo EAI_AGAIN telemetry.nextjs.org'],
    ['plain', 'http: TLS handshake error from 10.1.0.1:40312: i/o timeout'],
    ['scratch', 'TMPDIR is world-writable: /run'],
    ['claim', '[error] 7#7: *1 open() "/var/www/html/favicon.ico" failed (2: No such file or directory)'],
    ['unconnected', 'ERROR:  canceling statement due to lock timeout'],
    ['plain', 'Applying wagtailcore.0087_alter_grouppagepermission_unique_together_owner... OK'],
    ['plain', 'setrlimit: Operation not permitted'],
    ['plain', 'dial tcp 169.254.169.254:80: i/o timeout'],
    ['plain', 'WARN open /app/cache/a: read-only file system\nFATAL the licence has expired'],
    ['plain', 'touch: /app/a: Read-only file system\nSyntaxError: Unexpected token'],
    ['plain', 'chown: /a: Operation not permitted\nlistening on :8080\npanic: index out of range'],
    ['plain', 'Error: the request timed out, see https://docs.example.com/errors'],
    ['plain', 'ERROR acme.pool.worker:594 the request timed out'],
    ['plain', 'chown: /a: Operation not permitted\nStarting app\nError: no licence'],
    ['plain', 'SMTP_HOST is not set, so there is no mail\nError: no licence'],
    ['plain', 'ERROR: Environment variable is missing'],
    ['postgres', 'no pg_hba.conf entry for host "10.0.0.1", no encryption'],
    ['tls', 'GET https://example.com: self-signed certificate'],
    ['proxy', 'listen tcp :8080: bind: address already in use'],
    ['claim', 'The site was not found in /var/www/html - copying it\nError: no licence'],
    ['claim', '/var/www/html/a does not exist\nError: getaddrinfo failed'],
    ['shared', 'error: /data/index is locked'],
    ['plain', 'Error: https://api.example.com/keys returned 504 Gateway Timeout'],
    ['postgres', 'legacy.example.com:5432: FATAL: database "crm" does not exist'],
    ['file', 'error: LOG_LEVEL is required'],
    ['file', 'either LOG_LEVEL or LOG_CONFIG must be set'],
    ['file', 'java.lang.OutOfMemoryError: Metaspace'],
    ['claim', 'Error: the plugin directory is not empty'],
    ['plain', 'su-exec: /app/server: No such file or directory'],
    ['plain', 'Error: https://vault.example.com/v1/app: permission denied'],
    ['plain', 'ERROR the script timed out, referer: https://shop.example.com/'],
    ['proxy', 'MongoError: can\'t connect to the database on localhost'],
    ['tls', 'could not open certificate file\nno pg_hba.conf entry, SSL off'],
    ['claim', 'java.io.FileNotFoundException: /var/www/html/a (Too many open files)'],
    ['claim', 'failed to write /var/www/html/a: input/output error'],
    ['plain', 'failed to create client from /etc/a.json: invalid character'],
    ['script', '/bin/sh: curl: not found'],
    ['script', 'exec /app/server: no such file or directory'],
    ['script', '/app/server: error while loading shared libraries: liba.so: No such file or directory'],
    ['script', 'version GLIBC_2.34 not found (required by /app/server)'],
    ['claim', 'Error: url not found in /var/www/html/a.yml'],
    ['plain', 'Error in a bean defined in file [/app/A.class]: Could not create query'],
    ['plain', 'Error: Can\'t resolve \'sharp\' in \'/app/src\''],
    ['claim', 'inotify_add_watch /var/www/html: no space left on device'],
    ['claim', 'Error 429: Quota exceeded'],
    ['claim', 'ERROR: could not extend file "base/1/2": No space left on device'],
    ['plain', 'options: -XX:+ExitOnOutOfMemoryError\nError: no licence'],
    ['claim', 'Do not run Composer as root\nError: no licence'],
    ['sidecar', 'listen unix /tmp/a.sock: bind: address already in use'],
    ['plain', 'Schema-validation: missing table [ORDER_LINE]'],
    ['plain', 'sed: can\'t read /opt/a/a.conf: No such file or directory'],
    ['scratch', 'connect() to unix:/run/a.sock failed (2: No such file or directory)'],
    ['shared', 'Not Found: /data/a.png'],
    ['plain', 'Error: 3 INVALID_ARGUMENT: Missing field parent'],
    ['file', 'Error: invalid format for level "loud"'],
    ['sidecar', 'listen tcp :8080: bind: address already in use'],
    ['plain', 'java.lang.OutOfMemoryError: Requested array size exceeds VM limit'],
    ['plain', 'su: user www does not exist'],
    ['sidecar', 'connect ECONNREFUSED 127.0.0.1:5432'],
    ['postgres', 'ERROR: permission denied for table a'],
    ['postgres', 'connection to server at "orders-primary.shop.svc" (10.96.9.9), port 5432 failed: Connection refused'],
  ])('of the app %s with the log %j has only its log', (app, log) => {
    expect(crashed(APPS[app], log)).toMatchObject({ evidence: log.split('\n'), solutions: [] });
  });

  test('on a locked file names the other pod that has the claim', () => {
    const pod = APPS.shared.find(({ kind }) => kind === 'Pod');
    const old = { ...pod, metadata: { ...pod.metadata, name: 'old', uid: 'old', ownerReferences: [] } };

    expect(firstOf(crashed([...APPS.shared, old], 'error: /data/index is locked'))).toMatch(/^rollout: the pod old/);
  });

  test('at the address of a proxy is compared with its Service', () => {
    const [{ ip }] = APPS.proxy.find(({ metadata }) => metadata.uid === 'app-0').spec.hostAliases;

    expect(firstOf(crashed(APPS.proxy, `connect ECONNREFUSED ${ip}:6432`))).toMatch(/orders-primary has no port 6432/);
    expect(firstOf(crashed(APPS.proxy, `connect ETIMEDOUT ${ip}:5432`))).toBe('');
  });

  test('shows its own run, although the next has begun', () => {
    const live = unready(APPS.plain, { ...CRASH, state: CRASH.lastState });

    expect(diagnosisOf(live, { 'app/current': 'starting', 'app/previous': 'fatal' }).evidence).toEqual(['fatal']);
  });

  test('keeps its solution until the end of a wait', () => {
    const statusWith = (log: string): any => ({ constructs: [{ diagnoses: [crashed(APPS.plain, log)] }] });
    const kept = new KeptEvidence();
    kept.note(statusWith('APP_KEY is not set'));

    expect(kept.complete(statusWith('starting'))).toEqual(statusWith('APP_KEY is not set'));
    expect(kept.complete(statusWith('another error'))).toEqual(statusWith('another error'));
  });
});

test.each<[App, string, string, RegExp]>([
  ['plain', 'statuscode: 404', 'cp: can\'t create \'/srv/site/a\': Read-only file system', /^security.asBuilt/],
  ['plain', 'statuscode: 404', 'ERROR dial tcp 192.168.0.1:25: i/o timeout', /^health.*<path>/],
  ['claim', 'statuscode: 403', 'AH01276: Cannot serve directory /var/www/html/: No index', /^volumes/],
  ['plain', 'statuscode: 403', 'Blocked hosts: 10.0.0.1:8080', /'Host'/],
  ['plain', 'Get "https://10.0.0.1:8080/": http: server gave HTTP response to HTTPS client', 'a', /X-Forwarded-Proto/],
  ['plain', 'statuscode: 500', 'PHP Parse error: syntax error in /var/www/html/a.php on line 3', /^$/],
  ['unconnected', 'context deadline exceeded', 'started', /^connectTo/],
])('the probe of the app %s with the result %s and the log %j stays an HTTP probe', (app, result, log, solution) => {
  const access = ['Listening on :8080', 'code 404, message File not found', ...Array(20).fill('"GET / HTTP/1.1"')];
  const diagnosis = probed(APPS[app], result, [log, ...access].join('\n'));

  expect(firstOf(diagnosis)).toMatch(solution);
  expect(diagnosis.evidence).toContain(log);
  expect(JSON.stringify(diagnosis)).not.toMatch(/tcp\(/);
});

test.each<[App, string, string, RegExp]>([
  ['plain', 'connection refused', 'admin listening on :9000\nERROR dial tcp 192.168.0.1:25: i/o timeout', /^network/],
  ['plain', 'connection refused', 'ERROR dial tcp 192.168.0.1:25: i/o timeout\nlistening on :9000', /^port/],
  ['postgres', 'connection refused', 'Waiting for the database to listen on port 5432', /^$/],
  ['plain', 'connection refused', 'admin listening on :9000\nERROR no licence', /^$/],
  ['plain', 'connection refused', 'listening on 127.0.0.1:8080\nERROR no licence', /^env/],
  ['plain', 'connection refused', ' * Running on http://127.0.0.1:5000', /^port.*0.0.0.0/],
  ['plain', 'connection refused', '   - Local:        http://localhost:3000', /port: 3000/],
  ['plain', 'context deadline exceeded', 'BrokenPipeError: [Errno 32] Broken pipe', /raise its timeout/],
  ['plain', 'statuscode: 400', '"GET / HTTP/1.1" 400', /unless the port 8080 expects TLS/],
  ['plain', 'Get "http://10.1.0.1:8080/": EOF', 'Server running at https://0.0.0.0:8080', /expects TLS/],
  ['plain', 'Get "http://10.1.0.1:8080/": reset by peer', 'Now listening on: https://[::]:8080', /expects TLS/],
  ['plain', 'Get "http://10.1.0.1:8080/": EOF', 'Server running at https://0.0.0.0:8443', /^$/],
  ['plain', 'Get "http://10.1.0.1:8080/": EOF', 'Listening on :8080 for https://shop.example.com', /^$/],
  ['plain', 'Get "http://10.1.0.1:8080/": connection refused', 'Server running at https://0.0.0.0:8080', /^$/],
  ['plain', 'statuscode: 403', 'ALLOWED_HOSTS = *', /<path>/],
  ['plain', 'statuscode: 503', 'ERROR upstream: plain HTTP request was sent to HTTPS port', /^$/],
])('the log of the app %s explains the result %s only if %j is about the probe', (app, result, log, solution) => {
  expect(firstOf(probed(APPS[app], result, log))).toMatch(solution);
});

test.each(['Blocked hosts: 10.0.0.1', 'plain HTTP request to HTTPS port'])('the early line %j is shown', (line) => {
  expect(probed(APPS.plain, 'statuscode: 400', `${line}\na\nb\nc\nd\ne`).evidence).toContain(line);
});

test('an app that keeps exiting with 0 after minutes gets a solution only if a probe kills it', () => {
  const live = running({ health: Health.http('/', '/live') });
  const [status] = live.find(({ kind }: any) => kind === 'Pod').status.containerStatuses;
  const terminated = { exitCode: 0, startedAt: ago(240), finishedAt: ago(110) };
  Object.assign(status, { restartCount: 2, lastState: { terminated } });
  const messages = { Killing: 'app failed liveness probe', Unhealthy: 'Liveness probe failed: statuscode: 404' };
  const events = Object.entries(messages).map(([reason, message]) => ({
    apiVersion: 'v1', kind: 'Event', metadata: { name: reason }, involvedObject: { uid: 'app-0', fieldPath: '{app}' },
    reason, message, lastTimestamp: ago(115),
  }));

  expect(diagnosisOf(live)).toMatchObject({ state: 'waiting', solutions: [] });
  expect(diagnosisOf([...live, ...events])).toMatchObject({ state: 'waiting', solutions: [{ prop: 'health' }] });
});

test('an image whose entry point ends at once keeps it, and gets args', () => {
  const lastState = { terminated: { ...CRASH.lastState.terminated, exitCode: 0 } };

  expect(firstOf(diagnosisOf(unready(APPS.plain, { ...CRASH, lastState })))).toMatch(/^args/);
});

test.each([
  [100, 0, 'waiting', []], [700, 0, 'waiting', ['init.command']], [700, 1, 'failed', ['init.command']],
])('an init container that has run for %d s after %d restarts is %s', (seconds, restartCount, state, props) => {
  const live = running({ init: [{ name: 'wait', command: ['sh', '-c', 'until nslookup db; do sleep 1; done'] }] });
  const status = { name: 'wait', restartCount, state: { running: { startedAt: ago(seconds) } } };

  expect(diagnosisOf(unready(live, status), { 'wait/current': 'waiting for db\nwaiting for db' }))
    .toMatchObject({ state, evidence: ['waiting for db'], solutions: props.map((prop) => ({ prop })) });
});

test.each<[string, App, string[]]>([
  ['proxy-orders-primary', 'proxy', ['registryMirrors', 'resources.helpers.memory']],
  ['prepare-claims', 'claim', ['toolsImage', 'resources.memory']],
  ['proxy', 'sidecar', ['sidecars.image', 'sidecars.resources.memory']],
])('the solutions for the container %s have the props that change it', (name, app, props) => {
  const faults = [
    { state: { waiting: { reason: 'ErrImagePull', message: 'not found' } } },
    { ...CRASH, lastState: { terminated: { ...CRASH.lastState.terminated, reason: 'OOMKilled' } } },
  ];

  expect(faults.map((fault) => diagnosisOf(unready(APPS[app], { name, ...fault })).solutions![0].prop)).toEqual(props);
});

test('a Job that hangs shows the log of its program, not that of its proxy', () => {
  const live = JSON.parse(JSON.stringify(APPS.proxy));
  const [job, pod] = ['app', 'app-0'].map((uid) => live.find(({ metadata }: any) => metadata.uid === uid));
  Object.assign(job, { apiVersion: 'batch/v1', kind: 'Job', status: {} });
  pod.metadata.ownerReferences = [{ uid: 'app' }];
  pod.status.initContainerStatuses = [{ ...pod.status.containerStatuses[0], name: 'proxy-orders-primary' }];

  expect(diagnosisOf(live, { 'app/current': 'step 1' }).evidence).toEqual(['step 1']);
});

test('an app that is done by its port alone says so, and shows an error of its code', () => {
  const live = running({ health: Health.tcp() });

  expect(diagnosisOf(APPS.plain)).toBeUndefined();
  expect(diagnosisOf(live)).toMatchObject({ state: 'done', cause: 'port-only' });
  expect(diagnosisOf(live, { 'app/current': '' }).message).not.toContain('errors');
  expect(diagnosisOf(live, { 'app/current': 'Parse error' }))
    .toMatchObject({ state: 'done', evidence: ['Parse error'] });
  expect(diagnosisOf(live, { 'app/current': 'FATAL: no licence' }).evidence).toEqual(['FATAL: no licence']);
  expect(diagnosisOf(live, { 'app/current': 'FATAL: no licence\nretrying' }).evidence).toHaveLength(2);
  expect(diagnosisOf(live, { 'app/current': 'Error: no licence {\n  a: 1,\n  b: 2\n}' }).evidence).toHaveLength(4);
  expect(diagnosisOf(live, { 'app/current': 'ERROR: no licence\nlistening on :8080' }).evidence).toBeUndefined();
});

test('a claim that is Terminating is named by the workload that holds it', () => {
  const metadata = { name: 'data', namespace: 'shop', deletionTimestamp: ago(1) };
  const claim = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata, spec: { volumeName: 'pv-1' } };

  expect(firstOf(diagnosisOf([...APPS.claim, claim]))).toMatch(/kubectl patch pv pv-1 .*Retain/);
  expect(diagnosisOf([...APPS.plain, claim])).toBeUndefined();
});

test.each([
  ['is new', 20, {}, '', /^the members are starting: 0 of 1 are ready; other$/],
  ['was just upgraded', 900, {}, 'upgraded', /after the major upgrade to 18/],
  ['is old', 900, {}, 'done', /doesn't respond/],
  ['has crashed', 20, { lastState: CRASH.lastState }, '', /doesn't respond/],
])('a silent member that %s is progress, or an alarm', (_, age, status, phase, message) => {
  const live = JSON.parse(JSON.stringify(unready(APPS.postgres, status, 'orders-0')));
  const metadataOf = (uid: string) => live.find(({ metadata }: any) => metadata.uid === uid).metadata;
  metadataOf('orders').annotations['cdk8s-patterns/why'] = 'orders-0 doesn\'t respond: check its log; other';
  metadataOf('orders-0').creationTimestamp = ago(age);
  const annotations = { 'cdk8s-patterns/upgrade': JSON.stringify({ phase, major: 18 }) };
  const metadata = { name: 'orders-config', namespace: 'shop', annotations, managedFields: [{ time: ago(5) }] };
  live.push({ apiVersion: 'v1', kind: 'ConfigMap', metadata });

  expect(diagnosisOf(live, {}, 'orders').message).toMatch(message);
});

test('a path and an address are found in any quotes', async () => {
  const [name, quote] = [fc.stringMatching(/^x[a-z\d]{1,8}$/), fc.constantFrom('', '\'', '"')];
  const ports = fc.integer({ min: 10, max: 65535 });
  await fc.assert(fc.property(fc.array(name, { minLength: 1 }), quote, ports, (names, q, port) => {
    const [path, host] = [`/${names.join('/')}`, names.join('.')];

    expect(pathIn(`/start.sh: line 1: ${q}${path}${q}: denied`, /denied/)).toBe(path);
    expect(addressesIn(`12:00:00 a.go:12 dial ${q}${host}:${port}${q}: refused`)).toEqual([{ host, port }]);
  }), { seed: 1 });
});

test.each([
  ['initdb: error: could not change permissions of directory "/var/www/html"', true],
  ['chmod: /var/www/html', true],
  ['chmod: /var/www/html/a', false],
])('after %j, a folder below the mount is advised: %s', (line, isAdvised) => {
  const { solutions } = crashed(running(claimAt('/var/www/html')), `${line}: Operation not permitted`);
  expect(solutions![0].advice.includes('a folder below it')).toBe(isAdvised);
});
