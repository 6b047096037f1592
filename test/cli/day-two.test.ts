import { chmodSync, readFileSync } from 'fs';
import { join } from 'path';
import type { KubeObject } from '../../lib/analysis/objects';
import { Build, clusterAfter, manifestsOf, podOf } from '../analysis/deploy/given';
import { aStore } from '../backup/given';
import { aBroker, aDatabase, aWebApp } from '../given';
import { folderWith, invoke } from './invoke';

const objectsOf = (build: Build): KubeObject[] => clusterAfter(manifestsOf(build)).all;
const DATABASE = objectsOf((chart) => aDatabase(chart, { databases: [{ name: 'sales' }] }));
const backedUp = (ids: string[], props = {}): KubeObject[] =>
  objectsOf((chart) => ids.map((id) => aDatabase(chart, { backup: { store: aStore() }, ...props }, id)));

function member(name: string, labels: object): KubeObject {
  const pod = podOf(DATABASE.find(({ kind }) => kind === 'StatefulSet')!);
  return { ...pod, metadata: { ...pod.metadata, name, labels }, status: { phase: 'Running' } };
}

const SERVER = 'https://live.invalid';

/** Runs the command with a kubectl that returns the objects, and whose `exec` exits with 7. */
async function withCluster(items: KubeObject[], line: string) {
  const folder = folderWith({
    'kubectl': '#!/bin/sh\ncd "$(dirname "$0")"\nshift\necho "$@" >> calls\n[ "$1" != exec ] || exit 7\ncat "$1"\n',
    'api-resources': 'statefulsets sts apps/v1 true StatefulSet\nsecrets v1 true Secret\n',
    'get': { items }, 'create': '{}', 'calls': '',
    'config': { contexts: [{ name: 'a', context: { cluster: 'a' } }], clusters: [{ name: 'a', cluster: { server: SERVER } }] },
  });
  chmodSync(join(folder, 'kubectl'), 0o755);
  const before = process.env.KUBECTL ?? '';
  process.env.KUBECTL = join(folder, 'kubectl');
  const [command, ...args] = line.split(' ');
  const result = await invoke(command, '--context=a', '--namespace=shop', ...args);
  process.env.KUBECTL = before;
  return { ...result, calls: readFileSync(join(folder, 'calls'), 'utf8') };
}

test('shell runs the client in the primary, with the arguments, and returns its exit code', async () => {
  const pods = [member('orders-0', { role: 'replica' }), member('orders-1', { role: 'primary' })];

  const { code, calls } = await withCluster([...DATABASE, ...pods], 'shell orders -- --help');

  expect(calls).toMatch(/^exec orders-1 --namespace=shop --container=postgresql .* env PGDATABASE=sales psql \S+ --help$/m);
  expect(calls).toContain('psql --set=ON_ERROR_STOP=1');
  expect(code).toBe(7);
});

test('load --replace sends nothing to production without its confirmation', async () => {
  const folder = folderWith({ 'stage-targets.json': { production: { namespace: 'shop', servers: [SERVER] } }, 'a.sql': '' });
  const load = (options: string) => withCluster([...DATABASE, member('orders-0', { role: 'primary' })],
    `load orders ${folder}/a.sql --database=sales --replace --project=${folder} --stage=production${options}`);

  expect(await load('')).toMatchObject({
    code: 2, stderr: expect.stringContaining('add --confirm production'), calls: expect.not.stringContaining('exec'),
  });
  expect((await load(' --confirm=production')).calls).toContain('exec');
});

test.each([['--now', 'backup'], ['--drill', 'drill']])('backups %s uses the CronJob of its instance', async (flag, task) => {
  const { calls } = await withCluster(backedUp(['orders', 'stock']), `backups stock ${flag} --dry-run`);

  expect(calls).toContain(`--from=cronjob/stock-${task} --dry-run=server`);
});

test.each<[string, string, KubeObject[]]>([
  ['shell', 'use one of orders', DATABASE],
  ['shell orders', 'orders has no running primary', [...DATABASE, member('orders-0', { role: 'replica' })]],
  ['shell api', 'check the context and the namespace', objectsOf((chart) => aWebApp(chart))],
  ['shell events', 'whose client isn\'t known', objectsOf((chart) => aBroker(chart))],
  ['shell stock', 'use kubectl cnpg psql stock -n shop', [member('stock-1', { 'cnpg.io/cluster': 'stock' })]],
  ['backups --now', 'set the prop backup', DATABASE],
  ['backups --now', 'use one of orders, stock', backedUp(['orders', 'stock'])],
  ['backups --now', 'orders is hibernated', backedUp(['orders'], { hibernate: true })],
  ['backups --now --drill', 'leave out \'--drill\'', []],
  ['backups --drill dist', 'leave out \'dist\'', []],
  ['deploy dist/Deployment.api.k8s.yaml', 'give its folder', []],
])('%s changes nothing, and says "%s"', async (line, message, objects) => {
  const { code, stderr, calls } = await withCluster(objects, line);

  expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
  expect(calls).not.toMatch(/^(create|exec|apply)/m);
});
