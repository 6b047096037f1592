import { Duration } from 'cdk8s';
import { FileSource, PatternDefaults, RunOnceProps, Stage } from '../../../lib';
import { finishedTwinOf } from '../../../lib/cli/releases/rules';
import { LAST_APPLIED } from '../../../lib/analysis/updates';
import { aChart, aDatabase, aOneOffJob, objectsOf, warningsOf } from '../../given';

function jobWith(props: Partial<RunOnceProps> = {}): any {
  const chart = aChart();
  PatternDefaults.of(chart).set({ stage: Stage.DEVELOPMENT, strict: false });
  let objects: any[] = [];
  warningsOf(() => {
    aOneOffJob(chart, props).connectTo(aDatabase(chart));
    objects = objectsOf(chart);
  });
  return objects.find(({ kind, metadata }) => kind === 'Job' && metadata.name.startsWith('import-'));
}

/** The Job as 0.6.0 has stored it for a program without an edition. */
function withoutRuntimeDefaults(job: any): any {
  const isDefault = (item: any) => ['HOME', 'TMP', 'TMPDIR', 'passwd'].includes(item?.name);
  const spec = JSON.parse(JSON.stringify(job.spec), (key, value) =>
    key === 'cdk8s-patterns/passwd' ? undefined : value?.filter?.((item: any) => !isDefault(item)) ?? value);
  return { ...job, metadata: { ...job.metadata, name: 'import-d123456789' }, spec };
}

const ended = (job: any, type = 'Complete') => ({
  ...job,
  metadata: { ...job.metadata, uid: '1', annotations: { [LAST_APPLIED]: JSON.stringify(job) } },
  status: { conditions: [{ type, status: 'True' }] },
});

describe('a OneOffJob', () => {
  const current = jobWith();
  const old = withoutRuntimeDefaults(current);

  test('keeps a stored Job that lacks the runtime defaults', () => {
    expect(finishedTwinOf(current, [ended(old)]))
      .toMatchObject({ metadata: { name: old.metadata.name }, spec: old.spec });
  });

  test('runs if that Job has failed', () => {
    expect(finishedTwinOf(current, [ended(old, 'Failed')])).toBeUndefined();
  });

  test('stays with its own Job if that exists', () => {
    expect(finishedTwinOf(current, [ended(old), ended(current, 'Failed')])).toBeUndefined();
  });

  test('runs again for another image of its own, even if that is the library\'s Python', () => {
    const [before, after] = ['3.13.9-alpine3.22', '3.13.18-alpine3.24']
      .map((tag) => jobWith({ image: `docker.io/library/python:${tag}` }));
    expect(finishedTwinOf(after, [ended(before)])).toBeUndefined();
  });

  describe.each([['with', current], ['without', old]])('that has succeeded %s the runtime defaults', (_, before) => {
    test.each([
      { retries: 1 },
      { deadline: Duration.minutes(5) },
      { resources: { cpu: '2' } },
      { scheduling: { nodeSelector: { pool: 'batch' } } },
    ])('keeps its Job for %j', (props) => {
      const after = jobWith(props);

      expect(after.metadata.name).not.toBe(before.metadata.name);
      expect(finishedTwinOf(after, [ended(before)]))
        .toMatchObject({ metadata: { name: before.metadata.name }, spec: before.spec });
      expect(finishedTwinOf(after, [ended(before, 'Failed')])).toBeUndefined();
    });

    test.each([
      { image: 'ghcr.io/acme/api:9' },
      { command: ['other'] },
      { args: ['--all'] },
      { env: { HOME: '/app' } },
      { files: { '/etc/import/rules.txt': FileSource.text('all') } },
      { metadata: { podAnnotations: { run: '2' } } },
      { completions: 2 },
    ])('runs again for %j', (props) => {
      expect(finishedTwinOf(jobWith(props), [ended(before)])).toBeUndefined();
    });
  });
});
