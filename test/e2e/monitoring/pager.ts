import { ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { Server, createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { list, waitFor } from '../helpers/cluster';
import { podJob, targetsOf, volumeJob } from './scrape-configs';

const { PROMETHEUS_PROGRAMS, E2E_KUBE_STATE_METRICS, KUBECTL = 'kubectl', KUBECONFIG } = process.env;
const HOST = '127.0.0.1';
/** The default of the Prometheus Operator for scrapes and rules, and that of Alertmanager's `group_wait`. */
const INTERVAL = '30s';
const DISCOVERY_MS = 5000;
const UNROUTED = 'unrouted';

export const HAS_PAGER = PROMETHEUS_PROGRAMS !== undefined && E2E_KUBE_STATE_METRICS !== undefined;

/** An alert as a receiver has got it. */
export interface Page {
  readonly receiver: string;
  readonly at: number;
  readonly status: 'firing' | 'resolved';
  readonly labels: Record<string, string>;
  readonly annotations: Record<string, string>;
}

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, HOST), 'listening');
  return (server.address() as AddressInfo).port;
}

async function freePort(): Promise<number> {
  const server = createServer();
  const port = await listen(server);
  await once(server.close(), 'close');
  return port;
}

/** Prometheus, kube-state-metrics, Alertmanager and a receiver for each namespace. This machine must reach the pods. */
export class Pager {
  readonly pages: Page[] = [];

  private readonly processes: ChildProcess[] = [];
  private readonly resources = new Map<string, any>();
  private readonly volumeJobs: object[] = [];
  private readonly receiver = createServer((request, response) => void json(request).then((body: any) => {
    this.pages.push(...body.alerts.map((alert: Page) => ({ ...alert, receiver: body.receiver, at: Date.now() })));
    response.end();
  }));

  private discovery?: NodeJS.Timeout;
  private folder = '';
  private api = '';
  private alertmanager = '';
  private prometheus = '';

  async start(namespaces: string[]): Promise<void> {
    this.folder = mkdtempSync(join(tmpdir(), 'pager-'));
    this.api = await this.serve(KUBECTL, '/version',
      (port) => ['proxy', `--port=${port}`, '--reject-methods=POST,PUT,PATCH,DELETE']);
    await this.startVolumeMetrics(namespaces);
    await this.startAlertmanager(namespaces);
    this.prometheus = await this.serve(`${PROMETHEUS_PROGRAMS}/prometheus`, '/-/ready', (port) => [
      `--config.file=${this.writeConfig()}`, `--storage.tsdb.path=${this.folder}/series`, '--log.level=error',
      `--web.listen-address=${HOST}:${port}`, '--web.enable-lifecycle',
    ]);
    // after a failed request, the previous targets remain
    const discover = () => void Promise.allSettled(namespaces.map((namespace) => this.discover(namespace)));
    this.discovery = setInterval(discover, DISCOVERY_MS);
  }

  /** Loads PodMonitors and PrometheusRules, in place of the operator. The rules remain as they are. */
  async load(objects: any[]): Promise<void> {
    objects.forEach((one) => this.resources.set(`${one.kind}-${one.metadata.namespace}-${one.metadata.name}`, one));
    this.writeConfig();
    const response = await fetch(`http://${this.prometheus}/-/reload`, { method: 'POST' });
    if (!response.ok) throw new Error(await response.text());
  }

  /** Returns the labels of the series that a query finds. */
  async query(expr: string): Promise<Record<string, string>[]> {
    const response = await fetch(`http://${this.prometheus}/api/v1/query?query=${encodeURIComponent(expr)}`);
    return (await response.json() as any).data.result.map(({ metric }: any) => metric);
  }

  stop(): void {
    clearInterval(this.discovery);
    // the whole group, because kubectl can be a script
    this.processes.filter(({ exitCode }) => exitCode === null).forEach(({ pid }) => process.kill(-pid!, 'SIGKILL'));
    this.receiver.close();
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 3 });
  }

  private async discover(namespace: string): Promise<void> {
    const pods = await list('pods', '', '-n', namespace);
    this.ofKind('PodMonitor').filter(([, { metadata }]) => metadata.namespace === namespace)
      .forEach(([name, monitor]) => this.write(name, targetsOf(monitor, pods)));
  }

  private ofKind(kind: string): [string, any][] {
    return [...this.resources].filter(([, object]) => object.kind === kind);
  }

  private async startVolumeMetrics(namespaces: string[]): Promise<void> {
    const telemetry = await freePort();
    const states = await this.serve(`${E2E_KUBE_STATE_METRICS}/kube-state-metrics`, '/metrics', (port) => [
      `--kubeconfig=${KUBECONFIG}`, '--resources=persistentvolumeclaims', `--namespaces=${namespaces}`,
      `--host=${HOST}`, `--port=${port}`, `--telemetry-host=${HOST}`, `--telemetry-port=${telemetry}`,
    ]);
    this.volumeJobs.push(volumeJob('kube-state-metrics', states), ...(await list('nodes'))
      .map(({ metadata: { name } }) => volumeJob(name, this.api, `/api/v1/nodes/${name}/proxy/metrics`)));
  }

  private async startAlertmanager(namespaces: string[]): Promise<void> {
    const url = `http://${HOST}:${await listen(this.receiver)}`;
    const routes = namespaces.map((name) => ({ receiver: name, matchers: [`namespace="${name}"`] }));
    const config = this.write('alertmanager', {
      route: { receiver: UNROUTED, group_by: ['...'], group_wait: INTERVAL, group_interval: '10s', routes },
      receivers: [UNROUTED, ...namespaces].map((name) => ({ name, webhook_configs: [{ url }] })),
    });
    this.alertmanager = await this.serve('prometheus-alertmanager', '/-/ready', (port) => [
      `--config.file=${config}`, `--storage.path=${this.folder}/alerts`, '--log.level=error',
      `--web.listen-address=${HOST}:${port}`, '--cluster.listen-address=',
    ]);
  }

  private writeConfig(): string {
    const podJobs = this.ofKind('PodMonitor').map(([name, monitor]) => podJob(monitor, `${this.folder}/${name}.yml`));
    return this.write('prometheus', {
      global: { scrape_interval: INTERVAL, evaluation_interval: INTERVAL },
      alerting: { alertmanagers: [{ static_configs: [{ targets: [this.alertmanager] }] }] },
      rule_files: this.ofKind('PrometheusRule').map(([name, { spec }]) => this.write(name, spec)),
      scrape_configs: [...this.volumeJobs, ...podJobs],
    });
  }

  private write(name: string, content: object): string {
    const path = join(this.folder, `${name}.yml`);
    writeFileSync(`${path}.new`, JSON.stringify(content));
    renameSync(`${path}.new`, path);
    return path;
  }

  /** Starts a program, and returns its address when it responds at `path`. */
  private async serve(program: string, path: string, args: (port: number) => string[]): Promise<string> {
    const port = await freePort();
    this.processes.push(spawn(program, args(port), { stdio: ['ignore', 'ignore', 'inherit'], detached: true }));
    await waitFor(program, 60, async () => (await fetch(`http://${HOST}:${port}${path}`)).ok);
    return `${HOST}:${port}`;
  }
}
