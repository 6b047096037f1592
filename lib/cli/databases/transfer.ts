import type { ChildProcess } from 'child_process';
import { createInterface } from 'readline';
import { exitOf } from '../system';
import { InputError } from '../terminal';
import { Container, Database, Server, execIn } from './server';

/** kubectl's own line after the error of a program. */
export const EXIT_LINE = /^command terminated with exit code \d+$/;

/** Returns the database of a dump or a load, and what the engine has for it. */
export function sqlOf<T>(server: Server, option: string, engines: { [engine: string]: T }): [Database, T] {
  const { name, engine, database } = server;
  if (database === undefined || !Object.keys(engines).includes(engine)) {
    const solution = Object.keys(engines).includes(engine) ? 'declare one, and deploy' : 'use its backups';
    throw new InputError(`${option} needs a database of PostgreSQL or MySQL, `
      + `and ${name} (${engine}) has none: ${solution}`);
  }
  return [database, engines[engine]];
}

/** Throws if the server has several databases, and the user has named none. `task`: such as `a load`. */
export function requireChoice({ name, choices }: Server, task: string): void {
  if (choices !== undefined) {
    throw new InputError(`${name} has several databases, and ${task} takes only one: `
      + `set --database to one of ${choices.join(', ')}`);
  }
}

/** Returns a database's name for messages, with its namespace and its cluster. */
export function placeOf({ name, database, session }: Server): string {
  const owner = database!.name === name ? '' : ` of ${name}`;
  return `the database ${database!.name}${owner} in the namespace ${session.namespace} of ${clusterOf(session)}`;
}

/** Returns the name of a session's cluster for messages. */
export function clusterOf({ kubectl: { context } }: Container['session']): string {
  return context === undefined ? 'this pod\'s cluster' : `the cluster '${context}'`;
}

/** Like `execIn`, for a command that starts after a line of input. kubectl can discard output that comes earlier. */
export function execAfterLine(server: Container, command: string[]): string[] {
  return execIn(server, ['sh', '-c', 'read -r _ && exec "$@"', 'sh', ...command], '--stdin');
}

/** Runs the server's client with these arguments, and returns its output. */
export async function outputOfClient(server: Server, args: string[], seconds?: number): Promise<string> {
  const exec = execAfterLine(server, [...server.client, ...args]);
  return (await server.session.kubectl.run(exec, { input: '\n', seconds })).trim();
}

/** Passes on the errors of a program in a pod, which may quote data, and returns the exit code of kubectl. */
export function relayed(child: ChildProcess, warn: (line: string) => void): Promise<number> {
  createInterface({ input: child.stderr! }).on('line', (line) => EXIT_LINE.test(line) || warn(line));
  return exitOf(child);
}
