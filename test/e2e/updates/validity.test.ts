// @engines postgresql-18
// @needs main readme postgresql-17
// @set-up updates/set-up.ts
import { VALIDITY } from '../../analysis/updates/cases/validity';
import { OUTSIDE, tryKubectl } from '../helpers/cluster';

describe('the API server rejects the objects for which diff names a field, and no others', () => {
  test.each(VALIDITY.map(([create, fields, field]) => [create().kind, fields, create, field] as const))('a %s with %j', async (_, fields, create, field) => {
    const { stdout } = await tryKubectl(['-n', OUTSIDE, 'create', '--dry-run=server', '-f', '-'], { input: JSON.stringify(create(fields)) });

    expect(stdout.includes('created')).toBe(field === undefined);
  });
});
