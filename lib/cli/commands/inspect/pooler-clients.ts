import type { KubeObject } from '../../../analysis/objects';
import type { Server } from '../../databases';
import type { Results } from './inspector';

const SHOW_CLIENTS = ['bash', '/etc/pooler/console.sh', '--no-align', '--command=show clients'];

/** Returns the clients that reach a pooler without TLS. The server sees only the pooler's own connections. */
export async function plainClientsOfPoolers({ name, session }: Server, pods: KubeObject[]): Promise<Results['plain']> {
  const poolers = pods.filter(({ metadata: { labels = {} }, status }) => status.phase === 'Running'
    && labels['app.kubernetes.io/instance'] === name && labels['app.kubernetes.io/component'] === 'pooler');
  const answers = await Promise.all(poolers.map(({ metadata }) =>
    session.kubectl.attempt(['exec', metadata.name, `--namespace=${metadata.namespace}`, '--', ...SHOW_CLIENTS])));
  const tables = answers.map(({ stdout }) => stdout);
  return tables.includes('') ? undefined : tables.flatMap(plainClientsIn);
}

/** Reads the table of `show clients`. */
export function plainClientsIn(table: string): NonNullable<Results['plain']> {
  const [columns, ...rows] = table.split('\n').map((line) => line.split('|'));
  const [user, address, tls] = ['user', 'addr', 'tls'].map((column) => columns.indexOf(column));
  // a client that hasn't logged in yet, such as a probe, has no user
  return rows.filter((row) => row[tls] === '' && row[address] !== 'unix' && row[user] !== '(nouser)')
    .map((row) => ({ user: row[user], address: row[address] }));
}
