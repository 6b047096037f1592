import { Chart, Duration } from 'cdk8s';
import { Connection, Health, PatternDefaults, Probe, StatelessWebApp } from '../../lib';
import { aChart, aDatabase, aLenientChart, aWebApp, objectsOf } from '../given';

/** A value without type checks, as in JavaScript. */
const untyped = (value: unknown): any => value;

describe('unknown props', () => {
  test.each<[string, (chart: Chart) => unknown, string]>([
    ['a misspelt prop', (chart) => aWebApp(chart, untyped({ replica: 3 })), '[shop/api] unknown prop \'replica\': did you mean \'replicas\'?'],
    ['a prop in upper case', (chart) => aWebApp(chart, untyped({ Replicas: 3 })), '[shop/api] unknown prop \'Replicas\': did you mean \'replicas\'?'],
    ['a prop outside its group', (chart) => aDatabase(chart, untyped({ volumeAttributes: 1 })), '[shop/orders] unknown prop \'volumeAttributes\': did you mean \'storage.volumeAttributes\'?'],
    ['a misspelt prop in a group', (chart) => aWebApp(chart, untyped({ lifecycle: { shutdwonTimeout: Duration.seconds(5) } })), '[shop/api] lifecycle: unknown prop \'shutdwonTimeout\': did you mean \'shutdownTimeout\'?'],
    ['a misspelt prop in a list', (chart) => aDatabase(chart, untyped({ databases: [{ name: 'a' }, { name: 'b', ovner: 'c' }] })), '[shop/orders] databases[1]: unknown prop \'ovner\': did you mean \'owner\'?'],
    ['a misspelt prop of a factory', (chart) => aWebApp(chart, { health: Health.of({ readiness: Probe.http('/', untyped({ timeOut: 1 })) }) }), '[shop/api] readiness probe: unknown prop \'timeOut\': did you mean \'timeout\'?'],
    ['a prop without a similar name', (chart) => aWebApp(chart, untyped({ scheduling: { pool: 'a' } })),
      '[shop/api] scheduling: unknown prop \'pool\': leave it out, or use one of priorityClass, nodeSelector, tolerations, zones, hostSpread, runtimeClass, architecture, zoneSpread, nodeAffinity, podAffinity, podAntiAffinity, schedulerName'],
  ])('rejects %s, also without strict', (_, build, message) => {
    expect(() => build(aLenientChart())).toThrow(new Error(message));
  });

  test('rejects a misspelt default', () => {
    expect(() => PatternDefaults.of(aChart()).set(untyped({ sizes: { large: { memry: 1 } } })))
      .toThrow(new Error('[shop] PatternDefaults.sizes.large: unknown prop \'memry\': did you mean \'memory\'?'));
  });

  test('rejects a typo of a required prop', () => {
    expect(() => aWebApp(aChart()).connectTo(Connection.external(untyped({ host: 'a.b', port: 1 }))))
      .toThrow(new Error('[shop/api] Connection.external(): unknown prop \'port\': did you mean \'ports\'?'));
  });

  test('ignores an undefined prop', () => {
    expect(objectsOf(aWebApp(aChart(), untyped({ replica: undefined })))).toEqual(objectsOf(aWebApp(aChart())));
  });

  test('accepts names that users choose', () => {
    const free = { replica: 'a' };
    const props = { image: 'ghcr.io/acme/api:1.4.2', port: 8080, env: free, metadata: { labels: free, podAnnotations: free }, scheduling: { nodeSelector: free } };
    expect(() => new StatelessWebApp(aChart(), 'api', props)).not.toThrow();
  });
});
