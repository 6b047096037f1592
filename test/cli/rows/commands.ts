import { chmodSync, readFileSync, writeFileSync } from 'fs';
import { dirname, join } from 'path';
import { Kubectl } from '../../../lib/cli/cluster/kubectl';
import type { Session } from '../../../lib/cli/cluster/session';
import { clientOf } from '../../../lib/cli/databases/clients';
import type { Server as Pod } from '../../../lib/cli/databases/server';
import { folderWith } from '../invoke';
import type { Server } from './servers';

/**
 * Runs the command of an `exec` on this machine, with the paths of a local server. If the file `fault` has the number
 * of the call, that ends before it has begun, after a part of its input, without its answer, or while its program
 * continues.
 */
const KUBECTL = (server: Server) => `#!/bin/bash
cd "$(dirname "$0")"
export PATH="$PWD:$PATH:${dirname(server.program('any'))}"
for ((call = 1; ; call++)); do mkdir "call-$call" 2> /dev/null && break; done
answer() {
  [[ "$*" == *"get secret"* ]] && { printf c2VjcmV0; return; }
  while [ "$1" != -- ]; do shift; done; shift
  set -- "\${@//\\/run\\/mysqld\\/mysqld.sock/${server.folder}/socket}"
  set -- "\${@//\\/dev\\/shm\\/system-passwords\\/superuser//dev/null}"
  "\${@//\\/scratch/$PWD}"
}
case $(cat fault) in
  "$call before") exit 1 ;;
  "$call within") head -c "$(cat bytes)" | answer "$@" > /dev/null 2>&1; exit 1 ;;
  "$call after") answer "$@" > /dev/null 2>&1 < <(timeout 2 cat); exit 1 ;;
  "$call orphaned") timeout 1 cat > input; answer "$@" > /dev/null 2>&1 < input & exit 1 ;;
  *) answer "$@" ;;
esac`;

/** A real server as the commands see it, behind a stand-in for kubectl. */
export function podOf(server: Server, stage = 'production'): Pod & { interrupt(fault: string, bytes?: number): void } {
  const client = (name: string) =>
    `#!/bin/sh\nPGHOST=${server.folder} PGUSER=\${PGUSER:-postgres} exec ${server.program(name)} "$@"`;
  const programs = { kubectl: KUBECTL(server), psql: client('psql'), pg_dump: client('pg_dump') };
  const folder = folderWith({ ...programs, fault: '' });
  Object.keys(programs).forEach((name) => chmodSync(join(folder, name), 0o755));
  const before = process.env.KUBECTL ?? '';
  process.env.KUBECTL = join(folder, 'kubectl');
  const kubectl = new Kubectl({ context: 'local' }, () => {});
  process.env.KUBECTL = before;
  if (server.engine === 'mysql') {
    server.sql(`create user if not exists shop identified by 'secret'; grant all on shop.* to shop;`);
  }
  const cluster = { find: async () => [{ data: { password: await kubectl.run(['get', 'secret']) } }] };
  return {
    session: { kubectl, cluster, namespace: 'shop', stage: { name: stage } } as unknown as Session,
    name: 'shop',
    engine: server.engine,
    pod: 'shop-0',
    client: clientOf(server.engine, 'shop')!,
    database: { name: 'shop', owner: 'shop', secretName: 'shop' },
    interrupt(fault, bytes = 0) {
      writeFileSync(join(folder, 'fault'), fault);
      writeFileSync(join(folder, 'bytes'), String(bytes));
    },
  };
}

/** The options of a call, whose messages are dropped. */
export const callWith = (options = {}) => ({ options, warn: () => {} });

/** Returns what a command writes to the file whose name it gets. */
export async function written(write: (file: string) => Promise<void>): Promise<string> {
  const file = join(folderWith({}), 'output.sql');
  await write(file);
  return readFileSync(file, 'utf8');
}
