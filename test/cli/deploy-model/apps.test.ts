import { existsSync, readdirSync } from 'fs';
import { join } from 'path';
import { App, Chart } from 'cdk8s';
import { deploy, mockWorld, shop } from './given';
import { USUAL, VARIANTS } from '../../../apps/real/variants';
import { PatternApp } from '../../../lib';
import { declaredSecrets } from '../../../lib/cli/releases/rules';
import { KubeObject, idOf, isOfMembers, podTemplateOf } from '../../../lib/analysis/objects';
import { isApp } from '../../../lib/cli/progress/diagnosis';
import { lastApplied } from '../../../lib/analysis/updates';
import { warningsOf } from '../../given';
import { sampleOf } from '../../sweep';
import { NO_PROGRAM } from './items';
import { RECORD } from './play';

const APPS = join(__dirname, '../../../apps');

/** Runs a program, and returns the apps that it would have written. */
function appsOf(file: string): App[] {
  const synth = jest.spyOn(PatternApp.prototype, 'synth').mockImplementation();
  jest.requireActual(file);
  const apps = [...synth.mock.contexts];
  synth.mockRestore();
  return apps;
}

function recipe(file: string): App[] {
  const app = new PatternApp();
  const [build] = Object.values<(chart: Chart) => unknown>(jest.requireActual(join(APPS, 'recipes', file)));
  build(new Chart(app, 'shop', { namespace: 'shop' }));
  return [app];
}

type Source = [name: string, make: () => App[]];
const SOURCES: Source[] = [
  ...readdirSync(join(APPS, 'recipes')).map((file): Source => [file, () => recipe(file)]),
  ...VARIANTS.filter(({ form }) => form === USUAL).map(({ name, make }): Source => [name, () => [make()]]),
  ...['.', ...readdirSync(APPS).filter((folder) => folder !== 'real')].map((folder) => join(folder, 'main.ts'))
    .filter((file) => existsSync(join(APPS, file))).map((file): Source => [file, () => appsOf(join(APPS, file))]),
];

function withPrograms(app: App, chart: Chart): KubeObject[] {
  const programs = app.node.tryFindChild(`zz-${chart.node.id}-programs`) as Chart | undefined;
  return [...chart.toJson(), ...programs?.toJson() ?? []];
}

/** What the cluster runs, and what the next apply starts from. */
async function state(): Promise<object> {
  return (await mockWorld.objects()).filter(({ metadata }) => metadata.name !== RECORD)
    .map((object) => [idOf(object), object.metadata.uid, lastApplied(object)]);
}

function broken(objects: KubeObject[], isMeant: (object: KubeObject) => boolean, fault: object): string {
  const copies: KubeObject[] = JSON.parse(JSON.stringify(objects));
  copies.filter(isMeant).forEach((object) => Object.assign(podTemplateOf(object).spec.containers[0], fault));
  return shop(copies);
}

test.each(sampleOf(SOURCES, 8))('%s is deployed, broken and rolled back', async (_, make) => {
  let charts: KubeObject[][] = [];
  warningsOf(() => charts = make().flatMap((app) => app.charts.map((chart) => withPrograms(app, chart))));
  const serves = (object: KubeObject): boolean => ['Deployment', 'StatefulSet'].includes(object.kind) && isApp(object);
  const isStore = (object: KubeObject): boolean => object.kind === 'StatefulSet' && isOfMembers(object);
  expect(charts.flat().some(serves)).toBe(true);

  for (const objects of charts.filter((chart) => chart.some(serves))) {
    mockWorld.cluster.objects.clear();
    mockWorld.cluster.serve(objects);
    await mockWorld.kubectl('apply', declaredSecrets(objects)
      .map(({ secret, keys }) => ({ ...secret, data: Object.fromEntries(keys.map((key) => [key, 'eA=='])) })));
    await deploy(shop(objects), 0, 'Deployed.', '--timeout=5m');
    const before = await state();

    await deploy(broken(objects, serves, { image: 'missing.invalid/app:2' }), 1, 'Failed, and rolled back.');
    expect(await state()).toEqual(before);
    await deploy(shop(objects), 0, 'Up to date.');

    // another program of a database is more than its resources and parameters
    const [isMeant, verdict] = objects.some(isStore) ? [isStore, 'to be reversible'] : [serves, 'and rolled back'];
    await deploy(broken(objects, isMeant, { command: [NO_PROGRAM] }), 1, verdict);
  }
});
