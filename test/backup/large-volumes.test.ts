import { Duration, Size } from 'cdk8s';
import { aChart, aDatabase, aKeyValueStore, mysql, objectsOf } from '../given';
import { aStore } from './given';

const hoursOf = (construct) => [...new Set(objectsOf(construct).filter(({ kind }) => kind === 'CronJob')
  .map(({ spec }) => spec.jobTemplate.spec.activeDeadlineSeconds / 3600))];
const large = { size: Size.gibibytes(1000) };

describe.each([['PostgreSQL', {}], ['MySQL', { engine: mysql() }]])('the deadline of backups of %s', (_, props) => {
  const hours = (storage, deadline?: Duration) =>
    hoursOf(aDatabase(aChart(), { ...props, storage, backup: { store: aStore(), deadline } }));

  test('follows the size beyond 600 GiB', () => {
    expect([10, 600, 1000, 2048].flatMap((size) => hours({ size: Size.gibibytes(size) }))).toEqual([6, 6, 10, 21]);
  });

  test.each(['size', 'maxSize'])('follows expansion.%s', (field) => {
    expect(hours({ size: Size.gibibytes(10), expansion: { [field]: Size.gibibytes(601) } })).toEqual([7]);
  });

  test('is that of the props, if they have one', () => {
    expect(hours(large, Duration.hours(2))).toEqual([2]);
  });
});

test('the deadline of backups of Valkey, whose data is in its memory, doesn\'t follow the volume', () => {
  expect(hoursOf(aKeyValueStore(aChart(), { storage: large, backup: { store: aStore() } }))).toEqual([6]);
});
