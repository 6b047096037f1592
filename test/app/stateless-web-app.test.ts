import { ApiObject, App, Chart, Duration, Size } from 'cdk8s';
import { Expose, Health, ImagePullPolicy, IngressController, Peer, Probe, StatelessWebAppProps, Tls } from '../../lib';
import { objectOf, objectsOf } from '../declared';
import { VERIFYING, HOME, aChart, aDatabase, aWebApp } from '../given';

/** The Deployment of an app with these props. */
function deploymentOf(props: Partial<StatelessWebAppProps> = {}): any {
  return objectOf(aWebApp(aChart(), props), 'Deployment', 'api');
}

function podOf(props: Partial<StatelessWebAppProps> = {}): any {
  return deploymentOf(props).spec.template.spec;
}

function containerOf(props: Partial<StatelessWebAppProps> = {}): any {
  return podOf(props).containers[0];
}

describe('StatelessWebApp with only the required props', () => {
  const app = aWebApp(aChart());

  test('creates a Deployment with two pods and its related objects', () => {
    expect(objectsOf(app).map(({ kind, metadata }) => `${kind} ${metadata.name}`)).toEqual([
      'ServiceAccount api', 'Deployment api', 'PodDisruptionBudget api', 'NetworkPolicy api', 'Service api',
    ]);
    expect(deploymentOf().spec.replicas).toBe(2);
  });

  test('complies with Pod Security restricted', () => {
    expect(podOf()).toMatchObject({
      automountServiceAccountToken: false,
      securityContext: { runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, fsGroup: 10001, seccompProfile: { type: 'RuntimeDefault' } },
    });
    expect(containerOf().securityContext).toMatchObject({
      allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] }, privileged: false, readOnlyRootFilesystem: true, runAsNonRoot: true,
    });
  });

  test('has a read-only root file system and a writable /tmp', () => {
    expect(podOf().volumes).toEqual([{ name: 'tmp', emptyDir: { sizeLimit: '64Mi' } }]);
    expect(containerOf().volumeMounts).toEqual([{ name: 'tmp', mountPath: '/tmp' }]);
  });

  test('has equal memory requests and limits', () => {
    expect(containerOf().resources).toEqual({
      requests: { 'cpu': '100m', 'memory': '256Mi', 'ephemeral-storage': '256Mi' },
      limits: { 'cpu': '1', 'memory': '256Mi', 'ephemeral-storage': '256Mi' },
    });
  });

  test('keeps all replicas available during a rollout', () => {
    expect(deploymentOf().spec).toMatchObject({
      strategy: { type: 'RollingUpdate', rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } }, minReadySeconds: 5, progressDeadlineSeconds: 300,
    });
  });

  test('drains connections before a pod stops', () => {
    expect(containerOf().lifecycle).toEqual({ preStop: { sleep: { seconds: 10 } } });
    expect(podOf().terminationGracePeriodSeconds).toBe(10 + 20 + 5);
  });

  test('spreads the pods of each revision over zones and nodes', () => {
    const spread = podOf().topologySpreadConstraints;
    expect(spread.map(({ topologyKey }: any) => topologyKey)).toEqual(['topology.kubernetes.io/zone', 'kubernetes.io/hostname']);
    expect(spread).toMatchObject([1, 2].map(() => ({ whenUnsatisfiable: 'ScheduleAnyway', matchLabelKeys: ['pod-template-hash'] })));
  });

  test('prefers a separate node for each pod', () => {
    expect(podOf().affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution[0].podAffinityTerm)
      .toEqual({ topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: deploymentOf().spec.selector.matchLabels } });
  });

  test('has readiness, liveness and startup probes on its port', () => {
    expect(containerOf()).toMatchObject({
      ports: [{ name: 'http', containerPort: 8080 }],
      startupProbe: { httpGet: { path: '/healthz', port: 'http' }, periodSeconds: 5, failureThreshold: 60 },
      readinessProbe: { httpGet: { path: '/readyz', port: 'http' }, periodSeconds: 5, failureThreshold: 3 },
      livenessProbe: { httpGet: { path: '/healthz', port: 'http' }, periodSeconds: 10, failureThreshold: 6 },
    });
  });

  test('has a Service on port 80', () => {
    const service = objectOf(app, 'Service', 'api').spec;
    expect(service.ports).toEqual([{ name: 'http', port: 80, targetPort: 'http', protocol: 'TCP', appProtocol: 'http' }]);
    expect(service.selector).toEqual(deploymentOf().spec.selector.matchLabels);
  });

  test('has a PodDisruptionBudget of one pod', () => {
    expect(objectOf(app, 'PodDisruptionBudget', 'api').spec).toMatchObject({ maxUnavailable: 1, unhealthyPodEvictionPolicy: 'AlwaysAllow' });
  });

  test('exposes its objects as properties', () => {
    expect(ApiObject.of(app)).toBe(app.deployment);
    expect([app.deployment, app.service, app.ownServiceAccount, app.podDisruptionBudget].map((object) => object?.kind))
      .toEqual(['Deployment', 'Service', 'ServiceAccount', 'PodDisruptionBudget']);
    expect([app.autoscaler, app.ingress]).toEqual([undefined, undefined]);
  });
});

