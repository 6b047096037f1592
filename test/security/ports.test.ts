import { readFileSync } from 'fs';
import { Size } from 'cdk8s';
import { MessageBroker, Metrics, PatternDefaults, RabbitmqProtocol, ServerTls } from '../../lib';
import { containersOf, podTemplateOf } from '../../lib/analysis/objects';
import { aChart, aDatabase, rabbitmq } from '../given';
import { render } from './accounts';

test('the table of ports has each port of the library\'s own pods', () => {
  const chart = aChart();
  PatternDefaults.of(chart).set({ metrics: Metrics.prometheus() });
  aDatabase(chart, { pooler: {} });
  [undefined, ServerTls.certManager('internal')].forEach((tls, i) => new MessageBroker(chart, `broker${i}`,
    { storage: { size: Size.gibibytes(10) }, engine: rabbitmq({ tls, protocols: Object.values(RabbitmqProtocol) }) }));
  const rendered = render(chart).flatMap((object) => containersOf(podTemplateOf(object)?.spec))
    .filter(({ image }) => !image.includes('acme'))
    .flatMap(({ ports = [] }) => ports.map(({ containerPort }: any) => String(containerPort)));
  const [, table] = readFileSync(`${__dirname}/../../docs/explanation/security.md`, 'utf8').split('| pods | port |');

  expect(table.match(/\d+/g)).toEqual(expect.arrayContaining([...new Set([...rendered, '18480'])]));
});
