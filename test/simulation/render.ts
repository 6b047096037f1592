import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { App, Chart } from 'cdk8s';
import { ClaimRetention, PatternDefaults } from '../../lib';

/** Renders each combination of an engine's props for the simulation: `render.ts ENGINE FOLDER`. */
type Props = Record<string, unknown>;
interface Variants {
  /** The values of each prop that a history may have. */
  axes: Record<string, unknown[]>;
  create(chart: Chart, props: Props, whenScaled: unknown): void;
}

function combinations(axes: Variants['axes']): Props[] {
  return Object.entries(axes).reduce<Props[]>((all, [name, values]) =>
    all.flatMap((props) => values.map((value) => ({ ...props, [name]: value }))), [{}]);
}

function render({ create }: Variants, props: Props, wantFile: string): object {
  const app = new App();
  // the variants include those that cause a warning, such as a single member
  PatternDefaults.of(app).set({ strict: false, separatePrograms: false });
  const chart = new Chart(app, 'shop', { namespace: 'shop' });
  const { whenScaled, ...own } = props;
  create(chart, own, whenScaled);
  const objects = chart.toJson();
  const all = (kind: string) => objects.filter((object) => object.kind === kind);
  const files = Object.assign({}, ...all('ConfigMap').map(({ data }) => data));
  const [statefulSet] = all('StatefulSet');
  const controller = all('Deployment').find(({ metadata }) => metadata.name === `${statefulSet.metadata.name}-controller`);
  const rulesOf = ({ spec }: any) => all('RoleBinding')
    .filter(({ subjects }) => subjects.some(({ name }: any) => name === spec.template.spec.serviceAccountName))
    .flatMap(({ roleRef }) => all('Role').find(({ metadata }) => metadata.name === roleRef.name).rules);
  // the models have no TLS
  writeFileSync(wantFile, JSON.stringify({ ...JSON.parse(files['want.json']), certificate: undefined }));
  return {
    props,
    statefulSet,
    template: createHash('sha256').update(JSON.stringify(statefulSet.spec.template)).digest('hex').slice(0, 6),
    services: all('Service').map(({ metadata }) => metadata.name),
    budget: all('PodDisruptionBudget').find(({ metadata }) => metadata.name === statefulSet.metadata.name)?.spec,
    rules: { controller: rulesOf(controller), member: rulesOf(statefulSet) },
    env: Object.fromEntries((controller.spec.template.spec.containers[0].env ?? []).map(({ name, value }: any) => [name, value])),
    files: Object.fromEntries(Object.entries(files).filter(([name]) => !name.endsWith('.py'))),
  };
}

async function main(engine: string, folder: string): Promise<void> {
  const variants: Variants = await import(`./models/${engine}/variants`);
  mkdirSync(folder, { recursive: true });
  // a model of one topic has no scale-downs to test
  const whenScaled = engine.includes('_') ? [ClaimRetention.RETAIN] : [ClaimRetention.RETAIN, ClaimRetention.DELETE];
  const rendered = combinations({ ...variants.axes, whenScaled })
    .map((props, index) => render(variants, props, join(folder, `want-${index}.json`)));
  writeFileSync(join(folder, 'variants.json'), JSON.stringify({ axes: variants.axes, whenScaled, variants: rendered }));
}

void main(process.argv[2], process.argv[3]);
