import { DatabasePrivileges, IConnectable, IDatabase, Metrics, Peer } from '../../../lib';
import { Endpoint, networkOf, podsOf, reaches } from '../../../lib/analysis/reachability';
import { aStore } from '../../backup/given';
import { aChart, aDatabase, aWebApp, objectOf, objectsOf } from '../../given';
import { anOperatorDatabase } from './given';

const databases = [{ name: 'orders' }, { name: 'audit', users: [{ name: 'reader', privileges: DatabasePrivileges.READ_ONLY }] }];

/** Returns the binding files of a client by their paths: the value, or the name of the Secret. */
function bindingFiles<T extends IDatabase>(database: T, select: (database: T) => IConnectable): { [path: string]: string } {
  const api = aWebApp(database.node.scope!);
  api.connectTo(select(database));
  const { volumes, containers: [{ volumeMounts }] } = api.deployment.toJson().spec.template.spec;
  const { name, projected } = volumes.find((volume: any) => volume.name.startsWith('binding-'));
  const files = projected.sources.flatMap(({ configMap, secret }: any) =>
    secret?.items.map(({ path }: any) => [path, secret.name]) ?? Object.entries(objectOf(api, 'ConfigMap', configMap.name).data));
  return Object.fromEntries(volumeMounts.filter((mount: any) => mount.name === name)
    .flatMap(({ mountPath }: any) => files.map(([file, value]: string[]) => [`${mountPath}/${file}`, value])));
}

describe('a client of CloudNativePG', () => {
  test.each<[string, object, (database: IDatabase) => IConnectable]>([
    ['orders-app', {}, (orders) => orders],
    ['orders-owner-audit', { databases }, (orders) => orders.database('audit')],
    ['orders-role-reader', { databases }, (orders) => orders.user('reader')],
  ])('gets the files of a ReplicatedDatabase, from the Secret %s', (secret, props, select) => {
    // clients don't get the operator's CA
    const files = Object.entries(bindingFiles(aDatabase(aChart(), props), select)).filter(([path]) => !/ca(-file|\.crt)$/.test(path));
    const own = JSON.stringify(Object.fromEntries(files)).replace(/"orders-generated-ca"/g, '"require"');
    expect(bindingFiles(anOperatorDatabase(aChart(), props), select)).toEqual(JSON.parse(own.replace(/-primary/g, '-rw').replace(/orders-(db|user)-\w+/g, secret)));
  });

  test('gets no uri that would bypass the pooler', () => {
    const files = bindingFiles(anOperatorDatabase(aChart(), { databases, pooler: {} }), (orders) => orders.pooledUser('reader'));
    expect(['host', 'password', 'uri'].map((file) => files[`/bindings/orders-reader/${file}`])).toEqual(['orders-pooler-rw.shop.svc', 'orders-role-reader', undefined]);
  });
});

describe('the NetworkPolicies of CloudNativePG', () => {
  const pod = (id: string, labels: Endpoint['labels'], namespace = 'shop'): Endpoint => ({ id, namespace, labels });
  const member = { 'cnpg.io/cluster': 'orders', 'app.kubernetes.io/component': 'database' };
  const own = [
    pod('instance', { ...member, 'cnpg.io/podRole': 'instance' }),
    pod('job', { ...member, 'cnpg.io/jobRole': 'join' }),
    pod('pooler', { ...member, 'app.kubernetes.io/component': 'pooler', 'cnpg.io/podRole': 'pooler', 'cnpg.io/poolerName': 'orders-pooler-rw' }),
  ];
  const others = [
    pod('operator', { app: 'operator' }, 'operators'), pod('prometheus', { 'app.kubernetes.io/name': 'prometheus' }, 'monitoring'),
    pod('unrelated', {}), pod('other cluster', { ...own[0].labels, 'cnpg.io/cluster': 'stock' }), pod('other namespace', own[0].labels, 'elsewhere'),
    { id: 'store', address: '203.0.113.7' },
  ];

  test('allow only the traffic that its pods need', () => {
    const chart = aChart();
    const orders = anOperatorDatabase(chart, {
      pooler: {}, metrics: Metrics.prometheus(), operatorPods: Peer.pods({ app: 'operator' }, 'operators'),
      backup: { store: aStore({ endpoint: 'https://minio.example.com:9000' }) },
      importFrom: aDatabase(chart, { databases: [{ name: 'orders' }] }, 'old'),
    });
    aWebApp(chart, {}, 'direct').connectTo(orders);
    aWebApp(chart, {}, 'pooled').connectTo(orders.pooled('orders'));
    const objects = objectsOf(chart);
    const [network, all] = [networkOf(objects), [...own, ...others, ...podsOf(objects, 'shop')]];
    const allowed = all.flatMap((from) => (own.includes(from) ? all : own).flatMap((to) =>
      [5432, 8000, 8008, 9000, 9127, 9187].filter((port) => reaches(network, from, to, { port })).map((port) => `${from.id} > ${to.id}:${port}`)));
    expect(allowed).toEqual([
      'instance > instance:5432', 'instance > instance:8000', 'instance > store:9000', 'instance > shop/StatefulSet/old:5432',
      'job > instance:5432', 'job > store:9000', 'job > shop/StatefulSet/old:5432',
      'pooler > instance:5432', 'operator > instance:8000', 'prometheus > instance:9187', 'prometheus > pooler:9127',
      'shop/Deployment/direct > instance:5432', 'shop/Deployment/pooled > pooler:5432',
    ]);
    expect(own.filter((from) => reaches(network, from, { id: 'API server', address: '10.0.0.1' }, { port: 6443 }))).toEqual(own);
  });
});
