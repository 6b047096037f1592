import * as fc from 'fast-check';

/** A file, and its documents as kubectl reads them. */
export const ODD_FILES: [name: string, content: string | Buffer, documents: unknown[]][] = [
  ['a closing bracket below its key', 'a:\n  b: [\n    1\n  ]', [{ a: { b: [1] } }]],
  ['brackets without indentation', 'a:\n  b: {\nc: 1,\n\td: 2\n}', [{ a: { b: { c: 1, d: 2 } } }]],
  ['quoted lines without indentation', 'a:\n  b: "c\nd\n\ne"\n  f: \'g\n\'', [{ a: { b: 'c d\ne', f: 'g ' } }]],
  ['a block scalar at the end of the file', 'a: |\n  b', [{ a: 'b\n' }]],
  ['numbers', '[1_000, 089, 0644, 0o17, 0x1F, -.5, 1., 1e999, _1]', [[1000, 89, 420, 15, 31, -0.5, 1, '1e999', '_1']]],
  ['keys that aren\'t strings', '{on: a, 010: b, 1.10: c}', [{ true: 'a', 8: 'b', 1.1: 'c' }]],
  ['a merge', '<<: [{a: 2}, {a: 3, b: 4}]\nb: 5', [{ a: 2, b: 5 }]],
  ['two equal keys', 'a: {b: 1}\na: {c: 2}', [{ a: { c: 2 } }]],
  ['the key __proto__', '__proto__: {a: 1}', JSON.parse('[{"__proto__": {"a": 1}}]')],
  ['a comment at the separator', 'a: 1\n---# b\nb: 2', [{ a: 1 }, { b: 2 }]],
  ['a byte order mark in each document', '\ufeffa: 1\n---\n\ufeffb: 2', [{ a: 1 }, { b: 2 }]],
  ['UTF-16BE', Buffer.from('\ufeffa: ä', 'utf16le').swap16(), [{ a: 'ä' }]],
  ['Latin-1', Buffer.from('a: ä', 'latin1'), [{ a: '\ufffd' }]],
  ['JSON objects that follow each other', '{"a":1}\n{"c":"\\/\\ud83d\\ude00"}', [{ a: 1 }, { c: '/😀' }]],
];

const SCALARS = [
  'a', 'b c', 'on', 'No', 'nULL', '~', '1', '-1', '+1', '0644', '089', '0x1F', '0o17', '0b11', '-0b1', '1_0', '1.50', '.5', '.5_0', '1e3', '1e-7',
  '0.0', '9223372036854775808', '99999999999999999999', '2026-01-01', '12:30', 'a:b', 'a#b', '-a', '-', '?a', ':a', 'a?b', 'ä😀', '<<', '=',
  '"a"', '"1"', '""', '\'a\'\'b\'', '"\\t\\x41\\u00e4\\\'\\ "', '"a\\\n  b"', '"a \n b\n\n"', '\' a\n\tb \'', 'a\n     b\n\n     c', 'aGk=', '.inf',
];
const PROPERTIES = ['&a ', '&b ', '!!str ', '!x ', '! ', '!!int ', '!!float ', '!!binary ', '&a !!map ', '!<tag:yaml.org,2002:null> '];
const NOISE = [
  ...' \t\n\r-?:,[]{}#&*!|>\'"%@`\\.0\x85\xa0\u2028\ufeff\x7f', '  ', '\n ', '\n\n', ': ', '- ', '? ', ' #', '*a', '---', '\n---\n', '\n...\n',
];

type Random = (below: number) => number;

/** Writes YAML in all its styles. */
class Writer {
  constructor(private readonly random: Random) {}

  public pick<T>(items: readonly T[]): T {
    return items[this.random(items.length)];
  }

  public block(indent: string, depth: number, isList = this.random(3) === 0): string {
    return this.some(1, () => {
      const start = isList ? '-' : this.random(12) === 0 ? `? ${this.key()}\n${indent}:` : `${this.key()}${this.rarely([' ', '\t'])}:`;
      return `${this.rarely(['\n', '# c\n', ' \n', '     # c\n'])}${indent}${start}${this.value(indent, depth, isList)}`;
    }).join('');
  }

