import { ApiObject, App, Chart, Lazy } from 'cdk8s';
import * as fc from 'fast-check';
import { Kube, emit } from '../../../lib/core/manifest';

fc.configureGlobal({ seed: 20_261, endOnFailure: true });

const key = fc.constantFrom('a', 'b', 'Z', '10', '9', 'example.com/team');
const value = fc.constantFrom<any>('x', 'y', '', 'x', 'y', undefined, Lazy.any({ produce: () => 'lazy' }), { resolve: () => 'token' });
const map = fc.dictionary(key, value, { maxKeys: 3, noNullPrototype: true });
const metadata = fc.record({
  name: fc.constant('api'), namespace: fc.constantFrom('other', undefined), labels: map, annotations: map, finalizers: fc.constant<string[]>(['example.com/keep']),
}, { requiredKeys: ['name'], noNullPrototype: true });
const chartProps = fc.record({ namespace: fc.constant('shop'), labels: map }, { requiredKeys: [], noNullPrototype: true });
const change = fc.oneof(
  { weight: 8, arbitrary: fc.tuple(fc.constantFrom('addLabel', 'addAnnotation'), key, value) },
  fc.constant(['addFinalizers', 'example.com/later']),
  fc.constant(['addOwnerReference', { apiVersion: 'v1', kind: 'Pod', name: 'owner', uid: '1' }]),
  fc.constant(['add', 'generateName', 'api-']),
);

test('metadata is rendered as cdk8s renders it, whatever is added to it', async () => {
  await fc.assert(fc.property(chartProps, metadata, fc.array(change, { maxLength: 3 }), (props, given, changes) => {
    const chart = new Chart(new App(), 'shop', props);
    const objects = [
      emit(chart, 'Ours', Kube.ConfigMap, { metadata: given, props: {}, fields: [] }),
      new ApiObject(chart, 'Theirs', { apiVersion: 'v1', kind: 'ConfigMap', metadata: given }),
    ];
    const [ours, theirs] = objects.map((object) => {
      changes.forEach(([method, ...args]) => (object.metadata as any)[method](...args));
      return JSON.stringify([object.toJson(), object.metadata.getLabel('a')]);
    });
    expect(ours).toBe(theirs);
  }), { numRuns: 1000 });
});
