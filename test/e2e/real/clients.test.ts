// @engines postgresql-18
// @needs main readme postgresql-17
// @set-up real/set-up.ts
import { Chart, Size } from 'cdk8s';
import {
  DatabaseEngine, KeyValueEngine, KeyValueStore, PatternDefaults, ReplicatedDatabase, Stage, ValkeyPurpose, Worker,
} from '../../../lib';
import { NAMESPACE, apply, exec, kubectl, resetNamespaces, waitFor } from '../helpers/cluster';
import { IMAGES, MYSQL_IMAGE, MYSQL_VERSION, VALKEY_IMAGE, VALKEY_VERSION } from '../engines/images';
import { newApp } from '../helpers/new-app';
import { scenario } from '../helpers/scenario';

const START_SECONDS = 480;
const SMALL = { storage: { size: Size.gibibytes(5) }, resources: { cpu: '100m' } };

/** Applies a server, and a client that has its image. */
async function deploy(image: string, build: (chart: Chart, client: Worker) => void): Promise<void> {
  const app = newApp();
  PatternDefaults.of(app).set({ stage: Stage.DEVELOPMENT });
  const chart = new Chart(app, 'shop', { namespace: NAMESPACE });
  build(chart, new Worker(chart, 'client', { image, command: ['sh', '-c', 'trap exit TERM; sleep infinity & wait'] }));
  await apply(app.synthYaml());
}

const inClient = async (script: string): Promise<string> => (await exec('deployment/client', ['sh', '-c', `${script} 2>&1 || :`])).trim();
const prints = (script: string, text: string) => waitFor(`${text} from ${script}`, START_SECONDS, async () => await inClient(script) === text);

describe('clients that were written for the official images', () => {
  afterEach(resetNamespaces);

  scenario('log in to Valkey and Sentinel by a password alone, and keep their writes when all members restart', async () => {
    await deploy(IMAGES.valkey, (chart, client) => {
      const engine = KeyValueEngine.valkey({ version: VALKEY_VERSION, image: VALKEY_IMAGE, purpose: ValkeyPurpose.DATA });
      const store = new KeyValueStore(chart, 'jobs', { ...SMALL, engine, members: 3, accounts: [{ name: 'default' }] });
      client.connectTo(store, { env: { REDISCLI_AUTH: 'password' } });
      client.connectTo(store.sentinels());
    });
    const cli = 'valkey-cli -h jobs-primary';
    await prints(`${cli} SET plain 1`, 'OK');
    await inClient(String.raw`printf 'MULTI\nSET first 2\nSET second 3\nEXEC\n' | ${cli}`);

    expect(await inClient(`env -u REDISCLI_AUTH ${cli} GET plain`)).toContain('NOAUTH');
    expect(await inClient(`REDISCLI_AUTH=wrong ${cli} GET plain`)).toContain('WRONGPASS');
    expect(await inClient(`${cli} CONFIG GET primaryauth`)).toContain('NOPERM');
    expect(await inClient('valkey-cli -h jobs-sentinel -p 26379 SENTINEL get-master-addr-by-name jobs')).toMatch(/\n6379$/);
    expect(await inClient('valkey-cli -h jobs-sentinel -p 26379 SENTINEL FAILOVER jobs')).toContain('NOPERM');

    await kubectl(['delete', 'pods', 'jobs-0', 'jobs-1', 'jobs-2', '--grace-period=5']);
    await prints(`${cli} MGET plain first second`, '1\n2\n3');
  });

  scenario('log in to MySQL without TLS only as the users of withoutTls', async () => {
    const exempt = (user: string) => deploy(IMAGES.mysql, (chart, client) => {
      const engine = DatabaseEngine.mysql({ version: MYSQL_VERSION, image: MYSQL_IMAGE, withoutTls: { [user]: 'no setting for TLS' } });
      const posts = new ReplicatedDatabase(chart, 'posts', { ...SMALL, engine, databases: [{ name: 'blog' }, { name: 'wiki' }] });
      ['blog', 'wiki'].forEach((name) => client.connectTo(posts.database(name), { name }));
    });
    const logIn = (user: string, mode: string): string => `MYSQL_PWD=$(cat /bindings/${user}/password) `
      + `mysql --no-defaults -BN -h posts-primary -u ${user} --ssl-mode=${mode} -e 'select 1' ${user}`;

    for (const [user, other] of [['blog', 'wiki'], ['wiki', 'blog']]) {
      await exempt(user);
      await prints(logIn(user, 'DISABLED'), '1');
      await prints(logIn(other, 'REQUIRED'), '1');
      await waitFor(`the refusal of ${other}`, 30, async () => (await inClient(logIn(other, 'DISABLED'))).startsWith('ERROR 1045'));
    }
  });
});
