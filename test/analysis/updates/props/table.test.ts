import { readFileSync } from 'fs';
import { TABLE, allProps } from './effects';

const table = JSON.parse(readFileSync(TABLE, 'utf8'));

describe('the table of `npm run prop-effects`', () => {
  test('has each prop of the API', () => {
    expect(Object.keys(table).sort()).toEqual([...new Set(allProps().map(({ path }) => path))].sort());
  });

  test.each([
    ['StatelessWebAppProps.image', /^restarts the pods$/],
    ['StatelessWebAppProps.replicas', /^scales$/],
    ['StatefulAppProps.podManagementPolicy', /^\*\*rejected\*\* \(StatefulSet\)$/],
    ['ReplicatedDatabaseProps.name', /data at risk/],
    ['MemberStorage.size', /rejected/],
    ['ScheduledJobProps.image', /^applies to new pods$/],
  ])('agrees with the docs on %s', (path, effect) => {
    expect(table[path]).toMatch(effect);
  });
});
