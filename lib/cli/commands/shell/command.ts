import { createReadStream, openSync, statSync } from 'fs';
import { isatty } from 'tty';
import { NAMESPACE_OPTIONS, openSession } from '../../cluster';
import {
  ROWS_HARMS, Server, execIn, loadCopy, runFed, serverCalled, shellClientOf, writeRows,
} from '../../databases';
import { Command, ExitCode, InputError, Invocation, allowOption } from '../../terminal';

/** `cdk8s-patterns shell`. */
export const command: Command = {
  usage: [
    'NAME [options] [-- ARGUMENTS...]',
    'NAME --at TIME --rows TABLE... [--output FILE] [options]',
  ],
  details: 'It runs psql, mysql, valkey-cli or rabbitmqctl with all privileges, and ends with the exit code of that client.',
  options: {
    'at': { value: 'TIME', description: 'Uses a read-only copy from the backups, as of a time such as \'10m ago\'' },
    'rows': { value: 'TABLE', multiple: true, description: 'With --at, writes a script that inserts the missing rows' },
    'no-triggers': { description: 'With --rows, the script fires no triggers' },
    'output': { value: 'FILE', description: 'With --rows, the file of the script, instead of standard output' },
    'allow': allowOption(ROWS_HARMS),
    'file': { value: 'FILE', description: 'The input of the client, such as a script of --rows' },
    'database': { value: 'NAME', description: 'The database, instead of the first declared one' },
    ...NAMESPACE_OPTIONS,
  },
  returnsCode: true,
  async run(invocation) {
    const { args: [name, ...args], options, warn } = invocation;
    checkOptions(invocation);
    const session = await openSession(invocation, { writes: true, builtInOnly: options.at === undefined });
    // it needs the whole library, which takes a moment to load
    const copy = options.at === undefined ? undefined : new (await loadCopy()).Copy(session, options.at, warn);
    const server = await serverCalled(name, session, options.database, copy && copy.open.bind(copy));
    if (options.rows.length === 0) {
      return openClient(server, args, options.file, copy ? () => {} : warn);
    }
    const live = await serverCalled(name, session, server.database?.name).catch(() => undefined);
    const [tables, withoutTriggers] = [options.rows, options['no-triggers'] === true];
    await writeRows(server, live, { tables, withoutTriggers, output: options.output ?? process.stdout }, invocation);
    return ExitCode.OK;
  },
};

function checkOptions({ args, options }: Invocation): void {
  if (options.rows.length > 0 && (options.at === undefined || args.length > 1)) {
    throw new InputError('--rows needs --at, and takes no arguments: repeat it for each table');
  }
  const ofRows = ['output', 'no-triggers'].find((option) => options[option] !== undefined);
  if (ofRows !== undefined && options.rows.length === 0) {
    throw new InputError(`--${ofRows} is an option of --rows: add that, or leave it out`);
  }
  if (options.file !== undefined && options.rows.length > 0) {
    throw new InputError('--file is the input of the client: use --output with --rows');
  }
}

async function openClient(
  server: Server, args: string[], file: string | undefined, warn: Invocation['warn'],
): Promise<ExitCode> {
  const { engine, database, session } = server;
  const client = [...shellClientOf(engine, server.client), ...args];
  if (engine === 'postgresql' && database?.owner) {
    warn(`you are the superuser, whose new tables the app can't use: before you create any, run SET ROLE "${database.owner}";`);
  }
  if (file === undefined && isatty(0)) {
    return session.kubectl.attach(execIn(server, client, '--stdin', `--tty=${isatty(1)}`)) ?? ExitCode.ERROR;
  }
  const input = file === undefined ? process.stdin : createReadStream('', { fd: opened(file) });
  const onErrorLine = (line: string): void => {
    process.stderr.write(`${line}\n`);
    // the server names max_binlog_cache_size, which each member derives from the group's limit
    if (line.startsWith('ERROR 1197 ')) {
      warn('the transaction is too large for the group, and was not committed: split it, '
        + 'or raise group_replication_transaction_size_limit in parameters of the engine');
    }
  };
  const end = await runFed(server, client, { input, output: 'inherit', onErrorLine });
  // a pipe that is still open would keep this process running
  input.destroy();
  if (end.code === undefined && end.codeOfKubectl <= 0) {
    throw new InputError('the connection was lost before the client had ended: look at what it has done');
  }
  return end.code || Math.abs(end.codeOfKubectl);
}

function opened(file: string): number {
  if (statSync(file, { throwIfNoEntry: false })?.isDirectory() !== false) {
    throw new InputError(`--file must be a file, got '${file}': check its path`);
  }
  return openSync(file, 'r');
}
