import { Chart, Cron, Size } from 'cdk8s';
import * as fc from 'fast-check';
import { BackupStore, FolderBackup, PersistentFolder, ScalingTrigger } from '../../lib';
import { longestInterval } from '../../lib/backup';
import { aStore } from '../backup/given';
import { aChart, aLenientChart, aDatabase, aScheduledJob, aWorker, objectOf, objectsOf, warningsOf } from '../given';
import { anOperatorDatabase } from '../replicated/cloudnative-pg/given';
import { runs, sampleOf } from '../sweep';

const HOUR = 3600;
const scaled = (chart: Chart, start: string, end = '1 18 * * *') => aWorker(chart, {
  eventScaling: { maxReplicas: 5, triggers: [ScalingTrigger.cron({ start, end, desiredReplicas: 2 })] },
});
const folder = (chart: Chart, backup: object) => new FolderBackup(chart, 'backup', {
  folder: new PersistentFolder(chart, 'uploads', { size: Size.gibibytes(1) }),
  backup: { store: BackupStore.snapshots(), ...backup },
});
const backedUp = (chart: Chart, backup: object) => aDatabase(chart, { backup: { store: aStore(), ...backup } });
const operated = (chart: Chart, schedule: string) => anOperatorDatabase(chart, { backup: { store: aStore(), schedule } });

/** All props whose schedule becomes that of a CronJob. */
const CRON_JOBS: [string, (chart: Chart, schedule: string) => unknown][] = [
  ['a ScheduledJob', (chart, schedule) => aScheduledJob(chart, { schedule, timeZone: 'Europe/Berlin' })],
  ['a backup', (chart, schedule) => backedUp(chart, { schedule })],
  ['a differential backup', (chart, differentialSchedule) => backedUp(chart, { differentialSchedule })],
  ['an incremental backup', (chart, incrementalSchedule) => backedUp(chart, { incrementalSchedule })],
  ['a restore drill', (chart, schedule) => backedUp(chart, { drill: { schedule } })],
  ['a snapshot', (chart, schedule) => folder(chart, { schedule })],
  ['a drill of snapshots', (chart, schedule) => folder(chart, { drill: { schedule, image: 'a:1', command: ['check'] } })],
];

/** Each with its usual five fields. */
const FORMS = [
  ['@yearly', '0 0 1 1 *'], ['@annually', '0 0 1 1 *'], ['@monthly', '0 0 1 * *'], ['@weekly', '0 0 * * 0'],
  ['@daily', '0 0 * * *'], ['@midnight', '0 0 * * *'], ['@hourly', '0 * * * *'], [' 0  4\t* * * ', '0 4 * * *'],
];

describe('a schedule that Kubernetes accepts', () => {
  const others = ['0 4 ? * MON', '*/90 * * * *', '005 +4 * * *', '0,,30, 4 * * *', '0 4 ?/2 * *', '@every 1h30m', '@every .5h'];
  const ofCdk8s = [Cron.weekly(), Cron.schedule({ minute: '5' })].map(({ expressionString }) => expressionString);

  test.each(CRON_JOBS)('is rendered unchanged for %s', (_, build) => {
    for (const schedule of sampleOf([...FORMS.map(([form]) => form), ...others, ...ofCdk8s], 6)) {
      const chart = aChart();
      build(chart, schedule);
      let objects: any[] = [];
      warningsOf(() => (objects = objectsOf(chart)));

      expect(objects.filter(({ kind }) => kind === 'CronJob').map(({ spec }) => spec.schedule)).toContain(schedule);
      expect(JSON.stringify(objects.filter(({ immutable }) => !immutable))).not.toMatch(/NaN|:null/);
    }
  });

  test.each(FORMS)('%j has the alerts and deadlines of %j', (form, fields) => {
    expect(longestInterval(form)).toBe(longestInterval(fields));
  });

  test.each([['@every 36h', 37 * HOUR], ['@every 1h30m', 2.5 * HOUR], ['0 4 ? * ?', 25 * HOUR]])('%j is overdue after %d s', (form, seconds) => {
    expect(longestInterval(form)).toBe(seconds);
  });

  test.each([...FORMS.map(([form, fields]) => [form, `0 ${fields}`]), ['@every 6h', '@every 6h']])('%j is %j for CloudNativePG', (form, six) => {
    const database = operated(aChart(), form);

    warningsOf(() => expect(objectOf(database, 'ScheduledBackup', database.name).spec.schedule).toBe(six));
  });

  test.each(FORMS)('%j is %j for KEDA', (form, start) => {
    expect(objectOf(scaled(aChart(), form), 'ScaledObject', 'mailer').spec.triggers[0].metadata).toMatchObject({ start });
  });

  test.each([['@daily', 'America/Santiago'], ['30 2 ? * SUN', 'Europe/Berlin']])('%j is skipped once a year in %s', (schedule, timeZone) => {
    expect(warningsOf(() => objectsOf(aScheduledJob(aLenientChart(), { schedule, timeZone })))).toEqual([expect.stringContaining('is skipped on')]);
  });

  test.each(['0 0 31 2 *', '0 0 30 feb ?'])('%j is never due, and is rejected', (schedule) => {
    expect(() => aScheduledJob(aChart(), { schedule })).toThrow(
      `[shop/report] schedule names a day that none of its months has, got '${schedule}': it is never due`);
  });
});

