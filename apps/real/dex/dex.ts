import { Chart } from 'cdk8s';
import type { Construct } from 'constructs';
import {
  Account, AppProtocol, AppSecret, BackendTls, Connection, EgressByName, EnvFrom, Expose, Exposure, FileSource, GatewayController, Health,
  IngressController, Metrics, PlainHttp, Port, Rollout, StatelessWebApp, Tls, TlsCertificate,
} from '../../../lib';

const SERVER_NAME = 'dex.dex.svc';

/**
 * Dex: an OpenID Connect provider with TLS to its pods, a gRPC API on an internal gateway, and its state in custom resources.
 *
 * @see https://github.com/dexidp/helm-charts/tree/master/charts/dex
 */
export class Dex extends Chart {
  public constructor(scope: Construct, id: string) {
    super(scope, id, { namespace: 'dex' });
    EgressByName.of(this).useCilium();
    const { secret: certificate } = new TlsCertificate(this, 'dex-cert', { issuer: 'internal', issuerKind: 'Issuer', dnsNames: [SERVER_NAME] });
    const config = AppSecret.external('dex-config', { store: 'vault', keys: { 'config.yaml': { key: 'identity/dex' } } });

    const dex = new StatelessWebApp(this, 'dex', {
      image: 'ghcr.io/dexidp/dex:v2.44.0',
      args: ['dex', 'serve', '--web-https-addr=:5554', '--grpc-addr=:5557', '--telemetry-addr=:5558', '/etc/dex/config.yaml'],
      port: 5554,
      ports: [Port.grpc('grpc', 5557), Port.http('telemetry', 5558)],
      service: { port: 5554, appProtocol: AppProtocol.HTTPS },
      health: Health.http('/healthz/ready', '/healthz/live', { port: 5558 }),
      files: { '/etc/dex': FileSource.secretFolder(config), '/etc/tls': FileSource.secretFolder(certificate) },
      envFrom: [EnvFrom.secret(AppSecret.existing('google', ['GOOGLE_CLIENT_ID', 'GOOGLE_CLIENT_SECRET']))],
      account: Account.withRights([
        { apiGroup: 'dex.coreos.com', resource: '*', verbs: ['*'], reason: 'Dex keeps its state in its own custom resources' },
        { apiGroup: 'apiextensions.k8s.io', resource: 'customresourcedefinitions', verbs: ['list', 'create'], clusterWide: true, reason: 'Dex creates its definitions' },
      ]),
      security: { user: 1001 },
      resources: { cpu: '100m' },
      autoscaling: { maxReplicas: 6, cpuUtilization: 80, memoryUtilization: 80 },
      rollout: Rollout.rolling({ maxSurge: 0, maxUnavailable: 1 }),
      scheduling: { priorityClass: 'identity', nodeAffinity: [{ key: 'karpenter.sh/capacity-type', values: ['on-demand'], weight: 50 }] },
      dns: { hostAliases: { 'ldap.corp.example.com': '10.20.0.5' } },
      imagePull: { secrets: ['registry'] },
      metrics: Metrics.prometheus({ port: 'telemetry' }),
      expose: Expose.ingress({
        host: 'id.example.com', redirectFrom: ['login.example.com'], controller: IngressController.traefik(), tls: Tls.certManager('letsencrypt'),
        plainHttp: PlainHttp.REDIRECT, backendTls: BackendTls.fromSecret(certificate.name, SERVER_NAME),
      }),
    });
    ['accounts.google.com', '*.googleapis.com'].forEach((host) => dex.connectTo(Connection.external({ host, ports: [443] })));

    new Exposure(this, 'api', {
      target: dex.port('grpc'),
      expose: Expose.grpcRoute({
        gateway: 'internal', gatewayNamespace: 'gateways', listener: 'mutual-tls', controller: GatewayController.istio(), host: 'dex.corp.example.com', services: ['api.Dex'],
      }),
    });
  }
}
