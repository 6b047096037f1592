import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Metrics } from '../../../lib';
import { NAMESPACE, sleep, tryKubectl } from '../helpers/cluster';
import { synthCluster } from '../helpers/cluster-under-test';
import { MEMBERS, engine, memberName } from '../helpers/engine';

const FOLDER = join(__dirname, '../../replicated/alerts/recorded');
/** PostgreSQL has a game day instead. */
const PORTS: Record<string, number> = { mysql: 8008, rabbitmq: 15692, valkey: 9121 };

/** With E2E_RECORD, stores what each member exports for its alerts, which promtool then evaluates in CI. */
export async function recordScrapes(state: string): Promise<void> {
  const { driver } = engine.clients;
  if (!process.env.E2E_RECORD || !PORTS[driver]) return;
  const rules = synthCluster({ metrics: Metrics.prometheus() }).split('\n---\n')
    .filter((text) => text.includes('kind: PrometheusRule')).join();
  const scrapes = await Promise.all([...Array(MEMBERS).keys()].map(async (ordinal) => {
    const path = `/api/v1/namespaces/${NAMESPACE}/pods/${memberName(ordinal)}:${PORTS[driver]}/proxy/metrics`;
    // the first scrape only starts MySQL's queries
    await tryKubectl(['get', '--raw', path]).then(() => sleep(10));
    const samples = [...(await tryKubectl(['get', '--raw', path])).stdout.matchAll(/^((\w+).*) (\S+)$/gm)];
    return Object.fromEntries(samples.filter(([, , name]) => rules.includes(`${name}{`))
      .map(([, series, , value]) => [series, Number(value)]));
  }));
  mkdirSync(FOLDER, { recursive: true });
  writeFileSync(join(FOLDER, `${driver}-${state}.json`), `${JSON.stringify(scrapes, undefined, 2)}\n`);
}
