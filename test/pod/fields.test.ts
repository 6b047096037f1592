import { Duration, Size } from 'cdk8s';
import type { Construct } from 'constructs';
import {
  Account, AppProtocol, AppSecret, BootstrapJob, Capability, DnsPolicy, EnvFrom, Health, HostSpread, ImagePullPolicy, NodeOperator, Port,
  ProgramProps, ResourceField, TaintEffect, Toleration, Variable, Volume, ZoneSpread,
} from '../../lib';
import { objectOf, objectsOf } from '../declared';
import { aChart, aLenientChart, aDatabase, aOneOffJob, aScheduledJob, aStatefulApp, aWebApp, aWorker } from '../given';
import { podOf } from './given';

const warn = jest.spyOn(console, 'warn').mockImplementation();
beforeEach(() => warn.mockClear());

type Props = Partial<ProgramProps>;
const aBootstrapJob = (scope: Construct, props: Props) => new BootstrapJob(scope, 'seed', { image: 'seed:1', ...props });
const UPDATABLE = [aWebApp, aWorker, aStatefulApp, aScheduledJob, aBootstrapJob];
const [REQUIRED, PREFERRED] = ['required', 'preferred'].map((kind) => `${kind}DuringSchedulingIgnoredDuringExecution`);
const [secret, GIB, capabilities] = [AppSecret.existing('mail', ['user']), Size.gibibytes(1), [Capability.NET_BIND_SERVICE]];
const [HOME, TMP] = [{ name: 'HOME', value: '/tmp' }, { name: 'tmp' }];
const variable = (source: Variable, valueFrom: object): [Props, object] =>
  [{ variables: { 'a.b': source } }, { env: expect.arrayContaining([{ name: 'a.b', valueFrom }]) }];
const volume = (source: Volume, fields: object): [Props, object] => [{ volumes: { '/a': source } }, { volumes: [fields, TMP] }];

