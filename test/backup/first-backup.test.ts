import { ApiObject, JsonPatch } from 'cdk8s';
import type { IConstruct } from 'constructs';
import { BackupStore, Patch } from '../../lib';
import { topologyOf } from '../../lib/analysis/topology';
import { aChart, aDatabase, aStatefulApp, filesOf, objectOf, objectsOf } from '../given';

const withBackup = (store = BackupStore.snapshots(), suspend?: boolean) => aDatabase(aChart(), { backup: { store, suspend } });
const specOf = (scope: IConstruct, name: string) => objectOf(scope, 'CronJob', name).spec;
const podOf = (scope: IConstruct, name: string) => specOf(scope, name).jobTemplate.spec.template.spec;

describe('the CronJob of the first snapshot', () => {
  test('runs the Job of the scheduled backup on request', () => {
    const database = withBackup();
    const { onDemand } = JSON.parse(filesOf(database, 'orders-controller', 'controller')['want.json']).backupStatus;
    const { schedule, startingDeadlineSeconds, jobTemplate } = specOf(database, onDemand.cronJob);

    expect(jobTemplate).toEqual(specOf(database, 'orders-backup').jobTemplate);
    expect(schedule).toBe(`@every ${onDemand.intervalSeconds / 3600}h`);
    expect(startingDeadlineSeconds).toBeGreaterThan(onDemand.intervalSeconds);
  });

  test('is suspended with it', () => {
    expect(specOf(withBackup(undefined, true), 'orders-backup-now').suspend).toBe(true);
  });

  test('has its patches, and a patch of all CronJobs only once', () => {
    const database = withBackup();
    const patch = JsonPatch.add('/spec/jobTemplate/spec/template/spec/containers/0/env/-', { name: 'TRACE', value: '1' });
    Patch.of(database.cronJobs.backup).merge({ spec: { jobTemplate: { spec: { template: { spec: { subdomain: 'jobs' } } } } } });
    database.node.findAll().filter(ApiObject.isApiObject).filter(({ kind }) => kind === 'CronJob')
      .filter(({ name }) => name.startsWith('orders-backup')).forEach((cronJob) => cronJob.addJsonPatch(patch));

    expect(podOf(database, 'orders-backup-now')).toEqual({ ...podOf(database, 'orders-backup'), subdomain: 'jobs' });
  });

  test('isn\'t another workload in pictures and capacity plans', () => {
    const names = topologyOf(objectsOf(withBackup())).workloads.map(({ name }) => name);

    expect(names.filter((name) => name.startsWith('orders-backup'))).toEqual(['orders-backup']);
  });

  test('doesn\'t exist without a controller', () => {
    const app = aStatefulApp(aChart(), { backup: { store: BackupStore.snapshots() } });

    expect(objectsOf(app).filter(({ kind }) => kind === 'CronJob').map(({ metadata }) => metadata.name)).toEqual(['queue-backup']);
  });
});
