import { join } from 'path';
import { KubeObject, ObjectSet, componentOf, idOf } from '../../../../lib/analysis/objects';
import { Finding, analyzeUpdate } from '../../../../lib/analysis/updates';
import { aLenientChart } from '../../../given';
import type { Value } from '../../../hostile/assembly';
import { api } from '../../../hostile/run-test-cases';
import { TestCases } from '../../../hostile/test-cases';
import { Usage, usagesOf } from '../../../struct-usages';
import { candidates, variantsOf } from './candidates';
import { exampleUsagesOf } from './example-usages';
import { SAMPLES } from './samples';

/** The effect of a change of each prop, for the API reference. */
export const TABLE = join(__dirname, '../../../../docs/prop-effects.json');
export const UNKNOWN = 'not determined';

/** A struct that several constructs share is changed in one construct of each group, and in the first other place only if it has no effect there. */
const GROUPS: [string, RegExp][] = [
  ['apps', /^(StatelessWebApp|Worker|StaticSite)\b/], ['`StatefulApp`', /^StatefulApp\b/], ['jobs', /^OneOffJob\b/],
  ['databases and brokers', /^(ReplicatedDatabase|MessageBroker|KeyValueStore)\b/], ['CloudNativePG', /^CloudNativePg/],
];
/** The number of places at which a prop is tried in each group. */
const MAX_USAGES = 2;
const MAX_VALUES = 30;
/** The number of different results that are compared with each other. Classes and enums have more, because each value can have another effect. */
const [MAX_STATES, MAX_STATES_OF_CLASS] = [3, 5];

/** The words for the rules and effects of `diff`, in the order of the table. */
const PHRASES: { [ruleOrEffect: string]: string } = {
  'rejected': '**rejected** (KIND)', 'data-loss': '**data at risk**', 'quorum-loss': '**quorum at risk**', 'disconnect': 'can cut clients off',
  'recreated': 'recreates the KIND', 'restart': 'restarts PODS', 'job-runs': 'runs a Job', 'restart-deferred': 'applies to new pods',
  'config-reloaded': 'changes the configuration of running pods', 'scaled': 'scales', 'replicas-reset': 'scales', 'change-ignored': 'ignored by existing objects',
};

export interface Prop {
  /** `Struct.prop` */
  readonly path: string;
  readonly struct: string;
  readonly prop: Value;
}

/** The props of all structs that users pass to a construct or a method, except deprecated names. */
export function allProps(): Prop[] {
  return Object.values(api).filter(({ datatype, name }) => datatype && usagesOf(name).length > 0)
    .flatMap((struct) => new TestCases(api).props(struct).map((prop) => ({ path: `${struct.name}.${prop.name}`, struct: struct.name, prop })))
    .filter(({ prop }) => !('deprecated' in (prop.docs ?? {})));
}

/** Renders a prop with several values, and describes the updates between them. */
export function effectOf(subject: Prop): string {
  const depth = ({ path }: Usage) => path.split(/[.[]/).length;
  const usages = usagesOf(subject.struct).sort((a, b) => depth(a) - depth(b));
  const firstEffect = (places: Usage[]) =>
    places.slice(0, MAX_USAGES).reduce<string | undefined>((found, usage) => found ?? effectAt(usage, subject), undefined);
  const groupsByEffect = new Map<string | undefined, string[]>();
  for (const [group, pattern] of GROUPS) {
    const effect = firstEffect(usages.filter(({ path }) => pattern.test(path)));
    groupsByEffect.set(effect, [...groupsByEffect.get(effect) ?? [], group]);
  }
  groupsByEffect.delete(undefined);
  return [...groupsByEffect].map(([effect, groups]) => groupsByEffect.size > 1 ? `${groups.join(', ')}: ${effect}` : effect).join('. ')
    || firstEffect(usages.filter(({ path }) => !GROUPS.some(([, pattern]) => pattern.test(path))))
    || firstEffect(exampleUsagesOf(subject.struct).sort((a, b) => Number(subject.prop.name in b.given) - Number(subject.prop.name in a.given)))
    || UNKNOWN;
}

function render(build: Usage['build'], props: object): string | undefined {
  const chart = aLenientChart();
  try {
    build(chart, props);
    return JSON.stringify(chart.toJson());
  } catch {
    return undefined;
  }
}

const plain = new Map<Usage, string | undefined>();

function effectAt(usage: Usage, { path, prop }: Prop): string | undefined {
  const sample = SAMPLES[path] ?? SAMPLES[`*.${prop.name}`] ?? SAMPLES[path.replace(/\..*/, '.*')] ?? {};
  const { values = [...variantsOf((usage.given as any)[prop.name]), ...candidates(prop)], beside, build, isOnlyChecked } = sample;
  if (!plain.has(usage)) {
    plain.set(usage, render(usage.build, {}));
  }
  const states = new Set([beside ?? build ? render(build ?? usage.build, { ...beside }) : plain.get(usage)].filter(Boolean));
  const limit = api[(prop.type.collection?.elementtype ?? prop.type).fqn!] ? MAX_STATES_OF_CLASS : MAX_STATES;
  for (let i = 0; i < Math.min(values.length, MAX_VALUES) && states.size < limit; i++) {
    states.add(render(build ?? usage.build, { ...beside, [prop.name]: values[i] })).delete(undefined);
  }
  if (states.size < 2) {
    return isOnlyChecked ? 'no change of the manifests' : undefined;
  }
  return describeUpdates([...states].map((state) => JSON.parse(state!)));
}

/** The updates form a cycle, so that the prop is set, changed and removed, and a number rises and falls. */
function describeUpdates(states: KubeObject[][]): string {
  const objects = new ObjectSet(states.flat());
  const findings = states.flatMap((state, i) => analyzeUpdate(state, states[(i + 1) % states.length]).findings)
    .filter(({ severity, effect, message }) => (severity === 'error' || effect !== 'disconnect') && !message.startsWith('the rollout resumes'));
  const phraseOf = (phrase: string, { object }: Finding) => {
    const tool = ['controller', 'import', 'pooler'].find((component) => component === componentOf(objects.get(idOf(object)) ?? object));
    return phrase.replace('KIND', object.kind).replace('PODS', `the ${tool ?? 'pods'}`);
  };
  const mayRestart = findings.some(({ rule, message }) => rule === 'config-reloaded' && message.includes('restart'));
  const phrases = Object.entries(PHRASES).flatMap(([key, phrase]) =>
    findings.filter(({ rule, effect }) => key === rule || key === effect).map((found) => phraseOf(phrase, found)));
  return [...new Set(phrases)].join('; ').replace('running pods', mayRestart ? '$&, which restart if it requires that' : '$&') || 'no restart';
}
