import { Chart, Size } from 'cdk8s';
import { NatsEngine } from '../../../apps/events/nats-engine';
import {
  BrokerEngine, DatabaseEngine, HostSpread, KeyValueEngine, KeyValueStore, MessageBroker, Peer, ReplicatedDatabase,
  ReplicatedDatabaseProps, ReplicatedWorkload, ServerTls, ValkeyPurpose,
} from '../../../lib';
import { NAMESPACE } from './cluster';
import { engine } from './engine';
import {
  MYSQL_IMAGE, MYSQL_VERSION, POSTGRES_VERSION, RABBITMQ_IMAGE, RABBITMQ_VERSION, VALKEY_IMAGE, VALKEY_VERSION,
} from '../engines/images';
import { LOAD_LABELS } from './load';
import { newApp } from './new-app';

/** `parameters` are for databases. */
type Props = Omit<ReplicatedDatabaseProps, 'engine'> & { tls?: ServerTls; parameters?: Record<string, string> };

/** Little WAL, so that it fits on a small volume. */
const LITTLE_WAL = { max_wal_size: '128MB', min_wal_size: '32MB' };

/** By the driver of the load, with the names that its clients use. */
const CLUSTERS: Record<string, (chart: Chart, props: Props) => ReplicatedWorkload> = {
  postgresql: (chart, { tls, parameters = LITTLE_WAL, ...props }) => new ReplicatedDatabase(chart, engine.cluster,
    { ...props, engine: DatabaseEngine.postgresql({ version: POSTGRES_VERSION, parameters, tls }) }),
  mysql: (chart, { tls, parameters, ...props }) => new ReplicatedDatabase(chart, engine.cluster, {
    ...props, databases: [{ name: 'blog' }],
    engine: DatabaseEngine.mysql({ version: MYSQL_VERSION, image: MYSQL_IMAGE, parameters, tls }),
  }),
  rabbitmq: (chart, { tls, ...props }) => new MessageBroker(chart, engine.cluster,
    { ...props, engine: BrokerEngine.rabbitmq({ version: RABBITMQ_VERSION, image: RABBITMQ_IMAGE, tls }) }),
  valkey: (chart, { tls, ...props }) => new KeyValueStore(chart, engine.cluster,
    { ...props, engine: KeyValueEngine.valkey({ version: VALKEY_VERSION, image: VALKEY_IMAGE, purpose: ValkeyPurpose.DATA, tls }) }),
  jetstream: (chart, props) => new MessageBroker(chart, engine.cluster, { ...props, engine: new NatsEngine() }),
};

/** The manifests of the engine's cluster alone, without an app. `extend` can add clients. */
export function synthCluster(props: Partial<Props>, extend?: (cluster: ReplicatedWorkload) => void): string {
  const app = newApp();
  const cluster = CLUSTERS[engine.clients.driver](new Chart(app, 'alone', { namespace: NAMESPACE }), {
    storage: { size: Size.gibibytes(10) }, resources: { cpu: '50m' }, scheduling: { hostSpread: HostSpread.PREFERRED }, ...props,
  });
  cluster.networkPolicy.allowFrom(Peer.pods(LOAD_LABELS), cluster._cluster.spec.ports.map(({ port }) => port));
  extend?.(cluster);
  return app.synthYaml();
}
