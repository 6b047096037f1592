import { ApiObject, App, Chart, YamlOutputType } from 'cdk8s';
import { Construct } from 'constructs';
import { Picture, PatternApp, PatternDefaults } from '../../../lib';
import { PASSPHRASE, aStore } from '../../backup/given';
import { folderWith, invoke } from '../../cli/invoke';
import { aBroker, aChart, aDatabase, aWebApp, mysql, objectsOf, rabbitmq } from '../../given';
import { OUTPUT_TYPES, documentsIn, inFolder, synthesised } from '../../output';
import { sampleOf, testIfFull } from '../../sweep';

type Fill = (app: App) => unknown;

const isPrograms = ({ metadata }: any) => metadata.labels?.['app.kubernetes.io/component'] === 'programs';
const sorted = (objects: any[]) => objects.map((object) => JSON.stringify(object)).sort();

function filesOf(AppClass: typeof App, fill: Fill, separatePrograms: boolean, type = YamlOutputType.FILE_PER_CHART) {
  return inFolder((outdir) => {
    const app = new AppClass({ outdir, yamlOutputType: type });
    PatternDefaults.of(app).set({ separatePrograms });
    fill(app);
    return synthesised(app);
  });
}

const shop: Fill = (app) => {
  const chart = new Chart(app, 'shop', { namespace: 'shop', labels: { team: 'shop' } });
  PatternDefaults.of(chart).set({ labels: { 'example.com/cost-centre': '4711' } });
  new ApiObject(chart, 'Namespace', { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } });
  aWebApp(chart).connectTo(aDatabase(chart, { backup: { store: aStore(), passphrase: PASSPHRASE } }));
};

/** Three charts, of which the first two have programs. */
const three = (link: (charts: Chart[]) => unknown): Fill => (app) => {
  const charts = ['data', 'events', 'site'].map((id) => aChart(id, app));
  aDatabase(charts[0], { engine: mysql() });
  aBroker(charts[1], undefined, { engine: rabbitmq() });
  aWebApp(charts[2]);
  link([...charts, aChart('late', app)]);
};

const APPS: [string, Fill][] = [
  ['independent charts', three(() => {})],
  ['charts that depend on each other', three(([data, , site]) => data.addDependency(site))],
  ['constructs that depend on another chart',
    three(([data, , , late]) => aWebApp(late, {}, 'admin').node.addDependency(data))],
  ['nested charts', three(([data]) => aDatabase(aChart('nested', data), {}, 'stock'))],
  ['charts that are created after the programs', (app) => {
    const first = aChart('first', app);
    aDatabase(first);
    const [second, third] = ['second', 'third'].map((id) => aChart(id, new Construct(app, `${id}-stage`)));
    aDatabase(second, {}, 'stock');
    aWebApp(aChart('fourth', app)).node.addDependency(aWebApp(third, {}, 'admin'));
  }],
];

describe.each(sampleOf([PatternApp, App], 2))('separatePrograms with %p', (AppClass) => {
  test('moves the programs to a second file, and changes no byte', () => {
    const [together, apart] = [false, true].map((isSeparate) => filesOf(AppClass, shop, isSeparate));

    expect(Object.keys(apart)).toEqual(['shop.k8s.yaml', 'zz-shop-programs.k8s.yaml']);
    expect(Object.values(apart).join('---\n')).toBe(together['shop.k8s.yaml']);
    expect(apart['shop.k8s.yaml']).not.toMatch(/^ {2}\S+\.(py|sh):/m);
    expect(documentsIn(apart['zz-shop-programs.k8s.yaml']).every(isPrograms)).toBe(true);
  });

  test.each(sampleOf(OUTPUT_TYPES, 2))('writes the same objects with %s', (type) => {
    const [together, apart] = [false, true].map((isSeparate) =>
      Object.values(filesOf(AppClass, shop, isSeparate, YamlOutputType[type]))
        .flatMap((text) => text.split(/^---\n/m)));
    expect(apart.sort()).toEqual(together.sort());
  });

  test.each(sampleOf(APPS, 3))('keeps the names and the content of the files of %s', (_, fill) => {
    const [together, apart] = [false, true].map((isSeparate) => Object.entries(filesOf(AppClass, fill, isSeparate)));
    const withoutPrograms = (text: string) =>
      text.split(/^---\n/m).filter((document) => !document.includes('component: programs')).join('---\n');

    expect(apart.slice(0, together.length)).toEqual(together.map(([file, text]) => [file, withoutPrograms(text)]));
    expect(apart.length).toBeGreaterThan(together.length);
  });
});