describe('every workload renders', () => {
  test.each<[Props, object]>([
    [{ workingDir: '/srv' }, { workingDir: '/srv' }],
    [
      { envFrom: [EnvFrom.secret(secret, { optional: true }), EnvFrom.configMap('a', { prefix: 'A_' })] },
      { envFrom: [{ secretRef: { name: 'mail', optional: true } }, { prefix: 'A_', configMapRef: { name: 'a' } }] },
    ],
    variable(Variable.secret(secret, 'user', { optional: true }), { secretKeyRef: { name: 'mail', key: 'user', optional: true } }),
    variable(Variable.configMap('a', 'b'), { configMapKeyRef: { name: 'a', key: 'b' } }),
    variable(Variable.resourceField(ResourceField.MEMORY_LIMIT, '1Mi'), { resourceFieldRef: { resource: 'limits.memory', divisor: '1Mi' } }),
    variable(Variable.podLabel('a'), { fieldRef: { fieldPath: 'metadata.labels[\'a\']' } }),
    variable(Variable.podAnnotation('a'), { fieldRef: { fieldPath: 'metadata.annotations[\'a\']' } }),
    [{ resources: { cpu: '4', cpuLimit: 'none' } }, { resources: { requests: { cpu: '4' }, limits: expect.not.objectContaining({ cpu: expect.anything() }) } }],
    [
      { resources: { memory: GIB, memoryRequest: Size.mebibytes(9), ephemeralStorageRequest: Size.mebibytes(8), extended: { 'nvidia.com/gpu': 2 } } },
      { resources: { requests: { 'memory': '9Mi', 'ephemeral-storage': '8Mi', 'nvidia.com/gpu': '2' }, limits: { 'memory': '1Gi', 'nvidia.com/gpu': '2' } } },
    ],
  ])('in each kind of container: %#, %j', (props, fields) => {
    const helper = { image: 'helper:1', ...props };
    for (const create of [...UPDATABLE, aOneOffJob]) {
      expect(podOf(create(aChart(), { ...props, init: [{ ...helper, name: 'a' }], sidecars: [{ ...helper, name: 'b' }] })))
        .toMatchObject({ containers: [fields], initContainers: [fields, fields] });
    }
  });

  test.each<[Props, object]>([
    [
      { stdin: true, tty: true, shareProcessNamespace: true, readinessGates: ['a.io/b'] },
      { containers: [{ stdin: true, tty: true }], shareProcessNamespace: true, readinessGates: [{ conditionType: 'a.io/b' }] },
    ],
    [{ security: { capabilities, seccompProfile: 'a.json', fsGroup: 5, hostUsers: false, sysctls: { 'net.ipv4.tcp_syncookies': '1' } } }, {
      hostUsers: false,
      securityContext: { runAsGroup: 10001, fsGroup: 5, sysctls: [{ name: 'net.ipv4.tcp_syncookies', value: '1' }] },
      containers: [{ securityContext: { capabilities: { add: capabilities, drop: ['ALL'] }, seccompProfile: { localhostProfile: 'a.json' } } }],
    }],
    [{ sidecars: [{ name: 'a', user: 5, group: 6, capabilities, imagePullPolicy: ImagePullPolicy.NEVER, postStart: ['a'], preStopCommand: ['b'] }] }, {
      initContainers: [{
        imagePullPolicy: 'Never',
        securityContext: { runAsUser: 5, runAsGroup: 6, capabilities: { add: capabilities } },
        lifecycle: { postStart: { exec: { command: ['a'] } }, preStop: { exec: { command: ['b'] } } },
      }],
    }],
    [
      { init: [{ name: 'b' }, { name: 'd' }], sidecars: [{ name: 'c', startAfter: 'b' }, { name: 'a' }] },
      { initContainers: [...'abcd'].map((name) => ({ name })) },
    ],
    [{ volumes: { '/a': Volume.scratch(Size.mebibytes(1)) }, sidecars: [{ name: 'b', volumes: { '/a': Volume.downwardApi(), '/tmp': Volume.scratch(Size.mebibytes(1)) } }] }, {
      containers: [{ volumeMounts: [{ name: 'at-a' }, TMP] }], initContainers: [{ volumeMounts: [{ name: 'own-b-a' }, { name: 'own-b-tmp' }] }],
    }],
    [
      { dns: { policy: DnsPolicy.NONE, nameservers: ['10.0.0.2'], options: { timeout: '2', edns0: '' } } },
      { dnsPolicy: 'None', dnsConfig: { nameservers: ['10.0.0.2'], options: [{ name: 'edns0' }, { name: 'timeout', value: '2' }] } },
    ],
    [{ scheduling: { zones: ['a'], nodeAffinity: [{ key: 'b', operator: NodeOperator.GT, values: ['5'] }, { key: 'c', weight: 7 }] } }, {
      affinity: {
        nodeAffinity: {
          [REQUIRED]: { nodeSelectorTerms: [{ matchExpressions: [{ values: ['a'] }, { key: 'b', operator: 'Gt' }] }] },
          [PREFERRED]: [{ weight: 7, preference: { matchExpressions: [{ key: 'c', operator: 'Exists' }] } }],
        },
      },
    }],
    [
      { scheduling: { podAffinity: [{ labels: { a: 'b' }, namespaces: ['c'] }], podAntiAffinity: [{ labels: { a: 'b' }, weight: 7 }] } },
      { affinity: { podAffinity: { [REQUIRED]: [{ namespaces: ['c'] }] }, podAntiAffinity: { [PREFERRED]: [{ weight: 100 }, { weight: 7 }] } } },
    ],
    [
      { scheduling: { zoneSpread: ZoneSpread.REQUIRED, hostSpread: HostSpread.NONE, schedulerName: 'a' } },
      { schedulerName: 'a', topologySpreadConstraints: [{ whenUnsatisfiable: 'DoNotSchedule' }] },
    ],
    [
      { scheduling: { tolerations: [Toleration.of('a', { effect: TaintEffect.NO_EXECUTE, evictAfter: Duration.minutes(1) })] } },
      { tolerations: [{ tolerationSeconds: 60 }] },
    ],
    [{ account: Account.withToken() }, { automountServiceAccountToken: true }],
    volume(Volume.configMap('a', { optional: true, mode: 0o555 }), { configMap: { name: 'a', optional: true, defaultMode: 0o555 } }),
    volume(Volume.ephemeral(GIB), { ephemeral: { volumeClaimTemplate: { spec: { resources: { requests: { storage: '1Gi' } } } } } }),
    volume(Volume.csi('a.io', { volumeAttributes: { a: 'b' }, nodePublishSecret: secret }),
      { csi: { driver: 'a.io', readOnly: true, volumeAttributes: { a: 'b' }, nodePublishSecretRef: { name: 'mail' } } }),
    volume(Volume.serviceAccountToken('vault'), { projected: { sources: [{ serviceAccountToken: { audience: 'vault', expirationSeconds: 3600 } }] } }),
  ])('in its pods: %#, %j', (props, fields) => {
    [...UPDATABLE, aOneOffJob].forEach((create) => expect(podOf(create(aChart(), props))).toMatchObject(fields));
  });

  test.each([...UPDATABLE, aOneOffJob, aDatabase])('the annotations of its objects: %p', (create) => {
    const objects = objectsOf(create(aChart(), { metadata: { annotations: { a: '1' }, workloadAnnotations: { b: '2' } } }));

    for (const { kind, metadata: { annotations } } of objects.filter(({ metadata }) => metadata.labels['app.kubernetes.io/component'] !== 'programs')) {
      expect([annotations.a, annotations.b]).toEqual(['1', /Deployment|StatefulSet|Job/.test(kind) ? '2' : undefined]);
    }
  });
});

