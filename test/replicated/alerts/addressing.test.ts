import { readFileSync } from 'fs';
import { join } from 'path';
import { Metrics } from '../../../lib';
import { aChart, aDatabase, aWebApp, objectOf } from '../../given';
import { CLUSTERS, Create, METRICS, SUBJECTS, groupsOf } from './given';

const SECTIONS = new Map(readFileSync(join(__dirname, '../../../docs/how-to/runbooks.md'), 'utf8').split(/^## /m)
  .map((text) => [text.split('\n')[0].toLowerCase().replace(/\W+/g, '-'), text]));

const alertsOf = (create: Create, namespace?: string) =>
  groupsOf(create, namespace).flatMap(({ rules }) => rules).filter(({ alert }) => alert);

describe('each built-in alert', () => {
  test.each(Object.keys(SUBJECTS))('of %s has its labels, a command, and a runbook that names it', (subject) => {
    const alerts = alertsOf(SUBJECTS[subject], 'shop');
    expect(alerts.length).toBeGreaterThan(3);
    for (const { alert, labels: { severity, ...labels }, annotations } of alerts) {
      expect(labels).toEqual({ namespace: 'shop', app_kubernetes_io_instance: 'orders', team: 'payments' });
      expect(annotations.description).toMatch(/ orders, run: (kubectl|npx) .*--namespace shop /);
      const section = SECTIONS.get(annotations.runbook_url.split('/docs/how-to/runbooks.md#')[1])!;
      expect(section).toContain(`\`${alert}\``);
      expect([alert, section.includes(`**\`${alert}\`**`)]).toEqual([alert, severity === 'critical']);
    }
    expect(JSON.stringify(alerts)).not.toMatch(/\{(selector|starting)|\{(instance|namespace)\}/);
  });

  test('names no namespace if its chart has none', () => {
    expect(JSON.stringify(alertsOf((chart) => aDatabase(chart, { metrics: METRICS }))))
      .not.toMatch(/--namespace|namespace["=]|undefined/);
  });
});

describe('the controller', () => {
  test('gets the certificate without its key', () => {
    const chart = aChart();
    CLUSTERS.MySQL(chart);
    const { volumes } = objectOf(chart, 'Deployment', 'orders-controller').spec.template.spec;
    expect(volumes.filter(({ secret }: any) => secret?.secretName === 'orders-tls'))
      .toMatchObject([{ secret: { items: [{ key: 'tls.crt' }], optional: true } }]);
  });
});

describe('a custom alert', () => {
  test('keeps its description and its runbook', () => {
    const alerts = [{ name: 'Slow', expr: 'slow', summary: 'slow', description: 'scale', runbookUrl: 'http://a' }];
    const [{ annotations }] = alertsOf((chart) => aWebApp(chart, { metrics: Metrics.prometheus({ alerts }) }), 'shop');
    expect(annotations).toEqual({ summary: 'slow', description: 'scale', runbook_url: 'http://a' });
  });
});

describe('alertLabels', () => {
  test.each<[Record<string, string>, string]>([
    [{ 'on-call': 'a' }, ' has \'on-call\', which is no label of Prometheus: use a name such as \'on_call\''],
    [{ severity: 'info' }, ' has \'severity\', which each alert sets: use another name'],
    [{ team: '' }, '.team is empty, and Prometheus drops such a label: give it a value'],
  ])('rejects %j', (alertLabels, message) => {
    expect(() => aDatabase(aChart(), { metrics: Metrics.prometheus({ alertLabels }) }))
      .toThrow(new Error(`[shop/orders] metrics: alertLabels${message}`));
  });
});
