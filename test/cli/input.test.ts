import { symlinkSync, truncateSync } from 'fs';
import { join } from 'path';
import * as fc from 'fast-check';
import { stringify } from 'yaml';
import { InputError, parseManifests, readManifests } from '../../lib/cli';
import { parseQuantity } from '../../lib/analysis/objects';
import { folderWith } from './invoke';

const parse = (content: string | Buffer) => parseManifests([{ path: 'a.yaml', content: Buffer.from(content), inFolder: false }], jest.fn());
const object = (name: string) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } });
const [A, B] = [stringify(object('a')), stringify(object('b'))];
const TEMPLATE = 'is a template that wasn\'t rendered: give the output of \'helm template\'';
const bomb = (leaf: string, levels: number) =>
  `${A}l0: &l0 ${leaf}\n${Array.from({ length: levels }, (_, i) => `l${i + 1}: &l${i + 1} [${Array(10).fill(`*l${i}`).join(', ')}]\n`).join('')}`;

describe('manifests are read', () => {
  test.each([
    ['several documents', `---\n${A}---\n# nothing\n--- # comment\n${B}...\n---`],
    ['a directive', `%YAML 1.1\n---\n${A}---\n${B}`],
    ['items in any kind', stringify({ ...object('c'), items: [object('a'), object('b')] })],
    ['CRLF', `${A}---\n${B}`.replace(/\n/g, '\r\n')],
    ['a byte order mark', `\ufeff${A}---\n${B}`],
    ['UTF-16', Buffer.from(`\ufeff${A}---\n${B}`, 'utf16le')],
    ['nested lists', stringify({ kind: 'List', items: [object('a'), { kind: 'List', items: [object('b')] }, { kind: 'List', items: null }] })],
    ['a typed list', stringify({ apiVersion: 'v1', kind: 'ConfigMapList', items: [{ metadata: { name: 'a' } }, { metadata: { name: 'b' } }] })],
    ['a JSON array', JSON.stringify([object('a'), object('b')], null, '\t')],
    ['a stream of JSON objects', `${JSON.stringify(object('a'), null, 2)}\n${JSON.stringify(object('b'))}`],
  ])('with %s', (_, content) => {
    expect(parse(content).objects).toEqual([object('a'), object('b')]);
  });

  test.each([
    ['0644', 420], ['0o17', 15], ['1e3', 1000], ['on', true], ['n', false], ['12:30', '12:30'], ['2026-01-01', '2026-01-01'],
    ['{ <<: { a: 1 }, b: 2 }', { a: 1, b: 2 }], ['"{{ $labels.pod }}"', '{{ $labels.pod }}'], ['|\n  ---\n  {{ .Values.a }}', '---\n{{ .Values.a }}\n'],
  ])('with %j as kubectl reads it', (text, value) => {
    expect(parse(`${A}x: ${text}\n`).objects[0].x).toEqual(value);
  });

  test('with the first line of each object', () => {
    expect([...parse(`# a\n${A}---\n\n# b\n${B}`).origins.values()].map(({ line }) => line)).toEqual([2, 9]);
  });

  test('with the first line of each item of a list', () => {
    const list = { kind: 'List', items: [object('a'), object('b')] };
    const lines = (text: string) => [...parse(text).origins.values()].map(({ line }) => line);
    expect([lines(stringify(list)), lines(JSON.stringify(list, null, 1))]).toEqual([[3, 7], [4, 11]]);
  });

  test.each([stringify, JSON.stringify])('as one list of 9 MB', (write) => {
    const items = ['a', 'b', 'c'].map((name) => ({ ...object(name), data: { a: '@' } }));
    expect(parse(write({ items, kind: 'List' }).replace(/@/g, 'a'.repeat(3e6))).objects).toHaveLength(3);
  });

  test('with an empty item as one without fields', () => {
    expect(parse(`${A.replace('ConfigMap', 'NetworkPolicy')}spec:\n  ingress:\n  -\n`).objects[0].spec.ingress).toEqual([{}]);
  });

  test('with a warning for a Helm action that may be meant for a program', () => {
    const warn = jest.fn();
    parseManifests([{ path: 'a', content: Buffer.from(`${A}data: { a: "{{ .Values.a }}" }`), inFolder: false }], warn);
    expect(warn.mock.calls).toEqual([['warning: a:1 has a Helm action in data: if it is a template, give the output of \'helm template\'']]);
  });

  test('from subfolders, with a warning for other YAML files', () => {
    const [folder, warn] = [folderWith({ 'x/a.yml': A, 'y.json': object('b'), 'values.yaml': 'a: 1', 'README.md': '{', '.git/c.yaml': '{' }), jest.fn()];
    symlinkSync(folder, join(folder, 'loop'));
    expect(readManifests(folder, warn).objects).toEqual([object('a'), object('b')]);
    expect(warn.mock.calls).toEqual([[`warning: ${folder}/values.yaml has no Kubernetes objects, and is skipped`]]);
  });

  test('with any strings', async () => {
    const text = fc.array(fc.constantFrom('---', '\n', '...', '}', '{"', '#', 'a', 'on', '010', ': ')).map((parts) => parts.join(''));
    await fc.assert(fc.property(fc.array(text), (values) => {
      const objects = values.map((value) => ({ ...object('a'), data: { value } }));
      expect(parse(objects.map((item) => stringify(item, { version: '1.1' })).join('---\n')).objects).toEqual(objects);
    }), { seed: 1 });
  });
});

