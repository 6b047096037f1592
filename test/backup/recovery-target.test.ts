import * as fc from 'fast-check';
import { RecoveryTarget } from '../../lib';
import { Check } from '../../lib/core';
import { aChart } from '../given';

const check = new Check(aChart());
const resolve = (time: string) => RecoveryTarget.time(time)._resolve(check, 'target');

describe('a target time', () => {
  test('is the same instant with any offset, and keeps its microseconds', async () => {
    const utc = (seconds: number) => new Date(seconds * 1000).toISOString().slice(0, 19);
    const [instants, offsets, fractions] = [fc.integer({ min: 0, max: 4e9 }), fc.integer({ min: -720, max: 840 }), fc.stringMatching(/^(\.\d{1,6})?$/)];
    await fc.assert(fc.property(instants, offsets, fractions, (seconds, minutes, fraction) => {
      const offset = `${minutes < 0 ? '-' : '+'}${utc(Math.abs(minutes) * 60).slice(11, 16)}`;
      expect(resolve(`${utc(seconds + minutes * 60)}${fraction}${offset}`)).toBe(`${utc(seconds)}${fraction}Z`);
    }), { seed: 1, numRuns: 500 });
  });

  test('can be written as PostgreSQL prints it', () => {
    expect(resolve('2026-11-24 04:46:12.5+01')).toBe('2026-11-24T03:46:12.5Z');
  });

  test.each(['2026-11-24T03:46:12', '2026-02-30T00:00:00Z', '2026-11-24T24:00:00Z', '2026-13-01T00:00:00Z', '2026-11-24', 'yesterday'])('can\'t be %s', (time) => {
    expect(() => resolve(time)).toThrow(`target must be a valid time with an offset from UTC, got '${time}'`);
  });
});
