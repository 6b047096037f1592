// @engines postgresql-18
// @needs s3 main readme postgresql-17
// @set-up real/set-up.ts
import { ClusterProfile } from '../../../lib';
import { apply, exec, get, isReady, kubectl, list, sleep, waitFor } from '../helpers/cluster';
import { HAS_STORE, deleteObjects, installStoreSecret, newPrefix, scenarioWithStore } from '../helpers/object-store';
import { ENFORCED_SECONDS } from '../helpers/policy';
import { firstBackup, runJob } from '../postgresql/backups';
import { up } from '../real/application';
import { print, scenario } from '../helpers/scenario';
import { ADMISSION, ASSIGNED_ID, REJECTION, engines, site } from './assigned-ids';

const SECONDS = 420;
const CLUSTERS = ['orders', 'blog', 'events'];
const MEMBERS = 5;

const allReady = (): Promise<boolean> =>
  waitFor('all members', SECONDS, async () => (await list('pods', 'statefulset.kubernetes.io/pod-name')).filter(isReady).length === MEMBERS);

describe('in a namespace whose admission assigns user IDs', () => {
  const prefix = HAS_STORE ? newPrefix() : undefined;

  beforeAll(async () => {
    await apply(ADMISSION);
    if (prefix) await installStoreSecret();
    await sleep(ENFORCED_SECONDS);
  });

  afterAll(async () => {
    await kubectl(['delete', '--ignore-not-found', '-f', '-'], { input: ADMISSION });
    if (prefix) await deleteObjects(prefix);
  });

  scenario('a site gets pods only with the profile', async () => {
    await apply(site(ClusterProfile.of()));
    await waitFor('the rejection', 60, async () => JSON.stringify((await get('deployment/site')).status).includes(REJECTION));
    await apply(site(ClusterProfile.openShift()));
    await up(120, 'site');
  });

  scenario('all engines and their controllers run with the assigned ID, and a Job writes with its binding', async () => {
    await apply(engines(prefix));
    await allReady();
    await up(SECONDS, ...CLUSTERS.map((name) => `${name}-controller`));
    for (const name of CLUSTERS) {
      expect(await exec(`${name}-0`, ['sh', '-c', 'id -u; id -g'])).toBe(`${ASSIGNED_ID}\n0\n`);
    }
    await apply(engines(prefix, true));
    await waitFor('the Job', SECONDS, async () => (await list('jobs', 'app.kubernetes.io/instance=write'))[0].status.succeeded);
  });

  scenarioWithStore('their backups pass the restore drill', async () => {
    await Promise.all(CLUSTERS.map((name) => firstBackup(name)));
    for (const name of CLUSTERS) {
      print(86, `${name}: ${await runJob(`${name}-drill`)}`);
    }
  });

  scenario('replaced primaries start with their data', async () => {
    const [primary] = await list('pods', 'app.kubernetes.io/instance=orders,role=primary');
    await kubectl(['delete', 'pods', primary.metadata.name, 'blog-0', 'events-0'], { seconds: SECONDS });
    await allReady();
    expect(await exec(primary.metadata.name, ['psql', '-h', '/run/postgresql', '-Atc', 'table written', 'orders'])).toBe('1\n');
  });
});
