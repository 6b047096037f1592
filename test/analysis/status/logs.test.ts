import * as fc from 'fast-check';
import { statusOf } from '../../../lib/cli/progress/diagnosis';
import { redacted } from '../../../lib/cli/progress/diagnosis/logs/log-lines';
import { reportOf } from '../../../lib/cli/progress/text';
import { readRecording } from './recording';

const [[CRASHED], [CLOSED]] = [readRecording('not-connected'), readRecording('other-port')];

/** The status of a recorded pod, had it written this log. */
const withLog = (log: string, snapshot = CRASHED) =>
  statusOf({ ...snapshot, logs: Object.fromEntries(Object.keys(snapshot.logs).map((key) => [key, log])) });
const solutionOf = (log: string, snapshot = CRASHED) => withLog(log, snapshot).constructs[0].diagnoses[0].solutions![0];

// these lines follow the formats of their programs, and aren't recorded
test.each([
  ['nginx: [emerg] mkdir() "/var/cache/nginx/client_temp" failed (30: Read-only file system)', '\'/var/cache/nginx\': Volume.scratch'],
  ['Error: EROFS: read-only file system, open \'/home/node/.n8n/config\'', '\'/home/node/.n8n\': Volume.claim'],
  ['Error: ENOENT: no such file or directory, mkdir \'/app/.next/cache\'', '\'/app/.next/cache\': Volume.scratch'],
  ['/usr/lib/ruby/fileutils.rb:402:in `mkdir\': Read-only file system @ dir_s_mkdir - /app/tmp (Errno::EROFS)', '\'/app/tmp\': Volume.scratch'],
  ['java.io.FileNotFoundException: /opt/app/logs/app.log (Read-only file system)', '\'/opt/app/logs\': Volume.scratch'],
  ['mkdir: cannot create directory ‘/srv/uploads’: Read-only file system', '\'/srv/uploads\': Volume.claim'],
  ['open /data/app.db: read-only file system', '\'/data\': Volume.claim'],
  ['/entrypoint.sh: line 9: /etc/passwd-: Read-only file system', 'asBuilt'],
  ['/usr/local/share/start.sh: line 9: config/database.yml: Read-only file system', 'asBuilt'],
  ['error: failed switching to "redis": operation not permitted', 'asBuilt'],
  ['listen tcp :80: bind: permission denied', 'port: 80'],
  ['FATAL ERROR: Reached heap limit Allocation failed - JavaScript heap out of memory', 'memory: Size.gibibytes(1)'],
  ['Error: APP_SECRET is required', 'variables: { APP_SECRET: Variable.secret('],
  ['curl: (28) Failed to connect to search port 80 after 2001 ms: Timeout was reached', 'app.connectTo(search);'],
  ['HTTPSConnectionPool(host=\'pay.example.com\', port=443): connect timeout', 'app.networkPolicy.allowTo(Peer.internet(), [443]);'],
  ['Error: connect ECONNREFUSED ::1:6379', 'app.connectTo(<server>'],
  ['dial tcp 192.168.7.7:25: i/o timeout', 'app.networkPolicy.allowTo(Peer.cidrs([\'192.168.7.7/32\']), [25]);'],
])('the log %s suggests %s', (log, code) => {
  expect(solutionOf(`starting\n${log}\nexiting`)).toMatchObject({ code: expect.stringContaining(code), isGuess: true });
});

test.each(['ERROR: permission denied for table users', 'worker timeout is 30', 'at Timeout.run (timers.js:573)', 'SyntaxError'])(
  'the log %s suggests nothing', (log) => expect(solutionOf(log)).toBeUndefined());

test.each([
  ['[2026-01-01 10:15:42] [INFO] Listening at: http://0.0.0.0:8000 (1)', 'port: 8000'],
  ['10:15:42 Tomcat started on port 8080 (http) with context path \'/\'', 'port: 8080'],
  ['level=INFO msg="Starting HTTP server" listen_address=:9090', 'port: 9090'],
  ['n8n Task Broker ready on 127.0.0.1, port 5679', 'port: <number>'],
  ['* Listening on http://127.0.0.1:3000', 'env: { \'<VARIABLE>\': \'0.0.0.0\' }'],
])('a closed port 3000 and the log %s suggest %s', (log, code) =>
  expect(withLog(log, CLOSED).constructs[0].diagnoses[0].solutions!.find((one) => one.code)!.code).toBe(code));

test.each([
  'postgres://shop:hunter2@db/shop', 'redis://:a@hunter2@cache', 'shop:hunter2@tcp(db)/shop', 'PGPASSWORD=hunter2', '{"password": "a hunter2"}',
  '{\\"api_key\\":\\"hunter2\\"}', 'SECRET_KEY_BASE: hunter2', '--password hunter2', 'Authorization: Bearer hunter2hunter2',
  'create user a password \'hunter2\'', 'got hunter2aBcDeFgHiJkLmNoPqRsTuVwXy', `${'a '.repeat(490)}amqp://a:hunter2aaaaaaaaaa@b`,
])('a credential in a log is hidden (%#)', (log) => {
  expect(JSON.stringify(withLog(`fatal ${log}`))).toMatch(/^(?!.*hunter2).*fatal /);
});

test.each(['AddSubtitleToProduct1799065425626', 'AddS3URL1799065425626AndMore1799065425626', 'AddOauth2TokensToUsersTable'])(
  'the name of the migration %s is shown', (name) => expect(redacted(`Migration ${name} failed`)).toContain(name));

test('a generated password is hidden', async () => {
  const characters = fc.noBias(fc.constantFrom(...'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789'));
  await fc.assert(fc.property(fc.string({ unit: characters, minLength: 24, maxLength: 32 }).filter((one) => /\d/.test(one)),
    (password) => redacted(`using ${password}`) === 'using ***'), { seed: 1, numRuns: 20_000, unbiased: true });
});

test('no log changes the state, or brings a control character to the terminal', async () => {
  const word = fc.constantFrom('Read-only file system', 'timed out', 'ENOSPC', 'mkdir', '\'/a', ' /b/..', ':80', '\x1b[2J', '\x1b]0;', '\n', ' ');
  await fc.assert(fc.property(fc.array(fc.oneof(word, fc.string({ unit: 'binary' }), fc.string({ unit: 'binary-ascii' }))), (words) => {
    const status = withLog(words.join(''));

    expect(status.state).toBe('failed');
    expect(reportOf(status, 0).join('')).not.toMatch(/[\p{Cc}\p{Bidi_Control}]/u);
  }), { seed: 1, numRuns: 300 });
});
