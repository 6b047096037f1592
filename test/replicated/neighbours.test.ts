import { Size } from 'cdk8s';
import { MessageBroker, PatternDefaults, RabbitmqPermission } from '../../lib';
import {
  aChart, aLenientChart, aDatabase, aKeyValueStore, aWebApp, aWorker, objectsOf, rabbitmq, warningsOf,
} from '../given';

function chartWith() {
  const chart = aChart();
  PatternDefaults.of(chart).set({ strict: false, separatePrograms: false });
  return chart;
}

const broker = (permissions?: RabbitmqPermission[], chart = chartWith()) =>
  new MessageBroker(chart, 'events', {
    storage: { size: Size.gibibytes(10) },
    accounts: [{ name: 'shop' }, { name: 'sales' }],
    engine: rabbitmq({
      virtualHosts: [{ name: 'shop' }, { name: 'sales/eu' }], access: [{ account: 'sales', permissions }],
    }),
  });

test.each([
  [undefined, 'shop'], [[], 'shop'], [['sales/eu'], 'sales/eu'], [['sales/eu', 'shop'], 'shop'],
  [['/', 'sales/eu'], '/'],
])('an account with permissions in %j gets the virtual host %s', (hosts, expected) => {
  const chart = chartWith();
  aWorker(chart).connectTo(broker(hosts?.map((virtualHost) => ({ virtualHost })), chart).account('sales'));
  const valueOf = (key: string) => objectsOf(chart).find(({ data }) => data?.[key]).data[key];
  const paths = JSON.parse(valueOf('secrets.json')).flatMap(({ strings }: any) => strings.uri?.split('/')[3] ?? []);

  expect([valueOf('virtual-host'), ...paths.sort()])
    .toEqual([expected, ...['shop', encodeURIComponent(expected)].sort()]);
});

describe('sharing an account that can delete the data of its owner is a finding', () => {
  const findings = (server: any) => warningsOf(() => {
    server.account('sales').allowClient('reports', 'sales');
    objectsOf(server);
  }).map((text) => /shared-account-unlimited/.test(text));

  test.each([
    [undefined, [true]],
    [{ virtualHost: 'shop', configure: '' }, [true]],
    [{ virtualHost: 'shop', configure: '^.+$', read: '^sales' }, [true]],
    [{ virtualHost: 'shop', configure: '', read: '^sales' }, []],
    [{ virtualHost: 'sales/eu' }, []],
  ])('for RabbitMQ with %j: %j', (permission, expected) => {
    expect(findings(broker(permission && [permission]))).toEqual(expected);
  });

  test.each([
    [{}, [true]], [{ database: 1 }, [true]], [{ keyPrefixes: ['s'] }, [true]],
    [{ keyPrefixes: ['sales:'] }, []], [{ readOnly: true }, []],
  ])('for Valkey with %j: %j', (props, expected) => {
    const accounts = [{ name: 'shop', keyPrefixes: ['shop:'] }, { name: 'sales', ...props }];
    expect(findings(aKeyValueStore(chartWith(), { accounts }))).toEqual(expected);
  });
});

test.each([aDatabase, aWebApp])('a connection to another App is a warning', (server) => {
  const chart = aLenientChart();

  expect(warningsOf(() => [aWorker(chart).connectTo(server(aLenientChart())), objectsOf(chart)]))
    .toEqual([expect.stringMatching(/points to another App.*allowClient/)]);
});
