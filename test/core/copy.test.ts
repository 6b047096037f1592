import * as fc from 'fast-check';
import { copyOf, copyWith, findNull, pickBy } from '../../lib/core';

test('a copy is equal, and notes exactly whether it contains null', async () => {
  await fc.assert(fc.property(fc.array(fc.jsonValue()), (value) => {
    const state = { parents: [], hasNull: false };
    expect(JSON.stringify(copyWith(state, value))).toBe(JSON.stringify(value));
    expect(state.hasNull).toBe(findNull(value, new Set()) !== undefined);
  }), { seed: 20_263 });
});

test('a copy is frozen at any depth, and independent of later changes', () => {
  const value = { list: [{ name: 'a' }] };
  const copy = copyOf(value);
  value.list[0].name = 'b';
  expect(copy).toEqual({ list: [{ name: 'a' }] });
  expect([copy, copy.list, copy.list[0]].map(Object.isFrozen)).toEqual([true, true, true]);
});

test('the copy of an object that contains itself contains the copy', () => {
  const value: any = { list: [] };
  value.list.push({ value });
  const copy = copyOf(value);
  expect(copy).not.toBe(value);
  expect(copy.list[0].value).toBe(copy);
});

test('a key that is called __proto__ remains a key', () => {
  const value = JSON.parse('{"__proto__":{"a":1}}');
  expect([copyOf(value), pickBy(value, () => true)].map((copy) => JSON.stringify(copy))).toEqual(['{"__proto__":{"a":1}}', '{"__proto__":{"a":1}}']);
});
