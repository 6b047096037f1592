import { Size } from 'cdk8s';
import {
  AppProtocol, DnsPolicy, FileSource, Health, Port, Probe, ResourceField, Rollout, ScalingTrigger, Variable, VerticalUpdateMode, Volume,
} from '../../lib';
import { aDatabase, aMigration, aOneOffJob } from '../given';
import { app, testRejected, untyped } from './table';

testRejected('fields of pods and workloads', [
  ['a successThreshold for liveness', app({ health: Health.of({ liveness: Probe.tcp({ successThreshold: 2 }) }) }),
    '[shop/api] liveness probe\'s successThreshold must be 1, got 2: set it only for readiness'],
  ['a decimal mode', app({ files: { '/a': FileSource.text('', { mode: 440 }) } }),
    '[shop/api] files: /a: mode must be a file mode up to 0o777, got 440: write it in octal, such as 0o440'],
  ['a divisor for another resource', app({ variables: { A: Variable.resourceField(ResourceField.CPU_LIMIT, '1Mi') } }),
    '[shop/api] variables: A: the divisor must be one of 1, 1m, got \'1Mi\''],
  ['an optional part', app({ variables: { A: Variable.compose('{a}', { a: Variable.configMap('a', 'a', { optional: true }) }) } }),
    '[shop/api] variables: A has an optional part, whose reference would remain in the value if its key is missing: leave optional out'],
  ['a relative workingDir', app({ workingDir: 'a' }),
    '[shop/api] workingDir must be an absolute path, got \'a\': start it with \'/\''],
  ['a GPU without a domain', app({ resources: { extended: { gpu: 1 } } }),
    '[shop/api] resources.extended: a name must have the domain of a device plugin, got \'gpu\': use one such as \'nvidia.com/gpu\''],
  ['a request above the limit', app({ resources: { memoryRequest: Size.gibibytes(1) } }),
    '[shop/api] resources.memoryRequest must be at most resources.memory (256Mi), got 1Gi: raise the limit'],
  ['another capability', app({ security: { capabilities: [untyped('NET_RAW')] } }),
    '[shop/api] security.capabilities[0] must be NET_BIND_SERVICE, as the restricted Pod Security Standard allows no other, got \'NET_RAW\': use a patch for it'],
  ['fsGroup of a database', (chart) => aDatabase(chart, { security: { fsGroup: 5 } }, 'api'),
    '[shop/api] security.fsGroup is only for apps and jobs, got 5: leave it out'],
  ['no resolver', app({ dns: { policy: DnsPolicy.NONE } }),
    '[shop/api] dns.nameservers is empty, and the policy is None: name a DNS server'],
  ['an unknown init container', app({ init: [{ name: 'a' }], sidecars: [{ name: 'b', startAfter: 'c' }] }),
    '[shop/api] sidecars[0].startAfter must be the name of an init container (a), got \'c\': use one of them, or leave it out'],
  ['a node affinity without values', app({ scheduling: { nodeAffinity: [{ key: 'a', values: [] }] } }),
    '[shop/api] scheduling.nodeAffinity[0].values must have a value for the operator In, got []'],
  ['a subPath outside the volume', app({ volumes: { '/a': Volume.downwardApi().subPath('../a') } }),
    '[shop/api] volumes: /a: subPath with \'/\' before it must be a path without \'//\', \'/./\', \'/../\' and \'%2F\', got \'/../a\''],
  ['a rollout without room', app({ rollout: Rollout.rolling({ maxSurgePercent: 0, maxUnavailable: 0 }) }),
    '[shop/api] rollout.maxSurge and maxUnavailable are both 0, so no pod could be replaced: raise one of them'],
  ['replicas with externalScaling', app({ replicas: 2, externalScaling: true }),
    '[shop/api] replicas and externalScaling would fight over the number of pods: leave one of them out'],
  ['two autoscalers by CPU', app({ autoscaling: { maxReplicas: 3 }, verticalScaling: { updateMode: VerticalUpdateMode.RECREATE } }),
    '[shop/api] verticalScaling.updateMode is Recreate, which changes the requests that autoscaling measures against: use VerticalUpdateMode.OFF, or eventScaling'],
  ['a password in a trigger', app({ eventScaling: { maxReplicas: 3, triggers: [ScalingTrigger.of('a', { metadata: { password: 'b' } })] } }),
    '[shop/api] eventScaling.triggers[0].metadata: password looks like a secret, and would be readable in the YAML: use secret'],
  ['indexes without completions', (chart) => aOneOffJob(chart, { indexed: true }, 'api'),
    '[shop/api] completions is missing: set the number of indexes, or leave indexed out'],
  ['a parallel migration', (chart) => aMigration(chart, { parallelism: 2 }, 'api'),
    '[shop/api] parallelism is 2, but a migration must not run twice at the same time: leave it out, or use OneOffJob'],
]);

testRejected('probes that need a server without TLS', [
  ['a gRPC probe on a port with TLS', app({ health: Health.grpc(), service: { appProtocol: AppProtocol.HTTPS } }),
    '[shop/api] readiness probe uses gRPC on port 8080, which has TLS, but the gRPC probe of Kubernetes has none: probe a port without TLS, or use Health.tcp() or Health.exec()'],
  ['a gRPC probe of a sidecar with TLS', app({ sidecars: [{ name: 'a', ports: [Port.https('a', 81)], startup: Probe.grpc() }] }),
    '[shop/api] startup probe uses gRPC on port 81, which has TLS, but the gRPC probe of Kubernetes has none: probe a port without TLS, or use Health.tcp() or Health.exec()'],
]);
