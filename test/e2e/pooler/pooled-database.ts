import { Chart, Size } from 'cdk8s';
import { DatabasePrivileges, Peer, PoolMode, ReplicatedDatabase, Worker } from '../../../lib';
import { exec } from '../helpers/cluster';
import { synthCluster } from '../helpers/cluster-under-test';
import { IMAGES, POSTGRES_VERSION } from '../engines/images';
import { LOAD_LABELS } from '../helpers/load';

/** The database with a pooler, and a client that has the URIs `$DIRECT`, `$POOLED` and `$REPORTS`. */
export function synthPooled(props: Parameters<typeof synthCluster>[0] = {}): string {
  const databases = [{ name: 'orders', users: [{ name: 'reports', privileges: DatabasePrivileges.READ_ONLY, connectionLimit: 4 }] }];
  return synthCluster({ pooler: { poolMode: PoolMode.TRANSACTION }, databases, ...props }, (cluster) => {
    const orders = cluster as ReplicatedDatabase;
    const client = new Worker(Chart.of(orders), 'psql', {
      image: IMAGES.postgresql, command: ['bash', '-c', 'trap exit TERM; sleep infinity & wait'], replicas: 1,
      resources: { cpuLimit: '2', memory: Size.gibibytes(1) },
    });
    client.connectTo(orders, { name: 'direct', env: { DIRECT: 'uri' } });
    client.connectTo(orders.pooled('orders'), { env: { POOLED: 'uri' } });
    client.connectTo(orders.pooledUser('reports'), { env: { REPORTS: 'uri' } });
    orders.poolerNetworkPolicy!.allowFrom(Peer.pods(LOAD_LABELS), [5432]);
  });
}

/** Runs a script in the client, and returns its output. */
export const inClient = (script: string): Promise<string> => exec('deployment/psql', ['bash', '-e'],
  { input: `PATH=/usr/pgsql-${POSTGRES_VERSION.major}/bin:$PATH; ulimit -n "$(ulimit -Hn)"\n${script}\n`, seconds: 300 });
