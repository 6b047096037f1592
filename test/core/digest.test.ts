import { createHash } from 'crypto';
import * as fc from 'fast-check';
import { digest, rememberPrograms } from '../../lib/core';
import { runs } from '../sweep';

const sha256 = (text: string) => createHash('sha256').update(text).digest('hex');

/** The definition: names of released objects depend on it. */
function reference(content: unknown): string {
  const json = JSON.stringify(content, (_, value) => {
    if (typeof value === 'string') {
      return value.length > 1000 ? sha256(value) : value;
    }
    const isObject = typeof value === 'object' && value !== null && !Array.isArray(value);
    return isObject ? Object.fromEntries(Object.keys(value).sort().map((key) => [key, value[key]])) : value;
  });
  return `d${sha256(json).slice(0, 9)}`;
}

test('is the hash of sorted JSON, in which long strings are their hashes', async () => {
  const key = fc.constantFrom('a', 'b', 'Z', '10', '9', '__proto__', 'toJSON');
  const leaf = fc.oneof(fc.jsonValue({ maxDepth: 0 }), fc.constantFrom<unknown>(undefined, NaN, new Date(0), 'ä'.repeat(1000), 'ä'.repeat(1001)));
  const { content } = fc.letrec((tie) => ({ content: fc.oneof({ maxDepth: 3 }, leaf, fc.array(tie('content')), fc.dictionary(key, tie('content'))) }));
  await fc.assert(fc.property(content, (value) => {
    const before = JSON.stringify(value);
    expect(digest([value])).toBe(reference([value]));
    expect(JSON.stringify(value)).toBe(before);
  }), { seed: 20_263, numRuns: runs(2000) });
});

test('is the same for a remembered program, and for a text that differs from it only in the middle', () => {
  const texts = [1000, 1001, 20_000].flatMap((length) => ['a', 'b'].map((middle) => middle.padStart(length / 2, '#').padEnd(length, '#')));
  rememberPrograms(texts.filter((text) => text.includes('a')));
  expect(texts.map(digest)).toEqual(texts.map(reference));
});
