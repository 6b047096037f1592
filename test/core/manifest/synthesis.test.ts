import { readFileSync, readdirSync } from 'fs';
import { dirname, join } from 'path';
import { ApiObject, ApiObjectMetadataDefinition, App, Chart, Lazy, Size } from 'cdk8s';
import { Node } from 'constructs';
import { Blog } from '../../../apps/blog/blog';
import { Events } from '../../../apps/events/events';
import { Jobs } from '../../../apps/jobs/jobs';
import { Pipeline } from '../../../apps/pipeline/pipeline';
import { Shop } from '../../../apps/shop/shop';
import { Ordering, Patch, PatternApp, PatternDefaults, PersistentFolder, Volume } from '../../../lib';
import { everything } from '../../everything';
import { aChart, aDatabase, aMigration, aScheduledJob, aWebApp, objectOf, objectsOf } from '../../given';
import { inFolder, synthesised } from '../../output';
import { sampleOf } from '../../sweep';

const aConfigMap = (chart: Chart, id: string, props: object = {}) =>
  new ApiObject(chart, id, { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: id }, ...props });

const ordered = (ordering: Ordering) => (app: App) => {
  PatternDefaults.of(app).set({ ordering });
  const chart = aChart('shop', app);
  aMigration(aChart('schema', app), { before: [aWebApp(chart)] }).connectTo(aDatabase(aChart('data', app)));
  aScheduledJob(chart, { suspend: true });
  new PersistentFolder(chart, 'uploads', { size: Size.gibibytes(1) });
};

const APPS: [string, (app: App) => unknown][] = [
  ['the examples', (app) => [Shop, Events, Blog, Pipeline, Jobs]
    .map((Example) => new Example(app, Example.name.toLowerCase()))],
  ['all options', (app) => everything(aChart('shop', app))],
  ['waves of Argo CD', (app) => {
    PatternDefaults.of(app).acknowledge('argo-sync-waits', 'syncs have a timeout');
    ordered(Ordering.argoCd())(app);
  }],
  ['hooks of Helm', ordered(Ordering.helmHooks())],
  ['Kustomizations of Flux', ordered(Ordering.flux())],
  ['separate programs', (app) => {
    PatternDefaults.of(app).set({ separatePrograms: true });
    aDatabase(aChart('data', app)).node.addDependency(aDatabase(aChart('shop', app), {}, 'audit'));
  }],
  ['a warning that arises while an object is rendered', (app) => {
    jest.spyOn(console, 'warn').mockImplementation();
    PatternDefaults.of(app).set({ strict: false });
    Patch.of(aWebApp(aChart('shop', app))).merge({ metadata: { name: 'api' } });
  }],
  ['dependencies', (app) => {
    const [shop, data] = ['shop', 'data'].map((id) => aChart(id, app));
    const orders = aDatabase(data);
    aWebApp(shop).node.addDependency(orders, aDatabase(shop, {}, 'audit'));
    aConfigMap(data, 'last').addDependency(data);
    aDatabase(aChart('nested', shop), {}, 'stock');
  }],
];

/** Records the calls that change a construct. cdk8s itself adds dependencies. */
function recordChanges(): () => string[] {
  const METHODS: [any, string[]][] = [
    [Node.prototype, ['addChild', 'tryRemoveChild', 'addValidation', 'addMetadata', 'setContext']],
    [ApiObject.prototype, ['addJsonPatch', 'addDependency']],
    [ApiObjectMetadataDefinition.prototype, ['add', 'addLabel', 'addAnnotation', 'addFinalizers', 'addOwnerReference']],
  ];
  const spies = METHODS.flatMap(([type, names]) => names.map((name) => ({ name, spy: jest.spyOn(type, name) })));
  return () => spies.filter(({ spy }) => spy.mock.calls.length > 0).map(({ name }) => name);
}

afterEach(() => jest.restoreAllMocks());

