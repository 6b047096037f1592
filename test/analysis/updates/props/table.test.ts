import { readFileSync } from 'fs';
import { IS_FULL } from '../../../sweep';
import { TABLE, UNKNOWN, allProps, effectOf } from './effects';

/** `PROP_EFFECTS=1` changes all props, which takes minutes. */
const STRIDE = Number(process.env.PROP_EFFECTS ?? (IS_FULL ? 97 : 293));

const table = JSON.parse(readFileSync(TABLE, 'utf8'));

// many generated values cause warnings
beforeAll(() => jest.spyOn(console, 'warn').mockImplementation());
afterAll(() => jest.restoreAllMocks());

describe('the table of `npm run prop-effects`', () => {
  test('has each prop of the API', () => {
    expect(Object.keys(table).sort()).toEqual([...new Set(allProps().map(({ path }) => path))].sort());
  });

  test.each(allProps().filter(({ path }, i) => i % STRIDE === 0 && (STRIDE === 1 || table[path] !== UNKNOWN)))('has the effect of $path', (prop) => {
    expect(effectOf(prop)).toBe(table[prop.path]);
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
