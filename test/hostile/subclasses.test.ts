import { Chart } from 'cdk8s';
import * as library from '../../lib';
import { aChart, aDatabase, aLenientChart, aWebApp, objectsOf, postgresql, rabbitmq, warningsOf } from '../given';
import { readRecording } from '../released/release';
import { DEPENDENCIES, api, constructs, propsOf } from './run-test-cases';
import { TestCases } from './test-cases';

const testCases = new TestCases(api);
const { types: released } = readRecording('assembly') as any;
/** The props that a struct had in the last release. */
const releasedPropsOf = (fqn: string): string[] => [
  ...released[fqn]?.properties?.map(({ name }: any) => name) ?? [], ...released[fqn]?.interfaces?.flatMap(releasedPropsOf) ?? [],
];
const aFolder = (chart: Chart) => new library.PersistentFolder(chart, 'uploads', testCases.valid(propsOf('PersistentFolder')));

/** Props for which the generated values aren't valid. */
const SETUPS: { [name: string]: (chart: Chart) => object } = {
  Exposure: (chart) => ({ target: aWebApp(chart, {}, 'target') }),
  FolderBackup: (chart) => ({ folder: aFolder(chart) }),
  MessageBroker: () => ({ engine: rabbitmq() }),
  Migration: (chart) => ({ before: [aWebApp(chart, {}, 'target')] }),
  NetworkPolicy: (chart) => ({ labels: new library.Labels(chart, { instance: 'api', component: 'web' }) }),
  ReplicatedDatabase: () => ({ engine: postgresql() }),
  StatefulApp: () => ({ ports: [library.Port.http('http', 8080)] }),
};

function build(name: string, Class: any, more: object = {}, chart = aLenientChart()): any {
  const props = { ...testCases.valid(propsOf(name)), ...DEPENDENCIES[name], ...SETUPS[name]?.(chart), ...more };
  const construct = new Class(chart, 'api', props);
  if (name === 'Migration') {
    construct.connectTo(aDatabase(chart));
  }
  return construct;
}

function synth(construct: any): any[] {
  let objects: any[] = [];
  warningsOf(() => (objects = objectsOf(construct)));
  return objects;
}

describe.each(constructs())('a subclass of %s', (name) => {
  const Base = (library as any)[name];
  class Subclass extends Base {}

  test('can pass its own props to super', () => {
    const own = { team: 'shop', imageTag: '1.4.2', oncall: null, onReady: () => undefined };

    expect(synth(build(name, Subclass, own))).toEqual(synth(build(name, Base)));
  });

  const props = testCases.props(api[propsOf(name).type.fqn!]);
  const prop = (props.find((one) => one.optional && !(one.name in (DEPENDENCIES[name] ?? {}))) ?? props[0]).name;

  test(`gets an error for a typo of ${prop}`, () => {
    const typo = `${prop.slice(0, -1)}X`;

    expect(() => build(name, Subclass, { [prop]: undefined, [typo]: 1 }))
      .toThrow(`unknown prop '${typo}': did you mean '${prop}'`);
  });

  test('gets an error for each prop of the last release that is gone, as the class itself does', () => {
    const gone = releasedPropsOf(propsOf(name).type.fqn!).filter((one) => !props.some((other) => other.name === one));

    for (const Class of [Base, Subclass]) {
      gone.forEach((one) => expect(() => build(name, Class, { [one]: true })).toThrow(`'${one}' no longer exists`));
    }
  });
});

describe('a member of a construct whose type is required has a value', () => {
  function missing(construct: any, name: string): string[] {
    const declaration = Object.values(api).find((one) => one.name === name)!;
    const own = (declaration.properties ?? []).filter((member: any) => !member.optional && !member.static)
      .filter((member) => construct[member.name] === undefined).map((member) => `${name}.${member.name}`);
    return [...own, ...api[declaration.base!] ? missing(construct, api[declaration.base!].name) : []];
  }

  function inDevelopment(): Chart {
    const chart = aChart();
    library.PatternDefaults.of(chart).set({ stage: library.Stage.DEVELOPMENT });
    return chart;
  }

  test.each(constructs())('in %s, also with one pod and an existing ServiceAccount', (name) => {
    const hasAccount = testCases.props(api[propsOf(name).type.fqn!]).some((prop) => prop.name === 'account');
    // without one, as in a stage without a store, it creates nothing, and `cronJob` throws
    const needed = name === 'FolderBackup' ? { backup: { store: library.BackupStore.snapshots() } } : {};
    const props = hasAccount ? { account: library.Account.existing('mine') } : needed;

    expect(missing(build(name, (library as any)[name], needed), name)).toEqual([]);
    expect(missing(build(name, (library as any)[name], props, inDevelopment()), name)).toEqual([]);
  });

  test('and the optional members have the objects that exist', () => {
    const [app, database] = [aWebApp(aChart()), aDatabase(aChart())];
    const single = aWebApp(inDevelopment(), { account: library.Account.existing('mine') });

    expect([app.ownServiceAccount, app.podDisruptionBudget, database.podDisruptionBudget].map((object) => object?.kind))
      .toEqual(['ServiceAccount', 'PodDisruptionBudget', 'PodDisruptionBudget']);
    expect([single.ownServiceAccount, single.podDisruptionBudget]).toEqual([undefined, undefined]);
  });
});
