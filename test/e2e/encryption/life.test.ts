// @engines postgresql-18
// @needs test/e2e/pooler/pgbouncer.image
// @set-up deploy/set-up.ts
import { putCertificate } from '../helpers/certificates';
import { NAMESPACE, apply, exec, find, kubectl, waitFor } from '../helpers/cluster';
import { documentedCommands, runDocumented } from '../helpers/documented-commands';
import { scenario } from '../helpers/scenario';
import { UPDATE_GAP } from '../helpers/time-budgets';
import { Variant, install, plainSessions, secret, sql, synth, writing } from './program';
import { longestPause, restartWriters } from './writers';

/** The line of the README of 0.6.0. */
const EXPLICIT = { PGSSLMODE: 'sslmode' };

const update = (label: string, variant: Variant): Promise<number> => {
  const manifests = synth(variant);
  return longestPause(label, () => apply(manifests));
};

const inspect = () => runDocumented([`npx --no-install cdk8s-patterns inspect orders -n ${NAMESPACE} || true`]);

async function presentsAnother(previous: Record<string, string>): Promise<void> {
  await waitFor('another certificate', 180, async () => {
    const issued = (await secret('orders-generated-tls'))['tls.crt'];
    const presented = await sql('select pg_read_file(current_setting(\'ssl_cert_file\'))');
    return issued !== previous['tls.crt'] && presented === issued.trim();
  });
  await restartWriters();
}

describe('a database of 0.6.0, which had no certificate', () => {
  beforeAll(async () => {
    await install({ isOld: true, env: EXPLICIT });
    await writing();
  });

  scenario('gets one by a single apply that locks out no client, and new pods use it', async () => {
    expect(await plainSessions()).toBeGreaterThan(0);

    expect(await update('the update', { env: EXPLICIT })).toBeLessThan(UPDATE_GAP.budget);

    await waitFor('the entries for clients', 60, async () => (await secret('orders-generated-ca')).PGSSLMODE);
    expect(await inspect()).toContain('Sessions are in plain text: orders from direct, orders from pooled.');
    await restartWriters();
    expect(await inspect()).toMatch(/^No problem found/);
    await waitFor('encrypted sessions', 120, async () => await plainSessions() === 0);
    const replica = ['psql', '-Atc', 'show primary_conninfo'];
    await waitFor('verifying replicas', 150, async () =>
      (await exec('service/orders-replicas', replica)).includes('sslmode=verify-ca'));
  });

  scenario('gets the same certificate back after its Secrets are deleted', async () => {
    const names = ['orders-generated-tls', 'orders-generated-ca'];
    const before = await Promise.all(names.map(secret));

    await kubectl(['delete', 'secret', ...names]);

    await waitFor('both Secrets', 30, () => find(`secret/${names[1]}`));
    expect(await Promise.all(names.map(secret))).toEqual(before);
  });

  scenario('requires TLS with ServerTls.generated(), without an outage', async () => {
    expect(await update('tls', { tls: 'lib.ServerTls.generated()' })).toBeLessThan(UPDATE_GAP.budget);

    const plain = exec('service/orders-primary', ['psql', '-w', 'host=localhost user=orders sslmode=disable']);
    await expect(plain).rejects.toThrow('no encryption');
  });

  scenario('takes a certificate of another CA, and gives it up, without an outage', async () => {
    await putCertificate('own', ['primary', 'replicas', 'pooler'].map((suffix) => `orders-${suffix}.${NAMESPACE}.svc`));
    const own = 'lib.ServerTls.fromSecret(lib.AppSecret.existing(\'own\', [\'tls.crt\', \'tls.key\', \'ca.crt\']))';

    expect(await update('another CA', { tls: own })).toBeLessThan(UPDATE_GAP.budget);
    expect(await update('no tls', {})).toBeLessThan(UPDATE_GAP.budget);
  });

  scenario('gets a new certificate if the controller never saw the deleted one', async () => {
    const before = await secret('orders-generated-tls');
    await kubectl(['scale', 'deployment/orders-controller', '--replicas=0']);
    await kubectl(['wait', '--for=delete', 'pod', '-l', 'app.kubernetes.io/component=controller']);
    await kubectl(['delete', 'secret', 'orders-generated-tls']);

    await kubectl(['scale', 'deployment/orders-controller', '--replicas=1']);

    await presentsAnother(before);
  });

  scenario('gets a new certificate by the command for a leaked key', async () => {
    const before = await secret('orders-generated-tls');
    const [command] = documentedCommands('how-to/tls.md', 'The generated certificate');

    await runDocumented([command.replace('ledger', 'orders')]);

    await presentsAnother(before);
  });
});
