// The variants of main.ts.
import type { Variants } from './variant';

const MYSQL = `
// The password is generated in the cluster, and is part of DATABASE_URL. Clients must use TLS.
const engine = DatabaseEngine.mysql({
  version: MysqlVersion.V9_7,
  tls,
});
// Keep this name after the first deploy: another one is a new, empty database.
const databases = [{ name: 'app' }];
const database = new ReplicatedDatabase(chart, 'database', { ...data, engine, databases });
clients.forEach((client) => client.connectTo(database, { env: { DATABASE_URL: 'uri' } }));`;

const CACHE = `
// Valkey as a cache, which evicts old keys. A job queue needs ValkeyPurpose.DATA, and storage.
const valkey = new KeyValueStore(chart, 'valkey', {
  resources: data.resources,
  engine: KeyValueEngine.valkey({
    version: ValkeyVersion.V9_1,
    purpose: ValkeyPurpose.CACHE,
  }),
});
clients.forEach((client) => client.connectTo(valkey, { env: { REDIS_URL: 'uri' } }));`;

export const ENGINES: Variants = {
  postgresql: {},
  mysql: { declarations: { database: MYSQL } },
};

export const CACHES: Variants = {
  queue: {},
  cache: { declarations: { valkey: CACHE } },
  none: { declarations: { valkey: '' } },
};