describe('StatelessWebApp container options', () => {
  test('set command, variables and user', () => {
    const props = { command: ['node', 'server.js'], env: { LOG_LEVEL: 'info' }, security: { user: 20000 } };
    expect(containerOf(props)).toMatchObject({ command: ['node', 'server.js'], env: [{ name: 'LOG_LEVEL', value: 'info' }] });
    expect(podOf(props).securityContext).toMatchObject({ runAsUser: 20000, runAsGroup: 20000, fsGroup: 20000 });
  });

  test.each([
    ['PASSWORD_FILE', '/bindings/orders/password'], ['GOOGLE_APPLICATION_CREDENTIALS', '/secrets/google/key.json'], ['TOKEN_URL', 'https://id.localhost/token'],
    ['MAX_TOKENS', '4096'], ['REQUIRE_PASSWORD', 'true'], ['API_TOKEN', ''], ['AWS_ACCESS_KEY_ID', 'AKIA'], ['PUBLIC_KEY', 'abc'], ['SORT_KEY', 'name'],
    ['COMPASS', 'north'], ['TOKENIZER', 'bpe'], ['PROXY', 'http://proxy.localhost:3128/@home'],
  ])('accept %s=%s, which is no secret', (name, value) => {
    expect(containerOf({ env: { [name]: value } }).env).toEqual([{ name, value }, HOME]);
  });

  test('raise the limits with the requests', () => {
    expect(containerOf({ resources: { cpu: '2', memory: Size.gibibytes(1.5) } }).resources).toMatchObject({
      requests: { cpu: '2', memory: '1536Mi' }, limits: { cpu: '2', memory: '1536Mi' },
    });
  });

  test('derive the startup probe from the liveness probe by default', () => {
    expect(containerOf({ health: Health.of({ liveness: Probe.tcp() }) }).startupProbe.tcpSocket).toEqual({ port: 'http' });
    expect(containerOf({ health: Health.of({ startup: Probe.exec(['true']) }) }).startupProbe.exec).toEqual({ command: ['true'] });
  });

  test('derive the termination grace period from the preStop sleep and the drain time', () => {
    expect(podOf({ lifecycle: { preStopSleep: Duration.seconds(15), shutdownTimeout: Duration.minutes(1) } }).terminationGracePeriodSeconds).toBe(80);
    expect(podOf({ lifecycle: { terminationGrace: Duration.minutes(5) } }).terminationGracePeriodSeconds).toBe(300);
  });

  test('can disable the preStop sleep', () => {
    expect(containerOf({ lifecycle: { preStopSleep: Duration.seconds(0) } })).not.toHaveProperty('lifecycle');
  });

  test('allow the eviction of a single replica', () => {
    expect(objectOf(aWebApp(aChart(), { replicas: 1 }), 'PodDisruptionBudget', 'api').spec.maxUnavailable).toBe(1);
  });
});

describe('StatelessWebApp with autoscaling', () => {
  const app = aWebApp(aChart(), { autoscaling: { minReplicas: 3, maxReplicas: 9 }, resources: { cpu: '500m' } });

  test('has a HorizontalPodAutoscaler, and no replicas in the Deployment', () => {
    expect(objectOf(app, 'HorizontalPodAutoscaler', 'api').spec).toMatchObject({
      minReplicas: 3,
      maxReplicas: 9,
      scaleTargetRef: { kind: 'Deployment', name: 'api' },
      metrics: [{ resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: 70 } } }],
    });
    expect(objectOf(app, 'Deployment', 'api').spec).not.toHaveProperty('replicas');
  });

  test('scales down after a stabilisation window', () => {
    expect(objectOf(app, 'HorizontalPodAutoscaler', 'api').spec.behavior.scaleDown.stabilizationWindowSeconds).toBe(300);
  });
});

describe('StatelessWebApp with an Ingress', () => {
  const exposed = (tls: Tls, controller = IngressController.traefik()) =>
    aWebApp(aChart(), { expose: Expose.ingress({ host: 'shop.example.com', controller, tls, annotations: { 'example.com/limit': '10' } }) });

  test('routes the host to the Service, with TLS from cert-manager', () => {
    const ingress = objectOf(exposed(Tls.certManager('letsencrypt')), 'Ingress', 'api');
    expect(ingress.metadata.annotations).toEqual({
      'cert-manager.io/cluster-issuer': 'letsencrypt', 'example.com/limit': '10',
      'traefik.ingress.kubernetes.io/router.middlewares': 'shop-api-https@kubernetescrd',
    });
    expect(ingress.spec).toEqual({
      ingressClassName: 'traefik',
      tls: [{ hosts: ['shop.example.com'], secretName: 'api-tls' }],
      rules: [{
        host: 'shop.example.com',
        http: { paths: [{ path: '/', pathType: 'Prefix', backend: { service: { name: 'api', port: { name: 'http' } } } }] },
      }],
    });
  });

  test('can use an existing TLS Secret', () => {
    expect(objectOf(exposed(Tls.fromSecret('wildcard')), 'Ingress', 'api').spec.tls).toEqual([{ hosts: ['shop.example.com'], secretName: 'wildcard' }]);
  });

  test('can disable TLS', () => {
    expect(objectOf(exposed(Tls.none()), 'Ingress', 'api').spec).not.toHaveProperty('tls');
  });

  test('allows connections from the ingress controller', () => {
    const policy = objectOf(exposed(Tls.none(), IngressController.of('edge', Peer.cidrs(['10.0.0.0/16']))), 'NetworkPolicy', 'api');
    expect(policy.spec.ingress).toEqual([{ from: [{ ipBlock: { cidr: '10.0.0.0/16' } }], ports: [{ protocol: 'TCP', port: 8080 }, { protocol: 'TCP', port: 'http' }] }]);
  });
});

