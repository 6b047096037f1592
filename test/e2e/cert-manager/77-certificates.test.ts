// @engines main
// @needs cert-manager
// @needs(postgresql-18) test/e2e/pooler/pgbouncer.image readme postgresql-17
// @set-up real/set-up.ts
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { Chart } from 'cdk8s';
import { ReplicatedDatabase, Worker } from '../../../lib';
import { NAMESPACE, apply, exec, get, kubectl, list, resetNamespaces, waitFor } from '../helpers/cluster';
import { synthCluster } from '../helpers/cluster-under-test';
import { documentedCommands, runDocumented } from '../helpers/documented-commands';
import { engine } from '../helpers/engine';
import { IDLE, LOAD_IMAGE } from '../helpers/load';
import { print, scenario } from '../helpers/scenario';
import { SETTLED_SECONDS } from '../helpers/time-budgets';
import { ISSUED, installIssuer } from './issuer';

const { driver, service, image = LOAD_IMAGE } = engine.clients;
const SECRET = `${engine.cluster}-server-tls`;
const hasPooler = driver === 'postgresql';
const CLIENTS = hasPooler ? ['direct', 'pooled'] : ['direct'];
/** The kubelet's sync period, and the engine's own checks. */
const RENEWED_SECONDS = 300;

const synth = (): string => synthCluster({ tls: ISSUED, ...hasPooler && { pooler: {} } },
  (cluster) => CLIENTS.forEach((name) => new Worker(Chart.of(cluster), name, { image, command: IDLE, replicas: 1, env: { NODE_PATH: '/app/node_modules' } })
    .connectTo(name === 'pooled' ? (cluster as ReplicatedDatabase).pooled('orders') : cluster, { env: { URI: 'uri', CA_FILE: 'ca-file' } })));

const presented = (client: string, ...host: string[]): Promise<string> =>
  exec(`deployment/${client}`, ['node', '-', driver, ...host], { input: readFileSync(`${__dirname}/verify.js`, 'utf8') });
const issued = async (): Promise<string> => new X509Certificate(atob((await get(`secret/${SECRET}`)).data!['tls.crt'])).serialNumber;
const containers = async (): Promise<string[]> =>
  (await list('pods')).flatMap(({ status }) => status.containerStatuses.map(({ containerID }: any) => containerID));

async function waitForCertificate(serial: string): Promise<void> {
  for (const client of CLIENTS) await waitFor(`the certificate for ${client} clients`, RENEWED_SECONDS, async () => await presented(client) === serial);
}

describe('a certificate of cert-manager', () => {
  afterAll(resetNamespaces);

  scenario('is verified by clients, and renewed without a restart', async () => {
    await installIssuer();
    await kubectl(['create', 'service', 'externalname', 'alias', `--external-name=${service}.${NAMESPACE}.svc.cluster.local`]);
    await apply(synth());
    await runDocumented(documentedCommands('how-to/tls.md', 'cert-manager, or your own certificate').map((block) => block.replace('ledger', engine.cluster)));
    await waitFor('all members', SETTLED_SECONDS, async () => (await get(`statefulset/${engine.cluster}`)).status.readyReplicas === 3);
    const first = await issued();
    await waitForCertificate(first);
    for (const host of [service, `${service}.${NAMESPACE}.svc.cluster.local`]) expect(await presented('direct', host)).toBe(first);
    await expect(presented('direct', 'alias')).rejects.toThrow('altnames');
    if (hasPooler) {
      const withoutTls = 'new (require("pg").Client)({ connectionString: process.env.URI.split("?")[0], ssl: false }).connect().then(() => process.exit())';
      await expect(exec('deployment/pooled', ['node', '-e', withoutTls])).rejects.toThrow('SSL required');
    }

    const [before, began] = [await containers(), Date.now()];
    await kubectl(['patch', 'certificate', SECRET, '--type=json', '-p', '[{"op":"add","path":"/spec/dnsNames/-","value":"renewed"}]']);
    await waitFor('a new certificate', 60, async () => await issued() !== first);
    await waitForCertificate(await issued());
    print(77, `the renewed certificate is presented after ${((Date.now() - began) / 1000).toFixed(0)} s`);
    expect(await containers()).toEqual(before);
  });
});
