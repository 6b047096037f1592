import { statusOf, unappliedField } from '../../../lib/cli/progress/diagnosis';
import { MAIN, POD, claim, configMap, cronJob, deployment, policy } from '../updates/cases/objects';

const A = { name: 'A', value: '1' };
const SIZE = 'spec.resources.requests.storage';

function appliedBy(manager: string, object: any): any {
  const managedFields = [{ manager, operation: 'Apply', fieldsV1: { 'f:spec': {}, 'f:data': {} } }];
  return { ...object, metadata: { ...object.metadata, uid: '1', managedFields } };
}

test.each([
  ['a smaller claim', claim({ [SIZE]: '2Gi' }), claim({ [SIZE]: '1Gi' }), SIZE],
  ['a changed file', configMap({ data: { a: '1' } }), configMap({ data: { a: '2' } }), 'data.a'],
  ['a removed file', configMap({ data: { a: '1', b: '1' } }), configMap({ data: { a: '1' } }), 'data.b'],
  ['a removed variable', deployment({ [`${MAIN}.env`]: [A] }), deployment(), 'env[A]'],
  ['removed arguments', deployment({ [`${MAIN}.args`]: ['a'] }), deployment(), 'args'],
  ['one argument less', deployment({ [`${MAIN}.args`]: ['a', 'b'] }), deployment({ [`${MAIN}.args`]: ['a'] }), 'args'],
  ['a removed toleration', deployment({ [`${POD}.tolerations`]: [{ key: 'a' }] }), deployment(), 'tolerations'],
  ['a new false', deployment(), deployment({ [`${POD}.enableServiceLinks`]: false }), 'enableServiceLinks'],
  ['a resumed CronJob', cronJob({ 'spec.suspend': true }), cronJob(), 'suspend'],
  ['a removed rule that allows all', policy({ 'spec.ingress.1': {} }), policy(), 'ingress'],
])('%s that Flux has not applied is a difference', (_, applied, declared, field) => {
  expect(unappliedField(declared, appliedBy('kustomize-controller', applied))).toContain(field);
  expect(unappliedField(applied, appliedBy('kustomize-controller', applied))).toBeUndefined();
  expect(unappliedField(declared, appliedBy('an-operator', applied))).toBeUndefined();
});

test('the finalizer that the API server gives a Namespace is no difference', () => {
  const declared = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } };
  const live = appliedBy('kustomize-controller', { ...declared, spec: { finalizers: ['kubernetes'] } });

  expect(unappliedField(declared, live)).toBeUndefined();
});

test('an object that Flux only creates may change afterwards', () => {
  const once = { 'metadata.annotations': { 'kustomize.toolkit.fluxcd.io/ssa': 'IfNotPresent' } };
  const [declared, changed] = ['1', '2'].map((a) => configMap({ ...once, data: { a } }));

  expect(unappliedField(declared, appliedBy('kustomize-controller', changed))).toBeUndefined();
});

test.each([['kubectl', undefined], ['kustomize-controller', 'data.a']])(
  'after %s, a value that an operator has taken over differs in %s', (manager, field) => {
    const live = configMap({
      'data': { a: '2', b: '1' },
      'metadata.managedFields': [
        { manager, operation: 'Apply', fieldsV1: { 'f:data': { 'f:b': {} } } },
        { manager: 'an-operator', operation: 'Update', fieldsV1: { 'f:data': { 'f:a': {} } } },
      ],
    });

    expect(unappliedField(configMap({ data: { a: '1', b: '1' } }), live)).toBe(field);
  });

test.each([
  ['argocd-controller', 'kustomize-controller', 'data.b'],
  ['argocd-controller', 'argocd-controller', 'data.b'],
  ['helm', 'argocd-controller', 'data.b'],
  ['kubectl', 'argocd-controller', 'data.b'],
  ['kustomize-controller', 'kubectl-client-side-apply', 'data.b'],
  ['Terraform', 'argocd-controller', 'data.b'],
  ['pulumi-kubernetes-1a', 'kustomize-controller', 'data.b'],
  ['kubectl-create', 'argocd-controller', 'data.b'],
  ['an-operator', 'argocd-controller', undefined],
  ['kubectl-patch', 'argocd-controller', undefined],
  ['helm', 'kubectl', undefined],
])('a key of %s that an apply by %s has left differs in %s', (earlier, later, field) => {
  const data = { a: '1', b: '1' };
  const managedFields = [[earlier, 'f:b'], [later, 'f:a']]
    .map(([manager, key]) => ({ manager, operation: 'Update', fieldsV1: { 'f:data': { [key]: {} } } }));
  const live = configMap({ data, 'metadata.managedFields': managedFields });

  expect(unappliedField(configMap({ data: { a: '1' } }), live)).toBe(field);
  expect(unappliedField(configMap({ data }), live)).toBeUndefined();
});

test.each([
  ['a variable', true, (value) => deployment({ [`${MAIN}.env`]: [{ name: 'resources', value }] })],
  ['an argument', true, (value) => deployment({ [`${MAIN}.name`]: 'human-resources', [`${MAIN}.args`]: [value] })],
  ['a file', true, (value) => configMap({ data: { 'resources.limits.cpu': value } })],
  ['a limit', false, (cpu) => deployment({ [`${MAIN}.resources`]: { limits: { cpu } } })],
  ['a claim', false, (value) => claim({ [SIZE]: value })],
] as [string, boolean, (value: string) => any][])('in %s, 1.10 differs from 1.1: %s', (_, differs, withValue) => {
  expect(unappliedField(withValue('1.10'), appliedBy('kubectl', withValue('1.1'))) !== undefined).toBe(differs);
});

