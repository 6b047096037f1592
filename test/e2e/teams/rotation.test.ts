// @engines postgresql-18
// @needs external-secrets readme
// @set-up deploy/set-up.ts
import { ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { Chart, Duration, Size } from 'cdk8s';
import { AppSecret, Connection, DatabaseEngine, ReplicatedDatabase, Worker } from '../../../lib';
import { IMAGES, POSTGRES_VERSION } from '../engines/images';
import { NAMESPACE, find, kubectl, list, tryKubectl, waitFor } from '../helpers/cluster';
import { scenario } from '../helpers/scenario';
import { OPERATOR, setPassword, startManagedServer, startOperator } from './outside-services';
import { Team } from './team';

const team = new Team();
const podOf = async (name: string) => (await list('pods', `app.kubernetes.io/instance=${name}`))[0];
const logsIn = (name: string) => waitFor(`a login of ${name}`, 180, async () =>
  (await kubectl(['logs', `deployment/${name}`, '--tail=1'])).trim() === 'logged in');

function build(chart: Chart, host: string): void {
  const worker = (name: string, target: Connection) => new Worker(chart, name, {
    image: IMAGES.postgresql, replicas: 1, lifecycle: { shutdownTimeout: Duration.seconds(1) },
    command: ['sh', '-c', 'while psql "$DATABASE_URL" -Atc "select \'logged in\'"; do sleep 3; done; exit 1'],
  }).connectTo(target, { env: { DATABASE_URL: 'uri' } });
  const secret = AppSecret.external('feeds',
    { store: 'vault', clusterStore: true, refresh: Duration.seconds(10), keys: { password: { key: 'feeds' } } });
  worker('derived',
    Connection.postgresql({ host, cidrs: [`${host}/32`], database: 'feeds', entries: { username: 'feeds' }, secret }));
  const engine = DatabaseEngine.postgresql({ version: POSTGRES_VERSION });
  const small = { members: 1, storage: { size: Size.gibibytes(5) }, resources: { cpu: '100m' } };
  new ReplicatedDatabase(chart, 'orders', { engine, ...small }).endpoint.allowClient('shared', NAMESPACE);
  worker('shared', Connection.shared('orders', NAMESPACE));
}

describe('after a rotation, an app that exits at a rejected login', () => {
  let operator: ChildProcess | undefined;

  beforeAll(async () => {
    if (await find('crd/externalsecrets.external-secrets.io')) throw new Error('this test installs External Secrets');
    operator = await startOperator();
    const host = await startManagedServer();
    await Promise.all([setPassword('p#a?s/s@%41'), team.logIn()]);
    team.synth((chart) => build(chart, host));
    await kubectl(['apply', '-f', team.dist]);
    await kubectl(['rollout', 'status', 'deployment/orders-controller'], { seconds: 400 });
    await Promise.all(['derived', 'shared'].map(logsIn));
  });

  afterAll(async () => {
    team.close();
    if (operator !== undefined) await tryKubectl(['delete', '-f', join(OPERATOR!, 'definitions')]);
    operator?.kill();
  });

  scenario('recovers in its pod if External Secrets derives its uri', async () => {
    const { metadata: { uid }, status: { containerStatuses: [{ restartCount }] } } = await podOf('derived');

    await setPassword('ä \'"$(HOME)+:&={x}\\');

    await waitFor('a restart', 120, async () =>
      (await podOf('derived')).status.containerStatuses[0].restartCount > restartCount);
    await logsIn('derived');
    expect((await podOf('derived')).metadata.uid).toBe(uid);
  });

  scenario('recovers by the command of status if its connection is shared', async () => {
    await kubectl(['patch', 'secret/orders-db-orders', '-p', '{"stringData":{"password":"a rotated one"}}']);
    const advice = await waitFor('the advice', 400, async () =>
      /After a rotation.*/.exec(await team.run(1, 'status'))?.[0]);

    await team.follow(advice, 'restart');

    await logsIn('shared');
  });
});
