// @engines valkey-9.1
// @needs prometheus
import { Duration } from 'cdk8s';
import { AppSecret, ServerTls } from '../../../lib';
import { Faults } from '../../../lib/cli/commands/prove/faults';
import { putCertificate } from '../helpers/certificates';
import { NAMESPACE, exec, kubectl, resetNamespaces, sleep } from '../helpers/cluster';
import { engine, settled } from '../helpers/engine';
import { CLIENT } from '../helpers/load';
import { HAS_PROMETHEUS, METRICS, alertState, unhealthyRules } from '../helpers/prometheus';
import { print, scenarioIf } from '../helpers/scenario';
import { withOwnApp } from '../helpers/shared-app';
import { startManifests } from '../helpers/start-app';
import { synthStore } from './jobs-under-test';
import { command } from './members';

const SECRET = 'jobs-tls';
const HOST = `${engine.clients.service}.${NAMESPACE}.svc`;
/** Longer than the shortest pending period. */
const HEALTHY_SECONDS = 75;
/** They fill more than 80 % of `maxclients`, with those of the members. */
const CONNECTIONS = `for (let i = 0; i < 80; i++) await require("/load/valkey").connect("${HOST}")`;

async function expectAlerts(state: 'pending' | 'firing', ...names: string[]): Promise<void> {
  for (const name of names) print(55, await alertState(`Valkey${name}`, state));
}

withOwnApp();

describe('the alerts of a store', () => {
  scenarioIf(HAS_PROMETHEUS, 'E2E_PROMETHEUS isn\'t set', 'are silent while it is healthy, and report each fault', async () => {
    await resetNamespaces();
    const authority = await putCertificate(SECRET, [HOST], new Date(Date.now() + Duration.days(3).toMilliseconds()));
    const tls = ServerTls.fromSecret(AppSecret.existing(SECRET, ['tls.crt', 'tls.key', 'ca.crt']));
    await startManifests(synthStore({ tls, parameters: { maxmemory: '16mb', maxclients: '100' } }, { metrics: METRICS }));
    await expectAlerts('pending', 'CertificateExpiring');
    await sleep(HEALTHY_SECONDS);
    expect(await unhealthyRules()).toEqual([]);

    const { primary: { metadata: { name: primary } }, members } = await settled();
    await exec(CLIENT, ['env', `AUTHORITY=${authority}`, 'sh', '-c', `node -e '(async () => { ${CONNECTIONS} })()' > /dev/null 2>&1 &`]);
    await command(primary, 'SETRANGE', 'large', String(14 * 2 ** 20), 'x');
    await exec(primary, ['chmod', 'a-w', '/data/valkey'], { container: 'valkey' });
    await command(primary, 'BGREWRITEAOF');
    await expectAlerts('pending', 'ConnectionsNearlyFull');

    for (const replica of members.filter((name) => name !== primary)) {
      for (const container of ['valkey', 'sentinel']) await new Faults(kubectl).signal(replica, container, 'STOP', ['valkey-server']);
    }
    // the liveness probe restarts the Sentinels within a minute, and a member is missing only after two
    await expectAlerts('pending', 'NoFailover', 'MemberMissing');
    await expectAlerts('firing', 'MemoryNearlyFull', 'PersistenceFailing', 'NoPrimary');
    for (const member of members) await new Faults(kubectl).signal(member, 'valkey', 'CONT', ['valkey-server']);
  });
});
