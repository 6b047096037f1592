import { Duration, Size } from 'cdk8s';
import { ReplicatedDatabaseProps } from '../../lib';
import { aChart, aDatabase, mysql, objectsOf, warningsOf } from '../given';
import { aStore } from './given';

describe.each([['PostgreSQL', {}], ['MySQL', { engine: mysql() }]])('the deadline of backups of %s', (_, props) => {
  const warnings = (storage: ReplicatedDatabaseProps['storage'], deadline?: Duration) =>
    warningsOf(() => objectsOf(aDatabase(aChart(), { ...props, storage, backup: { store: aStore(), deadline } })));
  const large = { size: Size.tebibytes(2) };

  test('gets a warning beyond 600 GiB, with the value that ends it', () => {
    expect(warnings({ size: Size.gibibytes(600) })).toEqual([]);
    expect(warnings(large)).toEqual([expect.stringContaining('backup.deadline is 6 h, and a backup or a drill of a full volume of 2048 GiB '
      + 'can take 21 h with two cores: set backup.deadline to Duration.hours(21)')]);
    expect(warnings(large, Duration.hours(20))).toHaveLength(1);
    expect(warnings(large, Duration.hours(21))).toEqual([]);
  });

  test.each(['size', 'maxSize'])('follows expansion.%s', (field) => {
    expect(warnings({ size: Size.gibibytes(10), expansion: { [field]: Size.gibibytes(601) } })).toEqual([expect.stringContaining('Duration.hours(7)')]);
  });
});
