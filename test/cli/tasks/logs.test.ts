import { KubeObject, ObjectSet } from '../../../lib/analysis/objects';
import { podsOf, sourcesOf } from '../../../lib/cli/commands/logs/sources';
import { workloadsCalled } from '../../../lib/cli/cluster/workloads';
import { clusterAfter, manifestsOf, podOf } from '../../analysis/deploy/given';
import { aDatabase, aMigration, aWebApp } from '../../given';

const NOW = Date.parse('2027-01-01T12:00:00Z');
const RUNNING = { state: { running: {} }, ready: true, restartCount: 0 };
const ended = (exitCode: number, finishedAt = '2027-01-01T11:59:00Z') => ({ terminated: { exitCode, finishedAt } });

const version = (tag: string): KubeObject[] => manifestsOf((chart) => {
  const api = aWebApp(chart, { sidecars: [{ name: 'agent' }], init: [{ name: 'assets' }] });
  const orders = aDatabase(chart);
  api.connectTo(orders, { proxy: true });
  aMigration(chart, { image: `ghcr.io/acme/api:${tag}`, before: [api] }).connectTo(orders);
});
const SHOP = clusterAfter(version('1'), version('2')).all;
const API = SHOP.find(({ kind, metadata }) => kind === 'Deployment' && metadata.name === 'api')!;
const JOBS = SHOP.filter(({ kind, metadata }) => kind === 'Job' && metadata.name.startsWith('migrate'));

function shown(workload: KubeObject, statuses: { [container: string]: object }): string[] {
  const containerStatuses = Object.entries(statuses).map(([name, status]) => ({ name, ...RUNNING, ...status }));
  return sourcesOf({ ...podOf(workload), status: { containerStatuses } }, NOW)
    .map(({ label, previous, failure }) => [label, previous && 'previous', failure].filter(Boolean).join(' '));
}

describe('logs', () => {
  test.each<[string, { [container: string]: object }, string[]]>([
    ['a healthy pod', { 'proxy-orders-primary': {}, 'assets': { state: ended(0) }, 'agent': {}, 'api': {} },
      ['pod/agent', 'pod']],
    ['a failing init container', { assets: { state: ended(1) }, api: { state: { waiting: {} } } },
      ['pod/assets exit code 1']],
    ['a back-off', { api: { state: { waiting: {} }, lastState: ended(3), restartCount: 2 } }, ['pod exit code 3']],
    ['a restart', { api: { lastState: ended(3), restartCount: 1 } }, ['pod previous exit code 3', 'pod']],
    ['an old crash', { api: { lastState: ended(3, '2026-12-01T00:00:00Z'), restartCount: 1 } }, ['pod']],
  ])('has the containers that explain %s', (_, statuses, expected) => {
    expect(shown(API, statuses)).toEqual(expected);
  });

  test('has the init container in which a migration runs, and not its tool', () => {
    expect(shown(JOBS[0], { 'migrate': { state: ended(0) }, 'record-migration': { state: ended(0) } }))
      .toEqual(['pod']);
  });

  test('has the last attempt of the last Job of a migration', () => {
    const at = (object: KubeObject, minute: number, name = object.metadata.name): KubeObject =>
      ({ ...object, metadata: { ...object.metadata, name, creationTimestamp: `2027-01-01T11:0${minute}:00Z` } });
    const [older, newer] = JOBS.map((job, minute) => at({ ...job, spec: { ...job.spec, completions: 1 } }, minute));
    const pods = [at(podOf(older), 0, 'a'), at(podOf(newer), 2, 'c'), at(podOf(newer), 1, 'b')];
    const objects = new ObjectSet([older, newer, ...pods]);

    expect(podsOf(workloadsCalled('migrate', 'shop', objects), objects)).toEqual([pods[1]]);
  });
});
