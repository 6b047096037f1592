import { createReadStream, openSync, statSync } from 'fs';
import type { Readable } from 'stream';
import { isatty } from 'tty';
import { CONFIRM_OPTIONS, NAMESPACE_OPTIONS, UNCONFIRMED_LOSS, openSession } from '../../cluster';
import { LOAD_HARMS, confirmReplacement, load, serverCalled } from '../../databases';
import { Command, ExitCode, InputError, allowOption } from '../../terminal';
import { FILES_IN_USE, IMAGE_OPTION, checkOptions, claimInstead, loadFiles } from '../../volumes';

const BUFFER_BYTES = 256 * 1024;

export const command: Command = {
  usage: ['NAME [FILE] [options]'],
  details: 'Without FILE, it reads standard input. It takes a dump of pg_dump, mysqldump or mariadb-dump,\n'
    + 'or a script of SQL, with or without gzip. If NAME is a folder or a claim, it adds the files of a tar stream.',
  options: {
    replace: {
      description: 'Drops all tables of the database once the input has loaded, or overwrites files that differ',
    },
    database: { value: 'NAME', description: 'The database, if several are declared' },
    ...IMAGE_OPTION,
    allow: allowOption([...LOAD_HARMS, FILES_IN_USE, UNCONFIRMED_LOSS]),
    ...CONFIRM_OPTIONS,
    ...NAMESPACE_OPTIONS,
  },
  async run(invocation) {
    const { args: [name, file = '-', ...others], options } = invocation;
    if (others.length > 0) {
      throw new InputError(`load takes one FILE, got also '${others[0]}': load one after the other`);
    }
    const input = inputOf(file);
    const session = await openSession(invocation, { writes: true });
    const server = await serverCalled(name, session, options.database)
      .catch((error) => claimInstead(error, name, session));
    checkOptions(server, invocation);
    if ('users' in server) {
      await loadFiles(server, input, invocation);
      return ExitCode.OK;
    }
    await confirmReplacement(server, invocation);
    await load(server, input, invocation);
    return ExitCode.OK;
  },
};

function inputOf(file: string): Readable {
  if (file === '-') {
    if (isatty(0)) {
      throw new InputError('load needs a dump, got a terminal: give FILE after NAME, or use a pipe');
    }
    return process.stdin;
  }
  if (statSync(file, { throwIfNoEntry: false })?.isDirectory()) {
    throw new InputError(`${file} is a folder: name a file, or convert pg_dump's directory format `
      + 'with pg_restore --file=dump.sql FOLDER');
  }
  try {
    return createReadStream('', { fd: openSync(file, 'r'), highWaterMark: BUFFER_BYTES });
  } catch (error: any) {
    throw new InputError(`${file} can't be read (${error.message.split(',')[0]}): name the file of a dump`);
  }
}
