import { ApiObject, Chart, Duration, JsonPatch } from 'cdk8s';
import { FileSource, OneOffJob, ConcurrencyPolicy, RunOnceProps, ScheduledJobProps, Volume } from '../../lib';
import { objectOf, objectsOf } from '../declared';
import { VERIFYING, aChart, aLenientChart, aDatabase, aOneOffJob, aScheduledJob } from '../given';
import { brokenReferences } from '../../lib/replicated/references';

describe('ScheduledJob with only the required props', () => {
  const job = aScheduledJob(aLenientChart());
  const { spec } = objectOf(job, 'CronJob', 'report');

  test('creates a CronJob, a ServiceAccount and a NetworkPolicy', () => {
    expect(objectsOf(job).map(({ kind, metadata: { name } }) => `${kind} ${name}`)).toEqual(['ServiceAccount report', 'CronJob report', 'NetworkPolicy report']);
    expect(ApiObject.of(job)).toBe(job.cronJob);
  });

  test('runs in UTC by default, and never concurrently', () => {
    expect(spec).toMatchObject({ schedule: '30 2 * * *', timeZone: 'Etc/UTC', concurrencyPolicy: 'Forbid', startingDeadlineSeconds: 3600 });
    expect(spec.jobTemplate.spec).toMatchObject({ activeDeadlineSeconds: 3600, backoffLimit: 0, template: { spec: { restartPolicy: 'Never' } } });
  });

  test('has the same security context as an app', () => {
    const pod = spec.jobTemplate.spec.template.spec;
    expect(pod).toMatchObject({ automountServiceAccountToken: false, securityContext: { runAsNonRoot: true, runAsUser: 10001 } });
    expect(pod.containers[0].securityContext).toMatchObject({ readOnlyRootFilesystem: true, capabilities: { drop: ['ALL'] } });
  });
});

describe('ScheduledJob with a database connection', () => {
  test('gets the binding, and both network policies allow the connection', () => {
    const chart = aChart();
    aScheduledJob(chart).connectTo(aDatabase(chart), { env: { PGHOST: 'host' } });
    const { env } = objectOf(chart, 'CronJob', 'report').spec.jobTemplate.spec.template.spec.containers[0];
    expect(env.map(({ name }: any) => name)).toEqual([...VERIFYING, 'PGHOST', 'SERVICE_BINDING_ROOT', 'HOME']);
    expect(brokenReferences(objectsOf(chart))).toEqual([]);
  });
});

describe('ScheduledJob options', () => {
  test('set time zone, concurrency, deadline, retries and suspension', () => {
    const props = { schedule: '30 4 * * *', timeZone: 'Europe/Berlin', concurrencyPolicy: ConcurrencyPolicy.REPLACE, deadline: Duration.minutes(5), retries: 0, keepFor: Duration.days(1), suspend: true };
    const { spec } = objectOf(aScheduledJob(aChart(), props), 'CronJob', 'report');
    expect(spec).toMatchObject({ timeZone: 'Europe/Berlin', concurrencyPolicy: 'Replace', suspend: true });
    expect(spec.jobTemplate.spec).toMatchObject({ activeDeadlineSeconds: 300, backoffLimit: 0, ttlSecondsAfterFinished: 86_400 });
  });

  test.each(['*/5 * * * *', '0 0 29 2 *', '0 9-17/2 * * mon-fri', '0,30 4 1,15 jan,jul *', '0 0 31 2 1', '5/10 0 * * 0'])('accept the schedule %s', (schedule) => {
    expect(objectOf(aScheduledJob(aChart(), { schedule }), 'CronJob', 'report').spec.schedule).toBe(schedule);
  });
});

