import { isDeepStrictEqual } from 'util';
import * as cdk8s from 'cdk8s';
import * as library from '../../lib';
import { aLenientChart } from '../given';
import type { Value } from '../hostile/assembly';
import { api } from '../hostile/run-test-cases';
import { TestCases } from '../hostile/test-cases';
import { Usage, usagesOf } from '../struct-usages';
import { sampleOf, testIfFull } from '../sweep';

beforeAll(() => jest.spyOn(console, 'warn').mockImplementation());
afterAll(() => jest.restoreAllMocks());

/** Evaluates an expression, which can refer to other props of its struct. */
function evaluate(code: string, props: object): unknown {
  const names = { ...cdk8s, ...library, ...props };
  return new Function('names', `with (names) return ${code};`)(names);
}

/** The `@default` of a prop as an expression. One that starts with `- ` is prose, of which only the common forms are understood. */
function expressionOf({ docs, type }: Value, construct = ''): string | undefined {
  const text = docs?.default?.replace(/\s+/g, ' ');
  if (text === undefined || !text.startsWith('- ')) {
    return text;
  }
  const forms: [RegExp, string, boolean?][] = [
    [new RegExp(`^- .*; (\\S+) for an? \`${construct}\`$`), '$1'],
    [new RegExp(`^- .*; (\\d+) for a \`${construct}\` without a readiness probe$`), 'Duration.seconds($1)'],
    [/^- `?(\d+|true|false|'[^']*'|[A-Z]\w+\.\w+(\([^)]*\))?)`?($|[,:;] .*)/, '$1', !api[type.fqn!]?.datatype],
    [/^- (\d+) (second|minute|hour)s?($|[,:;] .*)/, 'Duration.$2s($1)'],
    [/^- none($|: .*)/, type.collection?.kind === 'array' ? '[]' : '{}', type.collection !== undefined],
    [/^- (\d+m?) CPU, (?:at most|limit) (\d+m?); (\d+) MiB memory$/, '{ cpu: "$1", cpuLimit: "$2", memory: Size.mebibytes($3) }'],
    [/^- (\d+m?) CPU, (?:at most|limit) (\d+m?); (\d+) GiB memory$/, '{ cpu: "$1", cpuLimit: "$2", memory: Size.gibibytes($3) }'],
    [/^- the id of the chart$/, '"shop"'],
  ];
  const form = forms.find(([pattern, , applies = true]) => applies && pattern.test(text));
  return form && text.replace(form[0], form[1]);
}

/** The objects of a usage with additional props, or undefined if it is rejected. */
function render({ build }: Usage, props: object): unknown {
  const chart = aLenientChart();
  try {
    build(chart, props);
    return chart.toJson();
  } catch {
    return undefined;
  }
}

/** Defaults that Kubernetes, a cloud or a program applies at run time, so the field is only rendered if the prop is set. */
const APPLIED_AT_RUN_TIME = [
  'AwsEbsOptions.throughput', 'PodDns.ndots', 'RandomSecretProps.length', 'RollingUpdateOptions.partition', 'ScheduledJobProps.suspend',
];
/** Defaults that apply at bootstrap. The controller compares only explicit values with the server, which may be restored from another cluster. */
const VERIFIED_IF_SET = ['PostgresInitdb.dataChecksums', 'PostgresInitdb.encoding', 'PostgresInitdb.walSegmentSize'];
/** The name of a stored OneOffJob has the digest of the value that was set, so setting it is a change. */
const IN_THE_NAME = ['RunOnceProps.retries'];
const EXEMPT = [...APPLIED_AT_RUN_TIME, ...VERIFIED_IF_SET, ...IN_THE_NAME];

const structs = Object.values(api).filter(({ datatype }) => datatype);
const compared = new Set<Value>();
/** Empty collections and deeply nested props are compared once, which saves a minute. */
const canDependOnConstruct = ({ type }: Value, { path }: Usage) => type.collection === undefined && path.split(/[.[]/).length <= 3;

describe('a documented default renders the same as an omitted prop', () => {
  test.each(sampleOf(structs.filter(({ name }) => usagesOf(name).length > 0), 17))('$name', (struct) => {
    const props = new TestCases(api).props(struct).filter((prop) => expressionOf(prop) !== undefined);
    const different = usagesOf(struct.name).flatMap((usage) => {
      const due = props.filter((prop) => !(prop.name in usage.given) && (!compared.has(prop) || canDependOnConstruct(prop, usage)));
      const omitted = due.length > 0 && render(usage, {});
      return (omitted ? due : []).filter((prop) => {
        const explicit = render(usage, { [prop.name]: evaluate(expressionOf(prop, usage.path.split('.')[0])!, usage.given) });
        if (explicit === undefined) {
          return false;
        }
        compared.add(prop);
        return !isDeepStrictEqual(explicit, omitted) && !EXEMPT.includes(`${struct.name}.${prop.name}`);
      }).map((prop) => `${usage.path}.${prop.name}: ${prop.docs!.default}`);
    });
    expect(different).toEqual([]);
  });

  testIfFull('for each default that is a value', () => {
    // some props reject an empty collection. Any other prop that is missed needs a usage in struct-usages.ts
    const isValue = (prop: Value) => ![undefined, '[]', '{}'].includes(expressionOf(prop));
    const missed = structs.flatMap(({ name, properties = [] }) =>
      properties.filter((prop) => isValue(prop) && !compared.has(prop)).map((prop) => `${name}.${prop.name}`));
    expect(missed).toEqual([]);
  });
});
