import { Construct } from 'constructs';
import { ClusterFacts, Engine, EngineConformance, EngineSpec } from '../../lib';
import { ENGINES } from './list';
import { MemoEngine } from './memo';
import { sampleOf } from '../sweep';

beforeAll(() => jest.spyOn(console, 'warn').mockImplementation());
afterAll(() => jest.restoreAllMocks());

describe('EngineConformance with a valid engine', () => {
  test.each(sampleOf(ENGINES, ENGINES.length))('has no findings for $what', ({ engine, changed }) => {
    const later = changed.flatMap(([, props]) => props.engine ?? []);
    expect(EngineConformance.findings(engine(), later)).toEqual([]);
  });
});

/** An engine that renames a Service. */
const renamed = new MemoEngine(() => ({ endpoints: [{ suffix: 'broker', ports: ['memo'] }] }));

class Silent extends Engine {
  public readonly product = 'silent';
  public readonly version = '1';

  public bind(_: Construct, cluster: ClusterFacts): EngineSpec {
    return cluster.members > 3 ? (undefined as any).length : new MemoEngine().bind(_, cluster);
  }
}

describe('EngineConformance with an invalid engine', () => {
  test.each<[string, Engine, Engine[], string]>([
    ['rejects every cluster', new MemoEngine(() => ({ image: 'memo' })), [], 'with three members: [conformance/trial] engine.image has no tag, got \'memo\': name a version or a digest'],
    ['is random', new MemoEngine(() => ({ env: { SEED: String(Math.random()) } })), [],
      'two syntheses of the same cluster differ: each would cause an update, so use no random values and no timestamps'],
    ['fails without an error message', new Silent(), [],
      'with 5 members and zero-loss: it throws an error without cluster.fail(): Cannot read properties of undefined (reading \'length\')'],
    ['renames a Service', new MemoEngine(), [renamed],
      'as memo 1.2.0, after an update: there is no Service trial-client any more: names mustn\'t depend on anything but the cluster\'s'],
    ['renders undefined', new MemoEngine(() => ({ command: ['memo', 'undefined'] })), [],
      'with three members: StatefulSet trial: /spec/template/spec/containers/0/command/1 contains an invalid value: undefined'],
  ])('reports an engine that %s', (_, engine, later, finding) => {
    expect(EngineConformance.findings(engine, later)).toContain(finding);
  });

  test('accepts an engine that rejects a cluster with an error message', () => {
    const engine = new MemoEngine((cluster) => {
      if (cluster.members > 3) {
        cluster.fail('memo has at most 3 members: use 3');
      }
      return {};
    });
    expect(EngineConformance.findings(engine)).toEqual([]);
  });
});