describe('OneOffJob', () => {
  const nameOf = (props: Partial<RunOnceProps> = {}, change?: (chart: Chart, job: OneOffJob) => unknown): string => {
    const chart = aLenientChart();
    const job = aOneOffJob(chart, props);
    change?.(chart, job);
    return objectsOf(chart).find(({ kind, metadata }) => kind === 'Job' && metadata.name.startsWith('import')).metadata.name;
  };

  test('has a name with a hash of its pod template', () => {
    expect(nameOf()).toMatch(/^import-d[0-9a-f]{9}$/);
    expect(nameOf()).toBe(nameOf());
  });

  test('gets a new name for any change of its pod template', () => {
    const warned = jest.spyOn(console, 'warn').mockImplementation();
    const names = [
      nameOf(), nameOf({ image: 'ghcr.io/acme/api:1.4.3' }), nameOf({ env: { A: 'a' } }), nameOf({ deadline: Duration.minutes(1) }),
      nameOf({ files: { '/etc/a': FileSource.text('a') } }), nameOf({ files: { '/etc/a': FileSource.text('b') } }),
      nameOf({}, (chart, job) => job.connectTo(aDatabase(chart))),
      nameOf({}, (_, job) => job.job.addJsonPatch(JsonPatch.add('/spec/template/spec/priorityClassName', 'low'))),
    ];
    expect(new Set(names).size).toBe(names.length);
    expect(warned.mock.calls).toEqual([[expect.stringContaining('the patched \'/spec/template/spec/priorityClassName\'')]]);
    warned.mockRestore();
  });

  test('keeps its name when a label of the object changes', () => {
    expect(nameOf({ metadata: { partOf: 'site' } })).toBe(nameOf());
  });
});

const scheduled = (props: Partial<ScheduledJobProps>) => (chart: Chart) => aScheduledJob(chart, props);
const FIVE = 'must have five fields with a space between them (minute, hour, day of the month, month, day of the week), got';

describe('jobs with invalid props', () => {
  test.each<[string, (chart: Chart) => unknown, string]>([
    ['a schedule with six fields', scheduled({ schedule: '0 30 2 * * *' }), `[shop/report] schedule ${FIVE} '0 30 2 * * *': use one such as '30 2 * * *'`],
    ['a schedule with minute 60', scheduled({ schedule: '60 * * * *' }),
      '[shop/report] schedule: the minute must be numbers from 0 to 59, lists, ranges and steps of them, got \'60\' in \'60 * * * *\''],
    ['a schedule with a reversed range', scheduled({ schedule: '0 17-9 * * *' }),
      '[shop/report] schedule: the hour must be numbers from 0 to 23, lists, ranges and steps of them, got \'17-9\' in \'0 17-9 * * *\''],
    ['a schedule with 7 for Sunday', scheduled({ schedule: '0 0 * * 7' }),
      '[shop/report] schedule: the day of the week must be numbers from 0 to 6, lists, ranges and steps of them, got \'7\' in \'0 0 * * 7\''],
    ['an unknown time zone', scheduled({ timeZone: 'Europe/Berln' }), '[shop/report] timeZone must be the name of a time zone such as \'Europe/Berlin\', got \'Europe/Berln\': use one of the IANA database'],
    ['a time zone in lower case', scheduled({ timeZone: 'europe/berlin' }), '[shop/report] timeZone must be the name of a time zone such as \'Europe/Berlin\', got \'europe/berlin\': use one of the IANA database'],
    ['a startingDeadline below the controller\'s interval', scheduled({ startingDeadline: Duration.seconds(5) }), '[shop/report] startingDeadline in seconds must be a whole number of at least 10, got 5'],
    ['a deadline of 0', scheduled({ deadline: Duration.seconds(0) }), '[shop/report] deadline in seconds must be a whole number of at least 1, got 0'],
    ['concurrent runs with a ReadWriteOnce volume', scheduled({ concurrencyPolicy: ConcurrencyPolicy.ALLOW, volumes: { '/data': Volume.existingClaim('spool') } }),
      '[shop/report] volumes: /data can be mounted on only one node at a time, but runs may be concurrent: make it shared, or give another concurrencyPolicy'],
    ['a name that is too long for the names of its Jobs', (chart) => aScheduledJob(chart, { name: 'a'.repeat(53) }),
      `[shop/report] name must have at most 52 characters so that the names derived from it fit, got 53 ('${'a'.repeat(53)}'): use a shorter name`],
  ])('%s is rejected', (_, build, error) => {
    expect(() => build(aChart())).toThrow(new Error(error));
  });
});
