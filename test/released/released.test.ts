import { isOneOff } from '../../lib/cli/releases/rules';
import { analyzeUpdate } from '../../lib/analysis/updates';
import { sampleOf, testIfFull } from '../sweep';
import { breakingChanges } from './breaking-changes';
import { Project } from './project';
import { LAST_RELEASE, Results, readRecording } from './release';
import { afterUpgradeSteps } from './upgrade-steps';

/** The deliberate changes for all programs. CHANGELOG.md has each. */
const DELIBERATE = [
  // a Migration runs once more, without a deadline, and its init containers have the memory of its command
  /Job (migrate|contract|tidy): (name was|template was|activeDeadlineSeconds is missing)/,
  /Job migrate: container prepare: resources: limits: memory was "64Mi"/,
  // a command is repeated only with `retries`
  /Job [\w-]+: backoffLimit was 3, and is 0$/,
  // the script of the proxy has nothing that Flux would substitute
  /Deployment [\w-]+: container proxy-[\w-]+: command was /,
  // the proxy has the current release
  /Deployment [\w-]+: container proxy-[\w-]+: image was ".*haproxy:3\.2\.26-alpine", and is ".*haproxy:3\.2\./,
  // a Worker without a readiness probe counts as ready later
  /Deployment [\w-]+: progressDeadlineSeconds was 300, and is 315$/,
  // Valkey is backed up each hour
  /CronJob jobs-backup: schedule was "0 2 \* \* \*", and is "0 \* \* \* \*"$/,
  // PostgreSQL's controller creates a certificate, which clients verify
  /Secret [\w-]+-generated-(ca|tls): [\w.-]+ is required/,
  /(file \/bindings\/[\w-]+\/sslmode|variable PGSSLMODE) was "disable", and is ("require"|.*-generated-ca)/,
  /file \S+\/ca\.crt was "Secret ledger-server-tls: ca\.crt", and is "Secret ledger-generated-ca: /,
  /variable SPRING_DATASOURCE_URL was "jdbc:[^?"]*", and is "jdbc:[^?"]*\?sslmode=/,
  // with Traefik, a path no longer matches those that only begin like it
  /Ingress (search|alertmanager): rules was /,
];
/** These programs have no edition, unlike those of the manual, so they get its defaults. */
const WITHOUT_EDITION = ['apps/real/main.ts', 'test/consumers/app.js', 'test/lint/render.ts'];
const FROM_EDITION = [
  // step 3 removes such a OneOffJob when it has finished
  /Job (realms|api): (name|template) was /,
  // step 5: with Cilium, pods reach only the API server on its ports
  /NetworkPolicy \w+: TCP 6?443 to "anywhere" is missing$/,
  // pods drain behind the load balancer of a cloud
  /Deployment server: (terminationGracePeriodSeconds|container server: lifecycle: preStop: sleep: seconds) was /,
  // the utilization is that of the main container, without the proxy
  /HorizontalPodAutoscaler \w+: metrics was .*"containerResource"/,
  // /tmp has room for the uploads that the Ingress accepts
  /Deployment registry: container registry: resources: \w+: ephemeral-storage was /,
  // a ReplicaSet starts the first backup
  /CronJob \w+-backup-now.* is missing$/,
];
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
    const deliberate = [...DELIBERATE, ...WITHOUT_EDITION.includes(entryPoint) ? FROM_EDITION : []];

    expect(updatesOf(entryPoint).flatMap(({ before }) => before).length === 0).toBe(UNRECORDED.includes(entryPoint));
    expect(current[entryPoint].error).toBeUndefined();
    expect(changesOf(entryPoint).filter((change) => !deliberate.some((pattern) => pattern.test(change)))).toEqual([]);
  });

  test('run no OneOffJob again, with any tool: each keeps its name, and all fields that are immutable', () => {
    const jobsIn = (results: Results) => entryPoints.filter((path) => !WITHOUT_EDITION.includes(path))
      .flatMap((path) => Object.values(results[path].manifests).flat())
      .filter((object) => isOneOff(object) && !/^(migrate|contract)-/.test(object.metadata.name))
      .map(({ metadata: { namespace, name }, spec }) => ({ namespace, name, ...spec, backoffLimit: undefined }));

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

    expect([...DELIBERATE, ...FROM_EDITION].filter((pattern) => !changes.some((one) => pattern.test(one)))).toEqual([]);
  });
});
