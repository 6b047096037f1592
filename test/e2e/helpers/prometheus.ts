import { Metrics } from '../../../lib';
import { NAMESPACE, get, waitFor } from './cluster';

/** The URL of a Prometheus in the namespace `monitoring` that selects all PodMonitors and PrometheusRules. */
const PROMETHEUS = process.env.E2E_PROMETHEUS;
/** More than the default pending period. */
const ALERT_SECONDS = 420;
/** Until Prometheus has reloaded its configuration, and has enough samples for a rate. */
const SCRAPED_SECONDS = 180;

export const HAS_PROMETHEUS = PROMETHEUS !== undefined;
/** The prop `metrics`, which needs the definitions of the Prometheus Operator. */
export const METRICS = HAS_PROMETHEUS ? Metrics.prometheus() : undefined;

interface Rule {
  readonly name: string;
  readonly query: string;
  readonly health: string;
  readonly state: string;
}

async function request<T>(path: string): Promise<T> {
  const response = await fetch(`${PROMETHEUS}/api/v1/${path}`, { signal: AbortSignal.timeout(30_000) });
  return (await response.json() as { data: T }).data;
}

/** Returns the rules of the app that Prometheus has loaded. */
export async function loadedRules(): Promise<Rule[]> {
  const { groups } = await request<{ groups: { rules: Rule[] }[] }>('rules?type=alert');
  return groups.flatMap((group) => group.rules).filter(({ query }) => query.includes(`namespace="${NAMESPACE}"`));
}

const rules = (): Promise<Rule[]> => waitFor('Prometheus to evaluate the rules', ALERT_SECONDS, async () => {
  const own = await loadedRules();
  return own.length > 0 && own.every(({ health }) => health !== 'unknown') && own;
});

/** Returns the current value of each series of a PromQL query. */
export async function values(query: string): Promise<number[]> {
  const { result } = await request<{ result: { value: [number, string] }[] }>(`query?query=${encodeURIComponent(query)}`);
  return result.map(({ value }) => Number(value[1]));
}

/** Returns the queries of all panels of a cluster's dashboard. */
export async function dashboardQueries(cluster: string): Promise<string[]> {
  const { data } = await get(`configmap/${cluster}-dashboard`);
  const panels: { targets: { expr: string }[] }[] = JSON.parse(data![`${cluster}.json`]).panels;
  return panels.flatMap(({ targets }) => targets).map(({ expr }) => expr);
}

/** Waits until each query has a number. */
export const waitForData = (queries: string[]): Promise<unknown> => Promise.all(
  queries.map((query) => waitFor(`data for ${query}`, SCRAPED_SECONDS, async () => (await values(query)).some(Number.isFinite))));

/** Returns the value of a metric of the library in the app's namespace, or NaN. */
export async function metric(name: string): Promise<number> {
  return (await values(`max(cdk8s_patterns_${name}{namespace="${NAMESPACE}"})`))[0] ?? NaN;
}

/** Returns the rules of the app that fire or can't be evaluated. */
export const unhealthyRules = async (): Promise<Rule[]> => (await rules()).filter(({ health, state }) => health !== 'ok' || state === 'firing');

/** Waits until an alert has at least this state, and describes the result. */
export async function alertState(name: string, state: 'pending' | 'firing'): Promise<string> {
  if (!HAS_PROMETHEUS) return `${name} isn't checked without E2E_PROMETHEUS`;
  const found = await waitFor(`${name} to be ${state}`, ALERT_SECONDS, async () =>
    (await rules()).find((rule) => rule.name === name && [state, 'firing'].includes(rule.state)));
  return `${name} is ${found.state}`;
}
