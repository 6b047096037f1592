import { documentedCommands, runDocumented } from '../e2e/helpers/documented-commands';

test.each(['No such heading', 'Version numbers'])('the section "%s", which has no commands, is an error', (heading) => {
  expect(() => documentedCommands('reference/releases.md', heading)).toThrow('has no block of sh');
});

test.each([[[]], [['true', undefined]]])('the blocks %j are no success', async (blocks) => {
  await expect(runDocumented(blocks as string[])).rejects.toThrow('lacks a block');
});