describe('HOME', () => {
  test.each(UPDATABLE)('is writable in all containers: %p', (create) => {
    expect(podOf(create(aChart(), { init: [{ name: 'a', image: 'a:1' }] }))).toMatchObject({ containers: [{ env: [HOME] }], initContainers: [{ env: [HOME] }] });
  });

  test.each<[Props, unknown]>([
    [{ env: { HOME: '/data' } }, [{ name: 'HOME', value: '/data' }]],
    [{ env: { A: '$(HOME)' } }, [HOME, { name: 'A', value: '$(HOME)' }]],
    [{ security: { user: 1000 } }, undefined],
    [{ volumes: { '/.npm': Volume.scratch(GIB) } }, undefined],
  ])('follows %j', (props, env) => {
    expect(podOf(aWorker(aChart(), props)).containers[0].env).toEqual(env);
  });
});

describe('a pod', () => {
  test('requests only a part of a large scratch volume, unless its Job would run again', () => {
    const requests = [aWorker, aOneOffJob].map((create) =>
      podOf(create(aChart(), { volumes: { '/tmp': Volume.scratch(Size.gibibytes(20)) } })).containers[0].resources.requests['ephemeral-storage']);

    expect(requests).toEqual(['2304Mi', '20736Mi']);
  });

  test('mounts parts of one claim', () => {
    const data = Volume.perPod(GIB, { subPath: 'app' });

    expect(podOf(aStatefulApp(aChart(), { volumes: { '/a': data.subPath('a'), '/b': data.asReadOnly() } })).containers[0].volumeMounts)
      .toMatchObject([{ name: 'data', subPath: 'app/a' }, { name: 'data', subPath: 'app', readOnly: true }, TMP]);
  });

  test('can have no spread, and a fixed host name', () => {
    const pod = podOf(aWorker(aChart(), { dns: { hostname: 'a' }, scheduling: { hostSpread: HostSpread.NONE, zoneSpread: ZoneSpread.NONE } }));

    expect([pod.hostname, pod.affinity, pod.topologySpreadConstraints]).toEqual(['a', undefined, undefined]);
  });

  test('can reach its nameservers, but not the API server with a token without rights', () => {
    const egress = (props: Props) => objectOf(aWorker(aChart(), props), 'NetworkPolicy', 'mailer').spec.egress;

    expect(egress({ dns: { nameservers: ['fd00::2'] } })).toContainEqual({
      to: [{ ipBlock: { cidr: 'fd00::2/128' } }], ports: expect.arrayContaining([{ port: 53, protocol: 'UDP' }, { port: 53, protocol: 'TCP' }]),
    });
    expect(egress({ account: Account.withToken() })).toEqual(egress({}));
  });
});

describe('probes', () => {
  test.each([aWebApp, aWorker, aStatefulApp])('use the port of a sidecar by its number: %p', (create) => {
    const health = Health.http('/a', '/b', { port: 81, successThreshold: 2, initialDelay: Duration.seconds(9) });

    expect(podOf(create(aChart(), { health, sidecars: [{ name: 'nginx', ports: [Port.http('nginx', 81)] }] })).containers[0])
      .toMatchObject({ readinessProbe: { httpGet: { port: 81 }, successThreshold: 2 }, startupProbe: { initialDelaySeconds: 9 } });
  });

  test('and the Service of a TCP app have no trace of HTTP', () => {
    const app = aWebApp(aChart(), { port: 11211, service: { appProtocol: AppProtocol.TCP } });

    expect(podOf(app).containers[0].readinessProbe.tcpSocket).toEqual({ port: 'tcp' });
    expect(app.service.toJson().spec.ports).toEqual([{ name: 'tcp', port: 11211, targetPort: 'tcp', protocol: 'TCP', appProtocol: 'tcp' }]);
    expect(JSON.stringify(objectsOf(app))).not.toContain('http');
  });

  test('with HTTP on a gRPC port cause a warning', () => {
    podOf(aWebApp(aLenientChart(), { service: { appProtocol: AppProtocol.GRPC } }));

    expect(warn.mock.calls).toEqual([[expect.stringContaining('use Health.grpc()')]]);
  });

  test('can use gRPC behind a proxy with TLS', () => {
    const sidecars = [{ name: 'proxy', ports: [Port.https('proxy', 8443)] }];

    expect(() => aWebApp(aChart(), { health: Health.grpc(), sidecars, service: { targetPort: 'proxy', appProtocol: AppProtocol.HTTPS } })).not.toThrow();
  });
});
