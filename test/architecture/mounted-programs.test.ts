import { execFileSync } from 'child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'fs';
import { basename, join } from 'path';
import { Metrics } from '../../lib';
import { containersOf, podTemplateOf } from '../../lib/analysis/objects';
import { Files, entryPoints, withImports } from '../../lib/pod/config';
import { aStore } from '../backup/given';
import { aBroker, aChart, aDatabase, aKeyValueStore, mysql, objectsOf, rabbitmq, withoutDigest } from '../given';
import { inFolder } from '../output';
import { describeWithPython } from '../python';
import { render } from '../security/accounts';
import { sampleOf } from '../sweep';

function allEngines(props: object): any[] {
  const chart = aChart();
  aDatabase(chart, { ...props, databases: [{ name: 'orders' }] }, 'postgresql');
  aDatabase(chart, { ...props, engine: mysql(), databases: [{ name: 'orders' }] }, 'mysql');
  aBroker(chart, undefined, { ...props, engine: rabbitmq() }, 'rabbitmq');
  aKeyValueStore(chart, props, 'valkey');
  return objectsOf(chart);
}

/** Returns each volume with programs: its files, and the Python files in it that commands and settings name. */
function volumesOf(objects: any[]): { workload: string; files: Files; named: string[] }[] {
  return objects.flatMap((object) => (podTemplateOf(object)?.spec.volumes ?? []).flatMap((volume: any) => {
    const files: Files = Object.fromEntries((volume.projected?.sources ?? [volume]).flatMap(({ configMap }: any) => {
      const data = objects.find(({ kind, metadata }) => kind === 'ConfigMap' && metadata.name === configMap?.name)?.data ?? {};
      return configMap?.items?.map(({ key, path }: any) => [path, data[key]]) ?? Object.entries(data);
    }));
    if (!Object.keys(files).some((file) => file.endsWith('.py'))) {
      return [];
    }
    const containers = containersOf(podTemplateOf(object).spec);
    const { mountPath } = containers.flatMap(({ volumeMounts = [] }) => volumeMounts).find(({ name }) => name === volume.name);
    const paths = JSON.stringify([containers, files]).match(new RegExp(`(${mountPath}|%s|')/\\w+\\.py`, 'g'))!;
    return [{ workload: withoutDigest(object.metadata.name), files, named: paths.map((path) => basename(path)) }];
  }));
}

const results = new Map<string, { missing: string[]; unused: string[] }>();

function importAll(files: Files): { missing: string[]; unused: string[] } {
  const key = Object.keys(files).join();
  if (!results.has(key)) {
    results.set(key, inFolder((folder) => {
      Object.entries(files).forEach(([file, content]) => writeFileSync(join(folder, file), content));
      return JSON.parse(execFileSync('python3', ['-BS', join(__dirname, 'import_programs.py'), folder], { encoding: 'utf8' }));
    }));
  }
  return results.get(key)!;
}

describeWithPython('a pod has exactly the modules that its entry points import', () => {
  const store = aStore();

  // the last column has the imports of the features that are off
  describe.each(sampleOf<[string, () => any[], RegExp]>([
    ['all constructs and features', render, /controller_metrics/],
    ['required props', () => allEngines({}), /backup|expansion|upgrade_agent|controller_metrics/],
    ['backup and metrics', () => allEngines({ backup: { store }, metrics: Metrics.prometheus() }), /expansion|upgrade_agent|import path_history/],
    ['restoreFrom', () => allEngines({ restoreFrom: { store, path: 'old' } }), /expansion|upgrade_agent|backup_monitor|controller_metrics/],
  ], 4))('with %s', (_, objects, isOff) => {
    test.each(sampleOf(volumesOf(objects()), 7))('in $workload', ({ workload, files, named }) => {
      const { missing, unused } = importAll(files);
      // Valkey's agent passes its `Member` to the hook
      const isNeeded = (statement: string) => !isOff.test(statement) && !(workload === 'valkey' && statement === 'from member import Member')
        // only PostgreSQL has a generated certificate without `tls`
        && !(/import Certificates/.test(statement) && !files['engine.py']?.includes('postgresql'));

      expect(missing.filter(isNeeded)).toEqual([]);
      expect(unused).toEqual([]);
      expect(named.filter((file) => !(file in files))).toEqual([]);
    });
  });
});

describeWithPython('a program', () => {
  test('can import a module after the kubelet has updated its volume', () => inFolder((folder) => {
    const update = 'os.rename("..1", "..2"); os.remove("..data"); os.symlink("..2", "..data")';
    const main = `import os, log_once\n${update}\nfrom cdk8s_patterns.common import retries\nprint(retries.__name__)`;
    mkdirSync(join(folder, '..1'));
    symlinkSync('..1', join(folder, '..data'));
    for (const [file, content] of Object.entries({ ...withImports(entryPoints('common', 'log_once', 'retries')), 'main.py': main })) {
      writeFileSync(join(folder, '..1', file), content);
      symlinkSync(`..data/${file}`, join(folder, file));
    }

    expect(execFileSync('python3', ['-B', join(folder, 'main.py')], { cwd: folder, encoding: 'utf8' })).toBe('cdk8s_patterns.common.retries\n');
  }));
});