describe('separatePrograms', () => {
  const anApp = () => {
    const app = new PatternApp();
    PatternDefaults.of(app).set({ separatePrograms: true });
    return app;
  };

  test.each(['zookeeper', 'zz', 'zzz-top', 'My_Shop', '1', 'a'.repeat(63)])('is applied after the chart %s', (id) => {
    const texts = Object.values(filesOf(PatternApp, (app) => aDatabase(aChart(id, app)), true));
    expect(texts.map((text) => text.includes('component: programs'))).toEqual([false, true]);
  });

  test('takes another id if a chart has the usual one', () => {
    const app = anApp();
    aChart('zz-shop-programs', app);
    aDatabase(aChart('shop', app));
    expect(app.charts.map(({ node }) => node.id)).toEqual(['zz-shop-programs', 'shop', 'zzz-shop-programs']);
  });

  test('adds no chart to an app without programs', () => {
    const app = anApp();
    aWebApp(aChart('shop', app));
    expect(app.charts).toHaveLength(1);
  });

  test('allows a chart that depends on all others', () => {
    const app = anApp();
    aDatabase(aChart('data', app));
    const others = app.charts;
    aChart('last', app).addDependency(...others);
    expect(app.charts.map(({ node }) => node.id)).toEqual(['data', 'zz-data-programs', 'last']);
  });

  test('writes each ConfigMap once if only a part of a chart has it', () => {
    const [together, mixed] = [false, true].map((separatePrograms) => {
      const chart = aChart();
      const part = new Construct(chart, 'part');
      PatternDefaults.of(part).set({ separatePrograms });
      aDatabase(part);
      aDatabase(chart, { backup: { store: aStore(), passphrase: PASSPHRASE } }, 'audit');
      return sorted(objectsOf(chart));
    });
    expect(mixed).toEqual(together);
  });

  test('drops the programs of a removed database', () => {
    const chart = aChart('shop', anApp());
    chart.node.tryRemoveChild(aDatabase(chart).node.id);
    expect(objectsOf(chart)).toEqual([]);
  });

  test('must be a boolean', () => {
    expect(() => PatternDefaults.of(aChart()).set({ separatePrograms: 'yes' as any }))
      .toThrow(/^\[shop\] PatternDefaults.separatePrograms must be true or false, got 'yes'/);
  });

  test('doesn\'t change the picture of a chart', () => {
    const [together, apart] = [new PatternApp(), anApp()].map((app) => {
      shop(app);
      return Picture.of(app.charts[0]).toMermaid();
    });
    expect(apart).toBe(together);
  });

  testIfFull('doesn\'t change what diff, picture and prove make of the folder', async () => {
    const [together, apart] = [false, true].map((isSeparate) => folderWith(filesOf(PatternApp, shop, isSeparate)));
    const unchanged = await invoke('diff', together, together);

    expect(await invoke('diff', together, apart)).toEqual(unchanged);
    expect(await invoke('diff', apart, together)).toEqual(unchanged);
    for (const command of [['picture'], ['prove', '--dry-run', '--namespace=test']]) {
      const expected = await invoke(...command, together);
      expect(expected.code).toBe(0);
      expect(await invoke(...command, apart)).toEqual(expected);
    }
  });
});
