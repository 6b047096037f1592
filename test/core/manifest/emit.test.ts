import { ApiObject, JsonPatch } from 'cdk8s';
import { k8s } from 'cdk8s-plus-28';
import { Kube, emit } from '../../../lib/core/manifest';
import { aChart, aDatabase, aWebApp, objectOf, objectsOf } from '../../given';

/** A Service with these props. */
function aService(spec: any) {
  return emit(aChart(), 'Service', k8s.KubeService, { metadata: { name: 'api' }, props: () => ({ spec }) });
}

test.each(Object.entries(Kube))('%s has the group and version of its generated class', (kind, { GVK }) => {
  expect(GVK).toEqual(((k8s as any)[`Kube${kind}V2`] ?? (k8s as any)[`Kube${kind}`]).GVK);
});

test('quantities and ports of the generated classes are unwrapped', () => {
  const spec = { port: k8s.IntOrString.fromNumber(80), size: k8s.Quantity.fromString('1Gi'), other: { value: 'a' } };
  expect(aService(spec).toJson().spec).toEqual({ port: 80, size: '1Gi', other: { value: 'a' } });
});

describe('fields that the generated classes don\'t know', () => {
  test('are rendered at any depth', () => {
    const spec = { ports: [{ port: 80 }, { port: 81, shiny: { deep: true } }], trafficDistribution: 'PreferClose' };
    expect(objectOf(aService(spec), 'Service', 'api').spec).toEqual(spec);
  });

  test('can be added by a patch', () => {
    const app = aWebApp(aChart());
    app.service.addJsonPatch(JsonPatch.add('/spec/trafficDistribution', 'PreferSameZone'));
    ApiObject.of(app).addJsonPatch(
      JsonPatch.add('/spec/template/spec/resources', { limits: { memory: '1Gi' } }),
      JsonPatch.add('/spec/template/spec/containers/0/lifecycle/stopSignal', 'SIGQUIT'),
    );
    expect(objectOf(app, 'Service', 'api').spec.trafficDistribution).toBe('PreferSameZone');
    const pod = objectOf(app, 'Deployment', 'api').spec.template.spec;
    expect(pod.resources).toEqual({ limits: { memory: '1Gi' } });
    expect(pod.containers[0].lifecycle).toEqual({ preStop: { sleep: { seconds: 10 } }, stopSignal: 'SIGQUIT' });
  });
});

describe('patches', () => {
  test('can change and remove any field', () => {
    const database = aDatabase(aChart());
    ApiObject.of(database).addJsonPatch(
      JsonPatch.replace('/spec/template/spec/terminationGracePeriodSeconds', 900),
      JsonPatch.add('/spec/template/metadata/annotations/example.com~1team', 'shop'),
      JsonPatch.remove('/spec/revisionHistoryLimit'),
    );
    const { spec } = objectOf(database, 'StatefulSet', 'orders');
    expect(spec.template.spec.terminationGracePeriodSeconds).toBe(900);
    expect(spec.template.metadata.annotations['example.com/team']).toBe('shop');
    expect(spec).not.toHaveProperty('revisionHistoryLimit');
  });
});

describe('IntOrString and Quantity values', () => {
  const spec = { ports: [{ port: 80, targetPort: k8s.IntOrString.fromString('http') }], sizes: [k8s.Quantity.fromString('1Gi'), k8s.Quantity.fromNumber(2)] };
  const written = { ports: [{ port: 80, targetPort: 'http' }], sizes: ['1Gi', 2] };

  test('are rendered', () => {
    expect(objectOf(aService(spec), 'Service', 'api').spec).toEqual(written);
  });

  test('are rendered after a patch', () => {
    const service = aService(spec);
    service.addJsonPatch(JsonPatch.add('/metadata/labels', { a: 'b' }));
    expect(objectOf(service, 'Service', 'api')).toMatchObject({ metadata: { labels: { a: 'b' } }, spec: written });
  });
});

test('the props of an object are evaluated at every synthesis, and not before', () => {
  let type = 'ClusterIP';
  const props = jest.fn(() => ({ spec: { type } }));
  const service = emit(aChart(), 'Service', k8s.KubeService, { metadata: { name: 'api' }, props });
  expect(props).not.toHaveBeenCalled();
  objectsOf(service);
  type = 'LoadBalancer';
  expect(objectOf(service, 'Service', 'api').spec).toEqual({ type: 'LoadBalancer' });
});

test('unknown fields of a kind don\'t compile', () => {
  // @ts-expect-error: it is called `clusterIp`
  emit(aChart(), 'Service', k8s.KubeService, { metadata: { name: 'api' }, props: { spec: { clusterIpp: 'None' } } });
});
