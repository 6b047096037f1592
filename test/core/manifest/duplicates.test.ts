import { ApiObject, App, Chart } from 'cdk8s';
import { aChart, aDatabase, aWebApp, objectsOf } from '../../given';

/** The errors of the synthesis. */
function errorsOf(chart: Chart): string[] {
  try {
    objectsOf(chart);
    return [];
  } catch (error) {
    return (error as Error).message.split('\n  ').slice(1);
  }
}

const second = (path: string, kind: string, name: string, first: string) =>
  `[${path}] a second ${kind} is called '${name}' in the same namespace, the first is at ${first}: give one of them another name`;

describe('two objects with the same kind, namespace and name', () => {
  test('every duplicate is reported with its path', () => {
    const chart = aChart();
    aWebApp(chart, {}, 'api');
    aWebApp(chart, { name: 'api' }, 'api-again');
    expect(errorsOf(chart)).toEqual([
      ['ServiceAccount', 'Workload/ServiceAccount'],
      ['Deployment', 'Workload/Resource'],
      ['PodDisruptionBudget', 'Workload/DisruptionBudget'],
      ['NetworkPolicy', 'Workload/NetworkPolicy/Resource'],
      ['Service', 'Service'],
    ].map(([kind, path]) => second(`shop/api-again/${path}`, kind, 'api', `shop/api/${path}`)));
  });

  test('are reported across charts', () => {
    const chart = aChart();
    aWebApp(chart);
    aWebApp(new Chart(chart.node.root, 'other', { namespace: 'shop' }));
    expect(errorsOf(chart)).toContain(second('other/api/Workload/Resource', 'Deployment', 'api', 'shop/api/Workload/Resource')
      + ', or, if the charts are for different clusters, create an app with its own outdir for each cluster');
  });

  test.each([
    { order: ['Mine', 'orders'], at: 'shop/orders/Service-primary', first: 'shop/Mine' },
    { order: ['orders', 'Mine'], at: 'shop/Mine', first: 'shop/orders/Service-primary' },
  ])('are reported whichever construct created them: $order', ({ order, at, first }) => {
    const chart = aChart();
    for (const id of order) {
      if (id === 'Mine') {
        new ApiObject(chart, id, { apiVersion: 'v1', kind: 'Service', metadata: { name: 'orders-primary' } });
      } else {
        aDatabase(chart, {}, id);
      }
    }
    expect(errorsOf(chart)).toEqual([second(at, 'Service', 'orders-primary', first)]);
  });

  test('are reported again by a second synthesis, and no longer after a correction', () => {
    const chart = aChart();
    aWebApp(chart);
    const mine = new ApiObject(chart, 'Mine', { apiVersion: 'v1', kind: 'Service', metadata: { name: 'api' } });
    expect(errorsOf(chart)).toEqual([second('shop/Mine', 'Service', 'api', 'shop/api/Service')]);
    expect(errorsOf(chart)).toEqual([second('shop/Mine', 'Service', 'api', 'shop/api/Service')]);
    chart.node.tryRemoveChild(mine.node.id);
    expect(errorsOf(chart)).toEqual([]);
  });
});

describe('two cluster-scoped objects with the same name', () => {
  test('are duplicates even in different namespaces', () => {
    const chart = aChart();
    for (const namespace of ['shop', 'site']) {
      new ApiObject(chart, namespace, { apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', metadata: { name: 'fast', namespace } });
    }
    aWebApp(chart);
    expect(errorsOf(chart)).toEqual(['[shop/site] a second StorageClass is called \'fast\', the first is at shop/shop: give one of them another name']);
  });
});

describe('names of Patroni\'s ConfigMaps', () => {
  const aConfigMap = (chart: Chart, name: string) => new ApiObject(chart, 'Mine', { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } });

  test.each(['config', 'leader', 'sync', 'failover'])('orders-%s is reserved for Patroni', (suffix) => {
    const chart = aChart();
    aDatabase(chart);
    aConfigMap(chart, `orders-${suffix}`);
    expect(errorsOf(chart)).toEqual([`[shop/Mine] the ConfigMap 'orders-${suffix}' is one that postgresql creates for shop/orders: give it another name`]);
  });

  test('can be used in other namespaces', () => {
    const chart = aChart();
    aDatabase(chart);
    aConfigMap(new Chart(chart.node.root, 'site', { namespace: 'site' }), 'orders-config');
    expect(errorsOf(chart)).toEqual([]);
  });
});

describe('objects with another kind, namespace or name', () => {
  test('are accepted', () => {
    const app = new App();
    for (const namespace of ['shop', 'site']) {
      aWebApp(new Chart(app, namespace, { namespace }));
    }
    expect(() => objectsOf(app.charts[0])).not.toThrow();
  });
});
