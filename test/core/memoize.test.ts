import { memoizeByIdentity } from '../../lib/core';

test('memoizeByIdentity computes once for each sequence of objects', () => {
  const [a, b, likeA] = [{ name: 'a' }, { name: 'b' }, { name: 'a' }];
  const compute = jest.fn((...objects: { name: string }[]) => objects.map(({ name }) => name).join());
  const cached = memoizeByIdentity(compute);
  const sequences = [[a, b], [a], [b, a], [], [likeA], [a, a]];

  expect([...sequences, ...sequences].map((objects) => cached(...objects))).toEqual(Array(2).fill(['a,b', 'a', 'b,a', '', 'a', 'a,a']).flat());
  expect(compute).toHaveBeenCalledTimes(sequences.length);
});
