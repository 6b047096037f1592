import { App, Chart, Size } from 'cdk8s';
import {
  BackupStore, ClusterProfile, ClusterProfileProps, Expose, IngressController, Metrics, PatternDefaults, PatternDefaultsProps, Port, RandomSecret,
  StaticSite, Tls, Volume,
} from '../../../lib';
import { Warnings } from '../../../lib/core';
import { aStore } from '../../backup/given';
import { aBroker, aChart, aDatabase, aMigration, aOneOffJob, aScheduledJob, aStatefulApp, aWebApp, aWorker, mysql, rabbitmq } from '../../given';

/** A chart in a new app for a cluster. */
export function aChartOn(cluster: ClusterProfile | ClusterProfileProps, defaults: PatternDefaultsProps = {}): Chart {
  const app = new App();
  PatternDefaults.of(app).set({ cluster: cluster instanceof ClusterProfile ? cluster : ClusterProfile.of(cluster), strict: false, ...defaults });
  return aChart('shop', app);
}

/** The warnings of a chart's app. */
export function warningsOf(chart: Chart): string[] {
  return chart.node.root.node.findAll().flatMap((one) => Warnings.of(one).messages);
}

export const CLIENTS = ['api', 'mailer', 'report', 'import', 'migrate'];
export const SERVERS = { orders: 5432, blog: 3306, events: 5672, queue: 8080, site: 8080 };

/** One construct of each pattern, with all controllers and Jobs. Each of `CLIENTS` is connected to each of `SERVERS`. */
export function allPatterns(chart: Chart, { withBroker = true } = {}): Chart {
  const [backup, metrics] = [{ store: aStore({ cidrs: ['203.0.113.0/24', '2001:db8::/32'] }) }, Metrics.prometheus()];
  const api = aWebApp(chart, {
    ports: [Port.http('metrics', 9797)],
    metrics: Metrics.prometheus({ port: 'metrics' }),
    expose: Expose.ingress({ host: 'shop.example.com', controller: IngressController.traefik(), tls: Tls.none() }),
  });
  const servers = [
    aDatabase(chart, { backup, metrics }),
    aDatabase(chart, { engine: mysql(), backup, metrics }, 'blog'),
    ...withBroker ? [aBroker(chart, undefined, { engine: rabbitmq(), backup, metrics })] : [],
    aStatefulApp(chart, { volumes: { '/data': Volume.perPod(Size.gibibytes(1)) }, backup: { store: BackupStore.snapshots() } }),
    new StaticSite(chart, 'site', { image: 'ghcr.io/acme/site:1.0.0' }),
  ];
  new RandomSecret(chart, 'session', { keys: ['signing'] });
  [api, aWorker(chart), aScheduledJob(chart), aOneOffJob(chart), aMigration(chart, { before: [api] })]
    .forEach((client) => servers.forEach((server) => client.connectTo(server)));
  return chart;
}
