import { App, Yaml } from 'cdk8s';
import { Shop } from '../../apps/shop/shop';
import { Connection } from '../../lib';
import { aChart, aMigration, aStatefulApp, aWebApp, objectOf, objectsOf, withTestData } from '../given';
import { webApp, yamlOf } from './yaml';

describe('StatelessWebApp with only the required props', () => {
  test('renders these objects', () => {
    expect(yamlOf(webApp(), {})).toMatchSnapshot();
  });
});

describe('StatefulApp with a volume for each member', () => {
  test('renders these objects', () => {
    expect(yamlOf(objectsOf(aStatefulApp(aChart())))).toMatchSnapshot();
  });
});

describe('Migration before a rollout', () => {
  test('renders these objects, and a variable of the app', () => {
    const chart = aChart();
    const api = aWebApp(chart);
    aMigration(chart, { before: [api] }).connectTo(Connection.postgresql({ host: 'db.example.com', cidrs: ['10.2.0.0/16'] }));
    expect(yamlOf(objectsOf(chart).filter(({ metadata }) => metadata.name.startsWith('migrate')))).toMatchSnapshot();
    expect(Yaml.stringify(objectOf(chart, 'Deployment', 'api').spec.template.spec.containers[0].env).replace(/d[0-9a-f]{9}/, '<digest>')).toMatchSnapshot();
  });
});

describe('shop example', () => {
  // the database has its own snapshot
  const shop = objectsOf(new Shop(withTestData(new App()), 'shop')).filter(({ metadata }) => !/^orders|-programs-/.test(metadata.name));

  test('renders these objects in addition to its database', () => {
    expect(yamlOf(shop)).toMatchSnapshot();
  });
});
