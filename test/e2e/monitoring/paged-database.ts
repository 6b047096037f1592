import { Chart, Size } from 'cdk8s';
import {
  DatabaseEngine, HostSpread, Metrics, PatternDefaults, ReplicatedDatabase, ReplicatedDatabaseProps,
} from '../../../lib';
import { POSTGRES_VERSION } from '../engines/images';
import { apply, get, isReady, kubectl, list, sleep, waitFor } from '../helpers/cluster';
import { documentedCommands, runDocumented } from '../helpers/documented-commands';
import { newApp, objectsIn } from '../helpers/new-app';
import { print } from '../helpers/scenario';
import type { Page, Pager } from './pager';

type Props = Partial<ReplicatedDatabaseProps>;

/** A fault, the alert that must report it, and the section of the runbooks that ends it. */
export interface Incident {
  readonly fault: string;
  readonly alert: string;
  readonly section: string;
  readonly withinMinutes: number;
  /** What the alert's command and the first block of the section must print between them. */
  readonly diagnosis: RegExp;
  cause(): Promise<unknown>;
  repair(): Promise<unknown>;
}

export const PATIENCE_SECONDS = 600;
/** The operator puts rules into a ConfigMap, which the kubelet can take this long to update. */
const RELOAD_SECONDS = 90;

const minutes = (from: number, to: number): string => ((to - from) / 60_000).toFixed(1);
export const runbook = (section: string): string[] => documentedCommands('how-to/runbooks.md', section);

/** A PostgreSQL database whose alerts go to a pager. */
export class PagedDatabase {
  /** The alerts that its incidents have caused. */
  readonly expected = new Set<string>();

  constructor(private readonly pager: Pager, readonly namespace: string, readonly name: string, private props: Props) {}

  get pages(): Page[] {
    return this.pager.pages.filter(({ receiver, labels }) =>
      receiver === this.namespace && labels.app_kubernetes_io_instance === this.name);
  }

  kubectl(...args: string[]): Promise<string> {
    return kubectl(['-n', this.namespace, ...args]);
  }

  /** Applies the manifests. Prometheus gets the rules at the worst time: at once, but late for a hibernation. */
  async apply(changes: Props = {}): Promise<void> {
    this.props = { ...this.props, ...changes };
    const chart = new Chart(newApp(), 'shop', { namespace: this.namespace });
    if (this.props.members === 1) PatternDefaults.of(chart).acknowledge('single-member', 'most faults need no replica');
    new ReplicatedDatabase(chart, this.name, {
      engine: DatabaseEngine.postgresql({ version: POSTGRES_VERSION }),
      storage: { size: Size.gibibytes(10) },
      resources: { cpu: '200m' },
      scheduling: { hostSpread: HostSpread.PREFERRED },
      metrics: Metrics.prometheus({ alertLabels: { team: `team-${this.namespace}` } }),
      ...this.props,
    });
    const objects = objectsIn(chart);
    const ofOperator = objects.filter(({ apiVersion }) => apiVersion.startsWith('monitoring.coreos.com/'));
    const items = objects.filter((object) => !ofOperator.includes(object));
    await apply(items.map((item) => JSON.stringify(item)).join('\n'), '-n', this.namespace);
    await sleep(changes.hibernate ? RELOAD_SECONDS : 0);
    await this.pager.load(ofOperator);
  }

  /** Waits until all members are ready, and have the current revision. */
  async ready(): Promise<void> {
    await waitFor(`${this.namespace}/${this.name}`, PATIENCE_SECONDS, async () => {
      const { metadata, status } = await get(`statefulset/${this.name}`, '-n', this.namespace);
      const selector = `controller-revision-hash=${status.updateRevision}`;
      const ready = (await list('pods', selector, '-n', this.namespace)).filter(isReady);
      return status.observedGeneration === metadata.generation && ready.length === this.props.members;
    });
  }

  /** Runs commands of the runbooks. */
  run(...blocks: string[]): Promise<string> {
    return runDocumented([`NAME=${this.name} CLAIM=data-${this.name}-0`, ...blocks], {}, this.namespace);
  }

  /** Causes a fault, waits for its page, follows the runbook, and waits until the receiver learns of the end. */
  async survive({ fault, alert, section, withinMinutes, diagnosis, cause, repair }: Incident): Promise<void> {
    this.expected.add(alert);
    const caused = Date.now();
    await cause();
    const page = await this.paged(alert, 'firing', caused, withinMinutes * 60);
    print('operations', `${fault}: ${alert} reached ${page.receiver} after ${minutes(caused, page.at)} min`);
    // `status` fails for an unhealthy workload
    const found = await this.run('set +e', page.annotations.description.split('run: ')[1], runbook(section)[0], 'true');
    const begun = Date.now();
    await repair();
    const end = await this.paged(alert, 'resolved', begun, PATIENCE_SECONDS);
    print('operations', `${fault}: resolved ${minutes(begun, end.at)} min after the repair began`);
    expect(page.at - caused).toBeLessThan(withinMinutes * 60_000);
    expect(page.labels.team).toBe(`team-${this.namespace}`);
    expect(page.annotations.runbook_url.split('#')[1]).toBe(section.toLowerCase().replace(/ /g, '-'));
    expect(found).toMatch(diagnosis);
  }

  paged(alert: string, status: Page['status'], since: number, seconds: number): Promise<Page> {
    return waitFor(`${alert} of ${this.namespace}/${this.name} to be ${status}`, seconds, async () =>
      this.pages.find((page) => page.labels.alertname === alert && page.status === status && page.at > since));
  }
}
