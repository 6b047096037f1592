import { Health, Probe } from '../../lib';
import { Row, app, testRejected } from './table';

const SECRET = 'would be readable in the YAML: use connectTo, Variable.secret() or FileSource.secret(); if it isn\'t a secret, add it to noSecrets';

testRejected('secrets in plain text', [
  ['a password as an option', app({ command: ['run', '--db-password=hunter2'] }), `[shop/api] command sets db-password, which looks like a secret and ${SECRET}`],
  ['a password after an option', app({ command: ['run', '--db-password', 'hunter2'] }), `[shop/api] command: the value of --db-password looks like a secret, and ${SECRET}`],
  ['a password in a shell', app({ command: ['sh', '-c', 'PGPASSWORD=hunter2 psql'] }), `[shop/api] command sets PGPASSWORD, which looks like a secret and ${SECRET}`],
  ['a password in a query', app({ env: { URL: 'https://a.example.com/?user=a&password=hunter2' } }), `[shop/api] env: URL sets password, which looks like a secret and ${SECRET}`],
  ['a password for libpq', app({ env: { DSN: 'host=db user=a password=hunter2' } }), `[shop/api] env: DSN sets password, which looks like a secret and ${SECRET}`],
  ['a password of digits', app({ env: { DB_PASSWORD: '123456' } }), `[shop/api] env: DB_PASSWORD looks like a secret, and ${SECRET}`],
  ['a password in a probe', app({ health: Health.of({ liveness: Probe.exec(['check', '--password=hunter2']) }) }), `[shop/api] liveness probe sets password, which looks like a secret and ${SECRET}`],
  ['a password in JSON', app({ env: { CONFIG: '{"password":"hunter2"}' } }), `[shop/api] env: CONFIG sets password, which looks like a secret and ${SECRET}`],
  ['a password in YAML', app({ env: { CONFIG: 'user: a\npassword: hunter2' } }), `[shop/api] env: CONFIG sets password, which looks like a secret and ${SECRET}`],
  ['a key in a header', app({ command: ['curl', '-H', 'X-Api-Key: 5f2a'] }), `[shop/api] command sets X-Api-Key, which looks like a secret and ${SECRET}`],
  ['a password after an option in a shell command', app({ command: ['sh', '-c', 'redis-cli --pass hunter2'] }), `[shop/api] command sets pass, which looks like a secret and ${SECRET}`],
  ['a password after an option with a dot', app({ command: ['run', '--db.password', 'hunter2'] }), `[shop/api] command: the value of --db.password looks like a secret, and ${SECRET}`],
  ['a token in a fragment', app({ env: { URL: 'https://a.example.com/#access_token=5f2a' } }), `[shop/api] env: URL sets access_token, which looks like a secret and ${SECRET}`],
  ...[
    ['curl', '-fsS', '-u', 'admin:hunter2', 'http://a.example.com'], ['sh', '-c', 'curl --user "admin:hunter2" localhost'], ['curl', '-sU', 'a:b', 'localhost'], ['curl', '-uadmin:hunter2', 'localhost'],
    ['mysqladmin', 'ping', '-uroot', '-phunter2'], ['redis-cli', '-a', 'hunter2', 'ping'], ['sshpass', '-p', 'hunter2', 'ssh', 'a'], ['sh', '-c', 'mongosh -u a -p hunter2'],
  ].map((command): Row => [`a password in ${command.join(' ')}`, app({ command }), `[shop/api] command gives a program a password, which ${SECRET}`]),
  ['a password in args', app({ command: ['redis-cli'], args: ['-a', 'hunter2', 'ping'] }), `[shop/api] args gives a program a password, which ${SECRET}`],
  ['a password in a probe\'s curl command', app({ health: Health.of({ readiness: Probe.exec(['curl', '-u', 'a:b', 'localhost']) }) }), `[shop/api] readiness probe gives a program a password, which ${SECRET}`],
  ...[
    `ghp_${'a'.repeat(36)}`, `glpat-${'a'.repeat(20)}`, `xoxb-${'1'.repeat(12)}-a`, `AKIA${'A'.repeat(16)}`, `sk_live_${'a'.repeat(24)}`, `AIza${'a'.repeat(35)}`, `npm_${'a'.repeat(36)}`,
    `eyJ${'a'.repeat(9)}.eyJ${'b'.repeat(9)}.${'c'.repeat(9)}`,
  ].map((token): Row => [`a token with a known format, ${token.slice(0, 5)}…`, app({ env: { GREETING: token } }), `[shop/api] env: GREETING has credentials in it, which ${SECRET}`]),
  ['a private key', app({ env: { PEM: '-----BEGIN RSA PRIVATE KEY-----\nMII' } }), `[shop/api] env: PEM has credentials in it, which ${SECRET}`],
  ['an exemption without a reason', app({ env: { A_TOKEN: 'x' }, noSecrets: { A_TOKEN: ' ' } }), '[shop/api] noSecrets: A_TOKEN has no reason, got \' \': explain why it isn\'t a secret'],
  ['an unused exemption', app({ noSecrets: { A_TOKEN: 'a word' } }), '[shop/api] noSecrets: nothing called \'A_TOKEN\' looks like a secret: leave it out'],
]);

testRejected('variables that Kubernetes does not expand', [
  ['variables in a cycle', app({ env: { A: '$(B)', B: '$(A)' } }), '[shop/api] the variables A and B refer to each other, so none can be expanded: leave one of the references out'],
]);