describe('invalid input is rejected', () => {
  test.each([
    ['prose', 'Hello', 'a.yaml:1 is not a Kubernetes object, because it has no apiVersion: give rendered manifests'],
    ['an object without a name', `${A}---\napiVersion: v1\nkind: Pod`, 'a.yaml:6 is not a Kubernetes object, because it has no metadata.name: give rendered manifests'],
    ['a binary file', '\x1f\0', 'a.yaml is a binary file: give Kubernetes manifests in YAML or JSON'],
    ['broken YAML, without its content', `${A}---\n${B}password: *secret`, 'a.yaml:10 is not valid YAML or JSON: unidentified alias'],
    ['a Helm condition', `{{- if .Values.on }}\n${A}{{- end }}`, TEMPLATE],
    ['a Helm value', `${A}data: {{ .Values.data }}`, TEMPLATE],
    ['a quoted Helm value', `${A}spec: { image: "x{{ .Values.a }}" }`, TEMPLATE],
    ['a template in a name', stringify(object('a-{{ name }}')), TEMPLATE],
    ['a map instead of a list', stringify({ ...object('a'), kind: 'Pod', spec: { containers: {} } }), 'a.yaml:1 is not a valid Pod: spec.containers must be a list, got a map'],
    ['an alias bomb', bomb('a', 12), 'a.yaml:1 has too many values: remove nested YAML aliases, or split the manifests'],
    ['an alias bomb of long strings', bomb('a'.repeat(100_000), 4), 'has too many values'],
    ['an alias in itself', `${A}x: &x [*x]`, 'is nested more than 200 levels deep'],
    ['deep brackets', `${A}x: ${'['.repeat(1e5)}`, 'is nested more than 200 levels deep'],
    ['deep JSON', '{"a":'.repeat(1e5), 'is nested more than 200 levels deep'],
    ['a huge item of a list', `kind: List\nitems:\n- x: ${'a'.repeat(9e6)}`, 'a.yaml:3 is a document of more than 8 MiB'],
    ['a huge document', `${A}x: ${'a'.repeat(9e6)}`, 'a.yaml:1 is a document of more than 8 MiB: split it into documents with ---'],
  ])('%s', (_, content, message) => {
    expect(() => parse(content)).toThrow(message);
  });

  test('a file of 100 MB', () => {
    const file = join(folderWith({ 'a.yaml': A }), 'a.yaml');
    truncateSync(file, 100e6);
    expect(() => readManifests(file, jest.fn())).toThrow(`${file} is larger than 64 MiB: split it, for example by namespace`);
  });

  test.each([
    [{}, 'has no Kubernetes objects'],
    [{ 'a.yaml': A, 'kustomization.yaml': 'namePrefix: x' }, 'is a kustomization that wasn\'t built'],
    [{ 'a.yaml': A, 'b.yaml': B.replace('kind', 'Kind') }, 'it has no kind'],
  ])('the folder %j', (files, message) => {
    expect(() => readManifests(folderWith(files), jest.fn())).toThrow(message);
  });

  test('any other text', async () => {
    await fc.assert(fc.property(fc.oneof(fc.string(), fc.json()), (text) => {
      expect(() => parse(`${text}\n---\nx`)).toThrow(InputError);
    }), { seed: 1 });
  });
});

describe('quantities', () => {
  test('are equal in all notations', async () => {
    await fc.assert(fc.property(fc.nat(1e6), (n) => {
      expect([`${n}m`, `${n}k`, `${n}e3`, `${n}Gi`, `${n * 1024}Mi`, n].map(parseQuantity)).toEqual([n / 1000, n * 1000, n * 1000, n * 2 ** 30, n * 2 ** 30, n]);
    }), { seed: 1 });
  });

  test.each(['', '1GB', '1K', 'Gi', null, true])('don\'t include %j', (value) => expect(parseQuantity(value)).toBeUndefined());
});
