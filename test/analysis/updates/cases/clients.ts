import {
  IMMUTABLE, INVALID, MAIN, RESTART, UpdateCase, change, configMap, deployment, edit, fromSecret, gateway, ingress, kind, mounting, policy, route,
  secret, service,
} from './objects';

const [PORT, TARGET] = [`${MAIN}.ports.0`, 'spec.ports.0.targetPort'];
const BALANCED = { 'spec.type': 'LoadBalancer' };
const NO_PASSWORD = { 'data.password': undefined };
const FILES = { configMap: { name: 'my-app' } };
const external = kind('external-secrets.io/v1', 'ExternalSecret', { spec: { data: [{ secretKey: 'password' }, { secretKey: 'user' }] } });

/** Services, routes, NetworkPolicies and configuration. */
export const CLIENTS: UpdateCase[] = [
  ['another port of a Service', ...edit(service, {}, { 'spec.ports.0.port': 81 }), ['error port-closed']],
  ['an additional port', ...edit(service, {}, { 'spec.ports.1': { name: 'admin', port: 81 } }, deployment()), []],
  ['UDP on the number of a TCP port', ...edit(service, {}, { 'spec.ports.1': { name: 'udp', port: 80, protocol: 'UDP' } }), ['error ports-merged']],
  ['a renamed port that an Ingress uses', ...edit(service, {}, { 'spec.ports.0.name': 'web' }, ingress()), ['warning port-closed', 'error reference-broken']],
  ['a renamed Service', ...edit(service, {}, { 'metadata.name': 'my-web' }, deployment()), ['error service-removed']],
  ['a Service that becomes headless', ...edit(service, {}, { 'spec.clusterIP': 'None' }), [IMMUTABLE]],
  ['a removed clusterIP: None', ...change(service, 'spec.clusterIP', 'None', undefined), ['warning change-ignored']],
  ['a headless Service that becomes a NodePort', ...edit(service, { 'spec.clusterIP': 'None' }, { 'spec.clusterIP': undefined, 'spec.type': 'NodePort' }), [INVALID]],
  ['a new load balancer', ...edit(service, {}, { ...BALANCED, 'spec.loadBalancerClass': 'example.com/a' }), []],
  ['another loadBalancerClass', ...edit(service, BALANCED, { 'spec.loadBalancerClass': 'example.com/a' }), [IMMUTABLE]],
  ['a removed load balancer', ...edit(service, BALANCED, { 'spec.type': 'ClusterIP' }), ['error address-changed']],
  ['source ranges without a load balancer', ...edit(service, { ...BALANCED, 'spec.loadBalancerSourceRanges': ['192.0.2.0/24'] }, { 'spec.type': 'NodePort' }), [INVALID, 'error address-changed']],
  ['a selector that matches no pod', ...edit(service, {}, { 'spec.selector.app': 'my-typo' }, deployment()), ['error endpoints-lost']],
  ['a removed selector', ...edit(service, {}, { 'spec.selector': undefined }), ['error endpoints-lost']],
  ['a selector that matches only new pods', [service(), deployment()], [service({ 'spec.selector.v': 'b' }), deployment({ 'spec.template.metadata.labels.v': 'b' })], ['error endpoints-lost', RESTART]],
  ['another container port with the same name', ...edit(deployment, {}, { [`${PORT}.containerPort`]: 9090 }, service()), [RESTART]],
  ['another container port behind a numeric targetPort', ...edit(deployment, {}, { [`${PORT}.containerPort`]: 9090 }, service({ [TARGET]: 8080 })), ['error endpoints-lost', RESTART]],
  ['the number of a named targetPort', ...edit(service, {}, { [TARGET]: 8080 }, deployment()), []],
  ['another host', ...edit(ingress, {}, { 'spec.rules.0.host': 'my-web.example.com' }), ['error route-removed']],
  ['a shorter path', ...change(ingress, 'spec.rules.0.http.paths.0.path', '/api', '/'), []],
  ['another ingressClassName', ...edit(ingress, {}, { 'spec.ingressClassName': 'my-other' }), ['error address-changed']],
  ['an HTTPRoute for an Ingress', [ingress()], [route()], ['warning address-changed']],
  ['a renamed listener', ...edit(gateway, {}, { 'spec.listeners.0.name': 'http' }, route()), ['warning route-removed', 'error reference-broken']],
  ['another port of a listener', ...edit(gateway, {}, { 'spec.listeners.0.port': 81 }), ['error port-closed']],
  ['a port that a NetworkPolicy closes', ...edit(policy, {}, { 'spec.ingress.0.ports.0.port': 9090 }, deployment()), ['error traffic-denied']],
  ['a closed port of pods outside of the manifests', ...edit(policy, {}, { 'spec.ingress.0.ports.0.port': 9090 }), ['error traffic-denied']],
  ['a NetworkPolicy that allows more', ...edit(policy, {}, { 'spec.ingress.0.ports': undefined }, deployment()), []],
  ['a first NetworkPolicy that denies all', [deployment()], [deployment(), policy({ 'spec.ingress': [] })], ['error traffic-denied']],
  ['egress rules without policyTypes', ...edit(policy, {}, { 'spec.egress': [{}] }, deployment()), ['warning change-ignored']],
  ['the last egress rule without policyTypes', ...change(policy, 'spec.egress', [{}], undefined, deployment()), ['warning change-ignored', 'error traffic-denied']],
  ['a removed key that a pod needs', ...edit(secret, {}, NO_PASSWORD, deployment(fromSecret('password'))), ['error reference-broken']],
  ['a removed optional key', ...edit(secret, {}, NO_PASSWORD, deployment(fromSecret('password', { optional: true }))), ['warning key-removed']],
  ['a removed key of a mounted Secret', ...edit(secret, {}, NO_PASSWORD, deployment(mounting({ secret: { secretName: 'my-app' } }))), ['error key-removed']],
  ['a key that leaves stringData', ...change(secret, 'stringData', { a: '1', b: '2' }, { a: '1' }), ['error key-removed']],
  ['stringData for equal data', ...edit(secret, { immutable: true }, { data: undefined, stringData: { password: 'a', user: 'b' } }), []],
  ['a reference to a missing key', ...edit(deployment, {}, fromSecret('typo'), secret()), ['error reference-broken', RESTART]],
  ['a reference to a Secret outside of the manifests', ...edit(deployment, {}, fromSecret('token')), [RESTART]],
  ['an ExternalSecret for a Secret', [secret(), deployment(fromSecret('user'))], [external(), deployment(fromSecret('user'))], []],
  ['a removed key of an ExternalSecret', ...edit(external, {}, { 'spec.data.1.secretKey': 'name' }, deployment(fromSecret('user'))), ['error reference-broken']],
  ['a removed ConfigMap that a pod mounts', [configMap(), deployment(mounting(FILES))], [deployment(mounting(FILES))], ['error reference-broken']],
  ['another value of a variable', ...edit(secret, {}, { 'data.password': 'Yw==' }, deployment(fromSecret('password'))), ['warning stale-config']],
  ['another value of an unused key', ...edit(secret, {}, { 'data.user': 'Yw==' }, deployment(fromSecret('password'))), []],
  ['another file', ...edit(configMap, {}, { 'data.level': 'debug' }, deployment(mounting(FILES))), ['note config-reloaded']],
  ['another file with subPath', ...edit(configMap, {}, { 'data.level': 'debug' }, deployment(mounting(FILES, { subPath: 'level' }))), ['warning stale-config']],
  ['an immutable ConfigMap', ...edit(configMap, { immutable: true }, { 'data.level': 'debug' }), [IMMUTABLE]],
  ['a ConfigMap that becomes immutable', ...edit(configMap, {}, { 'data.level': 'debug', 'immutable': true }), []],
  ['the type of a Secret', ...edit(secret, {}, { type: 'kubernetes.io/basic-auth' }), [IMMUTABLE]],
];
