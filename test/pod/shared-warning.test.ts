import { App } from 'cdk8s';
import { PatternDefaults } from '../../lib';
import { aChart, aWebApp, warningsOf } from '../given';

test('a low ndots is one line for each chart, and each construct can acknowledge it', () => {
  const app = new App();
  for (const chart of ['a', 'b'].map((id) => aChart(id, app))) {
    const webApp = (name: string) => aWebApp(chart, { dns: { ndots: 2 } }, `${chart.node.id}-${name}`);
    const [servers, clients] = [['x', 'y'].map(webApp), ['one', 'two', 'three'].map(webApp)];
    clients.forEach((client) => servers.forEach((server) => client.connectTo(server)));
    PatternDefaults.of(clients[1]).acknowledge('service-name-not-resolved', 'the image has glibc');
  }

  expect(warningsOf(() => app.synthYaml())).toEqual(Array(2).fill(expect.stringContaining('here and in 1 more')));
});
