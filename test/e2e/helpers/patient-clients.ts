import { Chart } from 'cdk8s';
import { parseAllDocuments } from 'yaml';
import { Worker } from '../../../lib';
import type { WriteReport } from '../../../lib/cli/commands/prove/ledger/load-record';
import { OUTSIDE_POLICY, allowFromOutside, asClient } from './clients';
import { NAMESPACE, OUTSIDE, apply, get, kubectl, waitFor } from './cluster';
import { synthCluster } from './cluster-under-test';
import { LABELS, engine } from './engine';
import { DEFAULT_TIMEOUTS } from './ledger';
import { LOAD_IMAGE, Load, PodOptions } from './load';
import { logPause } from './pause-log';

const { driver, port, service } = engine.clients;
/** With one connection, an attempt that hangs stops all writes. */
const CLIENT = { WORKERS: '1', BACKOFF_MS: '20', PER_SECOND: '20', ...DEFAULT_TIMEOUTS };
/** The ledger has the first two. */
const FIRST_SLOT = 3;
const POLICY = 'e2e-from-nodes';

/** The proxy that `connectTo` gives an app, and the host name that resolves to it. */
function proxyOfApp(): PodOptions {
  const manifests = synthCluster({}, (cluster) =>
    new Worker(Chart.of(cluster), 'app', { image: LOAD_IMAGE }).connectTo(cluster, { proxy: true }));
  const { initContainers, hostAliases } = parseAllDocuments(manifests).map((document) => document.toJS())
    .find(({ kind, metadata }) => kind === 'Deployment' && metadata.name === 'app').spec.template.spec;
  const proxies = initContainers.filter(({ name }) => name.startsWith('proxy-'));
  const spec = { initContainers: proxies, hostAliases, volumes: [{ name: 'tmp', emptyDir: {} }] };
  return { spec, env: { PRIMARY: hostAliases[0].hostnames[0] } };
}

async function places(): Promise<Record<string, PodOptions>> {
  const PRIMARY = (await get(`service/${service}`)).spec.clusterIP;
  // on the node's network, each engine needs its own
  const CONTROL_PORT = String(20_000 + port);
  return {
    'from a pod': { env: { PRIMARY } },
    'from a node': { namespace: OUTSIDE, hostNetwork: true, env: { PRIMARY, CONTROL_PORT } },
    ...driver === 'postgresql' && { 'behind the proxy': proxyOfApp() },
  };
}

/** Clients with default timeouts, which write through the Service. They measure pauses, and a ledger checks rows. */
export class PatientClients {
  static async open(): Promise<PatientClients> {
    await allowFromOutside();
    await apply(JSON.stringify({
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata: { name: POLICY, namespace: NAMESPACE },
      spec: { podSelector: { matchLabels: LABELS }, policyTypes: ['Ingress'], ingress: [{ ports: [{ port }] }] },
    }));
    const loads = await Promise.all(Object.entries(await places()).map(async ([place, options], index) => {
      const SLOT = String(FIRST_SLOT + index);
      const client = asClient({ ...options, env: { ...CLIENT, ...options.env, SLOT } });
      return [place, await Load.start<WriteReport>(`e2e-patient-${SLOT}`, 'write.js', client)] as const;
    }));
    return new PatientClients(new Map(loads));
  }

  private constructor(private readonly loads: Map<string, Load<WriteReport>>) {}

  /** Returns the longest time without an acknowledged row for each client, during `fault` and until it writes again. */
  async pausesDuring(name: string, fault: () => Promise<unknown>): Promise<Map<string, number>> {
    await this.writing();
    await Promise.all([...this.loads.values()].map((load) => load.mark(name)));
    await fault();
    const reports = await this.writing();
    const pauses = new Map([...this.loads.keys()].map((place, i) =>
      [place, reports[i].windows.at(-1)!.longestGapMs / 1000]));
    pauses.forEach((seconds, place) => logPause(`${name}, ${place}`, seconds));
    return pauses;
  }

  async close(): Promise<void> {
    await Promise.all([...this.loads.values()].map((load) => load.stop()));
    await kubectl(['delete', 'networkpolicy', POLICY, OUTSIDE_POLICY]);
  }

  private writing(): Promise<WriteReport[]> {
    return waitFor('the writes of the clients with default timeouts', 120, async () => {
      const reports = await Promise.all([...this.loads.values()].map((load) => load.report()));
      return reports.every(({ acked, silentMs }) => acked > 0 && silentMs < 500) && reports;
    });
  }
}
