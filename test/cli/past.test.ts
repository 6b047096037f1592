import { Size } from 'cdk8s';
import * as fc from 'fast-check';
import { AppSecret, BackupStore } from '../../lib';
import { copyObjects, restoresFromStore } from '../../lib/cli/databases/past/copy-job';
import { tableCalled } from '../../lib/cli/databases/past/rows/table';
import { parseTime } from '../../lib/cli/databases/past/time';
import { aChart, aDatabase, mysql, objectOf, postgresql } from '../given';
import { runs } from '../sweep';

const NOW = Date.parse('2027-01-03T10:00:00Z');
const iso = (time: number): string => new Date(time).toISOString().replace('.000', '');
const pad = (value: number): string => String(value).padStart(2, '0');
const options = { seed: 3, numRuns: runs(2000) };

describe('the time of --at', () => {
  test('is the same instant in each zone and spelling', async () => {
    const seconds = fc.integer({ min: 100_000, max: NOW / 1000 });
    const spelling = fc.tuple(fc.constantFrom('T', ' '), fc.constantFrom('', ' '), fc.constantFrom('', ':'));
    const zones = fc.integer({ min: -48, max: 56 });
    await fc.assert(fc.property(seconds, zones, spelling, (time, quarters, [middle, gap, colon]) => {
      const local = iso((time + quarters * 900) * 1000).slice(0, -1).replace('T', middle);
      const minutes = Math.abs(quarters) * 15;
      const zone = `${quarters < 0 ? '-' : '+'}${pad(Math.floor(minutes / 60))}${colon}${pad(minutes % 60)}`;

      expect(parseTime(`${local}${gap}${zone}`, NOW)).toBe(iso(time * 1000));
    }), options);
  });

  test('adds up the parts of a time ago', async () => {
    const amount = fc.nat(99);
    await fc.assert(fc.property(amount, amount, amount, fc.constantFrom('', ' '), (days, hours, minutes, gap) => {
      expect(parseTime(`${days}${gap}days ${hours}${gap}h${gap}${minutes}${gap}min ago`, NOW))
        .toBe(iso(NOW - ((days * 24 + hours) * 60 + minutes) * 60_000));
    }), options);
  });

  test('is a time in UTC or an error that names the option, for any slip in a valid time', async () => {
    const valid = fc.constantFrom('2027-01-02 09:30:01.25 +01:00', '2026-12-31T23:59Z', '1 day 30m ago');
    const typed = fc.constantFrom('', '0', '1', '3', '9', '-', '+', ':', '.', ' ', 'T', 'Z', 'm');
    const outcomes = { times: 0, errors: 0 };

    await fc.assert(fc.property(valid, fc.nat(29), fc.nat(2), typed, (text, place, removed, inserted) => {
      let time: string;
      try {
        time = parseTime(text.slice(0, place) + inserted + text.slice(place + removed), NOW);
      } catch (error) {
        outcomes.errors++;
        expect((error as Error).message).toMatch(/^--at /);
        return;
      }
      outcomes.times++;
      expect(time).toMatch(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z$/);
      expect(parseTime(time, NOW)).toBe(time);
    }), options);

    expect(Math.min(outcomes.times, outcomes.errors)).toBeGreaterThan(options.numRuns / 20);
  });

  test('keeps the microseconds of a log line', () => {
    expect(parseTime('2027-01-02 09:30:01.120300 UTC', NOW)).toBe('2027-01-02T09:30:01.1203Z');
  });

  test.each([
    ['2027-01-02 09:30', `needs a time zone, got '2027-01-02 09:30': use '2027-01-02 09:30 UTC'`],
    ['2027-01-03 10:30Z', 'must be in the past'],
    ['2026-02-30 09:30Z', 'must be a time'],
    ['2027-01-02 09:30 +25', 'must be a time'],
    ['3 months ago', 'must be a time'],
    ['99999 days ago', 'must be a time'],
  ])('refuses %s', (given, message) => expect(() => parseTime(given, NOW)).toThrow(message));
});

describe.each([['postgresql', postgresql], ['mysql', mysql]])('the copy of %s', (engine, engineOf) => {
  test('is the drill\'s pod without its token and password', () => {
    const chart = aChart();
    const credentials = AppSecret.existing('keys', ['access-key-id', 'secret-access-key']);
    const store = BackupStore.s3({ bucket: 'backups', region: 'eu-west-1', credentials, cidrs: ['203.0.113.0/24'] });
    aDatabase(chart, { engine: engineOf(), storage: { size: Size.gibibytes(10) }, backup: { store } });
    const drill = objectOf(chart, 'CronJob', 'orders-drill');

    const { job, programs } = copyObjects(drill,
      { name: 'orders', engine, time: iso(NOW), typed: '0s ago', timeZone: 'UTC' });

    const { metadata, spec } = job.spec.template;
    expect(restoresFromStore(drill)).toBe(true);
    expect(metadata.labels).toMatchObject(drill.spec.jobTemplate.spec.template.metadata.labels);
    expect(Object.keys(job.metadata.labels).filter((key) => key.startsWith('app.'))).toEqual([]);
    expect(spec).toMatchObject({ serviceAccountName: 'orders-drill', automountServiceAccountToken: false });
    expect(JSON.stringify(spec)).not.toMatch(/orders-system|drill\.py|-programs-/);
    expect(Object.keys(programs.data)).toContain(`${engine}.past.past.py`);
    // the only module that takes the lease and records a drill
    expect(Object.keys(programs.data).filter((file) => /backup_job|drill/.test(file))).toEqual([]);
  });
});

describe('the tables of --rows', () => {
  const table = (schema: string, name: string): any => ({ names: [name, `${schema}.${name}`] });
  const all = [table('public', 'User'), table('a', 'orders'), table('b', 'orders')];

  test.each([['User', 0], ['b.orders', 2]])('finds %s', (name, index) =>
    expect(tableCalled(name, all)).toBe(all[index]));

  test.each([
    ['users', 'use one such as User'],
    ['orders', 'use one such as a.orders, b.orders'],
  ])('refuses %s', (name, message) => expect(() => tableCalled(name, all)).toThrow(message));
});
