import { Waiting } from '../../lib/cli/system/waiting';

const until = (seconds, condition) => new Waiting(1).until('a match', seconds, condition);

test.each([undefined, null, false])('a wait goes on after %p', async (miss) => {
  const answers = [miss, miss, 'found'];
  expect(await until(60, async () => answers.shift())).toBe('found');
  await expect(until(0, async () => miss)).rejects.toThrow('waited 0 s for a match: the condition was false');
});

test.each([0, ''])('%p is a result', async (value) => {
  expect(await until(0, async () => value)).toBe(value);
});
