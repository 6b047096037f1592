// @engines mysql-9.7 rabbitmq-4.3 valkey-9.1
// @needs s3 readme
// @set-up real/set-up.ts
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { Chart } from 'cdk8s';
import { ServerTls, Worker } from '../../../lib';
import { apply, exec, kubectl, resetNamespaces } from '../helpers/cluster';
import { synthCluster } from '../helpers/cluster-under-test';
import { engine } from '../helpers/engine';
import { IDLE, LOAD_IMAGE } from '../helpers/load';
import {
  STORE_SECRET, backupStore, deleteObjects, firstBackup, installStoreSecret, newPrefix,
} from '../helpers/object-store';
import { scenario, scenarioWhere } from '../helpers/scenario';
import { capture } from './capture';
import { secret, settled } from './program';

const { driver, image = LOAD_IMAGE } = engine.clients;
const prefix = newPrefix();
const VERIFY = readFileSync(`${__dirname}/../cert-manager/verify.js`, 'utf8');
let search: Awaited<ReturnType<typeof capture>>;

describe('ServerTls.generated()', () => {
  beforeAll(async () => {
    await installStoreSecret();
    search = await capture([15671, 15672]);
    const env = { NODE_PATH: '/app/node_modules' };
    const backup = { store: backupStore(prefix), passphrase: STORE_SECRET };
    await apply(synthCluster({ tls: ServerTls.generated(), backup }, (cluster) =>
      new Worker(Chart.of(cluster), 'app', { image, command: IDLE, replicas: 1, env })
        .connectTo(cluster, { env: { URI: 'uri', CA_FILE: 'ca-file' } })));
    await settled();
  });
  afterAll(() => deleteObjects(prefix).finally(resetNamespaces));

  scenario('is verified by clients, also after a backup and the replacement of a member', async () => {
    const { serialNumber } = new X509Certificate((await secret(`${engine.cluster}-generated-tls`))['tls.crt']);
    await firstBackup();
    await kubectl(['delete', `pod/${engine.cluster}-0`], { seconds: 300 });
    await settled();

    expect(await exec('deployment/app', ['node', '-', driver], { input: VERIFY, container: 'app' })).toBe(serialNumber);
  });

  scenarioWhere(driver === 'rabbitmq', 'only RabbitMQ has an API', 'hides the administrator\'s password', async () => {
    // the server closes without TLS's last message, for which openssl fails
    const ofOtherMember = `. /etc/member/broker.sh; api_get "$(host ${engine.cluster}-1)" whoami || true`;
    expect(await exec(`${engine.cluster}-0`, ['bash', '-c', ofOtherMember])).toContain('"administrator"');

    const { bytes, found } = await search(['Authorization']);

    expect([bytes > 0, found]).toEqual([true, [0]]);
  });
});
