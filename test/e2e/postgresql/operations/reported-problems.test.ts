// @engines postgresql-18
// @needs readme postgresql-17
import { TimeBudget, REINITIALISED, NO_PAUSE, UPDATE_GAP } from '../../helpers/time-budgets';
import { exec, find, get, kubectl, sleep, tryKubectl, waitFor } from '../../helpers/cluster';
import { MEMBERS, memberName, restore, rolled, rollout, settled, switchOver } from '../../helpers/engine';
import { deleteByForce, deleteGracefully } from '../../helpers/faults';
import { CLIENT } from '../../helpers/load';
import { scenario } from '../../helpers/scenario';
import { applyShop, databasePods } from '../../helpers/shop';
import { underLoad } from '../../helpers/under-load';
import { deleteWithClaim } from '../../helpers/volumes';
import { runOperation } from '../../helpers/operation';
import { patroni } from '../patroni';
import { ENFORCED_SECONDS, REJECTION, removePolicy, reject } from '../../helpers/policy';
import { waitForReason, waitForNoReason } from '../../helpers/wait-reason';

const [PRIMARY, REPLICA] = [memberName(0), memberName(MEMBERS - 1)];
const CLAIM = `persistentvolumeclaim/data-${REPLICA}`;
const FINALIZER = 'e2e.cdk8s-patterns/kept';
const OWNER_SECRET = 'secret/orders-db-orders';
const REPORTS = 'secret/orders-db-reports';
/** The controller retries rejected requests once per minute. */
const AGAIN_SECONDS = 120;

const patch = (name: string, value: object): Promise<string> => kubectl(['patch', name, '--type=merge', '-p', JSON.stringify(value)]);
const uids = async (): Promise<string[]> => (await databasePods()).map((pod) => pod.metadata.uid);

/** Replaces a member's data by that of another cluster, while Patroni is paused, and stops its container. */
const OF_ANOTHER_CLUSTER = ['/usr/pgsql-*/bin/pg_ctl stop -D $D -m fast', 'rm -rf $D', '/usr/pgsql-*/bin/initdb -D $D -U postgres --locale=C.UTF-8',
  'kill 1'].join(' > /dev/null && ').replace(/\$D/g, '/var/lib/postgresql/pgdata');

