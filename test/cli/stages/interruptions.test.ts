import { LIVE, program, project, running, worldAt } from './given';
import { repeatedAfterEachStop } from './stops';

const state = () => [running(), [...worldAt(LIVE).cluster.objects.keys()].sort()];

test.each([
  ['deploy', 'acme/api:3 ho'],
  ['rollback', 'acme/api:1 hello'],
])('a %s that is killed after any call ends like an undisturbed one when it is repeated', async (command, version) => {
  await project.expect('production deploy --context live');
  project.commit(program(2, 'hi'));
  await project.expect('production deploy');
  project.commit(program(3, 'ho'));

  const { undisturbed, stops, different } =
    await repeatedAfterEachStop(() => project.type(`production ${command}`), state, 5);

  expect([undisturbed, different]).toEqual([[version, expect.anything()], []]);
  expect(stops).toContain('after apply 1');
}, 300_000);
