import { join } from 'path';
import { Chart, Duration, Size } from 'cdk8s';
import type { Construct } from 'constructs';
import {
  Account, AppConfig, AppProtocol, AppSecret, ClusterProfile, Connection, Expose, FileSource, Health, IngressController, Metrics, PatternDefaults,
  Peer, PersistentFolder, Port, RandomSecret, Rollout, ScheduledJob, StatelessWebApp, StatelessWebAppProps, Tls, TlsCertificate, Variable, Volume,
} from '../../../lib';

const HOST = 'registry.example.com';
const CONFIG = '/etc/distribution/config.yml';
const PROGRAM = { image: 'docker.io/library/registry:2.8.3', security: { user: 1000 } };

/**
 * The distribution registry for container images: with a volume behind ingress-nginx, or on EKS with S3, autoscaling and garbage collection.
 *
 * @see https://github.com/twuni/docker-registry.helm
 */
export class Registry extends Chart {
  public readonly server: StatelessWebApp;

  public constructor(scope: Construct, id: string, props: { readonly managed?: boolean; readonly namespace?: string } = {}) {
    super(scope, id, { namespace: props.namespace ?? 'registry' });
    this.server = props.managed ? this.withBucket() : this.withVolume();
  }

  private withVolume(): StatelessWebApp {
    return this.createServer({
      config: [this.createConfig({ REGISTRY_STORAGE_FILESYSTEM_ROOTDIRECTORY: '/var/lib/registry' })],
      volumes: { '/var/lib/registry': Volume.claim(new PersistentFolder(this, 'images', { size: Size.gibibytes(10) })) },
      replicas: 1,
      rollout: Rollout.recreate(),
      service: { port: 5000 },
      expose: Expose.several([
        Expose.ingress({
          host: HOST, controller: IngressController.nginx(), tls: Tls.certManager('letsencrypt'), maxBodySize: Size.gibibytes(10), timeout: Duration.minutes(15),
        }),
        Expose.nodePort({ nodePort: 30_500, peer: Peer.cidrs(['192.168.10.0/24']) }),
      ]),
    });
  }

  private withBucket(): StatelessWebApp {
    PatternDefaults.of(this).set({ cluster: ClusterProfile.eks(), scheduling: { priorityClass: 'platform', nodeSelector: { pool: 'platform' } } });
    PatternDefaults.of(this).acknowledge('network-policies-not-enforced',
      'the example assumes nothing about the add-ons of the cluster');
    const shared = { config: [this.createConfig({ REGISTRY_STORAGE: 's3' })], account: Account.aws('arn:aws:iam::123456789012:role/registry') };
    const { secret } = new TlsCertificate(this, 'registry-cert', { issuer: 'corp', dnsNames: [HOST] });
    const server = this.createServer({
      ...shared,
      env: { REGISTRY_HTTP_TLS_CERTIFICATE: '/etc/tls/tls.crt', REGISTRY_HTTP_TLS_KEY: '/etc/tls/tls.key' },
      files: { '/etc/tls': FileSource.secretFolder(secret) },
      resources: { cpu: '250m' },
      autoscaling: { maxReplicas: 6, memoryUtilization: 60, scaleUp: { podsPerMinute: 4 } },
      service: { port: 443, appProtocol: AppProtocol.HTTPS, sessionAffinityTimeout: Duration.minutes(30) },
      expose: Expose.loadBalancer({ sourceRanges: ['10.20.0.0/16'], internal: true }),
    });
    const collector = new ScheduledJob(this, 'garbage', { ...PROGRAM, ...shared, schedule: '0 1 * * *', command: ['registry', 'garbage-collect', CONFIG] });
    const bucket = Connection.s3({ name: 'images', host: 's3.eu-central-1.amazonaws.com', bucket: 'acme-images', region: 'eu-central-1' });
    [server, collector].forEach((one) => one.connectTo(bucket, { env: { REGISTRY_STORAGE_S3_BUCKET: 'bucket', REGISTRY_STORAGE_S3_REGION: 'region' } }));
    PatternDefaults.of(this).acknowledge('egress-to-all-public-addresses',
      'the addresses of S3 change');
    return server;
  }

  private createConfig(env: { [name: string]: string }): AppConfig {
    return new AppConfig(this, 'settings', { env, files: { [CONFIG]: FileSource.local(join(__dirname, 'config.yml')) } });
  }

  private createServer(props: Partial<StatelessWebAppProps>): StatelessWebApp {
    return new StatelessWebApp(this, 'registry', {
      ...PROGRAM,
      ...props,
      command: ['registry', 'serve', CONFIG],
      port: 5000,
      ports: [Port.http('metrics', 5001)],
      health: Health.single('/'),
      variables: { REGISTRY_HTTP_SECRET: Variable.secret(new RandomSecret(this, 'uploads', { keys: ['state'], length: 16 }).secret, 'state') },
      files: { ...props.files, '/auth': FileSource.secretFolder(AppSecret.existing('login', ['htpasswd'])) },
      metadata: { workloadAnnotations: { 'reloader.stakater.com/auto': 'true' } },
      metrics: Metrics.prometheus({
        port: 'metrics',
        alerts: [{ name: 'RegistryErrors', expr: 'sum(rate(registry_http_requests_total{code=~"5.."}[5m])) > 1', summary: 'requests fail' }],
      }),
    });
  }
}