describe('problems that users of other operators and charts reported', () => {
  const ledger = underLoad({ after: async () => {
    await removePolicy();
    await restore();
  } });

  const report = (name: string, budget: TimeBudget, body: () => Promise<string>): Promise<void> => runOperation(ledger(), name, budget, async () => {
    const found = await body();
    await settled();
    await waitForNoReason();
    return found;
  });

  /** @see https://github.com/cloudnative-pg/cloudnative-pg/issues/10985 */
  scenario('a member is recreated while its old claim is still being deleted', async () => {
    await switchOver(PRIMARY);
    await report('the old claim is still being deleted', NO_PAUSE, async () => {
      await patch(CLAIM, { metadata: { finalizers: [FINALIZER, 'kubernetes.io/pvc-protection'] } });
      await kubectl(['delete', CLAIM, '--wait=false']);
      await deleteByForce(REPLICA);
      const sentence = await waitForReason(`${REPLICA} has no pod, because the API server rejects it`, 'is being deleted').finally(() => patch(CLAIM, { metadata: { finalizers: null } }));
      await settled(MEMBERS, REINITIALISED.budget);
      return `"${sentence}"; after the deletion, the member has a new claim and is reinitialised`;
    });
  });

  /** @see https://github.com/cloudnative-pg/cloudnative-pg/issues/5912 @see https://github.com/zalando/postgres-operator/pull/18 */
  scenario('the StatefulSet is deleted with --cascade=orphan and applied again', () => report('orphaned pods', NO_PAUSE, async () => {
    const before = await uids();
    await kubectl(['delete', 'statefulset/orders', '--cascade=orphan']);
    await sleep(10); // some reconcile loops of the controller
    await applyShop();
    await rolled();
    expect(await uids()).toEqual(before);
    return 'all pods adopted, none replaced';
  }));

  /** @see https://github.com/percona/percona-helm-charts/issues/460 @see https://github.com/bitnami/charts/issues/9338 */
  scenario('a quota requires limits for all containers', async () => {
    await switchOver(PRIMARY);
    await report('a quota that requires limits', NO_PAUSE, async () => {
      const hard = ['limits.cpu=100', 'limits.memory=100Gi', 'requests.cpu=100', 'requests.memory=100Gi'].join(',');
      await kubectl(['create', 'quota', 'e2e-limits', `--hard=${hard}`]);
      try {
        await sleep(ENFORCED_SECONDS);
        await kubectl(['delete', 'job', '--all']);
        await deleteGracefully(REPLICA);
        await applyShop();
        await kubectl(['rollout', 'restart', 'deployment/orders-controller', 'deployment/api']);
        await rolled();
        await rollout('orders-controller');
        await rollout('api');
        await waitFor('the Job to complete', AGAIN_SECONDS, async () =>
          JSON.parse(await kubectl(['get', 'jobs', '-o', 'json'])).items.every((job: any) => job.status.succeeded === 1));
      } finally {
        await kubectl(['delete', 'quota/e2e-limits']);
      }
      return 'a member, the controller, the Job and the API start';
    });
  });

  /** @see https://github.com/cloudnative-pg/cloudnative-pg/issues/4147 */
  scenario('an admission policy rejects a generated Secret', () => report('a policy that rejects a Secret', NO_PAUSE, async () => {
    const { data } = await get(OWNER_SECRET);
    await reject('secrets', "object.metadata.name == 'orders-db-orders'");
    await sleep(ENFORCED_SECONDS);
    await kubectl(['delete', OWNER_SECRET]);
    const sentence = await waitForReason('the Secret orders-db-orders is missing, and can\'t be restored', REJECTION);
    await removePolicy();
    const began = Date.now();
    await waitFor(`${OWNER_SECRET} to be recreated`, AGAIN_SECONDS, async () => await find(OWNER_SECRET) !== undefined);
    expect((await get(OWNER_SECRET)).data).toEqual(data);
    return `"${sentence}"; recreated ${((Date.now() - began) / 1000).toFixed(0)} s after the policy was deleted, with the same password`;
  }));

  /** @see https://github.com/canonical/postgresql-k8s-operator/issues/508 @see https://github.com/patroni/patroni/issues/1507 */
  scenario('a member has a volume with the data of another cluster', async () => {
    await switchOver(PRIMARY);
    await report('data of another cluster', NO_PAUSE, async () => {
      await patroni(PRIMARY, 'PATCH', '/config', { pause: true });
      try {
        await kubectl(['exec', REPLICA, '-c', 'postgresql', '--', 'sh', '-c', OF_ANOTHER_CLUSTER]).catch(() => {}); // the shell stops with the container
        await waitFor('the container to restart', AGAIN_SECONDS, async () => (await get(`pod/${REPLICA}`)).status.containerStatuses[0].restartCount > 0);
      } finally {
        await patroni(PRIMARY, 'PATCH', '/config', { pause: null });
      }
      const sentence = await waitForReason(REPLICA);
      const log = await waitFor('the reason in the member\'s log', AGAIN_SECONDS, async () => {
        const texts = await Promise.all([[], ['--previous']].map((of) => tryKubectl(['logs', REPLICA, '-c', 'postgresql', ...of])));
        return texts.flatMap(({ stdout }) => stdout.split('\n')).find((line) => line.includes('system ID mismatch'));
      });
      await deleteWithClaim(REPLICA);
      await settled(MEMBERS, REINITIALISED.budget);
      return `"${sentence}", and the member's log "${log.slice(log.indexOf('system ID'))}"; claim and pod deleted: reinitialised`;
    });
  });

  /** @see https://github.com/zalando/postgres-operator/issues/683 @see https://github.com/zalando/postgres-operator/issues/1005 */
  scenario('the primary\'s pod remains Terminating', async () => {
    // a database without load, because the kubelets update mounted passwords at different times
    await applyShop({ databases: [{ name: 'reports' }] });
    await waitFor(REPORTS, AGAIN_SECONDS, () => find(REPORTS));
    await switchOver(PRIMARY);
    await report('the primary with a finalizer', UPDATE_GAP, async () => {
      await patch(`pod/${PRIMARY}`, { metadata: { finalizers: [FINALIZER] } });
      await deleteGracefully(PRIMARY);
      const sentence = await waitForReason(`${PRIMARY} is terminating and blocked by the finalizer ${FINALIZER}`);
      await patch(REPORTS, { data: { password: Buffer.from('changed-while-terminating').toString('base64') } });
      const login = { user: 'reports', database: 'reports', password: 'changed-while-terminating' };
      await waitFor('the server to have the new password', AGAIN_SECONDS, () => exec(CLIENT, ['node', '-e',
        `require('/load/postgresql').connect('orders-primary', ${JSON.stringify(login)}).then(require('/load/postgresql').drop)`]).then(() => true));
      await patch(`pod/${PRIMARY}`, { metadata: { finalizers: null } });
      return `"${sentence}"; another member is the primary, and applies a changed password meanwhile`;
    });
  });
});
