import { ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';
import { IMAGES } from '../engines/images';
import { installDefinitions } from '../gitops/tool';
import { OUTSIDE, apply, exec, get, list, waitFor } from '../helpers/cluster';

/** The folder with the External Secrets Operator and its definitions, from `.ci/provide external-secrets`. */
export const OPERATOR = process.env.E2E_EXTERNAL_SECRETS;

const SERVER = `set -e; export PATH=/usr/pgsql-18/bin:$PATH PGDATA=/tmp/data
initdb --no-sync --username=postgres --encoding=UTF8 --locale=C; cd $PGDATA
openssl req -x509 -nodes -subj /CN=managed -keyout server.key -out server.crt; chmod 600 server.key
printf 'local all all trust\\nhostssl all all all scram-sha-256\\n' > pg_hba.conf
exec postgres -c ssl=on -c listen_addresses='*' -c unix_socket_directories=/tmp`;

export const sql = (input: string): Promise<string> =>
  exec('managed', ['psql', '-h', '/tmp', '-U', 'postgres', '-Atv', 'ON_ERROR_STOP=1'], { namespace: OUTSIDE, input });

/** Starts a plain PostgreSQL that requires TLS, in place of a managed one, and returns its address. */
export async function startManagedServer(): Promise<string> {
  const containers = [{ name: 'postgresql', image: IMAGES.postgresql, command: ['sh', '-c', SERVER] }];
  const spec = { containers, securityContext: { runAsUser: 26 }, terminationGracePeriodSeconds: 1 };
  await apply(JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'managed' }, spec }), '-n', OUTSIDE);
  await waitFor('the managed server', 180, () => sql('select 1'));
  await sql('create user feeds; create database feeds owner feeds');
  return (await get('pod/managed', '-n', OUTSIDE)).status.podIP;
}

/** Runs the operator on this machine, without a port. */
export async function startOperator(): Promise<ChildProcess> {
  await installDefinitions(OPERATOR!);
  const unused = ['cluster-external-secret', 'cluster-push-secret', 'push-secret'];
  const args = ['--metrics-addr=0', '--loglevel=error', ...unused.map((kind) => `--enable-${kind}-reconciler=false`)];
  return spawn(join(OPERATOR!, 'external-secrets'), args, { stdio: 'inherit' });
}

/** Sets the password on the server, and in a store of the operator's provider `fake`. */
export async function setPassword(value: string): Promise<void> {
  await sql(`alter user feeds password $password$${value}$password$`);
  await apply(JSON.stringify({
    apiVersion: 'external-secrets.io/v1',
    kind: 'ClusterSecretStore',
    metadata: { name: 'vault' },
    spec: { provider: { fake: { data: [{ key: 'feeds', value }] } } },
  }));
}

export async function apiServerBlocks(): Promise<string[]> {
  const { spec: { clusterIP } } = await get('service/kubernetes', '-n', 'default');
  const [{ endpoints }]: any[] = await list('endpointslices', 'kubernetes.io/service-name=kubernetes', '-n', 'default');
  return [clusterIP, ...endpoints.flatMap(({ addresses }: any) => addresses)].map((address) => `${address}/32`);
}