describe('an invalid schedule', () => {
  test.each([
    ['*/00 * * * *', 'schedule: the minute must be numbers from 0 to 59, lists, ranges and steps of them, got \'*/00\' in \'*/00 * * * *\''],
    [', * * * *', 'schedule: the minute must be numbers'],
    ['@Daily', 'schedule must be a macro of Kubernetes, got \'@Daily\': use @yearly, '],
    ['@every 1d', 'schedule must have a duration in h, m or s after @every, got \'@every 1d\': use one such as \'@every 1h30m\''],
    ['@every 9999999h', 'schedule must have a duration'],
    ['CRON_TZ=UTC 0 4 * * *', 'schedule must not have TZ or CRON_TZ, got \'CRON_TZ=UTC 0 4 * * *\': use timeZone'],
  ])('%j is rejected', (schedule, error) => {
    expect(() => aScheduledJob(aChart(), { schedule })).toThrow(`[shop/report] ${error}`);
  });

  test('for KEDA is an interval, or an end that is the start', () => {
    expect(() => scaled(aChart(), '@every 1h')).toThrow('start must be a time, not an interval, got \'@every 1h\'');
    expect(() => scaled(aChart(), '@daily', '0 0 * * *')).toThrow('end must differ from start');
  });

  const token = fc.constantFrom(...'* ? / - , + 0 00 1 2 7 31 60 1e3 99999999999999999999 mon FEB L # . h @ constructor'.split(' '));
  const field = fc.oneof(fc.constantFrom('*', '1'), fc.array(token, { minLength: 1, maxLength: 4 }).map((parts) => parts.join('')));
  const schedules = fc.oneof(
    { arbitrary: fc.tuple(fc.nat(4), field, field).map(([i, a, b]) => Object.assign(Array(5).fill('*'), { 2: b }, { [i]: a }).join(' ')), weight: 6 },
    fc.array(field, { maxLength: 7 }).map((fields) => fields.join(' ')),
    fc.tuple(fc.constantFrom('@', '@every ', '@daily'), field, fc.constantFrom('', 'h', 'ns')).map((parts) => parts.join('')),
    fc.string({ unit: 'binary' }),
  );

  test.each([...CRON_JOBS, ['KEDA', scaled], ['CloudNativePG', operated]] as typeof CRON_JOBS)('causes only errors of the library in %s', async (name, build) => {
    await fc.assert(fc.property(schedules, (schedule) => {
      try {
        build(aChart(), schedule);
      } catch (error) {
        expect(String(error)).toMatch(/^Error: \[shop\/\w+\] \S*(chedule|start|end)\b/);
        return;
      }
      expect(Number.isSafeInteger(longestInterval(schedule))).toBe(true);
    }), { seed: 40, numRuns: runs(name === 'a ScheduledJob' ? 1000 : 100) });
  });
});
