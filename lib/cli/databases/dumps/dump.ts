import type { Writable } from 'stream';
import { Invocation, stopAt } from '../../terminal';
import type { Server } from '../server';
import { placeOf, requireChoice, sqlOf } from '../transfer';
import { mysqlDumper } from './mysql-dumper';
import { stream } from './stream';

export { MYSQLDUMP } from './mysql-dumper';

type Call = Pick<Invocation, 'options' | 'warn'>;
/** Returns the command that writes a consistent dump of the server's database, with the user's arguments. */
type Dumper = (server: Server, args: string[], invocation: Call) => Promise<string[]>;

const DUMPERS: { [engine: string]: Dumper } = {
  postgresql: async ({ database }, args) => ['env', `PGDATABASE=${database!.name}`, 'pg_dump', ...args],
  mysql: mysqlDumper,
};

/** The ids of the harms that a dump can do. */
export const DUMP_HARMS = ['changed-values', 'sequences-set-back'];

/** Writes a dump of the server's database to a stream, or to the file of that name. Throws unless it is whole. */
export async function dump(server: Server, args: string[], output: string | Writable, invocation: Call): Promise<void> {
  const [, dumper] = sqlOf(server, 'a dump', DUMPERS);
  requireChoice(server, 'a dump');
  return stream(server, placeOf(server), await dumper(server, args, invocation), output, invocation.warn);
}

/** Stops if these arguments make a dump of the past that would damage the present. */
export function checkDumpOfPast({ engine }: Server, args: string[], invocation: Call): void {
  if (engine === 'postgresql' && args.some((arg) => /^(--data-only$|-[bBcCOvx]*a)/.test(arg))) {
    const message = 'loaded among the present rows, this dump sets sequences back, after which inserts fail: '
      + 'to copy rows back, use shell with --rows';
    stopAt(invocation, [{ id: 'sequences-set-back', message }]);
  }
}
