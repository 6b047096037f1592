import { readFileSync as read } from 'fs';
import * as fc from 'fast-check';
import { withoutHookPrograms } from '../../../lib/analysis/objects';
import { compactPython, stripPython, stripShell } from '../../../lib/pod/config';
import { sampleOf } from '../../sweep';

type Edit = (source: string) => string;

/** Renders a database or broker with a library in which the programs with matching paths are edited. */
function render(product: string, paths: RegExp, edit: Edit): any[] {
  const fs = jest.requireActual('fs');
  const readFileSync = (path: string, encoding: string) =>
    /\.(py|sh)$/.test(path) && paths.test(path) ? edit(fs.readFileSync(path, encoding)) : fs.readFileSync(path, encoding);
  jest.doMock('fs', () => ({ ...fs, readFileSync }));
  let objects: any[] = [];
  jest.isolateModules(() => {
    const given = jest.requireActual('../../given');
    const [chart, engine] = [given.aChart(), given[product]()];
    objects = given.objectsOf(product === 'rabbitmq' ? given.aBroker(chart, undefined, { engine }) : given.aDatabase(chart, { engine }));
  });
  return objects;
}

const templateOf = (objects: any[], kind: string) => JSON.stringify(objects.find((object) => object.kind === kind).spec.template);
const REVISIONS = read(require.resolve('../../../lib/programs/cdk8s_patterns/engine/controller/revisions.py'), 'utf8');
const MEMBER_PROGRAMS = new RegExp(REVISIONS.match(/^MEMBER_PROGRAMS = re.compile\(r'(.+)'\)$/m)![1], 'g');
/** The pod template as the controller compares it. */
const serverOf = (objects: any[]) => templateOf(objects, 'StatefulSet').replace(MEMBER_PROGRAMS, '"');
const addStatement: Edit = (source) => `${source}CHANGED=1\n`;
const reword: Edit = (source) => `${source.replace(/^( *)"""(?=\w)/gm, '$1"""Reworded.\n\n').replace(/(^| {2})# /gm, '$1# reworded: ')}\n# it's new\n`;

describe.each(sampleOf<[string, RegExp, RegExp]>([
  ['postgresql', /\/(switchover|member)\.py/, /\/supervise\.py/],
  ['mysql', /\/(switchover|member)\.py/, /\/healing\.py/],
  ['rabbitmq', /\/stop\.sh/, /\/broker\.sh/],
], 3))('in the programs of %s', (product, ofHook, importedByServer) => {
  const before = render(product, /^$/, addStatement);

  test('reworded comments and docstrings change no manifest', () => {
    expect(render(product, /./, reword)).toEqual(before);
  });

  test('a change of the controller restarts only the controller', () => {
    const after = render(product, /controller\/engine\.py/, addStatement);

    expect(templateOf(after, 'StatefulSet')).toBe(templateOf(before, 'StatefulSet'));
    expect(templateOf(after, 'Deployment')).not.toBe(templateOf(before, 'Deployment'));
  });

  test('a change of the preStop hook is for new pods, and restarts no server', () => {
    const after = render(product, ofHook, addStatement);

    expect(templateOf(after, 'StatefulSet')).not.toBe(templateOf(before, 'StatefulSet'));
    expect(serverOf(after)).toBe(serverOf(before));
  });

  test('a change of a shared module that members do not import restarts no server', () => {
    expect(serverOf(render(product, /\/status_report\.py/, addStatement))).toBe(serverOf(before));
  });

  test('diff leaves the same name out of the pod template as the controller', () => {
    expect(withoutHookPrograms(JSON.parse(templateOf(before, 'StatefulSet')))).toEqual(JSON.parse(serverOf(before)));
  });

  test('a change of a module of the server restarts it', () => {
    expect(serverOf(render(product, importedByServer, addStatement))).not.toBe(serverOf(before));
  });
});

describe('stripping a program', () => {
  const prose = fc.string({ unit: fc.constantFrom('a', ' ', '#', '\'', '"', '(', ']', '\\') });
  const commented = (statements: string[]) => fc.array(fc.tuple(fc.constantFrom(...statements), prose));

  test.each([
    ['Python', stripPython, ['a = \'# "\'', 'b = "\\" #"', 'c = """\n\n# kept \n"""', 'd = [\n    \'kept\'\n]', 'e = 1 + \\\n    2', '\'-\'.join(d)']],
    ['shell', stripShell, ['echo \' # "\'', 'echo "\\" #"', 'echo $# ${a#b} \\#']],
  ])('in %s removes any comment, and keeps strings that look like one', async (_, strip, statements) => {
    await fc.assert(fc.property(commented(statements), (lines) => {
      expect(strip(lines.map(([code, text]) => `  # ${text}\n\n${code}  # ${text}\n`).join(''))).toBe(lines.map(([code]) => `${code}\n`).join(''));
    }), { seed: 1 });
  });

  test.each([
    ['def f(a: Dict[str, int], *b: \'B\', c: str = \':\') -> Tuple[A, B]:', 'def f(a, *b, c=\':\'):'],
    ['def f(a: Any = lambda: {1: 2}, b=x[1:], c: int = 1):', 'def f(a=lambda: {1: 2}, b=x[1:], c=1):'],
    ['class A:\n    b: int = f(1,\n               """\n    kept""")', 'class A:\n  b: int = f(1,\n             """\n    kept""")'],
  ])('compacts %j', (source, compact) => {
    expect(compactPython(source)).toBe(`${compact}\n`);
  });

  test('leaves no body empty', () => {
    expect(stripPython('"""A."""\nclass A:\n    """B."""\n    def f():\n        """C."""\n    def g():\n        """D."""'))
      .toBe('class A:\n    def f():\n        pass\n    def g():\n        pass\n');
  });
});
