import { ApiObject, App, Chart, JsonPatch } from 'cdk8s';
import { AppConfig, FileSource, PatternApp, PatternDefaults, StaticSite } from '../../../lib';
import { aChart, aLenientChart, aDatabase, aOneOffJob, aScheduledJob, aStatefulApp, aWebApp, aWorker, mysql, objectOf, objectsOf, withoutDigest } from '../../given';

const files = (text: string) => ({ '/etc/app.ini': FileSource.text(text) });

/** The ConfigMaps that pods mount; undefined for a missing one. */
function mounted(objects: any[]): any[] {
  const volumes = objects.flatMap(({ spec }) => (spec?.jobTemplate?.spec ?? spec)?.template?.spec.volumes ?? []);
  return volumes.flatMap((volume) => volume.projected?.sources ?? [volume]).flatMap(({ configMap }) => configMap ?? [])
    .map(({ name }) => objects.find(({ kind, metadata }) => kind === 'ConfigMap' && metadata.name === name));
}

const CHANGES: [string, (chart: Chart, value: string) => unknown][] = [
  ['a file of a web app', (chart, value) => aWebApp(chart, { files: files(value) })],
  ['a file of a worker', (chart, value) => aWorker(chart, { files: files(value) })],
  ['a file of a stateful app', (chart, value) => aStatefulApp(chart, { files: files(value) })],
  ['a file of a scheduled job', (chart, value) => aScheduledJob(chart, { files: files(value) })],
  ['a file of a sidecar', (chart, value) => aWorker(chart, { sidecars: [{ name: 'proxy', files: files(value) }] })],
  ['a shared file', (chart, value) => aWorker(chart, { config: [new AppConfig(chart, 'settings', { files: files(value) })] })],
  ['a header of a static site', (chart, value) => new StaticSite(chart, 'site', { image: 'ghcr.io/acme/site:1.0.0', headers: { 'X-Release': value } })],
  ['a parameter of MySQL', (chart, value) => aDatabase(chart, { engine: mysql({ wait_timeout: value }) })],
  ['a patched file', (chart, value) => {
    // the warning that recommends `files`
    jest.spyOn(console, 'warn').mockImplementation();
    ApiObject.of(aWorker(chart, { files: files('0') }).node.findChild('Files')).addJsonPatch(JsonPatch.replace('/data/etc_app.ini', value));
  }],
  ['a patched shared file', (chart, value) => {
    const shared = new AppConfig(chart, 'settings', { files: files('0') });
    aWorker(chart, { config: [shared] });
    shared.configMap!.addJsonPatch(JsonPatch.replace('/data/etc_app.ini', value));
  }],
];

describe('a pod keeps the files that it started with', () => {
  test.each(CHANGES)('when %s changes', (_, create) => {
    const [before, after] = ['4711', '4712'].map((value) => {
      const chart = aLenientChart();
      create(chart, value);
      return mounted(objectsOf(chart));
    });
    const changed = after.filter(({ data }) => JSON.stringify(data).includes('4712'));

    expect(changed).not.toEqual([]);
    for (const { immutable, metadata } of changed) {
      expect(immutable).toBe(true);
      expect(before.map((configMap) => configMap.metadata.name)).not.toContain(metadata.name);
      expect(metadata.annotations).toMatchObject({
        'argocd.argoproj.io/sync-options': 'Prune=false', 'kustomize.toolkit.fluxcd.io/prune': 'disabled', 'helm.sh/resource-policy': 'keep',
      });
    }
  });

  test('when it is a member of an earlier release: its ConfigMaps are not in the manifests', () => {
    const chart = aChart();
    aDatabase(chart);
    aDatabase(chart, { engine: mysql() }, 'posts');

    const names = objectsOf(chart).filter(({ kind }) => kind === 'ConfigMap').map(({ metadata }) => metadata.name);
    expect(names.filter((name) => /-(patroni|member|controller|credentials)$/.test(name))).toEqual([]);
  });
});

describe('a ConfigMap has a fixed name, and is mutable,', () => {
  test('if a patch names it', () => {
    const chart = aChart();
    ApiObject.of(aWorker(chart, { files: files('1') }).node.findChild('Files')).addJsonPatch(JsonPatch.replace('/metadata/name', 'mine'));

    expect(mounted(objectsOf(chart)).map(({ metadata, immutable }) => [metadata.name, immutable])).toEqual([['mine', undefined]]);
  });

  test('if a one-off job mounts it, which would run again with another template', () => {
    const chart = aChart();
    const shared = new AppConfig(chart, 'settings', { files: { '/etc/shared.ini': FileSource.text('1') } });
    aOneOffJob(chart, { files: files('1'), config: [shared] });

    expect(mounted(objectsOf(chart)).map(({ metadata }) => metadata.name)).toEqual(['import-files', 'settings']);
    expect(objectOf(chart, 'ConfigMap', shared.configMap!.name).immutable).toBeUndefined();
  });
});

describe.each([App, PatternApp])('with %p, the programs of the library', (AppClass) => {
  const programsIn = (object: any) => Object.entries(object.data ?? {}).filter(([file]) => file.endsWith('.py')).map(([, text]) => text);

  test('stand once for all databases of a product, at the end, with their origin first', () => {
    const chart = aChart('shop', new AppClass());
    const orders = aDatabase(chart);
    aDatabase(chart, { members: 5 }, 'audit');
    aWebApp(chart).node.addDependency(orders);

    const objects = objectsOf(chart);
    const last = objects.slice(objects.findIndex((object) => programsIn(object).length > 0));
    expect(last.filter(({ metadata }) => !withoutDigest(metadata.name).endsWith('-programs'))).toEqual([]);
    expect(new Set(last.flatMap(programsIn)).size).toBe(last.flatMap(programsIn).length);
    expect(Object.values(last[0].metadata.annotations)[0]).toMatch(/^Programs of cdk8s-patterns \d+\.\d+\.\d+\. Commented source: /);
  });

  test('stay at the end if objects are added after a synthesis', () => {
    const chart = aChart('shop', new AppClass());
    aDatabase(chart);
    chart.toJson();
    aWebApp(chart);

    expect(objectsOf(chart).slice(-3).map((object) => programsIn(object).length > 0)).toEqual([true, true, true]);
  });

  test('are in each chart that needs them', () => {
    const app = new AppClass();
    PatternDefaults.of(app).set({ separatePrograms: false });
    ['shop', 'billing'].forEach((id) => aDatabase(aChart(id, app), {}, id));

    expect(app.charts.map((chart) => mounted(chart.toJson()).includes(undefined))).toEqual([false, false]);
  });
});
