// @engines postgresql-18
// @needs monitoring-definitions
// @set-up updates/set-up.ts
import { isDeepStrictEqual } from 'node:util';
import { Chart } from 'cdk8s';
import { unappliedField } from '../../../lib/cli/progress/diagnosis';
import { stored } from '../../../lib/analysis/updates';
import { everything } from '../../everything';
import { OUTSIDE, tryKubectl } from '../helpers/cluster';
import { newApp, objectsIn } from '../helpers/new-app';

const MANIFESTS: any[] = objectsIn(everything(new Chart(newApp(), 'all', { namespace: OUTSIDE })));

/** Each copy of a value that lacks one field or item, or has one other value, with its path. */
function* edits(value: any, path = ''): Generator<[string, any]> {
  if (typeof value !== 'object') {
    yield [`${path} changed`, typeof value === 'boolean' ? !value : value + 1];
    return;
  }
  for (const key of Object.keys(value)) {
    const shaped = (fields: object) => Array.isArray(value) ? Object.values(fields) : fields;
    const { [key]: item, ...rest } = value;
    yield [`${path}.${key} removed`, shaped(rest)];
    for (const [where, edited] of edits(item, `${path}.${key}`)) yield [where, shaped({ ...value, [key]: edited })];
  }
}

describe.each([
  ['a client-side apply', []],
  ['a server-side apply', ['--server-side']],
  ['an apply as by Flux', ['--server-side', '--field-manager=kustomize-controller']],
])('after %s, status', (_, flags) => {
  let pairs: any[][];

  beforeAll(async () => {
    const args = ['-n', OUTSIDE, 'apply', ...flags, '--dry-run=server', '--show-managed-fields', '-ojson', '-f', '-'];
    // the cluster lacks some of the custom kinds
    const { stdout } = await tryKubectl(args, { input: MANIFESTS.map((one) => JSON.stringify(one)).join('\n') });
    pairs = JSON.parse(stdout).items.map((live: any) =>
      [MANIFESTS.find(({ kind, metadata }) => kind === live.kind && metadata.name === live.metadata.name), live]);
    expect(pairs.length).toBeGreaterThan(0.9 * MANIFESTS.length);
  });

  test('finds no difference from the same manifests', () => {
    expect(pairs.flatMap(([declared, live]) => unappliedField(declared, live) ?? [])).toEqual([]);
  });

  test('finds each removed or changed field, in an object of each built-in kind', () => {
    const builtIn = pairs.filter(([{ apiVersion }]) => /^[^.]+$|^(rbac|networking)\./.test(apiVersion));
    const samples = [...new Map(builtIn.map((pair) => [pair[0].kind, pair])).values()];
    const missed = samples.flatMap(([declared, live]) => [...edits(declared)]
      .filter(([path]) => !/^\.(apiVersion|kind|metadata)|\.(spec|template|jobTemplate) removed/.test(path))
      .filter(([, edited]) => !unappliedField(edited, live) && !isDeepStrictEqual(stored(edited), stored(declared)))
      .map(([path]) => declared.kind + path));

    expect(samples.length).toBeGreaterThan(10);
    expect(missed).toEqual([]);
  });
});
