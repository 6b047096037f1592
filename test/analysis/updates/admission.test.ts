import { analyzeUpdate } from '../../../lib/analysis/updates';
import { folderWith, invoke } from '../../cli/invoke';
import { MAIN, POD, deployment, ingress, kind, service, statefulSet } from './cases/objects';

const errorsOf = (before: any[], after: any[]) =>
  analyzeUpdate(before, after).findings.filter(({ severity }) => severity === 'error').map(({ message }) => message);

describe('a version that a definition no longer serves', () => {
  const V1 = { name: 'v1', served: true, storage: true };
  const definition = (...versions: object[]) =>
    kind('apiextensions.k8s.io/v1', 'CustomResourceDefinition', { spec: { group: 'acme.io', names: { kind: 'Widget' }, versions } })();
  const both = definition(V1, { name: 'v1beta1', served: true });
  const widget = kind('acme.io/v1beta1', 'Widget', {});
  const scaler = kind('keda.sh/v1alpha1', 'ScaledObject', { spec: { scaleTargetRef: { apiVersion: 'acme.io/v1beta1', kind: 'Widget', name: 'a' } } });

  test.each([[definition(V1)], [definition(V1, { name: 'v1beta1', served: false })]])('is named for an object and a reference (%#)', (next) => {
    expect(errorsOf([both, widget(), scaler()], [next, widget(), scaler()])).toEqual([
      expect.stringMatching(/^apiVersion has the version v1beta1/), expect.stringMatching(/^spec.scaleTargetRef.apiVersion has the version v1beta1/),
    ]);
  });

  test('is no error if the object moves too', () => {
    expect(errorsOf([both, widget()], [definition(V1), widget({ apiVersion: 'acme.io/v1' })])).toEqual([]);
  });
});

describe('a misspelt identity', () => {
  test.each([
    [deployment({ kind: 'deployment' }), 'kind must be Deployment, got deployment'],
    [deployment({ kind: 'DEPLOYMENT' }), 'kind must be Deployment, got DEPLOYMENT'],
    [deployment({ kind: 'Deployments' }), 'kind must be Deployment, got Deployments'],
    [deployment({ kind: 'Deploymnet' }), 'kind must be a kind of apps/v1, got Deploymnet'],
    [deployment({ apiVersion: 'Apps/v1' }), 'apiVersion must be apps/v1, got Apps/v1'],
    [service({ apiVersion: 'core/v1' }), 'apiVersion must be v1, got core/v1'],
    [ingress({ kind: 'ingress' }), 'kind must be Ingress, got ingress'],
  ])('is an error of diff, and a warning of the other commands (%#)', async (object, message) => {
    expect(errorsOf([], [object])).toEqual([message]);
    expect((await invoke('capacity', folderWith({ 'a.json': [object, statefulSet()] }))).stderr).toContain(message);
  });

  test.each([['serving.knative.dev/v1', 'Service'], ['autoscaling/v1', 'HorizontalPodAutoscaler'], ['v1', 'Endpoints'], ['apps/v1', 'ReplicaSet']])(
    'isn\'t %s %s', (apiVersion, name) => expect(errorsOf([], [kind(apiVersion, name, {})()])).toEqual([]));
});

describe('a workload whose pods are rejected', () => {
  const namespace = (level: string) => ({
    apiVersion: 'v1', kind: 'Namespace', metadata: { name: deployment().metadata.namespace ?? 'default', labels: { 'pod-security.kubernetes.io/enforce': level } },
  });
  const range = kind('v1', 'LimitRange', { spec: { limits: [{ type: 'Container', max: { memory: '1Gi' } }] } })();
  const withMemory = (memory: string) => deployment({ [`${MAIN}.resources`]: { limits: { memory } } });

  test.each([
    ['53 characters', [statefulSet({ 'metadata.name': 'a'.repeat(53) })], [statefulSet({ 'metadata.name': 'a'.repeat(52) })]],
    ['no valid subdomain', [statefulSet({ 'spec.serviceName': 'a.b' })], [statefulSet()]],
    ['may run as root', [namespace('restricted'), deployment()], [namespace('baseline'), deployment()]],
    ['namespaces of the node', [namespace('baseline'), deployment({ [`${POD}.hostPID`]: true })], [deployment({ [`${POD}.hostPID`]: true })]],
    ['outside of the LimitRange', [range, withMemory('2Gi')], [range, withMemory('1024Mi')]],
  ])('is an error when that is new: %s', (reason, rejected, accepted) => {
    expect(errorsOf([], rejected)).toEqual([expect.stringContaining(reason)]);
    expect([...errorsOf([], accepted), ...errorsOf(rejected, rejected)]).toEqual([]);
  });
});
