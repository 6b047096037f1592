import { isOneOff } from '../../lib/cli/releases/rules';
import { analyzeUpdate } from '../../lib/analysis/updates';
import { sampleOf, testIfFull } from '../sweep';
import { breakingChanges } from './breaking-changes';
import { Project } from './project';
import { LAST_RELEASE, Results, readRecording } from './release';
import { afterUpgradeSteps } from './upgrade-steps';

/** The deliberate changes since the last release. CHANGELOG.md has each. */
const DELIBERATE: RegExp[] = [];
const ONE_OFF_JOBS = 'test/released/one-off-jobs.ts';
/** An example that chooses its own output folders, so that none of its objects was recorded. */
const UNRECORDED = ['docs/reference/cluster-profiles-3.ts'];
const TIMEOUT = 600_000;

describe(`after the upgrade steps, the programs of ${LAST_RELEASE}`, () => {
  const [recorded, released] = [afterUpgradeSteps(readRecording('programs')), readRecording('rendered')];
  const entryPoints = [...new Set([...sampleOf(recorded.entryPoints, 11), ONE_OFF_JOBS])];
  let project: Project;
  let current: Results;
  const updatesOf = (entryPoint: string) => Object.entries(released[entryPoint].manifests)
    .map(([file, before]) => ({ file, before, after: current[entryPoint].manifests[file] ?? [] }));
  const changesOf = (entryPoint: string) => updatesOf(entryPoint)
    .flatMap(({ file, before, after }) => breakingChanges(before, after).map((change) => `${file}: ${change}`));

  beforeAll(() => {
    project = new Project({ ...recorded, entryPoints });
    current = project.synth();
  }, TIMEOUT);
  afterAll(() => project.remove());

  testIfFull('compile', () => {
    expect(project.typeErrors()).toEqual([]);
  });

  test.each(entryPoints)('synthesise without a breaking change: %s', (entryPoint) => {
    expect(updatesOf(entryPoint).flatMap(({ before }) => before).length === 0).toBe(UNRECORDED.includes(entryPoint));
    expect(current[entryPoint].error).toBeUndefined();
    expect(changesOf(entryPoint).filter((change) => !DELIBERATE.some((pattern) => pattern.test(change)))).toEqual([]);
  });

  test('run no OneOffJob again, with any tool: each keeps its name, and all fields that are immutable', () => {
    const jobsIn = (results: Results) => entryPoints.flatMap((path) => Object.values(results[path].manifests).flat())
      .filter((object) => isOneOff(object) && !/^(migrate|contract)-/.test(object.metadata.name))
      .map(({ metadata: { namespace, name }, spec }) => ({ namespace, name, ...spec }));

    expect(jobsIn(released).length).toBeGreaterThanOrEqual(48);
    expect(jobsIn(current)).toEqual(jobsIn(released));
  });

  test('are applied over their released output without a rejected object or a risk for data or a quorum', () => {
    const risks = entryPoints.flatMap(updatesOf).flatMap(({ before, after }) => analyzeUpdate(before, after).findings)
      .filter(({ effect }) => ['rejected', 'data-loss', 'quorum-loss'].includes(effect));
    // an upgrade may restart pods, which empties the in-memory stores of podinfo and Immich
    const isInMemory = ({ object, message }: typeof risks[number]) =>
      ['cache', 'valkey'].includes(object.metadata.name) && message.includes('has no persistent volume');

    expect(risks.filter((risk) => !isInMemory(risk))).toEqual([]);
  });

  testIfFull('show each deliberate change', () => {
    const changes = entryPoints.flatMap(changesOf);

    expect(DELIBERATE.filter((pattern) => !changes.some((one) => pattern.test(one)))).toEqual([]);
  });
});
