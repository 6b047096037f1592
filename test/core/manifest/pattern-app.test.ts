import { mkdtempSync, readFileSync, readdirSync, rmSync, statSync } from 'fs';
import { tmpdir } from 'os';
import { join } from 'path';
import { ApiObject, App, AppProps, Chart, Lazy, Yaml, YamlOutputType } from 'cdk8s';
import { parseAllDocuments } from 'yaml';
import { PatternApp } from '../../../lib';
import { aWebApp, objectsOf } from '../../given';
import { sampleOf } from '../../sweep';

/** Strings that some YAML parser misreads or rejects as cdk8s renders them. */
const MISREAD = [
  '0o644', '0o17', '0O17', '0X1F', '0B101', '+0o7', '-0X1F', '+0B1', '-_1', '1e5_0', '\u2028', 'a\u2029b', '\u007f', '\u0080', '\u0085', 'a\u0085b', '\u009f', '\ufffe', '\uffff', '\ta\nb',
];
const FINE = ['no', 'on', 'yes', 'true', 'null', '~', '0x1F', '0b101', '0644', '1e3', '1_000', '12:30:45', '2001-01-01', '<<', '', ' a', 'a: b', 'a #b', '\u00a0', '日本', '😀', 'a\nb\n', '0o9', '.', 'e1', '_', '2001-1-1'];

const anApp = (value: string, app: App) => {
  const chart = new Chart(app, 'shop', { namespace: 'shop' });
  return aWebApp(chart, { env: { MODE: value } });
};

describe('strings that YAML parsers read differently', () => {
  test.each(sampleOf([...MISREAD, ...FINE], 5))('PatternApp renders %j so that all parsers read the same', (value) => {
    const app = new PatternApp();
    const objects = objectsOf(anApp(value, app));
    for (const version of ['1.1', '1.2'] as const) {
      expect(parseAllDocuments(app.synthYaml(), { version }).map((document) => document.toJS())).toEqual(objects);
    }
  });

  test.each(MISREAD)('%j is rejected with a cdk8s App, with a solution', (value) => {
    expect(() => objectsOf(anApp(value, new App()))).toThrow(/^\[shop\/api\/Workload\/Resource\] \/spec\/template\/spec\/containers\/0\/env\/0\/value is a string .*`new PatternApp\(\)`/);
  });

  test.each(FINE)('%j is accepted with a cdk8s App', (value) => {
    expect(() => objectsOf(anApp(value, new App()))).not.toThrow();
  });

  test('an incomplete Unicode character is rejected with both', () => {
    for (const app of [new App(), new PatternApp()]) {
      expect(() => objectsOf(anApp('a\ud800', app))).toThrow('[shop/api] env: MODE must not contain NUL characters or unpaired surrogates');
    }
  });
});

test('an incomplete Unicode character in an object of the user is rejected, and similar characters are accepted', () => {
  const withText = (text: string) => {
    const app = new PatternApp();
    new ApiObject(new Chart(app, 'shop'), 'Config', { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'mine' }, data: { text } });
    return app;
  };
  expect(() => withText('a\ud800').synthYaml()).toThrow('[mine] the ConfigMap contains an unpaired surrogate, which UTF-8 cannot encode');
  expect(withText('a\\uD800\n\u2028').synthYaml()).toContain('uD800');
});

describe('yamlOutputType', () => {
  const charts = (app: App) => {
    const shop = new Chart(app, 'shop', { namespace: 'shop' });
    const site = new Chart(app, 'site', { namespace: 'site' });
    const api = aWebApp(site);
    aWebApp(shop, {}, 'stock').node.addDependency(api);
    new ApiObject(shop, 'Config', { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'config' }, data: { text: 'a\nb\n' } });
  };
  const TYPES = Object.values(YamlOutputType).filter((type) => typeof type === 'number') as YamlOutputType[];
  const written = (make: (props: AppProps) => App, yamlOutputType: YamlOutputType, fill = charts): { [file: string]: any[] } => {
    const outdir = mkdtempSync(join(tmpdir(), 'cdk8s-patterns-'));
    try {
      const app = make({ outdir, yamlOutputType, recordConstructMetadata: true });
      fill(app);
      app.synth();
      return Object.fromEntries((readdirSync(outdir, { recursive: true }) as string[]).filter((file) => statSync(join(outdir, file)).isFile()).sort()
        .map((file) => [file, parseAllDocuments(readFileSync(join(outdir, file), 'utf8'), { version: '1.1' }).map((document) => document.toJS())]));
    } finally {
      rmSync(outdir, { recursive: true });
    }
  };

  test.each(TYPES)('%s renders the same files, objects and order as a cdk8s App', (type) => {
    const ours = written((props) => new PatternApp(props), type);
    expect(ours).toEqual(written((props) => new App(props), type));
    expect(Object.keys(ours).length).toBeGreaterThan(1);
  });

  test.each(TYPES)('%s renders every object, even with the same kind and name', (type) => {
    const ours = written((props) => new PatternApp(props), type, (app) => {
      const chart = new Chart(app, 'shop', { namespace: 'shop' });
      aWebApp(chart);
      aWebApp(new Chart(app, 'staging', { namespace: 'staging' }));
      new ApiObject(chart, 'Other', { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'api', namespace: 'other' } });
      new ApiObject(chart, 'Knative', { apiVersion: 'serving.knative.dev/v1', kind: 'Service', metadata: { name: 'api' } });
    });
    const { 'construct-metadata.json': _, ...files } = ours;
    const identity = ({ apiVersion, kind, metadata: { namespace, name } }: any) => [apiVersion, kind, namespace, name].join();
    const objects = Object.values(files).flat().map(identity);
    expect(new Set(objects).size).toBe(objects.length);
    expect(objects).toEqual(expect.arrayContaining([
      'apps/v1,Deployment,shop,api', 'apps/v1,Deployment,staging,api', 'apps/v1,Deployment,other,api', 'v1,Service,shop,api', 'serving.knative.dev/v1,Service,shop,api',
    ]));
  });

  test('FILE_PER_RESOURCE adds the namespace to file names that would be the same', () => {
    const ours = written((props) => new PatternApp(props), YamlOutputType.FILE_PER_RESOURCE, (app) => ['a', 'b'].forEach((namespace) => {
      const chart = new Chart(app, namespace, { namespace });
      ['shared', `only-${namespace}`].forEach((name) => new ApiObject(chart, name, { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } }));
    }));
    expect(Object.keys(ours)).toEqual([
      'ConfigMap.a.shared.k8s.yaml', 'ConfigMap.b.shared.k8s.yaml', 'ConfigMap.only-a.k8s.yaml', 'ConfigMap.only-b.k8s.yaml', 'construct-metadata.json',
    ]);
  });
});

test('multi-line strings are rendered as blocks', () => {
  const app = new PatternApp();
  new ApiObject(new Chart(app, 'shop'), 'Config', { apiVersion: 'v1', kind: 'ConfigMap', data: { 'run.sh': 'echo a\necho b\n' } });
  expect(app.synthYaml()).toContain('  run.sh: |\n    echo a\n    echo b\n');
});

test('PatternApp doesn\'t change the YAML writer of cdk8s', () => {
  const app = new PatternApp();
  const data = Lazy.any({ produce: () => ({ text: Yaml.stringify({ mode: '0o17' }) }) });
  new ApiObject(new Chart(app, 'shop'), 'Config', { apiVersion: 'v1', kind: 'ConfigMap', data });
  expect(parseAllDocuments(app.synthYaml())[0].toJS().data.text).toBe(Yaml.stringify({ mode: '0o17' }));
});