  public flow(depth: number): string {
    const gap = () => this.pick(['', ' ', ' ', ' ', '\n', '\n   ', '\t', ' # c\n']);
    const entry = () => this.pick([
      () => this.inline(depth + 1), () => `${this.key()}: ${gap()}${this.inline(depth + 1)}`, () => `"k":${this.inline(depth + 1)}`,
    ])();
    return this.pick(['[]', '{}']).replace(/(?<=^.)/, () => this.some(0, () => gap() + entry() + gap()).join(',') + this.rarely([',']));
  }

  private value(indent: string, depth: number, inList: boolean): string {
    const inner = indent + this.pick([' ', '  ', '    ']);
    const text = () => this.some(1, () => `${inner}${this.pick(['a', 'b c ', ' d', '\te', '', '# f', '- g: h'])}\n${this.rarely(['\n'])}`).join('');
    return this.pick([
      () => ` ${this.inline(depth)}${this.rarely([' # c', '\t', ' '])}\n`,
      () => `${this.pick([' ', `\n${inner}`])}${this.inline(depth)}\n`,
      () => ` ${this.rarely(PROPERTIES)}${this.pick(['|', '>'])}${this.pick(['', '', '-', '+', '1', '2-'])}\n${text()}`,
      () => this.pick(['\n', ' *a\n', ' &a {m: 1, a: 2}\n']),
      ...depth > 2 ? [] : [
        () => ` ${this.rarely(PROPERTIES)}\n${this.block(inner, depth + 1)}`,
        () => inList ? this.block(inner, depth + 1).slice(indent.length).replace(/^ ( +)|^/, ' $1').replace(/^ /, '') : `\n${this.block(indent, depth + 1, true)}`,
      ],
    ])();
  }

  private inline(depth: number): string {
    return this.rarely(PROPERTIES) + (depth < 3 && this.random(3) === 0 ? this.flow(depth) : this.pick(SCALARS));
  }

  private key(): string {
    return this.rarely(PROPERTIES) + (this.random(6) === 0 ? this.pick([...SCALARS, '*a', '<<', '<<']) : this.pick([...'abcdefg']));
  }

  private some(least: number, write: () => string): string[] {
    return Array.from({ length: least + this.random(3) }, write);
  }

  private rarely(texts: string[]): string {
    return this.random(12) === 0 ? this.pick(texts) : '';
  }
}

/** Files in all styles of YAML and JSON. Half of them have typing errors. */
export async function randomFiles(count: number, seed: number): Promise<string[]> {
  const [numbers] = await fc.sample(fc.iterator(fc.noBias(fc.nat(2 ** 30)), { noHistory: true, minLength: Infinity }), { seed, numRuns: 1 });
  const random: Random = (below) => numbers.next().value % below;
  const writer = new Writer(random);
  const block = () => `${writer.pick(['', '', 'z: &a {m: 1, b: 2}\n'])}${writer.block('', 0, false)}`;
  const document = () => writer.pick([block, block, block, () => writer.block(writer.pick(['', ' ']), 0), () => `${writer.flow(0)}\n`,
    () => `${JSON.stringify({ a: [1, writer.pick(SCALARS)] }, undefined, random(2))}\n`])();
  return Array.from({ length: count }, () => {
    let text = writer.pick(['', '', '---\n', '# c\n']) + document() + (random(4) === 0 ? writer.pick(['---\n', '--- # c\n', '']) + document() : '');
    for (let errors = Math.max(0, random(6) - 2); errors > 0; errors--) {
      const at = random(text.length);
      text = text.slice(0, at) + (random(3) === 0 ? '' : writer.pick(NOISE)) + text.slice(at + random(2));
    }
    return writer.pick([text, text, text.trimEnd(), text.replace(/\n/g, '\r\n')]);
  });
}
