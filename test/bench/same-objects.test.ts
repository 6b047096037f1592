import { checkSameObjects } from '../../bench/same-objects';

const object = (name: string, data = '{ port: "80" }') =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: { name: ${name}, namespace: shop }\ndata: ${data}\n`;
const stream = (...documents: string[]) => documents.join('---\n');
const OURS = stream(object('a'), object('b'));

describe('the comparison with Helm', () => {
  test('accepts the same objects in another order and notation', () => {
    const helm = stream('', `# Source: bench\n${object('b', '\n  port: \'80\'')}`, object('a'), '');
    expect(checkSameObjects(OURS, helm)).toBe(2);
  });

  test.each([
    ['Helm repeats ConfigMap shop/a', stream(object('a'), object('b'), object('a'))],
    ['only ours has ConfigMap shop/b', object('a')],
    ['only Helm has ConfigMap shop/c', stream(OURS, object('c'))],
    ['ConfigMap shop/b at /data/port', stream(object('a'), object('b', '{ port: 80 }'))],
    ['ConfigMap shop/b at /data/host', stream(object('a'), object('b', '{ port: "80", host: db }'))],
  ])('fails with: %s', (message, helm) => {
    expect(() => checkSameObjects(OURS, helm)).toThrow(`the outputs differ: ${message}`);
  });

  test('fails without objects', () => {
    expect(() => checkSameObjects('', '')).toThrow('the outputs have no objects');
  });
});
