import { Size } from 'cdk8s';
import { BackupStore, ClaimRetention, KeyValueStore, Metrics } from '../../lib';
import { RECALL_MANAGER, analyzeUpdate } from '../../lib/analysis/updates';
import { aStore } from '../backup/given';
import { ENGINES } from '../engines/list';
import { MemoEngine } from '../engines/memo';
import { ClusterProps, aCluster } from '../engines/sample';
import { aChart, aDatabase, objectsOf } from '../given';
import { schemaErrors } from '../schemas/kubernetes-schema';
import { testRejected } from '../wrong-inputs/table';
import { anOperatorDatabase } from './cloudnative-pg/given';
import { sampleOf } from '../sweep';

const size = Size.gibibytes(50);
const specsOf = (objects: any[], ...kinds: string[]) => objects.filter(({ kind }) => kinds.includes(kind)).map(({ spec }) => spec);
const rules = (before: any[], after: any[]) => analyzeUpdate(before, after).findings.map(({ severity, rule }) => `${severity} ${rule}`);

describe.each(sampleOf(ENGINES, ENGINES.length).map((engine) => [engine.what, engine] as const))('the hibernation of %s', (_, engine) => {
  const storage = { size, expansion: { size }, whenScaled: ClaimRetention.DELETE };
  const render = (props: Partial<ClusterProps>) => objectsOf(aCluster(engine, aChart(), { storage, ...props }));
  const [awake, hibernated] = [{}, { hibernate: true }].map(render);

  test('stops all pods, and keeps the claims although a scale-down would delete them', () => {
    expect(specsOf(hibernated, 'StatefulSet', 'Deployment').map(({ replicas }) => replicas)).toEqual([0, 0]);
    expect(specsOf(hibernated, 'StatefulSet')[0].persistentVolumeClaimRetentionPolicy.whenScaled).toBe('Retain');
  });

  test('changes no pod template, and adds or removes no object', () => {
    const { objects } = analyzeUpdate(awake, hibernated);

    expect(objects.filter(({ action }) => action !== 'changed')).toEqual([]);
    expect(objects.flatMap(({ fields }) => fields).filter((field) => !/replicas|whenScaled|hibernated/.test(field))).toEqual([]);
  });

  test('is no loss of the quorum for diff, unless it wakes with fewer members', () => {
    expect(rules(awake, hibernated)).toEqual(['warning pods-stopped']);
    expect(rules(hibernated, awake)).not.toContain('error below-quorum');
    expect(rules(render({ hibernate: true, members: 5 }), awake)).toContain('error below-quorum');
  });

  test('is an error for diff while the live cluster still has the pods of a scale-down', () => {
    const live = (replicas: number) => awake.map((object) => object.kind === 'StatefulSet'
      ? { ...object, metadata: { ...object.metadata, uid: '1', resourceVersion: '1' }, status: { replicas } } : object);

    expect(rules(live(5), hibernated)).toContain('error below-quorum');
    expect(rules(live(3), hibernated)).not.toContain('error below-quorum');
    expect(analyzeUpdate(live(5), hibernated).findings.find(({ rule }) => rule === 'below-quorum')!.solution)
      .toContain(/recallsMembers\W+true/.test(JSON.stringify(awake)) ? 'until the controller has started' : 'scale up again');
  });

  test('conflicts in a server-side apply after the controller has recalled members', () => {
    const live = awake.map((object) => object.kind === 'StatefulSet'
      ? { ...object, metadata: { ...object.metadata, uid: '1', managedFields: [{ manager: RECALL_MANAGER, subresource: 'scale' }] } } : object);
    const conflicts = (manifests: any[], serverSide: boolean) =>
      analyzeUpdate(live, manifests, { serverSide }).findings.some(({ solution }) => solution?.includes('--force-conflicts'));

    expect([conflicts(hibernated, true), conflicts(hibernated, false), conflicts(awake, true)]).toEqual([true, false, false]);
  });

  test('defers restarts and expansions in diff', () => {
    const larger = render({ hibernate: true, storage: { ...storage, expansion: { size: Size.gibibytes(80) } }, resources: { cpu: '1' } });

    expect(rules(hibernated, larger)).not.toContain('note restart');
    expect(analyzeUpdate(hibernated, larger).findings.map(({ message }) => message).join()).toContain('grow to 80Gi when its members run again');
  });
});

describe('a hibernated database', () => {
  const metrics = Metrics.prometheus({ alerts: [{ name: 'Mine', expr: 'absent(up)', summary: 'it is down' }] });
  const withoutRules = (name: string) => ({ groups: [{ name }] });

  test.each([['an object store', aStore], ['snapshots', () => BackupStore.snapshots()]])('with backups in %s has no alerts and starts no Job', (_, store) => {
    const objects = objectsOf(aDatabase(aChart(), { hibernate: true, metrics, backup: { store: store() } }));

    expect(specsOf(objects, 'PrometheusRule')).toEqual(['orders', 'orders-controller'].map(withoutRules));
    expect(objects.flatMap((object) => schemaErrors(object, '1.34'))).toEqual([]);
    expect(new Set(specsOf(objects, 'CronJob').map(({ suspend }) => suspend))).toEqual(new Set([true]));
  });

  test('of CloudNativePG has the operator\'s annotation, no pooler pods, no scheduled backups and no alerts', () => {
    const objects = objectsOf(anOperatorDatabase(aChart(), { hibernate: true, metrics, pooler: {}, backup: { store: aStore() } }));

    expect(objects.find(({ kind }) => kind === 'Cluster').metadata.annotations['cnpg.io/hibernation']).toBe('on');
    expect(['Pooler', 'ScheduledBackup'].flatMap((kind) => specsOf(objects, kind)))
      .toMatchObject([{ instances: 0 }, { suspend: true }]);
    expect(specsOf(objects, 'PrometheusRule')).toEqual([withoutRules('orders')]);
  });

  test('of CloudNativePG wakes in diff', () => {
    const [hibernated, awake] = [true, false].map((hibernate) => objectsOf(anOperatorDatabase(aChart(), { hibernate })));

    expect(rules(hibernated, awake)).toEqual(['note scaled']);
  });
});

testRejected('hibernation', [
  ['a store without volumes', (chart) => new KeyValueStore(chart, 'cache', { engine: new MemoEngine(), hibernate: true }),
    '[shop/cache] hibernate is true, and without storage the members lose their data when they stop: set storage, or leave it out'],
]);
