/** A data store that is recognised by the name of its image. */
export interface Product {
  readonly name: string;
  readonly image: RegExp;
  /** The product that it is a fork of, and whose data it may read. */
  readonly origin?: string;
  /** Whether its members need a majority. */
  readonly hasQuorum?: boolean;
  /** Whether the format of the data changes with the second number of the version too. */
  readonly hasSeries?: boolean;
  /** Whether an upgrade must not skip a series. */
  readonly isStepwise?: boolean;
}

/** The major and the minor version. */
export type Version = [number, number | undefined];

/** PostgreSQL, whose major versions can't read each other's data. */
export const POSTGRESQL: Product = { name: 'PostgreSQL', image: /postgres|postgis|pgvector|timescaledb|^spilo/ };

const PRODUCTS: Product[] = [
  POSTGRESQL,
  { name: 'MongoDB', image: /mongo/, hasQuorum: true, hasSeries: true },
  { name: 'MariaDB', image: /mariadb-galera/, hasQuorum: true, hasSeries: true },
  { name: 'MariaDB', image: /mariadb/, hasSeries: true },
  { name: 'MySQL', image: /xtradb-cluster/, hasQuorum: true, hasSeries: true },
  { name: 'MySQL', image: /mysql|percona-server/, hasSeries: true },
  { name: 'RabbitMQ', image: /rabbitmq/, hasQuorum: true, hasSeries: true, isStepwise: true },
  { name: 'etcd', image: /etcd/, hasQuorum: true, hasSeries: true, isStepwise: true },
  { name: 'Redis', image: /(redis|valkey)-(sentinel|cluster)/, hasQuorum: true },
  { name: 'Valkey', image: /valkey/, origin: 'Redis' },
  { name: 'Redis', image: /redis/ },
  ...['Cassandra', 'Cockroach', 'Consul', 'Elasticsearch', 'Kafka', 'MinIO', 'NATS', 'OpenBao', 'OpenSearch', 'Redpanda', 'Vault', 'ZooKeeper']
    .map((name) => ({ name, image: new RegExp(`\\b${name}\\b`, 'i'), hasQuorum: true })),
];
/** Data stores whose version numbers and members aren't evaluated. */
const OTHER_STORES = [
  'ArangoDB', 'ClickHouse', 'Couchbase', 'CouchDB', 'InfluxDB', 'KeyDB', 'Meilisearch', 'Neo4j', 'Qdrant', 'QuestDB', 'RethinkDB',
  'Scylla', 'Solr', 'SurrealDB', 'Typesense', 'Weaviate',
];
/** Images that are named after a product, but aren't its server. */
const COMPANION = /exporter|operator|reloader|backup|dashboards|express|insight|postgrest|-ui\b/;
const CLIENT = /-(admin|agent|api|box|bridge|cli|client|commander|connect|connector|console|consumer|csi|k8s|producer|proxy|rest|router|worker)\b/;

function nameAndTag(image: unknown): string[] {
  return String(image).split('@')[0].split('/').pop()!.split(':');
}

/** Returns the name of an image, without registry, folders and tag. */
export const imageName = (image: unknown): string => nameAndTag(image)[0];

/** Returns the data store that an image runs. */
export function productOf(image: unknown): Product | undefined {
  const name = imageName(image);
  return COMPANION.test(name) || CLIENT.test(name) ? undefined : PRODUCTS.find((product) => product.image.test(name));
}

/** Returns the name of any known data store that an image runs. */
export function storeNameOf(image: unknown): string | undefined {
  return productOf(image)?.name ?? OTHER_STORES.find((name) => name.toLowerCase() === imageName(image).replace(/-server$/, ''));
}

/** Returns the version in the tag of an image. Dates and commit hashes are no versions. */
export function versionOf(image: unknown): Version | undefined {
  const [name, tag = ''] = nameAndTag(image);
  const ofPostgres = productOf(image) === POSTGRESQL ? /(?:pg|spilo-|postgresql-|ubi\d+-)(\d\d)\b/.exec(`${name}:${tag}`) : null;
  const [, major, minor] = ofPostgres ?? /^v?(\d{1,3})(?:\.(\d+)|$|[-_]|beta|rc)/.exec(tag) ?? [];
  return major === undefined ? undefined : [Number(major), minor === undefined ? undefined : Number(minor)];
}
