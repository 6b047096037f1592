// The library's own engines need nothing that custom engines lack.
import type { Construct } from 'constructs';
import * as fc from 'fast-check';
import {
  AppSecret, ClusterFacts, DatabaseEngine, Durability, Engine, EngineConformance, EngineSpec, Metrics, MysqlVersion, PostgresVersion,
  RabbitmqProtocol, ServerTls,
} from '../../lib';
import { aStore } from '../backup/given';
import { aLenientChart, objectsOf, rabbitmq, valkey } from '../given';
import { runs, sampleOf } from '../sweep';
import { MYSQL } from './mysql/sample';
import { POSTGRESQL } from './postgresql/sample';
import { RABBITMQ } from './rabbitmq/sample';
import { ClusterProps, EngineSample, WITH_ACCOUNTS, aCluster } from './sample';
import { VALKEY } from './valkey/sample';

beforeAll(() => jest.spyOn(console, 'warn').mockImplementation());
afterAll(() => jest.restoreAllMocks());

class AsCustomEngine extends Engine {
  public readonly product: string;
  public readonly version: string;

  public constructor(private readonly engine: Engine) {
    super();
    ({ product: this.product, version: this.version } = engine);
  }

  public override get durabilities(): Durability[] {
    return this.engine.durabilities;
  }

  public bind(scope: Construct, cluster: ClusterFacts): EngineSpec {
    return this.engine.bind(scope, cluster);
  }
}

/** Without the controller's setting for it, and the digests that depend on that. */
const withoutFirstBackup = (object: object) => JSON.stringify(object)
  .replace(/\\"onDemand\\": \{[^}]*\}|(?<=declaration":"|orders-controller-)\w+/g, '');

/** The digest of the declaration covers them. */
const OF_SYSCTLS = ['sysctls', 'cdk8s-patterns/declaration'];

const tls = ServerTls.fromSecret(AppSecret.existing('orders-tls', ['tls.crt', 'tls.key', 'ca.crt']));

describe.each(sampleOf<[string, EngineSample, Engine]>([
  ['PostgreSQL', POSTGRESQL, DatabaseEngine.postgresql({
    version: PostgresVersion.V17, tls, extensions: [{ name: 'pg_cron' }], logicalSlots: [{ name: 'changes', database: 'orders' }],
  })],
  ['MySQL', MYSQL, DatabaseEngine.mysql({ version: MysqlVersion.V8_4, tls, parameters: { max_connections: '100' } })],
  ['RabbitMQ', RABBITMQ, rabbitmq({ tls, tlsBetweenMembers: true, protocols: Object.values(RabbitmqProtocol) })],
  // only DATA has backups
  ['Valkey', { ...VALKEY, props: WITH_ACCOUNTS.props }, valkey({ tls })],
], 4))('%s as a custom engine', (_, sample, fullest) => {
  /** The backup programs of custom engines have more rights, and a CronJob starts their first backup. They set no sysctls. */
  const render = (props: Partial<ClusterProps>) => objectsOf(aCluster(sample, aLenientChart(), props))
    .filter(({ kind, metadata }) => !['Deployment', 'CronJob', 'ReplicaSet'].includes(kind) && !metadata.name.includes('-programs-'))
    .filter(({ kind }) => kind !== 'Role' || !(props.backup ?? props.restoreFrom))
    .map((object) => JSON.parse(JSON.stringify(object,
      (key, value) => sample === MYSQL && OF_SYSCTLS.includes(key) ? undefined : value)))
    .map((object) => props.backup ? withoutFirstBackup(object) : object);

  test('has no findings', () => {
    expect(EngineConformance.findings(new AsCustomEngine(sample.engine()))).toEqual([]);
  });

  test('passes all checks, and has the same objects', async () => {
    const others = fc.record<Partial<ClusterProps>>({
      members: fc.constantFrom(1, 3, 5),
      metrics: fc.constant(Metrics.prometheus()),
      backup: fc.constant({ store: aStore() }),
      restoreFrom: fc.constant({ store: aStore(), path: 'shop/earlier' }),
    }, { requiredKeys: [] });
    await fc.assert(fc.property(fc.oneof(sample.props(), fc.constant({ engine: fullest })), others, (own, more) => {
      const props = { engine: sample.engine(), ...own, ...more };
      expect(render({ ...props, engine: new AsCustomEngine(props.engine) })).toEqual(render(props));
    }), { seed: 20_264, numRuns: runs(40), endOnFailure: true });
  });
});
