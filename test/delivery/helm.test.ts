import { execFileSync } from 'child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'fs';
import { tmpdir } from 'os';
import { join } from 'path';
import type { Chart } from 'cdk8s';
import { parseAllDocuments } from 'yaml';
import { AppConfig, FileSource, Metrics, Ordering, PatternApp } from '../../lib';
import { escapeForHelm } from '../../lib/core/manifest/helm-template';
import { aBroker, aChart, aLenientChart, aDatabase, aMigration, aWebApp, mysql, objectsOf, rabbitmq } from '../given';
import { idOf, needsOf } from './health-rules';

const withHelm = process.env.HELM_PROGRAM === undefined ? describe.skip : describe;
const folder = mkdtempSync(join(tmpdir(), 'chart-'));
const files = { '/etc/mail.tmpl': FileSource.text('{{ .CommonLabels.Values.x }} {{{ raw }}} {{- end }}') };
const ordering = Ordering.helmHooks();
const byId = (objects: any[]) => Object.fromEntries(objects.map((object) => [idOf(object), object]));
const weightOf = ({ metadata }: any) => Number(metadata.annotations['helm.sh/hook-weight']);

/** Writes a chart in the layout of `cdk8s synth --format helm`, and returns its objects. */
function synth(fill: (chart: Chart) => unknown, subfolder = 'templates'): any[] {
  writeFileSync(join(folder, 'Chart.yaml'), 'apiVersion: v2\nname: shop\nversion: 1.0.0\n');
  const app = new PatternApp({ outdir: join(folder, subfolder) });
  fill(aChart('shop', app));
  app.synth();
  return objectsOf(app);
}

function template(...args: string[]): any[] {
  const text = execFileSync(process.env.HELM_PROGRAM!, ['template', 'shop', folder, ...args], { encoding: 'utf8', maxBuffer: Infinity });
  return parseAllDocuments(text).map((document) => document.toJS());
}

afterEach(() => jest.restoreAllMocks());
afterAll(() => rmSync(folder, { recursive: true }));

withHelm('helm template', () => {
  test('returns all objects unchanged, including alerts, dashboards, programs and files with braces', () => {
    const metrics = Metrics.prometheus({ dashboard: true });
    const objects = synth((chart) => [
      aWebApp(chart, { files }), aDatabase(chart), aDatabase(chart, { engine: mysql() }, 'blog'), aBroker(chart, undefined, { engine: rabbitmq(), metrics }),
    ]);
    expect(byId(template())).toEqual(byId(objects));
  });

  test('fills in values', () => {
    synth((chart) => aWebApp(chart, { env: { REGION: '{{ .Values.region }}' } }));
    expect(byId(template('--set', 'region=eu'))['Deployment/api'].spec.template.spec.containers[0].env).toContainEqual({ name: 'REGION', value: 'eu' });
  });

  test.each(['before', 'after'])('has exactly the objects of a migration %s the rollout as hooks, with the Job last', (place) => {
    const objects = synth((chart) => aMigration(chart, { [place]: [aWebApp(chart)], files, ordering }).connectTo(aDatabase(chart)));
    const release = byId(template('--no-hooks'));
    const hooks = template().filter((object) => !(idOf(object) in release));
    const job = hooks.find(({ kind }) => kind === 'Job');
    const earlier = hooks.filter((hook) => weightOf(hook) < weightOf(job)).map(idOf);
    expect([...earlier, idOf(job)].sort()).toEqual(objects.filter(({ metadata }) => metadata.name.startsWith('migrate')).map(idOf).sort());
    expect(earlier).toContain('NetworkPolicy/migrate-to-orders');
    // the database generates its Secrets once
    expect([...new Set(needsOf(job.spec.template.spec))].filter((name) => !earlier.includes(name)).sort())
      .toEqual(['Secret/orders-db-orders', 'Secret/orders-generated-ca']);
  });
});

describe('the output for Helm', () => {
  test.each([
    ['templates', true], ['templates/production', true], ['dist', false], ['dist/templates', false],
  ])('in the folder %s is escaped: %s', (subfolder, isEscaped) => {
    synth((chart) => aWebApp(chart, { files }), subfolder);
    expect(readFileSync(join(folder, subfolder, 'shop.k8s.yaml'), 'utf8').includes('{{`{{`}}')).toBe(isEscaped);
  });

  test.each(['{{ if .Values.a }}b{{ end }}', '{{ $.Release.Name }}', '{{- include "a" . }}', '{{`{{ a }}`}}', '{{ "{{" }} a }}'])('keeps %s', (text) => {
    expect(escapeForHelm(text)).toBe(text);
  });

  test.each([['before', 1], ['after', 0]])('of a migration %s the rollout has %i warnings of files from the previous release', (place, count) => {
    const warn = jest.spyOn(console, 'warn').mockImplementation();
    const chart = aLenientChart();
    aMigration(chart, { [place]: [aWebApp(chart)], config: [new AppConfig(chart, 'settings', { files })], ordering }).connectTo(aDatabase(chart));
    objectsOf(chart);
    expect(warn.mock.calls).toEqual(Array(count).fill([expect.stringContaining('content of the previous release')]));
  });
});
