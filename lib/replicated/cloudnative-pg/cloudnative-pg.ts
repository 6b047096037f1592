import { Size } from 'cdk8s';
import { Operator } from '../operators';

const API = 'postgresql.cnpg.io/v1';

export const CNPG = new Operator('CloudNativePG', {
  Cluster: API, Database: API, Pooler: API, ScheduledBackup: API, ObjectStore: 'barmancloud.cnpg.io/v1',
});

export const PRODUCT = 'postgresql';
/** The port of instances and poolers for clients. */
export const PORT = 5432;
/** The label of all pods of a `Cluster`. */
export const CLUSTER_LABEL = 'cnpg.io/cluster';
/** The operator's `emptyDir` in each pod holds a copy of its program, and prefetched WAL. */
export const SCRATCH = Size.mebibytes(512);

/** The operator watches only its own Secrets, and those with this label. */
export const WATCHED = { 'cnpg.io/reload': 'true' };
