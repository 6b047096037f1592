import { execFileSync } from 'child_process';
import * as fc from 'fast-check';
import { InputError } from '../../lib/cli';
import { DocumentParser } from '../../lib/cli/manifests/documents';
import { toYaml } from '../../lib/core/manifest';
import { runs } from '../sweep';
import { ODD_FILES, randomFiles } from './odd-files';

const SEED = Number(process.env.SEED ?? 0);
/** The program in `.ci/yaml/kubectl`. */
const withKubectl = process.env.KUBECTL_PARSER === undefined ? describe.skip : describe;
/** The documents as JSON has them, or null for an error. */
function read(content: string | Buffer): unknown[] | null {
  try {
    return new DocumentParser().parse(Buffer.from(content), 'a.yaml').map(({ value }) => value);
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return null;
  }
}

function readByKubectl(files: (string | Buffer)[]): (unknown[] | null)[] {
  const input = JSON.stringify(files.map((content) => Buffer.from(content).toString('base64')));
  return JSON.parse(execFileSync(process.env.KUBECTL_PARSER!, { input, encoding: 'utf8', maxBuffer: Infinity }));
}

const canonical = (documents: unknown) => JSON.stringify(documents, (_, value) =>
  value && typeof value === 'object' && !Array.isArray(value) ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => a < b ? -1 : 1)) : value);

describe('a file is read as by kubectl', () => {
  test.each(ODD_FILES)('with %s', (_, content, documents) => {
    expect(canonical(read(content))).toBe(canonical(documents));
  });

  test.each([
    ['a: .inf', 'a.yaml:1 has .inf or .nan'],
    ['a: 1\nb: !hunter2 c', /a.yaml:2 is not valid YAML or JSON: unknown scalar tag$/],
    ['  a: 1\nb: 2', 'a.yaml:2 is not valid YAML'],
    [`a:\n${' - [\n ]\n'.repeat(20_000)}`, 'deficient indentation'],
  ])('or is refused with its cause (%#)', (content, message) => {
    expect(() => new DocumentParser().parse(Buffer.from(content), 'a.yaml')).toThrow(message);
  });

  test('or is an input error, whatever it has', async () => {
    const files = await randomFiles(runs(3000), SEED);
    expect(() => files.forEach(read)).not.toThrow();
  });
});

withKubectl('the parser of kubectl', () => {
  test('reads the odd files as their table says', () => {
    expect(canonical(readByKubectl(ODD_FILES.map(([, content]) => content)))).toBe(canonical(ODD_FILES.map(([, , documents]) => documents)));
  });

  test('reads what other writers make of any object alike', async () => {
    const objects = await fc.sample(fc.dictionary(fc.string(), fc.jsonValue()), { seed: SEED, numRuns: 1000 });
    const files = objects.flatMap((one) => [toYaml(one), JSON.stringify(one, undefined, '\t')]);
    const expected = readByKubectl(files);

    expect(files.filter((file, i) => canonical(read(file)) !== canonical(expected[i]))).toEqual([]);
  });
});