describe.each(sampleOf([PatternApp, App], 2))('a synthesis with %p', (AppClass) => {
  test.each(sampleOf(APPS, 5))('of %s changes no construct, and is the same if locked, repeated or after a failure', (_, fill) => {
    const build = (outdir: string, check = () => {}): App => {
      const app = new AppClass({ outdir });
      fill(app);
      aConfigMap(aChart('other', app), 'lazy', { data: Lazy.any({ produce: check }) });
      return app;
    };
    const expected = inFolder((outdir) => synthesised(build(outdir)));
    inFolder((outdir) => {
      let failure: 'validation' | 'rendering' | undefined;
      const app = build(outdir, () => {
        if (failure === 'rendering') {
          throw new Error(failure);
        }
      });
      app.node.addValidation({ validate: () => failure === 'validation' ? [failure] : [] });
      app.node.lock();
      const changes = recordChanges();

      for (failure of ['validation', 'rendering'] as const) {
        expect(() => app.synth()).toThrow(failure);
      }
      failure = undefined;
      expect(synthesised(app)).toEqual(expected);
      expect(synthesised(app)).toEqual(expected);
      expect(changes()).toEqual([]);
    });
  });

  test('that finds a duplicate changes no construct, and reports all errors each time', () => {
    const chart = aChart('shop', new AppClass());
    aWebApp(chart).node.addValidation({ validate: () => ['it is wrong'] });
    ['one', 'two'].forEach((id) => aConfigMap(chart, id, { metadata: { name: 'same' } }));
    const changes = recordChanges();

    for (let i = 0; i < 2; i++) {
      expect(() => App.of(chart).synthYaml())
        .toThrow(/errors:\n {2}\[shop\/api\] it is wrong\n {2}\[shop\/two\] a second ConfigMap [^\n]*$/);
    }
    expect(changes()).toEqual([]);
  });

  test('leaves no sync wave on a claim that is mounted afterwards', () => {
    const chart = aChart('shop', new AppClass());
    aMigration(chart, { before: [aWebApp(chart)], ordering: Ordering.argoCd() }).connectTo(aDatabase(chart));
    PatternDefaults.of(chart).acknowledge('argo-sync-waits', 'syncs have a timeout');
    const uploads = new PersistentFolder(chart, 'uploads', { size: Size.gibibytes(1), shared: true });
    const wave = () =>
      objectOf(chart, 'PersistentVolumeClaim', 'uploads').metadata.annotations['argocd.argoproj.io/sync-wave'];
    expect(wave()).toBe('2');

    aWebApp(chart, { volumes: { '/uploads': Volume.claim(uploads) } }, 'files');
    expect(wave()).toBeUndefined();
  });

  test('writes objects with dependencies in the order that they have without programs', () => {
    const order = (hasDatabase: boolean) => {
      const chart = aChart('shop', new AppClass());
      const early = aConfigMap(chart, 'a');
      if (hasDatabase) {
        aDatabase(chart);
      }
      const [b, , d] = ['b', 'c', 'd', 'e'].map((id) => aConfigMap(chart, id));
      d.addDependency(b, early);
      return objectsOf(chart).map(({ metadata }) => metadata.name).filter((name) => name.length === 1);
    };
    expect(order(true)).toEqual(order(false));
  });
});

test('the library uses no private member of cdk8s or constructs, except to read a JsonPatch', () => {
  const read = (folder: string, extension: string) => (readdirSync(folder, { recursive: true }) as string[])
    .filter((file) => file.endsWith(extension))
    .map((file) => ({ file, text: readFileSync(join(folder, file), 'utf8') }));
  const theirs = (extension: string) => ['cdk8s', 'constructs']
    .flatMap((name) => read(dirname(require.resolve(name)), extension)).map(({ text }) => text).join('\n');
  const names = (text: string, form: RegExp) => new Set([...text.matchAll(form)].map(([, name]) => name));
  const internal = names(theirs('.js'), /\.(_[a-z]\w+)/g);
  const declared = names(theirs('.d.ts'), /private (?:static )?(?:readonly )?(\w+)\??;/g);

  // the compiler rejects other uses: these are uses through `any` or an index
  const uses = read(join(__dirname, '../../../lib'), '.ts').flatMap(({ file, text }) => [
    ...[...names(text, /\b(_[a-z]\w+)/g)].filter((name) => internal.has(name)),
    ...[...names(text, /(?:as any\)\??\.|\w\[')(\w+)/g)].filter((name) => declared.has(name)),
  ].map((name) => `${file}: ${name}`));
  expect(uses).toEqual(['core/manifest/json-patch.ts: _toJson']);
});
