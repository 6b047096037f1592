import { App } from 'cdk8s';
import { Shop } from '../../apps/shop/shop';
import { objectsOf, withoutDigest, withTestData } from '../given';
import { brokenReferences } from '../../lib/replicated/references';

/** The objects of the shop, after a change. */
function shop(change: (objects: any[]) => any[] = (objects) => objects): any[] {
  return change(structuredClone(objectsOf(new Shop(withTestData(new App()), 'shop'))));
}

const find = (objects: any[], kind: string, name: string) => objects.find((object) => object.kind === kind && object.metadata.name === name);

describe('brokenReferences', () => {
  test('finds no broken reference in the shop', () => {
    expect(brokenReferences(shop())).toEqual([]);
  });

  test.each([
    'ServiceAccount api', 'ServiceAccount orders', 'Role orders', 'ConfigMap orders-patroni', 'ConfigMap api-binding-orders', 'ConfigMap orders-credentials',
    'Service orders-headless', 'Service orders-primary', 'Service frontend', 'StatefulSet orders', 'Deployment api', 'NetworkPolicy orders', 'NetworkPolicy api',
  ])('finds a missing %s', (missing) => {
    const rest = shop((objects) => objects.filter(({ kind, metadata }) => `${kind} ${withoutDigest(metadata.name)}` !== missing));
    expect(brokenReferences(rest)).not.toEqual([]);
  });

  test.each<[string, (objects: any[]) => unknown, string]>([
    ['an unknown targetPort', (objects) => (find(objects, 'Service', 'api').spec.ports[0].targetPort = 'web'),
      'Service api: targets port web, which isn\'t there'],
    ['a probe of an unknown port', (objects) => (find(objects, 'Deployment', 'api').spec.template.spec.containers[0].readinessProbe.httpGet.port = 81),
      'Deployment api: a probe checks port 81, which isn\'t there'],
    ['a selector that matches no pods', (objects) => (find(objects, 'PodDisruptionBudget', 'api').spec.selector.matchLabels.tier = 'web'),
      'PodDisruptionBudget api: doesn\'t select exactly one workload'],
    ['a connection that only one of two policies allows', (objects) => delete find(objects, 'NetworkPolicy', 'api').spec.ingress,
      'NetworkPolicy frontend: allows egress to port 8080 of Deployment api, which denies the ingress'],
    ['a mount without a volume', (objects) => find(objects, 'Deployment', 'api').spec.template.spec.containers[0].volumeMounts.push({ name: 'cache', mountPath: '/cache' }),
      'Deployment api: no volume cache'],
    ['a volume without a mount', (objects) => find(objects, 'Deployment', 'api').spec.template.spec.volumes.push({ name: 'cache', emptyDir: {} }),
      'Deployment api: volume cache is mounted nowhere'],
    ['an empty list', (objects) => (find(objects, 'NetworkPolicy', 'api').spec.policyTypes = []),
      'NetworkPolicy api: /spec/policyTypes is an empty list, which counts as a change at every apply'],
    ['a password in a URL', (objects) => (find(objects, 'ConfigMap', 'api-binding-orders').data.uri = 'postgresql://orders:hunter2@orders/orders'),
      'ConfigMap api-binding-orders: /data/uri shows a password'],
    ['a NaN', (objects) => (find(objects, 'StatefulSet', 'orders').spec.replicas = NaN),
      'StatefulSet orders: /spec/replicas is NaN'],
  ])('finds %s', (_, change, error) => {
    expect(brokenReferences(shop((objects) => {
      change(objects);
      return objects;
    }))).toEqual([error]);
  });
});
