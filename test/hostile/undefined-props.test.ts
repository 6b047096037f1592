import { aChart, objectsOf, warningsOf } from '../given';
import { sampleOf } from '../sweep';
import { DEPENDENCIES, api, constructs, create, methodArguments, propsOf } from './run-test-cases';
import { TestCases } from './test-cases';

/** Test cases for each struct of the public API: without its optional props, or with all of them as `undefined`. */
function casesWith(optional: (names: string[]) => object): TestCases {
  const cases = new TestCases(api, ({ fqn = '' }, valid) =>
    api[fqn]?.datatype ? [{ ...optional(cases.props(api[fqn]).map(({ name }) => name)), ...valid() }] : []);
  return cases;
}
const OMITTED = casesWith(() => ({}));
const UNDEFINED = casesWith((names) => Object.fromEntries(names.map((name) => [name, undefined])));

function outcomeOf(build: (chart) => unknown): string {
  const chart = aChart();
  let objects: unknown;
  try {
    const warnings = warningsOf(() => [build(chart), objects = objectsOf(chart)]);
    return JSON.stringify([objects, warnings]);
  } catch {
    return 'rejected';
  }
}

/** Returns the paths of the structs whose two forms have different outcomes. */
function differing(value, path, build): string[] {
  const [omitted, given] = [OMITTED, UNDEFINED].map((cases) => cases.on(value, path));
  return sampleOf(omitted.map((one, i) => [one, given[i]]), 17)
    .filter((pair) => new Set(pair.map((one) => outcomeOf((chart) => build(one.make(), one.path)(chart)))).size > 1)
    .map(([one]) => one.path);
}

describe('a prop that is undefined is the same as one that is left out', () => {
  test.each(sampleOf(constructs(), 2))('in %s, at any depth', (name) => {
    const needed = (path) => ({ ...DEPENDENCIES[name], ...DEPENDENCIES[path.split(/[.=[]/).slice(0, 2).join('.')] });
    const defined = (props) => Object.fromEntries(Object.entries(props).filter(([, value]) => value !== undefined));

    expect(differing(propsOf(name), name,
      (props, path) => create(name, { ...props, ...needed(path), ...defined(props) })))
      .toEqual([]);
  });

  test.each(sampleOf(methodArguments(), 5).map((call) => [call.path, call] as const))('in %s', (path, method) => {
    expect(differing(method.parameter, path, (value) => method.call(value, (other) => OMITTED.valid(other))))
      .toEqual([]);
  });
});
