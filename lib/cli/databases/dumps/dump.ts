import type { Writable } from 'stream';
import type { Terminal } from '../../terminal';
import type { Server } from '../server';
import { sqlOf } from '../transfer';
import { mysqlDumper } from './mysql-dumper';
import { stream } from './stream';

export { MYSQLDUMP } from './mysql-dumper';

/** Returns the command that writes a consistent dump of the server's database, with the user's arguments. */
type Dumper = (server: Server, args: string[], warn: Terminal['warn']) => Promise<string[]>;

const DUMPERS: { [engine: string]: Dumper } = {
  postgresql: async ({ database }, args) => ['env', `PGDATABASE=${database!.name}`, 'pg_dump', ...args],
  mysql: mysqlDumper,
};

/** Writes a dump of the server's database to a stream, or to the file of that name. Throws unless it is whole. */
export async function dump(
  server: Server, args: string[], output: string | Writable, warn: Terminal['warn'],
): Promise<void> {
  const [, dumper] = sqlOf(server, 'a dump', DUMPERS);
  return stream(server, await dumper(server, args, warn), output, warn);
}

/** Warns if these arguments make a dump of the past that would damage the present. */
export function checkDumpOfPast({ engine }: Server, args: string[], warn: Terminal['warn']): void {
  if (engine === 'postgresql' && args.some((arg) => ['-a', '--data-only'].includes(arg))) {
    warn('warning: this dump sets sequences back, after which inserts fail: to copy rows back, use shell with --rows');
  }
}
