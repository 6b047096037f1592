// @engines postgresql-17
// @needs cloudnative-pg
// @set-up real/set-up.ts
import { Chart, Size } from 'cdk8s';
import { DatabasePrivileges, IDatabase, PatternDefaults, Peer, Stage } from '../../../lib';
import { aDatabase, aWebApp } from '../../given';
import { anOperatorDatabase, postgresqlWith } from '../../replicated/cloudnative-pg/given';
import { NAMESPACE, apply } from '../helpers/cluster';
import { documentedCommands, runDocumented } from '../helpers/documented-commands';
import { memberPods, settled } from '../helpers/engine';
import { LOAD_IMAGE, LOAD_LABELS } from '../helpers/load';
import { newApp } from '../helpers/new-app';
import { addressOf, up } from '../real/application';
import { prepareNamespaces } from '../real/set-up';
import { print, scenario } from '../helpers/scenario';
import { request } from '../helpers/shop';
import { HEALTHY_SECONDS, deleteClusters, placeOrder } from './cloudnative-pg';
import { MORE_MEMORY_MI, measurePauses } from './pauses';

const STEPS = ['start', 'import', 'switched', 'back', 'switched back'] as const;
const API = 'http://api/orders';

/** The shop's API and its databases at a step of the page. The targets have one member each. */
function synth(step: typeof STEPS[number], memoryMi = MORE_MEMORY_MI): string {
  const app = newApp();
  const chart = new Chart(app, 'shop', { namespace: NAMESPACE });
  const reached = (other: typeof step) => STEPS.indexOf(step) >= STEPS.indexOf(other);
  PatternDefaults.of(chart).set({ stage: Stage.DEVELOPMENT });
  const props = {
    engine: postgresqlWith({ extensions: [{ name: 'pg_trgm' }] }),
    databases: [{ name: 'orders', users: [{ name: 'reader', privileges: DatabasePrivileges.READ_ONLY }] }, { name: 'audit' }],
  };
  const orders = aDatabase(chart, { ...props, members: 3, resources: { memory: Size.mebibytes(memoryMi) } });
  const imported = reached('import') ? anOperatorDatabase(chart, { ...props, importFrom: reached('switched') ? undefined : orders }, 'orders-pg') : undefined;
  const own = reached('back') ? aDatabase(chart, props, 'orders-own') : undefined;
  const current: IDatabase = reached('switched back') ? own! : reached('switched') ? imported! : orders;
  const api = aWebApp(chart, { image: LOAD_IMAGE, command: ['node', '/app/server.js'] });
  api.connectTo(current.database('orders'), { name: 'orders' });
  api.networkPolicy.allowFrom(Peer.pods(LOAD_LABELS), [8080]);
  orders.networkPolicy.allowFrom(Peer.pods(LOAD_LABELS), [5432]);
  return app.synthYaml();
}

const placed = new Map<string, string>();

/** Runs sections of the page, switches the API, and expects all earlier orders. */
async function migrate(step: 'import' | 'back', next: typeof STEPS[number], headings: string[]): Promise<void> {
  placed.set(step, await placeOrder(API, step));
  const sections = headings.map((heading) => documentedCommands('how-to/cloudnative-pg-migration.md', heading));
  expect(sections).not.toContainEqual([]);
  // the pod becomes unready without its database
  const pod = await addressOf('api');
  const started = Date.now();
  await runDocumented(sections.flat(), { [`${step}.yaml`]: synth(step) });
  const seconds = (Date.now() - started) / 1000;
  // a write that the source still accepted would be lost
  expect((await request('POST', `http://${pod}:8080/orders`, { item: 'too late' })).status).toBe(503);
  await apply(synth(next));
  await up(HEALTHY_SECONDS, 'api');
  placed.set(next, await placeOrder(API, next));
  for (const [item, url] of placed) expect(await request('GET', url)).toMatchObject({ status: 200, body: { item } });
  print(71, `${step}: the commands ran in ${seconds.toFixed(0)} s, and the API has all ${placed.size} orders`);
}

describe('a ReplicatedDatabase', () => {
  beforeAll(async () => {
    await prepareNamespaces();
    await apply(synth('start', 1024));
    await settled(3, HEALTHY_SECONDS);
  });
  afterAll(deleteClusters);

  scenario('loses no acknowledged row in the same faults as CloudNativePG', () => measurePauses({
    point: 71,
    secondLoad: 'by the names of the members',
    healthyPrimary: async () => (await settled()).primary,
    pods: memberPods,
    synth: (memoryMi) => synth('start', memoryMi),
  }));

  scenario('moves to CloudNativePG by the documented commands', () => migrate('import', 'switched', ['Stop the writes', 'Import into CloudNativePG']));

  scenario('moves back by the documented commands', () => migrate('back', 'switched back', ['Move back to ReplicatedDatabase']));
});