test.each([
  ['metadata.labels', 'kustomize.toolkit.fluxcd.io/name', ''],
  ['metadata.annotations', 'argocd.argoproj.io/tracking-id', ':batch/CronJob'],
])('what the tool has yet to prune is named, by %s', (field, key, rest) => {
  const live = [['kept', 'shop'], ['removed', 'shop'], ['other', 'blog']].map(([name, delivery]) =>
    cronJob({ 'metadata.name': name, [field]: { [key]: delivery + rest } }));

  const { notChecked } = statusOf({ now: 0, namespaces: [], declared: [live[0]], live, unread: [], logs: {} });

  expect(notChecked).toEqual(['CronJob removed (not in the source)']);
});

test('a route to prune is named, unless its Kustomization is in another namespace', () => {
  const live = [['kept', 'a'], ['removed', 'a'], ['other', 'b']].map(([name, namespace]) => {
    const labels = { 'kustomize.toolkit.fluxcd.io/name': 'apps', 'kustomize.toolkit.fluxcd.io/namespace': namespace };
    return { apiVersion: 'gateway.networking.k8s.io/v1', kind: 'GRPCRoute', metadata: { name, labels } };
  });

  const { notChecked } = statusOf({ now: 0, namespaces: [], declared: [live[0]], live, unread: [], logs: {} });

  expect(notChecked).toEqual(['GRPCRoute removed (not in the source)']);
});

test.each([
  ['admin', 'serviceAccountName'], ['default', undefined],
])('the kept account %s differs in %s', (name, field) => {
  expect(unappliedField(deployment(), deployment({ [`${POD}.serviceAccountName`]: name }))).toBe(field);
});

test.each([
  ['kubectl-edit', 'data.a'], ['an-operator', undefined],
])('a value from %s differs in %s', (manager, field) => {
  const managedFields = [{ manager, operation: 'Update', fieldsV1: { 'f:data': { 'f:a': {}, 'f:b': {} } } }];
  const live = configMap({ 'data': { a: '2', b: '1' }, 'metadata.managedFields': managedFields });

  expect(unappliedField(configMap({ data: { a: '1' } }), live)).toBe(field);
  expect(unappliedField(configMap({ data: { a: '2' } }), live)).toBeUndefined();
});

test.each([
  [`${POD}.dnsPolicy`, '', 'ClusterFirst', false],
  [`${POD}.dnsPolicy`, '', 'None', true],
  [`${MAIN}.readinessProbe`, { timeoutSeconds: 0 }, { timeoutSeconds: 1 }, false],
  [`${MAIN}.env`, [{ ...A, value: '' }], [A], true],
  ['spec.replicas', 0, 1, true],
])('in %s, %j differs from %j: %s', (path, blank, actual, differs) => {
  const live = appliedBy('kustomize-controller', deployment({ [path]: actual }));

  expect(unappliedField(deployment({ [path]: blank }), live) !== undefined).toBe(differs);
});

test.each([
  ['argocd-controller', { a: '1' }, 'data.b'],
  ['argocd-controller', undefined, 'data.a'],
  ['argocd-server', { a: '2', b: '1' }, 'data.a'],
  ['kubectl-edit', { a: '1', b: '1', c: '1' }, undefined],
  ['an-operator', { a: '2' }, undefined],
])('after Argo CD and %s, the data %j differs in %s', (last, data, field) => {
  const managedFields = ['argocd-controller', last].map((manager) => ({ manager, fieldsV1: { 'f:data': {} } }));
  const live = { ...configMap({ 'metadata.managedFields': managedFields }), data };

  expect(unappliedField(configMap({ data: { a: '1', b: '1' } }), live)).toBe(field);
});

test.each(['command', 'args'])('an item that was appended to %s by hand is a difference', (field) => {
  const [declared, live] = [['a'], ['a', '--dry-run']].map((items) => deployment({ [`${MAIN}.${field}`]: items }));

  expect(unappliedField(declared, appliedBy('kubectl-edit', live))).toContain(field);
  expect(unappliedField(deployment(), appliedBy('kubectl-edit', live))).toBeUndefined();
});

test.each([[1, false], [2, true]])('an undeclared maxUnavailable of %d differs: %s', (maxUnavailable, differs) => {
  const [declared, live] = [{}, { 'spec.updateStrategy': { rollingUpdate: { maxUnavailable } } }]
    .map((fields) => deployment({ kind: 'StatefulSet', ...fields }));

  expect(unappliedField(declared, appliedBy('kustomize-controller', live)) !== undefined).toBe(differs);
});

test('labels that Flux has left hide nothing that Argo CD has yet to prune', () => {
  const tracked = { 'metadata.annotations': { 'argocd.argoproj.io/tracking-id': 'shop:batch/CronJob' } };
  const kept = cronJob({ ...tracked, 'metadata.labels': { 'kustomize.toolkit.fluxcd.io/name': 'old' } });
  const live = [kept, cronJob({ ...tracked, 'metadata.name': 'removed' })];

  const { notChecked } = statusOf({ now: 0, namespaces: [], declared: [kept], live, unread: [], logs: {} });

  expect(notChecked).toEqual(['CronJob removed (not in the source)']);
});

test('a user\'s ReplicaSet is listed as not checked, but not that of the first backup', () => {
  const live = ['own', 'orders-backup-now']
    .map((name) => ({ apiVersion: 'apps/v1', kind: 'ReplicaSet', metadata: { name, namespace: 'shop' }, spec: {} }));

  const { notChecked } = statusOf({ now: 0, namespaces: [], declared: live, live, unread: [], logs: {} });

  expect(notChecked).toEqual(['ReplicaSet own']);
});
