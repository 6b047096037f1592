import { isatty } from 'tty';
import { Command, ExitCode, InputError, Invocation } from '../command';
import { NAMESPACE_OPTIONS, openSession } from '../session';
import { dump } from './dump';
import { load } from './load';
import { Server, execIn, primaryCalled } from './server';

/** `cdk8s-patterns shell`. */
export const command: Command = {
  usage: [
    'NAME [options] [-- ARGUMENTS...]',
    'NAME --dump [options] [-- ARGUMENTS...] > FILE',
    'NAME --load [--replace] [options] < FILE',
  ],
  details: 'It runs psql, mysql, valkey-cli or rabbitmqctl with all privileges, and ends with the exit code of that client.\n'
    + 'With --dump, the arguments are those of pg_dump or mysqldump.',
  options: {
    dump: { description: 'Writes a dump of PostgreSQL or MySQL to standard output' },
    load: { description: 'Loads the dump on standard input, as the owner of the database' },
    replace: { description: 'With --load, first drops all tables of the database' },
    database: { value: 'NAME', description: 'The database, instead of the first declared one' },
    ...NAMESPACE_OPTIONS,
  },
  async run(invocation) {
    const { args: [name, ...args], options, warn } = invocation;
    checkOptions(invocation);
    const server = await primaryCalled(name, await openSession(invocation), options.database);
    if (options.dump) {
      await dump(server, args, process.stdout, warn);
    } else if (options.load) {
      await load(server, process.stdin, options.replace === true, warn);
    } else {
      return openClient(server, args, warn);
    }
    return ExitCode.OK;
  },
};

function checkOptions({ args, options }: Invocation): void {
  if (options.dump && options.load) {
    throw new InputError('--dump and --load are two commands: join them with a pipe');
  }
  if (options.replace && !options.load) {
    throw new InputError('--replace is an option of --load: add that, or leave it out');
  }
  if (options.load && (args.length > 1 || isatty(0))) {
    const given = args.length > 1 ? `'${args[1]}'` : 'a terminal';
    throw new InputError(`--load reads its dump from standard input, got ${given}: use a pipe, or < FILE`);
  }
}

function openClient(server: Server, args: string[], warn: Invocation['warn']): ExitCode {
  const { engine, database, session } = server;
  const exec = execIn(server, [...server.client, ...args], '--stdin', `--tty=${isatty(0) && isatty(1)}`);
  if (engine === 'postgresql' && database?.owner) {
    warn(`you are the superuser, whose new tables the app can't use: before you create any, run SET ROLE "${database.owner}";`);
  }
  return session.kubectl.attach(exec) ?? ExitCode.ERROR;
}
