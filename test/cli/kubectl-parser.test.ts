import { execFileSync } from 'child_process';
import { isMap } from '../../lib/analysis/objects';
import { InputError } from '../../lib/cli';
import { DocumentParser } from '../../lib/cli/manifests/documents';
import { runs } from '../sweep';
import { ODD_FILES, randomFiles } from './odd-files';

const SEED = Number(process.env.SEED ?? 0);
/** The program in `.ci/yaml/kubectl`. */
const withKubectl = process.env.KUBECTL_PARSER === undefined ? describe.skip : describe;
/** Behind a brace, kubectl also rejects YAML that is very short, or begins like a JSON value. */
const MAY_BE_JSON = /^\s*\{/;

/** Other documents are an error in the next step. */
const areObjects = (documents: unknown[] | null) => documents !== null && documents.length > 0 && documents.every(isMap);

/** The documents as JSON has them, or null for an error. */
function read(content: string | Buffer): { documents: unknown[] | null; warnings: string[] } {
  const warnings: string[] = [];
  try {
    const documents = new DocumentParser((line) => warnings.push(line)).parse(Buffer.from(content), 'a.yaml');
    return { documents: documents.map(({ value }) => value), warnings };
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return { documents: null, warnings };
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
    expect(canonical(read(content))).toBe(canonical({ documents, warnings: [] }));
  });

  test.each([
    ['a: 1\n...\nb: 2', 3], ['  a: 1\nb: 2', 2], ['# c\n{a: 1}\n{b: 2}', 3], ['a: 1\r---\rb: 2', 3],
  ])('with a warning for what it ignores in %j', (content, line) => {
    expect(read(content)).toEqual({ documents: [{ a: 1 }], warnings: [expect.stringContaining(`a.yaml:${line} is behind the end of its document`)] });
  });

  test.each([
    ['a: [b?c]', { a: ['b?c'] }], ['a: "\\/"', { a: '/' }], ['--- {a: 1}', { a: 1 }], ['%YAML 1.2\n---\na: 1', { a: 1 }], ['a: .inf', { a: Infinity }],
  ])('with a warning that it rejects %j', (content, value) => {
    expect(read(content)).toEqual({ documents: [value], warnings: [expect.stringContaining('kubectl rejects a.yaml:1')] });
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

  test('reads random files alike, and rejects none that is read without a warning', async () => {
    const files = await randomFiles(Number(process.env.FILES ?? 10_000), SEED);
    const expected = readByKubectl(files);
    const different = files.map((file, i) => ({ file, kubectl: expected[i], ...read(file) })).filter(({ file, kubectl, documents, warnings }) => {
      if (kubectl === null) {
        return areObjects(documents) && warnings.length === 0 && !MAY_BE_JSON.test(file);
      }
      const isAlike = canonical(documents) === canonical(kubectl) && !warnings.some((warning) => warning.includes('kubectl rejects'));
      return !isAlike && (areObjects(kubectl) || areObjects(documents));
    });

    expect(different.sort((a, b) => a.file.length - b.file.length).slice(0, 20).map((one) => JSON.stringify(one))).toEqual([]);
    expect(expected.filter(Boolean).length).toBeGreaterThan(files.length / 4);
  });
});
