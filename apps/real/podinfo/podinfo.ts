import { join } from 'path';
import { Chart, Size } from 'cdk8s';
import type { Construct } from 'constructs';
import {
  AppConfig, Expose, FileSource, KeyValueEngine, KeyValueStore, Metrics, PatternDefaults, Peer, Port, Probe,
  StatelessWebApp, StatelessWebAppProps, Toleration, ValkeyPurpose, ValkeyVersion, Volume,
} from '../../../lib';

const GATEWAY = Peer.pods({ 'app.kubernetes.io/name': 'envoy' }, 'envoy-gateway-system');

export interface PodinfoProps {
  /** Whether it is behind a proxy sidecar. */
  readonly proxied?: boolean;
  readonly namespace?: string;
  /** The tag of its image. */
  readonly version?: string;
}

/** podinfo with a frontend, a backend with gRPC, and a cache. */
export class Podinfo extends Chart {
  public readonly frontend: StatelessWebApp;

  public constructor(scope: Construct, id: string, props: PodinfoProps = {}) {
    super(scope, id, { namespace: props.namespace ?? 'podinfo' });
    PatternDefaults.of(this).set({
      scheduling: { priorityClass: 'web', tolerations: [Toleration.of('dedicated', { value: 'web' })], zones: ['zone-1', 'zone-2', 'zone-3'] },
      imagePull: { secrets: ['registry'] },
    });

    const cache = new KeyValueStore(this, 'cache', {
      engine: KeyValueEngine.valkey({ version: ValkeyVersion.V9_1, purpose: ValkeyPurpose.CACHE }),
      resources: { cpu: '100m', memory: Size.mebibytes(128) },
    });

    const program = {
      image: `ghcr.io/stefanprodan/podinfo:${props.version ?? '6.9.2'}`,
      args: ['./podinfo', '--port=9898', '--port-metrics=9797', '--grpc-port=9999', '--grpc-service-name=podinfo', '--level=info', '--random-delay=false'],
      port: 9898,
      ports: [Port.grpc('grpc', 9999), Port.http('metrics', 9797)],
      volumes: { '/data': Volume.scratch(Size.mebibytes(128)) },
      metrics: Metrics.prometheus({ port: 'metrics' }),
    };
    const backend = new StatelessWebApp(this, 'backend', { ...program, service: { headless: true } });
    const frontend = this.frontend = new StatelessWebApp(this, 'frontend', {
      ...program,
      ...(props.proxied ? this.proxy() : {}),
      env: { PODINFO_BACKEND_URL: '$(BACKEND_URL)/echo' },
      resources: { cpu: '100m' },
      autoscaling: { maxReplicas: 6, memoryUtilization: 80, podMetrics: { http_requests_per_second: '100' } },
      expose: Expose.gateway({ gateway: 'public', gatewayNamespace: 'gateways', listener: 'https', host: 'podinfo.example.com', peer: GATEWAY }),
    });
    [backend, frontend].forEach((app) => app.connectTo(cache, { env: { PODINFO_CACHE_SERVER: 'uri' } }));
    frontend.connectTo(backend, { env: { BACKEND_URL: 'uri' } });
    frontend.connectTo(backend.port('grpc'));
  }

  /** nginx as a sidecar, which starts before the app and stops after it. */
  private proxy(): Partial<StatelessWebAppProps> {
    return {
      config: [new AppConfig(this, 'proxy', { files: { '/etc/proxy/nginx.conf': FileSource.local(join(__dirname, 'nginx.conf')) } })],
      sidecars: [{
        name: 'proxy', image: 'docker.io/nginxinc/nginx-unprivileged:1.28', command: ['nginx', '-g', 'daemon off;', '-c', '/etc/proxy/nginx.conf'], sharesAll: true,
        ports: [Port.http('proxy', 8080)],
        startup: Probe.http('/proxy'),
      }],
      service: { targetPort: 'proxy' },
    };
  }
}
