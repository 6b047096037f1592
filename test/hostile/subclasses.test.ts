import { Chart } from 'cdk8s';
import * as library from '../../lib';
import { aChart, aDatabase, aWebApp, objectsOf, postgresql, rabbitmq, warningsOf } from '../given';
import { DEPENDENCIES, api, constructs, propsOf } from './run-test-cases';
import { TestCases } from './test-cases';

const testCases = new TestCases(api);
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

function build(name: string, Class: any, more: object = {}, chart = aChart()): any {
  const props = { ...testCases.valid(propsOf(name)), ...DEPENDENCIES[name], ...SETUPS[name]?.(chart), ...more };
  const construct = new Class(chart, 'api', props);
  if (name === 'Migration') {
    construct.connectTo(aDatabase(chart));
  }
  return construct;
}

function synth(construct: any): { objects?: any[]; unknown: string[] } {
  let objects: any[] | undefined;
  const lines = warningsOf(() => (objects = objectsOf(construct)));
  return { objects, unknown: lines.filter((line) => line.includes('unknown prop')) };
}

describe.each(constructs())('a subclass of %s', (name) => {
  const Base = (library as any)[name];
  class Subclass extends Base {}

  test('can pass its own props to super', () => {
    const own = { team: 'shop', imageTag: '1.4.2', oncall: null, onReady: () => undefined };

    expect(synth(build(name, Subclass, own))).toEqual({ ...synth(build(name, Base)), unknown: [] });
  });

  const props = testCases.props(api[propsOf(name).type.fqn!]);
  const prop = (props.find((one) => one.optional && !(one.name in (DEPENDENCIES[name] ?? {}))) ?? props[0]).name;

  test(`gets a warning or an error for a typo of ${prop}`, () => {
    const typo = `${prop.slice(0, -1)}X`;
    let report: string;
    try {
      report = synth(build(name, Subclass, { [prop]: undefined, [typo]: 1 })).unknown.join();
    } catch (error) {
      // a required prop
      report = String(error);
    }

    expect(report).toMatch(new RegExp(`unknown prop '${typo}'( is ignored)?: did you mean '${prop}'`));
  });
});

describe('a member of a construct whose type is required has a value', () => {
  function missing(construct: any, name: string): string[] {
    const declaration = Object.values(api).find((one) => one.name === name)!;
    const own = (declaration.properties ?? []).filter((member: any) => !member.optional && !member.static && !member.docs?.deprecated)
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
    const props = hasAccount ? { account: library.Account.existing('mine') } : {};

    expect(missing(build(name, (library as any)[name]), name)).toEqual([]);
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