describe('connection from a StatelessWebApp to a database', () => {
  const chart = aChart();
  const app = aWebApp(chart);
  app.connectTo(aDatabase(chart), { env: { PGHOST: 'host', PGUSER: 'username' } });
  const pod = objectOf(app, 'Deployment', 'api').spec.template.spec;

  test('mounts a service binding', () => {
    expect(objectOf(app, 'ConfigMap', 'api-binding-orders').data).toEqual({
      'type': 'postgresql', 'provider': 'cdk8s-patterns', 'host': 'orders-primary.shop.svc', 'port': '5432', 'database': 'orders',
      'jdbc': 'jdbc:postgresql://orders-primary.shop.svc:5432/orders', 'ca-file': '/etc/server-ca/orders-generated-ca/ca.crt',
    });
    const items = ['username', 'password', 'uri'].map((key) => ({ key, path: key }));
    const ofCa = { secret: { name: 'orders-generated-ca', items: ['ca.crt', 'sslmode'].map((key) => ({ key, path: key })) } };
    expect(pod.volumes).toContainEqual({
      name: 'binding-orders',
      projected: { defaultMode: 0o440, sources: [{ configMap: { name: 'api-binding-orders' } }, { secret: { name: 'orders-db-orders', items } }, ofCa] },
    });
    expect(pod.containers[0].volumeMounts).toContainEqual({ name: 'binding-orders', mountPath: '/bindings/orders', readOnly: true });
  });

  test('sets the requested variables, with secrets by reference', () => {
    expect(pod.containers[0].env).toEqual([
      ...VERIFYING.map((name) => expect.objectContaining({ name })),
      { name: 'PGHOST', value: 'orders-primary.shop.svc' },
      { name: 'PGUSER', valueFrom: { secretKeyRef: { name: 'orders-db-orders', key: 'username' } } },
      { name: 'SERVICE_BINDING_ROOT', value: '/bindings' },
      HOME,
    ]);
  });
});

describe('connection between two apps', () => {
  const chart = aChart();
  const app = aWebApp(chart);
  app.connectTo(aWebApp(chart, {}, 'stock'), { name: 'warehouse' });

  test('mounts a binding with the given name', () => {
    expect(objectOf(app, 'ConfigMap', 'api-binding-warehouse').data).toMatchObject({ type: 'http', host: 'stock.shop.svc', port: '80', uri: 'http://stock.shop.svc' });
  });
});

describe('connection in a chart without a namespace', () => {
  test('uses the short name of the Service', () => {
    const chart = new Chart(new App(), 'shop');
    const app = aWebApp(chart);
    app.connectTo(aWebApp(chart, {}, 'stock'));
    expect(objectOf(app, 'ConfigMap', 'api-binding-stock').data).toMatchObject({ host: 'stock', uri: 'http://stock' });
  });
});

describe('image and pull policy', () => {
  test('the tag is the version label', () => {
    expect(deploymentOf({ image: 'api:1.27.3' }).metadata.labels['app.kubernetes.io/version']).toBe('1.27.3');
  });

  test('a digest is accepted without a tag, and without a version label', () => {
    const image = `ghcr.io/acme/api@sha256:${'a'.repeat(64)}`;
    expect(containerOf({ image }).image).toBe(image);
    expect(deploymentOf({ image }).metadata.labels).not.toHaveProperty(['app.kubernetes.io/version']);
  });

  test.each([
    'web:1', 'library/web:1.27', 'localhost:5000/nginx:1', 'localhost/nginx:1', 'registry:5000/a/b:1', 'ghcr.io/acme/web__api.v2--x:1_0', '[::1]:5000/web:1',
  ])('the image %s is accepted', (image) => {
    expect(containerOf({ image }).image).toBe(image);
  });

  test('IfNotPresent adds a linter exemption with its reason', () => {
    const { annotations } = deploymentOf({ imagePull: { policy: ImagePullPolicy.IF_NOT_PRESENT } }).metadata;
    expect(annotations['kube-score/ignore']).toBe('container-image-pull-policy');
    expect(Object.values(annotations)).toContain('CKV_K8S_15=a container restarts while the registry is away');
  });
});
