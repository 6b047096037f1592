import type { Construct } from 'constructs';
import { ClusterFacts, Durability } from './cluster-facts';
import type { EngineSpec } from './engine-spec';
import type { PostgresFeatures } from './postgres-features';

/**
 * A database or broker that `ReplicatedDatabase` or `MessageBroker` can run. `DatabaseEngine` and `BrokerEngine` have the engines of the library.
 * For another product, extend this class, in any language:
 *
 *     class NatsEngine extends Engine {
 *       public readonly product = 'nats';
 *       public readonly version = '2.12.1';
 *
 *       public bind(_scope: Construct, cluster: ClusterFacts): EngineSpec {
 *         const routes = cluster.memberHosts.map((host) => `nats://${host}:6222`).join(', ');
 *         const sync = cluster.durability === Durability.BEST_EFFORT ? '2m' : 'always';
 *         const config = [
 *           'server_name: $NAME', 'http_port: 8222', `jetstream { store_dir: /data, sync_interval: ${sync} }`,
 *           `cluster { name: ${cluster.name}, port: 6222, routes: [${routes}] }`,
 *         ];
 *         return {
 *           image: `docker.io/library/nats:${this.version}-alpine`,
 *           user: 1000,
 *           command: ['nats-server', '-c', '/etc/nats/nats.conf'],
 *           variables: { NAME: Variable.podField(PodField.NAME) },
 *           folder: { name: 'config', path: '/etc/nats', files: { 'nats.conf': config.join('\n') } },
 *           dataPath: '/data',
 *           ports: [
 *             { name: 'client', port: 4222 },
 *             { name: 'cluster', port: 6222, betweenMembers: true },
 *             { name: 'monitor', port: 8222 },
 *           ],
 *           endpoints: [{ suffix: 'client', ports: ['client'] }],
 *           readiness: Probe.http('/healthz?js-server-only=true', { port: 8222 }),
 *           liveness: Probe.http('/healthz?js-enabled-only=true', { port: 8222 }),
 *           terminationGrace: Duration.minutes(1),
 *         };
 *       }
 *     }
 *
 *     new MessageBroker(chart, 'events', { engine: new NatsEngine(), storage: { size: Size.gibibytes(10) } });
 *
 * The library derives the rest: the StatefulSet and its rolling updates, claims, Services, Secrets, RBAC, NetworkPolicies, anti-affinity, the
 * PodDisruptionBudget and the security context. Leave out the features that the product lacks: props that need them are refused.
 * `EngineConformance` tests an engine, and the page "Add an engine" of the docs has the details.
 */
export abstract class Engine {
  /** The name of the product, in lower-case letters, digits and '-': `postgresql`. */
  public abstract readonly product: string;

  /** The version of the product: `17.11`. */
  public abstract readonly version: string;

  /** The durabilities that the engine supports, the strongest first. All others are refused. */
  public get durabilities(): Durability[] {
    return Object.values(Durability);
  }

  /**
   * Defined if the engine supports the pooler and imports. Call it once its props have been checked.
   *
   * @internal
   */
  public get _postgres(): (() => PostgresFeatures) | undefined {
    return undefined;
  }

  /**
   * Returns the spec of a cluster. It is called once for each cluster, and rejects invalid props with `cluster.fail()`.
   *
   * `scope`: for objects that are specific to the engine. The library creates all others from the spec.
   */
  public abstract bind(scope: Construct, cluster: ClusterFacts): EngineSpec;
}
