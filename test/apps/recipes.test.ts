import { existsSync, readFileSync, readdirSync } from 'fs';
import { basename, join } from 'path';
import { Chart } from 'cdk8s';
import { PatternApp } from '../../lib';
import { objectsOf, withTestData } from '../given';
import { KUBERNETES_MINORS, schemaErrors } from '../schemas/kubernetes-schema';

const ROOT = join(__dirname, '../..');
const RECIPES = readdirSync(join(ROOT, 'apps/recipes')).map((file) => basename(file, '.ts'));

const read = (file: string): string => readFileSync(join(ROOT, file), 'utf8');
const unindented = (text: string): string => text.replace(/^ +/gm, '');

describe.each(RECIPES)('the recipe %s', (name) => {
  const source = read(`apps/recipes/${name}.ts`);

  test('synthesises valid objects, and needs no acknowledgement', async () => {
    const [recipe] = Object.values<(chart: Chart) => unknown>(await import(`../../apps/recipes/${name}`));
    const app = withTestData(new PatternApp());
    const chart = new Chart(app, name, { namespace: name });

    recipe(chart);

    expect(app.synthYaml()).toContain(JSON.parse(read(`test/e2e/stand-ins/${name}/packages.json`)).name);
    expect(objectsOf(chart).flatMap((object) => schemaErrors(object, KUBERNETES_MINORS[0]))).toEqual([]);
  });

  test('is in the manual as its scenario runs it', () => {
    const [, body] = /^export function .*\n([^]+)^}/m.exec(source)!;

    expect(unindented(read('docs/how-to/applications.md'))).toContain(unindented(body));
    expect(existsSync(join(ROOT, `test/e2e/recipes/${name === 'seaweedfs' ? 'directus' : name}.test.ts`))).toBe(true);
  });
});
