import { aBroker, aChart, objectOf } from '../given';
import { MYSQL } from '../engines/mysql/sample';
import { POSTGRESQL } from '../engines/postgresql/sample';
import { RABBITMQ } from '../engines/rabbitmq/sample';
import { ClusterProps, EngineSample, aCluster } from '../engines/sample';

const ANNOTATION = 'cdk8s-patterns/confirm-data-deletion';

const statefulSet = (sample: EngineSample, props?: Partial<ClusterProps>) => objectOf(aCluster(sample, aChart(), props), 'StatefulSet', 'orders');
const patroni = (props?: Partial<ClusterProps>) => objectOf(aCluster(POSTGRESQL, aChart(), props), 'ConfigMap', 'orders-patroni-reloadable').data['patroni.yml'];

describe.each([POSTGRESQL, MYSQL, RABBITMQ])('confirmDataDeletion with $what', (sample) => {
  test('is an annotation of the StatefulSet, and off by default', () => {
    expect(statefulSet(sample, { confirmDataDeletion: true }).metadata.annotations).toHaveProperty([ANNOTATION], 'true');
    expect(statefulSet(sample, { confirmDataDeletion: false })).toEqual(statefulSet(sample));
    expect(statefulSet(sample).metadata.annotations).not.toHaveProperty([ANNOTATION]);
  });
});

test.each([MYSQL, RABBITMQ])('confirmDataDeletion doesn\'t restart the members of $what', (sample) => {
  expect(statefulSet(sample, { confirmDataDeletion: true }).spec).toEqual(statefulSet(sample).spec);
});

test('confirmDataDeletion prevents Patroni from deleting or overwriting data', () => {
  const settings = ['remove_data_directory_on_rewind_failure', 'remove_data_directory_on_diverged_timelines', 'use_pg_rewind'];
  const found = (text: string) => settings.map((name) => new RegExp(`${name}: (\\w+)`).exec(text)?.[1]);
  expect(found(patroni())).toEqual(['true', 'true', 'true']);
  expect(found(patroni({ confirmDataDeletion: true }))).toEqual(['false', 'false', 'false']);
});

test.each<[string, unknown, string]>([
  ['an engine without a controller', true, 'memo doesn\'t support confirmDataDeletion, because it has no controller that deletes data: leave it out'],
  ['no boolean', 'yes', 'confirmDataDeletion must be true or false, got \'yes\''],
])('confirmDataDeletion rejects %s', (_, confirmDataDeletion, error) => {
  expect(() => aBroker(aChart(), undefined, { confirmDataDeletion: confirmDataDeletion as boolean })).toThrow(new Error(`[shop/events] ${error}`));
});
