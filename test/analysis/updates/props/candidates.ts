import { Duration, Size } from 'cdk8s';
import * as library from '../../../../lib';
import type { Declaration, Value } from '../../../hostile/assembly';
import { api } from '../../../hostile/run-test-cases';
import { TestCases } from '../../../hostile/test-cases';

const STRINGS = ['one', 'two', '/one', '/two', 'one.example.com', 'two.example.com', 'https://one.example.com', '300m', '400m', '4', '198.51.100.0/24'];
/** Strings with a format, by the name of their prop. */
const FORMATS: [RegExp, string[]][] = [
  [/image$/i, ['ghcr.io/acme/api:1.4.3', 'ghcr.io/acme/api:1.4.4']],
  [/schedule$/i, ['15 4 * * *', '45 4 * * *']],
  [/^timeZone$/, ['Europe/Berlin']],
];
const NUMBERS = [3, 5, 2, 1, 50, 500, 4000, 9090, 0];
const KEYS = ['one', '/srv/one', 'ONE', 'example.com/one', 'ghcr.io', 'docker.io'];
const MAX_DEPTH = 3;
/** The number of values for each argument or prop inside of a value. */
const NESTED = 3;

const generator = new TestCases(api);

function attempted(create: () => unknown): unknown[] {
  try {
    return [create()].filter((value) => value !== undefined);
  } catch {
    return [];
  }
}

/** Returns values of the type of a prop. The constructs decide which of them are valid. */
export function candidates(prop: Value, depth = 0): unknown[] {
  const { primitive, collection, fqn = '' } = prop.type;
  const valid = attempted(() => generator.valid(prop));
  if (depth > MAX_DEPTH) {
    return valid;
  }
  if (collection) {
    const items = candidates({ ...prop, type: collection.elementtype }, depth);
    const made = collection.kind === 'array' ? items.map((item) => [item]) : KEYS.flatMap((key) => items.slice(0, NESTED + 2).map((item) => ({ [key]: item })));
    return [...valid.filter((value) => Object.keys(value as object).length > 0), ...made];
  }
  switch (primitive ?? fqn) {
    case 'boolean':
      return [true, false];
    case 'number':
      return /port/i.test(prop.name) ? [9090, 9091, 8080] : NUMBERS;
    case 'cdk8s.Size':
      return [Size.gibibytes(2), Size.gibibytes(4), Size.mebibytes(64), Size.mebibytes(32), Size.gibibytes(100)];
    case 'cdk8s.Duration':
      return [Duration.seconds(20), Duration.seconds(3), Duration.minutes(2), Duration.minutes(20), Duration.hours(5), Duration.days(20)];
    default:
      return primitive ? strings(prop, valid) : api[fqn] ? instances(api[fqn], valid, depth + 1) : [];
  }
}

/** Returns values that are similar to the value that a prop has, and `undefined` to remove it. */
export function variantsOf(value: unknown): unknown[] {
  const similar = (text: unknown) => typeof text === 'string' ? text.replace(/.$/, (last) => last === '1' ? '2' : '1') : text;
  return value === undefined ? [] : [Array.isArray(value) ? value.map(similar) : similar(value), undefined];
}

/** The examples in the comment of a prop have its format. */
function strings({ name, docs }: Value, valid: unknown[]): unknown[] {
  const examples = [...Object.values(docs ?? {}).join(' ').matchAll(/`'?([^`']+)'?`|'([^'\s]+)'/g)].map(([, code, quoted]) => code ?? quoted);
  const known = valid.filter((value) => typeof value === 'string' && value !== 'a');
  return FORMATS.find(([pattern]) => pattern.test(name))?.[1] ?? [...new Set([...known, ...STRINGS, ...examples])];
}

function instances(declaration: Declaration, valid: any[], depth: number): unknown[] {
  const exported = ({ name }: Declaration) => (library as any)[name];
  if (declaration.kind === 'enum') {
    return Object.values(exported(declaration));
  }
  const inner = (value: Value) => candidates(value, depth).slice(0, NESTED);
  if (declaration.datatype) {
    return [...valid, ...generator.props(declaration).flatMap((prop) => inner(prop).map((value) => ({ ...valid[0], [prop.name]: value })))];
  }
  const constants = (declaration.properties ?? []).filter((constant) => constant.static && constant.type.fqn === declaration.fqn);
  const calls = generator.factories(declaration).map(({ of, name, parameters }) =>
    (parameters.length > 0 ? inner(parameters[0]) : [undefined]).flatMap((first) =>
      attempted(() => exported(of)[name](first, ...parameters.slice(1).map((other) => other.optional ? undefined : inner(other)[0])))));
  // one value of each factory first
  return [
    ...constants.map(({ name }) => exported(declaration)[name]),
    ...calls.flatMap((values) => values.slice(0, 1)), ...calls.flatMap((values) => values.slice(1)),
  ];
}
