// @engines valkey-9.1
import { decoded, OWNER_SECRET, entries } from '../../test/e2e/helpers/accounts';
import { NAMESPACE, apply, exec, get, kubectl, sleep, waitFor } from '../../test/e2e/helpers/cluster';
import { idleUsage } from '../../test/e2e/comparison/measurements';
import { MEMBERS, SELECTOR, engine, memberName, restore, rolled, settled } from '../../test/e2e/helpers/engine';
import { IMAGES } from '../../test/e2e/engines/images';
import { LOAD_LABELS, startPod, stopPod } from '../../test/e2e/helpers/load';
import { print, repeats, scenario } from '../../test/e2e/helpers/scenario';
import { switchOverAndFailOver } from '../../test/e2e/valkey/failovers';
import { PORT, setting } from '../../test/e2e/valkey/members';

const POINT = 70;
const RUNS = repeats(5);
/** The kubelets update their counters every 10 to 15 s. */
const [QUIET_SECONDS, IDLE_SECONDS] = [15, 45];
const [BENCHMARK, BARE] = ['e2e-benchmark', 'e2e-bare'];
const BARE_REPLICAS = Array.from({ length: MEMBERS - 1 }, (_, i) => `${BARE}-${i + 1}`);
const REQUESTS = 100_000;
const ROUNDS = 5;

const median = (values: number[]): number => [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)];

/** One server behind a Service, with the image, resources, volume and persistence of a member. */
async function startBareServer(pod: string, ...options: string[]): Promise<void> {
  const { spec: { securityContext, containers: [member] } } = await get(`pod/${memberName(0)}`);
  const names = ['appendonly', 'appendfsync', 'save', 'maxmemory'];
  const settings =
    await Promise.all(names.map(async (name) => [`--${name}`, await setting(memberName(0), name) ?? '']));
  const metadata = { name: pod, namespace: NAMESPACE, labels: { app: pod } };
  const volumeClaimTemplate = { spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '5Gi' } } } };
  const container = {
    name: 'valkey', image: member.image, resources: member.resources, securityContext: member.securityContext,
    command: ['valkey-server', '--dir', '/data', '--protected-mode', 'no', ...settings.flat(), ...options],
    volumeMounts: [{ name: 'data', mountPath: '/data' }],
    readinessProbe: { tcpSocket: { port: PORT }, periodSeconds: 2 },
  };
  const spec = { securityContext, containers: [container],
    volumes: [{ name: 'data', ephemeral: { volumeClaimTemplate } }] };
  await apply(JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata, spec }));
  await apply(JSON.stringify({ apiVersion: 'v1', kind: 'Service', metadata,
    spec: { selector: metadata.labels, ports: [{ port: PORT }] } }));
  await kubectl(['wait', `pod/${pod}`, '--for=condition=Ready', '--timeout=60s'], { seconds: 70 });
}

/** Requests per second of 50 connections without pipelining, by command. */
async function benchmark(host: string, login: string[]): Promise<Record<string, number>> {
  const options = ['-h', host, ...login, '-t', 'set,get', '-n', String(REQUESTS), '-r', '100000', '-d', '100', '--csv'];
  const text = await exec(BENCHMARK, ['valkey-benchmark', ...options], { seconds: 120 });
  return Object.fromEntries([...text.matchAll(/^"(SET|GET)","([\d.]+)"/gm)].map(([, name, rate]) =>
    [name, Number(rate)]));
}

async function compare(title: string, baseline = 'a bare server'): Promise<void> {
  const { username, password } = await entries(OWNER_SECRET);
  const [ours, bare]: Record<string, number>[][] = [[], []];
  for (let round = 0; round < ROUNDS; round++) {
    ours.push(await benchmark(engine.clients.service, ['--user', decoded(username), '-a', decoded(password)]));
    bare.push(await benchmark(BARE, []));
  }
  for (const name of ['SET', 'GET']) {
    const rates = [ours, bare].map((runs) => runs.map((one) => Math.round(one[name])));
    expect(Math.min(...rates.flat())).toBeGreaterThan(0);
    print(POINT, `${name} per second, ${title}: ${rates[0].join(' ')}; ${baseline}: ${rates[1].join(' ')}; `
      + `ratio of the medians ${(median(rates[0]) / median(rates[1])).toFixed(2)} (expected 0.9)`);
  }
}

describe('measurements of Valkey, for an idle machine', () => {
  afterAll(async () => {
    await stopPod(BENCHMARK);
    await kubectl(['delete', 'pod,service', BARE, ...BARE_REPLICAS, '--ignore-not-found']);
    await restore();
  });

  scenario('memory and CPU of an idle member, with Sentinel and the agent', async () => {
    await settled();
    await sleep(QUIET_SECONDS);
    const { mebibytes, millicores } = await idleUsage({ selector: SELECTOR }, IDLE_SECONDS);
    print(POINT, `an idle member, mean of ${MEMBERS}: ${(mebibytes / MEMBERS).toFixed(0)} MiB (expected 64), `
      + `${(millicores / MEMBERS).toFixed(0)} millicores (expected 30)`);
  });

  scenario('pauses of writes', () => switchOverAndFailOver(POINT, RUNS, { perSecond: 100 }));

  // replicas need CPU too, which shows if all nodes share one machine
  scenario('valkey-benchmark through the Service, and against a bare server, in alternating runs', async () => {
    await startBareServer(BARE);
    await startPod(BENCHMARK, ['sleep', 'infinity'], { image: IMAGES.valkey, labels: LOAD_LABELS });
    await compare(`${MEMBERS} members`);
    await Promise.all(BARE_REPLICAS.map((pod) => startBareServer(pod, '--replicaof', BARE, String(PORT))));
    await waitFor('the bare replicas', 60, async () =>
      (await exec(BARE, ['valkey-cli', 'INFO', 'replication'])).match(/state=online/g)?.length === BARE_REPLICAS.length);
    await compare(`${MEMBERS} members`, 'a bare server with as many replicas');
    await kubectl(['delete', 'pod', ...BARE_REPLICAS]);
    await apply(engine.synth({ members: 1 }));
    await rolled(1);
    await compare('1 member');
  });
});
