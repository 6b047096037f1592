import { Edition, PatternDefaults, Stage } from '../../../lib';
import { analyzeUpdate } from '../../../lib/analysis/updates';
import { aChart, aDatabase, aMigration, aOneOffJob, aWebApp, objectsOf, warningsOf } from '../../given';

const JOBS = {
  OneOffJob: aOneOffJob,
  Migration: (chart: any, props: object) => aMigration(chart, { before: [aWebApp(chart)], ...props }),
};

function appWith(kind: keyof typeof JOBS, edition?: Edition, props: object = {}): any[] {
  const chart = aChart();
  PatternDefaults.of(chart).set({ edition, stage: Stage.DEVELOPMENT, strict: false, separatePrograms: false });
  let objects: any[] = [];
  warningsOf(() => {
    JOBS[kind](chart, props).connectTo(aDatabase(chart));
    objects = objectsOf(chart);
  });
  return objects;
}

const runsOf = (before: any[], after: any[]) => analyzeUpdate(before, after).findings
  .filter(({ rule, object }) => rule === 'job-runs' && /^(import|migrate)-/.test(object.metadata.name));

function advisedProps(solution = ''): object {
  const pairs = [...solution.matchAll(/(runtimeDefaults|toolsImage): (true|false|'.*?')/g)];
  return Object.fromEntries(pairs.map(([, name, value]) => [name, JSON.parse(value.replace(/'/g, '"'))]));
}

describe.each(['OneOffJob', 'Migration'] as const)('diff, for a %s,', (kind) => {
  test.each([
    ['set', undefined, Edition.V2027], ['removed', Edition.V2027, undefined],
  ])('names the props that keep its Job when the edition is %s', (_, from, to) => {
    const before = appWith(kind, from);

    const [{ solution }] = runsOf(before, appWith(kind, to));

    expect(runsOf(before, appWith(kind, to, advisedProps(solution)))).toEqual([]);
  });

  test('says that other tools than deploy repeat its work for another number of retries', () => {
    expect(runsOf(appWith(kind), appWith(kind, undefined, { retries: 1 })).map(({ solution }) => solution))
      .toEqual([expect.stringMatching(/work of the previous Job: deploy keeps .* OneOffJob .* other tools/)]);
  });

  test('names none if the Job has changed too', () => {
    const after = appWith(kind, Edition.V2027, { command: ['other'] });

    expect(runsOf(appWith(kind), after).map(({ solution }) => solution)).toEqual([undefined]);
  });
});
