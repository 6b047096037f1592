import { ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { KubeObject, NAMESPACE, tryKubectl, waitFor } from '../helpers/cluster';
import { DATABASE, databasePods } from '../helpers/shop';

/** An observed change or log line, with its time in milliseconds. */
export interface LoggedEvent {
  readonly at: number;
  /** The pod or object. */
  readonly who: string;
  readonly what: string;
}

/** Irrelevant or repeated lines of Patroni's and PostgreSQL's logs. */
const BORING = /no action\. I am|Lock owner|Z\s*$|Z {3}\S|backend>|FATAL: {2}(the database system is|terminating)|checkpoint|establishing a new patroni heartbeat/;

const seconds = (from: number, to: number): string => ((to - from) / 1000).toFixed(2);

/** Records changes of the members, the leader lock and the Service, and the members' logs. */
export class EventLog {
  static async open(): Promise<EventLog> {
    const eventLog = new EventLog();
    eventLog.watch('configmaps', '', (object) => eventLog.ofConfigMap(object));
    eventLog.watch('pods', DATABASE, (object, type) => eventLog.ofPod(object, type));
    eventLog.watch('endpointslices', 'kubernetes.io/service-name=orders-primary', (object) => eventLog.ofService(object));
    for (const pod of await databasePods()) eventLog.read(pod);
    await waitFor('the first events of the watches', 30, async () => ['lock', 'Service'].every((what) => eventLog.seen.has(what)));
    return eventLog;
  }

  readonly events: LoggedEvent[] = [];
  private readonly seen = new Map<string, string>();
  private readonly children: ChildProcess[] = [];

  /** The time of the first matching event since `after`; undefined if there is none. */
  first(after: number, what: RegExp, who?: string): number | undefined {
    return this.sorted(after).find((h) => (who === undefined || h.who === who) && what.test(h.what))?.at;
  }

  /** Adds the logs of pods that were created later. */
  async complete(): Promise<void> {
    const known = new Set(this.events.map(({ at, who, what }) => `${at} ${who} ${what}`));
    for (const { metadata: { name } } of await databasePods()) {
      const { stdout } = await tryKubectl(['logs', name, '-c', 'postgresql', '--timestamps', '--tail=5000']);
      for (const line of stdout.split('\n')) {
        const found = parseLogLine(name, line);
        if (found && !known.has(`${found.at} ${found.who} ${found.what}`)) this.events.push(found);
      }
    }
  }

  /** All events since `after`, one per line: "+1.20 orders-1: …". */
  text(after: number): string {
    return this.sorted(after).map(({ at, who, what }) => `+${seconds(after, at)} ${who}: ${what}\n`).join('');
  }

  close(): void {
    for (const child of this.children) child.kill();
  }

  private sorted(after: number): LoggedEvent[] {
    return this.events.filter(({ at }) => at >= after).sort((a, b) => a.at - b.at);
  }

  private follow(args: string[], line: (text: string) => void): void {
    const child = spawn(process.env.KUBECTL ?? 'kubectl', ['-n', NAMESPACE, ...args], { stdio: ['ignore', 'pipe', 'ignore'] });
    createInterface({ input: child.stdout! }).on('line', line);
    this.children.push(child);
  }

  private watch(kind: string, selector: string, handle: (object: KubeObject, type: string) => void): void {
    const group = kind === 'endpointslices' ? '/apis/discovery.k8s.io/v1' : '/api/v1';
    this.follow(['get', '--raw', `${group}/namespaces/${NAMESPACE}/${kind}?watch=1&labelSelector=${encodeURIComponent(selector)}`], (line) => {
      const { type, object } = JSON.parse(line);
      handle(object, type);
    });
  }

  private read(pod: KubeObject): void {
    const { name } = pod.metadata;
    this.follow(['logs', name, '-c', 'postgresql', '-f', '--timestamps', '--tail=1'], (line) => {
      const found = parseLogLine(name, line);
      if (found) this.events.push(found);
    });
  }

  /** Records a change of a value. */
  private changed(key: string, who: string, value: string): void {
    const before = this.seen.get(key);
    if (before === value) return;
    this.seen.set(key, value);
    if (before !== undefined) this.events.push({ at: Date.now(), who, what: `${before || 'none'} → ${value || 'none'}` });
  }

  private ofConfigMap({ metadata: { name, annotations = {} } }: KubeObject): void {
    if (name === 'orders-leader') this.changed('lock', 'lock', annotations.leader ?? '');
    if (name === 'orders-sync') this.changed('sync', 'sync', `${annotations.leader} with ${annotations.sync_standby || 'none'}, quorum ${annotations.quorum}`);
    if (name === 'orders-failover') this.changed('failover', 'failover', `${annotations.leader ?? ''} to ${annotations.member ?? ''}`);
  }

  private ofPod({ metadata, status }: KubeObject, type: string): void {
    const { name, labels = {}, uid } = metadata;
    const container = status.containerStatuses?.[0];
    const state = Object.keys(container?.state ?? {})[0] ?? 'none';
    this.changed(`pod ${name}`, name, type === 'DELETED' ? 'gone' : `pod ${uid.slice(0, 4)}${metadata.deletionTimestamp ? ' stopping' : ''}`);
    this.changed(`container ${name}`, name, `container ${container?.state?.waiting?.reason ?? state} ${container?.restartCount ?? ''}`);
    this.changed(`label ${name}`, name, `label ${labels.role ?? 'none'}`);
  }

  private ofService({ metadata: _, ...slice }: KubeObject): void {
    const endpoints = (slice as any).endpoints ?? [];
    this.changed('Service', 'Service', endpoints.filter((e: any) => e.conditions?.ready !== false).map((e: any) => e.targetRef?.name).sort().join(', '));
  }
}

/** Parses a line of `kubectl logs --timestamps`, and removes the timestamp of the program. */
function parseLogLine(who: string, line: string): LoggedEvent | undefined {
  if (BORING.test(line) || !line.trim()) return undefined;
  const space = line.indexOf(' ');
  return { at: Date.parse(line.slice(0, space)), who, what: line.slice(space + 1).replace(/^[\d-]+ [\d:.,]+ /, '').slice(0, 300) };
}

/** The time of a container's first log line, if it started after `after`. */
export async function firstLine(pod: string, after: number): Promise<number | undefined> {
  const { stdout } = await tryKubectl(['logs', pod, '-c', 'postgresql', '--timestamps', '--limit-bytes=4000']);
  const at = Date.parse(stdout.slice(0, stdout.indexOf(' ')));
  return at >= after ? at : undefined;
}
