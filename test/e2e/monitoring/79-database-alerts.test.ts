// @engines postgresql-18 mysql-9.7
// @needs prometheus
// @needs(postgresql-18) readme postgresql-17
// @set-up real/set-up.ts
import { Chart, Duration } from 'cdk8s';
import { HostSpread, Metrics, Peer, ReplicatedDatabase } from '../../../lib';
import { NAMESPACE, apply, isReady, resetNamespaces, waitFor } from '../helpers/cluster';
import { engine, memberPods, settled } from '../helpers/engine';
import { LOAD_LABELS } from '../helpers/load';
import { newApp } from '../helpers/new-app';
import { HAS_PROMETHEUS, dashboardQueries, loadedRules, values, waitForData } from '../helpers/prometheus';
import { print, scenarioIf } from '../helpers/scenario';
import { startManifests } from '../helpers/start-app';
import { HISTORY, MYSQL } from './mysql-incidents';
import { POSTGRESQL } from './postgresql-incidents';

const incidents = { postgresql: POSTGRESQL, mysql: MYSQL }[engine.clients.driver]!;
const isPossible = HAS_PROMETHEUS && incidents !== undefined;
const scenario = (name: string, body: () => Promise<void>) => scenarioIf(isPossible, 'it needs a database and E2E_PROMETHEUS', name, body);
/** For a reload of Prometheus, and two runs of the rarest query. */
const PATIENCE_SECONDS = 180;

function synth(hibernate = false): string {
  const app = newApp();
  const database = new ReplicatedDatabase(new Chart(app, 'alone', { namespace: NAMESPACE }), engine.cluster, {
    engine: incidents.engine,
    databases: incidents.databases.map((name) => ({ name })),
    metrics: Metrics.prometheus({ dashboard: true, interval: Duration.seconds(5) }),
    storage: { size: incidents.size },
    resources: { cpu: '50m' },
    scheduling: { hostSpread: HostSpread.PREFERRED },
    hibernate,
  });
  database.networkPolicy.allowFrom(Peer.pods(LOAD_LABELS), database._cluster.spec.ports.map(({ port }) => port));
  return app.synthYaml();
}

/** Shortens the pending periods, and lowers the two thresholds that take an hour to reach. */
const impatient = (manifests: string): string => manifests.replace(/ for: \d+s$/gm, ' for: 10s')
  .replace(/(expr: .*) > 3600\b/, '$1 > 30').replace(/(expr: .*) > 1000000\b/, `$1 > ${HISTORY}`);

/** Waits until all rules can be evaluated, these alerts fire, and no other is pending. */
const onlyFiring = (names: string[]) => waitFor(`only the alerts [${names}]`, PATIENCE_SECONDS, async () => {
  const rules = await loadedRules();
  const wrong = rules.filter(({ name, health, state }) => health !== 'ok' || state !== (names.includes(name) ? 'firing' : 'inactive'));
  if (wrong.length > 0) throw new Error(wrong.map(({ name, health, state }) => `${name} is ${state} (${health})`).join(', '));
  return incidents.alerts.every((alert) => rules.some(({ name }) => name === alert)) && rules;
});

const members = async () => (await memberPods()).map((pod) => [pod.metadata.uid, pod.metadata.labels!.role, isReady(pod),
  pod.status.conditions.map(({ lastTransitionTime }: { lastTransitionTime: string }) => lastTransitionTime)]);

describe('a database with metrics', () => {
  let primary: string;

  beforeAll(async () => {
    if (!isPossible) return;
    await resetNamespaces();
    await startManifests(synth());
    primary = (await settled()).primary.metadata.name;
    await incidents.prepare(primary);
  });

  afterAll(resetNamespaces);

  scenario('has data for every query of its dashboard, and no alert while it is healthy', async () => {
    const queries = await dashboardQueries(engine.cluster);
    await waitForData(queries);
    print(79, `${queries.length} queries have data, and ${(await onlyFiring([])).length} rules are quiet`);
  });

  scenario('alerts on each problem while max_connections is exhausted and a query fails, and its members stay ready', async () => {
    const before = await members();
    await apply(impatient(synth()));
    await incidents.cause(primary);
    await incidents.exhaustConnections(primary);
    await onlyFiring(incidents.alerts);
    expect(await values(`min(min_over_time(${incidents.collected}{namespace="${NAMESPACE}",collector!="sizes"}[30s]))`)).toEqual([1]);
    expect(await members()).toEqual(before);
    print(79, `firing: ${incidents.alerts.join(', ')}`);
  });

  scenario('is quiet again after the documented commands', async () => {
    const output = await incidents.resolve(primary);
    incidents.diagnoses.forEach((diagnosis) => expect(output).toMatch(diagnosis));
    // deadlocks count for ten minutes
    await onlyFiring(incidents.alerts.filter((name) => name.endsWith('Deadlocks')));
  });

  scenario('has no rules while it hibernates', async () => {
    await apply(synth(true));
    await waitFor('Prometheus to drop the rules', PATIENCE_SECONDS, async () => (await loadedRules()).length === 0);
  });
});
