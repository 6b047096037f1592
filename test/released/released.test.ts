import { analyzeUpdate } from '../../lib/analysis/updates';
import { sampleOf, testIfFull } from '../sweep';
import { breakingChanges } from './breaking-changes';
import { Project } from './project';
import { RELEASES, Results, readRecording } from './release';

/** A security fix: with Cilium, the library's own pods reach the API server through its entity. */
const API_SERVER_ONLY = /NetworkPolicy (database(-controller)?|\w+-credentials): TCP 6?443 to "anywhere" is missing$/;
/** A corrected result: the utilization is that of the main container, as documented, and not that of its pod. */
const MAIN_CONTAINER_ONLY = /HorizontalPodAutoscaler [\w-]+: metrics was .*, and is \[\{"containerResource"/;
/** A corrected result: an init container that runs the image of its app was killed at a quarter of the app's memory, or less. */
const INIT_MEMORY = /(Deployment|StatefulSet|CronJob) \w+: container (wait|folders|prepare|migrate): resources: limits: memory was "64Mi"/;
/** The deliberate changes since each release. docs/reference/compatibility.md explains them. */
const DELIBERATE: { [release: string]: RegExp[] } = {
  'd211080': [
    // the controller deletes these claims instead, because Kubernetes could delete the last copy of a write
    /StatefulSet orders: persistentVolumeClaimRetentionPolicy: whenScaled was "Delete", and is "Retain"$/,
    // a security fix: the host name of an external connection doesn't open private addresses
    /NetworkPolicy scaled: TCP 443 to "anywhere" is missing$/,
    // the two releases have different defaults, and the later one applies
    /imagePullPolicy was "Always", and is "IfNotPresent"$/,
  ],
  '447f567': [
    INIT_MEMORY,
    MAIN_CONTAINER_ONLY,
    // browsers could keep a stale page, and nginx didn't start without IPv6
    /: file \/etc\/static-site\/nginx\.conf was /,
    API_SERVER_ONLY,
  ],
  '15708ba': [
    INIT_MEMORY,
    MAIN_CONTAINER_ONLY,
    // egress selects all pods of a CloudNativePG cluster, because EKS didn't open its Service for the instances alone
    /TCP 5432 to \{"podSelector":\{"matchLabels":\{"cnpg.io\/cluster":"[\w-]+","cnpg.io\/podRole":"instance"\}\}\} is missing$/,
    API_SERVER_ONLY,
  ],
  '3786d1e': [INIT_MEMORY],
  // a corrected result: the socket buffers of the proxy could exceed its memory limit
  '785c4b1': [/Deployment [\w-]+: container proxy-[\w-]+: command was .*, and is .*tune\.sndbuf\.client/],
  // a corrected result: the proxy passed on the commands of clients that had given up
  '764840c': [/Deployment [\w-]+: container proxy-[\w-]+: command was .*, and is .*option abortonclose/],
  'b950391': [
    // the program that waits for the servers has changed, and this Job has `rerunOnUpgrade`
    /starter\.k8s\.yaml: Job migrate: (name|template) was /,
    // a corrected result: the proxy's attempts made a failover up to two seconds longer
    /Deployment [\w-]+: container proxy-[\w-]+: command was .*, and is .*timeout connect 500ms/,
  ],
};
/** An example that chooses its own output folders, so that none of its objects was recorded. */
const UNRECORDED = ['docs/cluster-profiles-3.ts', 'docs/reference/cluster-profiles-3.ts'];
const TIMEOUT = 600_000;

describe.each(sampleOf(RELEASES, RELEASES.length))('programs written against %s', (release) => {
  const [recorded, released] = [readRecording(release, 'programs'), readRecording(release, 'rendered')];
  const programs = { ...recorded, entryPoints: sampleOf(recorded.entryPoints, 11) };
  const deliberate = DELIBERATE[release] ?? [];
  let project: Project;
  let current: Results;
  const changesOf = (entryPoint: string) => Object.entries(released[entryPoint].manifests).flatMap(([file, objects]) =>
    breakingChanges(objects, current[entryPoint].manifests[file] ?? []).map((change) => `${file}: ${change}`));
  const findings = () => programs.entryPoints.flatMap((entryPoint) => Object.entries(released[entryPoint].manifests)
    .flatMap(([file, objects]) => analyzeUpdate(objects, current[entryPoint].manifests[file] ?? []).findings));

  beforeAll(() => {
    project = new Project(programs);
    current = project.synth();
  }, TIMEOUT);
  afterAll(() => project.remove());

  testIfFull('compile', () => {
    expect(project.typeErrors()).toEqual([]);
  });

  test.each(programs.entryPoints)('synthesise without a breaking change: %s', (entryPoint) => {
    expect(Object.values(released[entryPoint].manifests).flat().length === 0).toBe(UNRECORDED.includes(entryPoint));
    expect(current[entryPoint].error).toBeUndefined();
    expect(changesOf(entryPoint).filter((change) => !deliberate.some((pattern) => pattern.test(change)))).toEqual([]);
  });

  test('are applied over their released output without a rejected object, and without a risk for data or a quorum', () => {
    const risks = findings().filter(({ effect }) => ['rejected', 'data-loss', 'quorum-loss'].includes(effect));
    // an upgrade may restart pods, which empties the in-memory stores of podinfo and Immich
    const inMemory = ['cache', 'valkey'];
    expect(risks.filter(({ object, message }) => !inMemory.includes(object.metadata.name) || !message.includes('has no persistent volume')))
      .toEqual([]);
  });

  if (release === RELEASES.at(-1)) {
    // if a member's program has to change, exempt that engine here, and name it in the changelog
    test('restart no member, except those of MySQL', () => {
      const ofMysql = Object.values(current).flatMap(({ manifests }) => Object.values(manifests ?? {}).flat())
        .filter(({ metadata }) => metadata.labels?.['app.kubernetes.io/name'] === 'mysql')
        .map(({ metadata }) => metadata.name);
      const restarted = findings().filter(({ rule, object }) => rule === 'restart' && object.kind === 'StatefulSet');
      expect(restarted.map(({ object }) => object.metadata.name).filter((name) => !ofMysql.includes(name))).toEqual([]);
    });
  }

  testIfFull('show each deliberate change', () => {
    const changes = programs.entryPoints.flatMap(changesOf);
    expect(deliberate.filter((pattern) => !changes.some((change) => pattern.test(change)))).toEqual([]);
  });
});
