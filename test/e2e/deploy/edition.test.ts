// @engines postgresql-18
// @needs readme
// @set-up deploy/set-up.ts
import { Size } from 'cdk8s';
import { DatabaseEngine, Edition, OneOffJob, PatternDefaults, ReplicatedDatabase } from '../../../lib';
import { PYTHON } from '../../analysis/status/cases';
import { POSTGRES_VERSION } from '../engines/images';
import { NAMESPACE } from '../helpers/cluster';
import { Project, worker } from './project';

const project = new Project(NAMESPACE, {});
const synth = (edition?: Edition): Project => project.synth((chart) => {
  PatternDefaults.of(chart).set({ edition, strict: false });
  const database = new ReplicatedDatabase(chart, 'orders', {
    engine: DatabaseEngine.postgresql({ version: POSTGRES_VERSION }),
    members: 1,
    resources: { cpu: '50m' },
    storage: { size: Size.gibibytes(5) },
  });
  [worker(chart), new OneOffJob(chart, 'import', { image: PYTHON, command: ['true'] })]
    .forEach((client) => client.connectTo(database));
});
/** The member and the pod of the Job, of which neither may be replaced. */
const lasting = async (): Promise<string[]> => (await project.list('pods'))
  .filter(({ metadata }) => /^(orders-\d$|import-)/.test(metadata.name)).map(({ metadata }) => metadata.uid);

afterAll(() => project.remove());

describe('the edition of a running system', () => {
  let before: string[];

  beforeAll(async () => {
    await synth().succeeds();
    before = await lasting();
  });

  test.each([['set', Edition.V2027], ['removed', undefined], ['set again', Edition.V2027]])(
    'is %s by one deploy, which replaces no member and repeats no Job', async (_, edition) => {
      await synth(edition).succeeds();

      expect([before.length, await lasting()]).toEqual([2, before]);
      await project.expect(['deploy', 'dist/shop.k8s.yaml'], 0, 'Up to date.');
      await project.expect(['status', 'dist'], 0, 'orders');
    });
});
