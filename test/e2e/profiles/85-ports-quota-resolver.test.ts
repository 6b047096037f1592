// @engines postgresql-18
// @needs main readme postgresql-17
// @set-up real/set-up.ts
import { NetworkPlugin, Peer } from '../../../lib';
import { Traffic, trafficSummary } from '../app/traffic';
import { apply, exec, get, kubectl, list, sleep, waitFor } from '../helpers/cluster';
import { startPod, stopPod } from '../helpers/load';
import { up } from '../real/application';
import { print, scenario } from '../helpers/scenario';
import { relay } from './relay';

const SECONDS = 240;
const PER_SECOND = 50;
/** How long a failed rollout is observed. */
const STUCK_SECONDS = 10;
const WITHOUT_NAMES = { networkPlugin: NetworkPlugin.of({ namedPorts: false }) };

/** A DNS server that answers each query with 192.0.2.7. */
const RESOLVER = `
const socket = dgram.createSocket('udp4').bind(5300).on('message', (query, { port, address }) => {
  const [header, record] = ['81800001000100000000', 'c00c000100010000003c0004c0000207'].map((hex) => Buffer.from(hex, 'hex'));
  socket.send([query.subarray(0, 2), header, query.subarray(12, query.indexOf(0, 12) + 5), record], port, address);
});`;
const QUERY = `
const resolver = new dns.Resolver({ timeout: 2000, tries: 1 });
resolver.setServers([process.argv[1]]);
resolver.resolve4('shop.test', (error, found) => process.stdout.write(error?.code ?? found[0]));`;

describe('an app under constant requests', () => {
  let traffic: Traffic;

  async function failedRequests(label: string, manifests: string, wait: () => Promise<unknown> = () => up(SECONDS, 'api')): Promise<number> {
    await traffic.mark(label);
    await apply(manifests);
    await wait();
    const window = await traffic.finish(label);
    print(85, `${label}: ${trafficSummary(window)}`);
    expect(window.sent).toBeGreaterThan(STUCK_SECONDS * traffic.perSecond);
    return window.failed;
  }

  beforeAll(async () => {
    await apply(relay({ port: 8080 }));
    await up(SECONDS, 'api', 'web');
    traffic = await Traffic.start('e2e-http-web', 'http://web/relay', PER_SECOND, { readOnly: true });
    await sleep(5);
  });

  afterAll(async () => {
    await traffic?.stop();
    await stopPod('resolver');
    await kubectl(['delete', 'deployments,resourcequotas', '--all']);
  });

  scenario('changes its port without a failed request', async () => {
    expect(await failedRequests('changed port', relay({ port: 9090 }))).toBe(0);
  });

  scenario('serves from the old pods while the rollout of another port fails, but only with the name or the previous number', async () => {
    const [broken, wait] = [{ port: 7070, isBroken: true }, () => sleep(STUCK_SECONDS)];
    expect(await failedRequests('failed rollout', relay(broken), wait)).toBe(0);
    expect(await failedRequests('with allowPreviousPort', relay({ ...broken, facts: WITHOUT_NAMES, previousPort: 9090 }), wait)).toBe(0);
    expect(await failedRequests('with only the new number', relay({ ...broken, facts: WITHOUT_NAMES }), wait)).toBeGreaterThan(0);
  });

  scenario('reaches another resolver only with dnsResolvers', async () => {
    await apply(relay({ port: 9090 }));
    await startPod('resolver', ['node', '-e', RESOLVER], { labels: { app: 'resolver' } });
    const { status: { podIP } } = await get('pod/resolver');
    const query = (pod: string) => exec(pod, ['node', '-e', QUERY, `${podIP}:5300`]);
    await waitFor('the resolver', 60, async () => await query('resolver') === '192.0.2.7');
    expect(await query('deployment/web')).toMatch(/ETIMEOUT|ECONNREFUSED/);
    await apply(relay({ port: 9090, facts: { dnsResolvers: [{ peer: Peer.pods({ app: 'resolver' }), ports: [5300] }] } }));
    await waitFor('the name to resolve', 60, async () => await query('deployment/web') === '192.0.2.7');
  });

  scenario('is updated in a full quota only with roomForSurge: false', async () => {
    await up(SECONDS, 'api');
    const hard = { pods: (await list('pods')).length };
    await apply(JSON.stringify({ apiVersion: 'v1', kind: 'ResourceQuota', metadata: { name: 'full' }, spec: { hard } }));
    await waitFor('the quota to be full', 60, async () => Number((await get('resourcequota/full')).status.used.pods) === hard.pods);
    await apply(relay({ port: 6060 }));
    await waitFor('the rollout to be stuck', 60, async () => JSON.stringify((await get('deployment/api')).status).includes('exceeded quota'));
    expect(await failedRequests('full quota', relay({ port: 6060, facts: { roomForSurge: false } }))).toBe(0);
  });
});
