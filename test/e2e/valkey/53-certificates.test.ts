// @engines valkey-9.1
// @needs s3
import { AppSecret, ServerTls } from '../../../lib';
import { statusesOf } from '../../../lib/cli/progress/diagnosis';
import { doubt, putCertificate } from '../helpers/certificates';
import { NAMESPACE, exec, resetNamespaces, waitFor } from '../helpers/cluster';
import { documentedCommands, runDocumented } from '../helpers/documented-commands';
import { engine, memberPods, settled } from '../helpers/engine';
import { CLIENT } from '../helpers/load';
import {
  HAS_STORE, backupStore, deleteObjects, installStoreSecret, newPrefix, runBackupJob, scenarioWithStore,
} from '../helpers/object-store';
import { print, scenario } from '../helpers/scenario';
import { withOwnApp } from '../helpers/shared-app';
import { startManifests } from '../helpers/start-app';
import { switchOverAndFailOver } from './failovers';
import { synthStore } from './jobs-under-test';
import { PORT, SENTINEL_PORT } from './members';

const SECRET = 'jobs-tls';
const HOST = `${engine.clients.service}.${NAMESPACE}.svc`;
const PREFIX = newPrefix();
/** Time for the kubelet to update the mounted Secret, and for the servers to reload it. */
const RENEWED_SECONDS = 180;
/** Queries Sentinel for the primary, and writes there. */
const BY_SENTINEL = `
  const [username, password] = ['username', 'password'].map((key) => fs.readFileSync('/credentials/' + key, 'utf8'));
  const tls = { ca: process.env.AUTHORITY, servername: '${HOST}' };
  new (require('ioredis').Redis)({
    name: 'jobs', sentinels: [{ host: 'jobs-sentinel', port: ${SENTINEL_PORT} }], username, password, tls,
    sentinelUsername: username, sentinelPassword: password, sentinelTLS: tls, enableTLSForSentinelMode: true,
  }).on('error', (error) => { throw error; }).set('by', 'sentinel')
    .then((answer) => { console.log(answer); process.exit(); })`;

const containerIds = async (): Promise<string[]> => (await memberPods()).flatMap(statusesOf).map(({ containerID }) => containerID);

withOwnApp();

describe('a store with TLS', () => {
  let authority: string;
  const bySentinel = async () =>
    (await exec(CLIENT, ['env', `AUTHORITY=${authority}`, 'node', '-e', BY_SENTINEL])).trim();

  beforeAll(async () => {
    await resetNamespaces();
    if (HAS_STORE) await installStoreSecret();
    authority = await putCertificate(SECRET, [HOST]);
    const tls = ServerTls.fromSecret(AppSecret.existing(SECRET, ['tls.crt', 'tls.key', 'ca.crt']));
    await startManifests(synthStore({ tls }, { backup: HAS_STORE ? { store: backupStore(PREFIX) } : undefined }));
  });
  afterAll(async () => HAS_STORE && deleteObjects(PREFIX));

  scenario('accepts plain and Sentinel-aware clients and the documented command, and no client without TLS', async () => {
    expect([await doubt(HOST, authority, 'PING'), await bySentinel()]).toEqual([undefined, 'OK']);
    expect(await doubt(HOST, '', 'PING')).toBeDefined();
    expect(await runDocumented(documentedCommands('how-to/valkey.md', 'valkey-cli'))).toContain('role:master');
  });

  scenarioWithStore('is backed up', async () =>
    expect(await runBackupJob(53, 'backup')).toContain('backup succeeded: 1 keys'));

  scenario('uses a renewed certificate without a restart, and then switches over and fails over', async () => {
    const [before, previous, began] = [await containerIds(), authority, Date.now()];
    authority = await putCertificate(SECRET, [HOST]);
    await waitFor('the renewed certificate', RENEWED_SECONDS, async () => {
      const pods = await memberPods();
      const addresses = pods.flatMap(({ status }) =>
        [PORT, SENTINEL_PORT].map((port) => ({ host: status.podIP, port })));
      const connect = `${JSON.stringify(addresses)}.forEach((address) =>
        tls.connect({ ...address, ca: process.env.AUTHORITY, servername: '${HOST}' }, function () { this.end(); }).resume())`;
      await exec(CLIENT, ['env', `AUTHORITY=${authority}`, 'node', '-e', connect]);
      return true;
    });
    print(53, `all servers and Sentinels use another CA after ${((Date.now() - began) / 1000).toFixed(0)} s`);
    await settled();
    expect([await containerIds(), await doubt(HOST, previous, 'PING')]).toEqual([before, expect.any(String)]);
    await switchOverAndFailOver(53, 1, { hosts: [HOST, HOST], env: { AUTHORITY: authority } });
    expect(await bySentinel()).toBe('OK');
  });
});
