import { App, Chart, Duration, Size } from 'cdk8s';
import { FileSource, Health, Peer, PodManagementPolicy, Port, Probe, StatefulApp, UpdateStrategy, Volume } from '../../../lib';
import { ROLLOUT_SECONDS } from '../helpers/time-budgets';
import { KubeObject, NAMESPACE, apply, exec, get, isReady, kubectl, list, waitFor } from '../helpers/cluster';
import { LOAD_LABELS, LOAD_IMAGE } from '../helpers/load';
import { newApp } from '../helpers/new-app';

/** Options of the members. */
export interface MembersOptions {
  readonly members?: number;
  readonly version?: string;
  readonly order?: PodManagementPolicy;
}

/** A line of a member's event log. */
export interface MemberEvent {
  readonly at: number;
  readonly member: string;
  readonly version: string;
  readonly event: 'start' | 'ready' | 'stop' | 'end';
}

/** Connects to each host, and prints the names that the members there respond with. */
const ASK_NAMES = `
const connect = (host) => new Promise((resolve) => {
  let text = '';
  const socket = require('net').connect(7000, host);
  socket.setTimeout(2000, () => socket.destroy(new Error('no response')));
  socket.on('data', (data) => { text += data; }).on('end', () => resolve(text)).on('error', (error) => resolve(error.message));
});
Promise.all(process.argv.slice(1).map(connect)).then((names) => console.log(JSON.stringify(names)));`;

function synth(name: string, { members = 3, version = '1', order }: MembersOptions): string {
  const chart = new Chart(newApp(), 'members', { namespace: NAMESPACE });
  const app = new StatefulApp(chart, name, {
    image: LOAD_IMAGE,
    command: ['node', '/program/member.js'],
    files: { '/program/member.js': FileSource.local('test/e2e/load/member.js') },
    env: { VERSION: version },
    members,
    podManagementPolicy: order,
    ports: [Port.http('http', 8080), Port.tcp('peers', 7000, { internal: true })],
    health: Health.of({ readiness: Probe.http('/readyz', { period: Duration.seconds(1) }), liveness: Probe.http('/healthz') }),
    updateStrategy: UpdateStrategy.rolling({ minReady: Duration.seconds(1) }),
    volumes: { '/data': Volume.perPod(Size.gibibytes(1)) },
    lifecycle: { preStopSleep: Duration.seconds(1) },
    resources: { cpu: '20m', memory: Size.mebibytes(64) },
  });
  app.networkPolicy.allowFrom(Peer.pods(LOAD_LABELS), [8080]);
  return App.of(chart).synthYaml();
}

/** A StatefulApp in the app's namespace. */
export class Members {
  public constructor(public readonly name: string, private readonly order?: PodManagementPolicy) {}

  public readonly apply = (options: MembersOptions = {}): Promise<string> => apply(synth(this.name, { order: this.order, ...options }));

  public readonly pods = (): Promise<KubeObject[]> => list('pods', this.selector);

  public readonly claims = (): Promise<KubeObject[]> => list('persistentvolumeclaims', this.selector);

  public readonly podOf = (ordinal: number): Promise<KubeObject> => get(`pod/${this.name}-${ordinal}`);

  public readonly hosts = (members = 3): string[] => [...Array(members).keys()].map((i) => `${this.name}-${i}.${this.name}-headless.${NAMESPACE}.svc`);

  /** Applies the options, and waits until exactly these members are ready. */
  public async settle(options: MembersOptions = {}): Promise<void> {
    await this.apply(options);
    await this.settled(options);
  }

  public async settled({ members = 3, version = '1' }: MembersOptions = {}): Promise<void> {
    await waitFor(`${members} members of version ${version}`, ROLLOUT_SECONDS, async () => {
      const pods = await this.pods();
      return pods.length === members && pods.every((pod) => isReady(pod) && versionOf(pod) === version);
    });
  }

  /** The events that a member has logged, in all its pods. */
  public async eventLog(ordinal: number): Promise<MemberEvent[]> {
    const text = await exec(`${this.name}-${ordinal}`, ['cat', '/data/events'], { container: this.name });
    return text.trim().split('\n').map((line) => JSON.parse(line));
  }

  /** The names of the members that respond on these hosts to one of the members. */
  public async answers(ordinal: number, hosts: string[]): Promise<string[]> {
    return JSON.parse(await exec(`${this.name}-${ordinal}`, ['node', '-e', ASK_NAMES, ...hosts], { container: this.name }));
  }

  public async remove(): Promise<void> {
    await kubectl(['delete', '-f', '-', '--wait'], { input: synth(this.name, { order: this.order }) });
    await kubectl(['delete', 'persistentvolumeclaims', '-l', this.selector]);
  }

  private get selector(): string {
    return `app.kubernetes.io/instance=${this.name},app.kubernetes.io/component=stateful`;
  }
}

export function versionOf(pod: KubeObject): string {
  return pod.spec.containers[0].env.find(({ name }: { name: string }) => name === 'VERSION').value;
}

/** When an event was logged last. */
export function last(eventLog: MemberEvent[], event: MemberEvent['event']): number {
  return Math.max(...eventLog.filter((entry) => entry.event === event).map(({ at }) => at));
}

/** When an event was logged first. */
export function first(eventLog: MemberEvent[], event: MemberEvent['event']): number {
  return eventLog.find((entry) => entry.event === event)!.at;
}
