import { join } from 'path';
import { Chart, Duration, Size } from 'cdk8s';
import type { Construct } from 'constructs';
import {
  AppSecret, Connection, Expose, Exposure, FileSource, Health, HostSpread, IngressController, Metrics, Peer, PlainHttp, PodField, Port, ResourceField,
  StatefulApp, Tls, Toleration, UpdateStrategy, Variable, Volume,
} from '../../../lib';

const HOST = 'monitoring.example.com';
const MEMBERS = 3;
const GOSSIP = 9094;

/**
 * Alertmanager: three members that gossip over TCP and UDP, below a path of a shared host. Changed files restart the members, so it has no reloader.
 *
 * @see https://github.com/prometheus-community/helm-charts/tree/main/charts/alertmanager
 */
export class Alertmanager extends Chart {
  public readonly members: StatefulApp;

  public constructor(scope: Construct, id: string, props: { readonly namespace?: string; readonly subject?: string } = {}) {
    super(scope, id, { namespace: props.namespace ?? 'alertmanager' });
    const peers = Array.from({ length: MEMBERS }, (_, i) => `--cluster.peer=alertmanager-${i}.alertmanager-headless:${GOSSIP}`);

    this.members = new StatefulApp(this, 'alertmanager', {
      image: 'quay.io/prometheus/alertmanager:v0.28.1',
      args: [
        '--config.file=/etc/alertmanager/alertmanager.yml', '--storage.path=/alertmanager', `--web.external-url=https://${HOST}/alerts`, '--web.route-prefix=/',
        `--cluster.listen-address=0.0.0.0:${GOSSIP}`, `--cluster.advertise-address=[$(POD_IP)]:${GOSSIP}`, ...peers,
      ],
      members: MEMBERS,
      ports: [Port.http('http', 9093), Port.tcp('gossip-tcp', GOSSIP, { internal: true }), Port.udp('gossip-udp', GOSSIP, { internal: true })],
      health: Health.http('/-/ready', '/-/healthy'),
      updateStrategy: UpdateStrategy.rolling({ minReady: Duration.seconds(5) }),
      variables: { POD_IP: Variable.podField(PodField.IP), GOMEMLIMIT: Variable.resourceField(ResourceField.MEMORY_LIMIT) },
      files: {
        '/etc/alertmanager/alertmanager.yml': FileSource.local(join(__dirname, 'alertmanager.yml')),
        '/etc/alertmanager/acme.tmpl': FileSource.text(`{{ define "acme.subject" }}${props.subject ?? 'Alert'}: {{ .GroupLabels.alertname }}{{ end }}\n`),
        '/etc/pager': FileSource.secretFolder(AppSecret.existing('pager', ['routing-key']), { optional: true }),
      },
      volumes: { '/alertmanager': Volume.perPod(Size.mebibytes(50)) },
      security: { user: 65_534 },
      resources: { cpu: '10m', cpuLimit: 'none', memory: Size.mebibytes(128) },
      scheduling: { hostSpread: HostSpread.REQUIRED, tolerations: [Toleration.of('dedicated', { value: 'monitoring' })], schedulerName: 'default-scheduler' },
      dns: { hostAliases: { 'pager.corp.example.com': '10.20.0.7' }, options: { timeout: '2' } },
      imagePull: { secrets: ['registry'] },
      metadata: { labels: { 'example.com/team': 'platform' }, workloadAnnotations: { 'example.com/runbook': 'https://wiki.example.com/alerts' } },
      metrics: Metrics.prometheus(),
    });
    this.members.connectTo(Connection.smtp({
      name: 'mail', host: 'mail.example.com', cidrs: ['203.0.113.25/32'], secret: AppSecret.existing('mail', ['username', 'password']),
    }));
    this.members.networkPolicy.allowFrom(Peer.pods({ 'app.kubernetes.io/name': 'loki' }, 'logging'), [9093]);

    new Exposure(this, 'page', {
      target: this.members,
      expose: Expose.ingress({
        host: HOST, path: '/alerts', stripPrefix: true, controller: IngressController.traefik(), tls: Tls.fromController(), plainHttp: PlainHttp.REDIRECT,
        annotations: { 'traefik.ingress.kubernetes.io/router.middlewares': 'login@file' },
      }),
    });
  }
}
