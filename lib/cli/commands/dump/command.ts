import { NAMESPACE_OPTIONS, openSession } from '../../cluster';
import { DUMP_HARMS, checkDumpOfPast, dump, loadCopy, serverCalled } from '../../databases';
import { Command, ExitCode, InputError, allowOption } from '../../terminal';
import { IMAGE_OPTION, checkOptions, claimInstead, dumpFiles } from '../../volumes';

/** The options with which pg_dump and mysqldump write to the disk of their pod. */
const OUTPUT_OPTION = /^(--file|--result[-_]file|--tab)(=|$)/;

export const command: Command = {
  usage: ['NAME [FILE] [options] [-- ARGUMENTS...]'],
  details: 'Without FILE, it writes to standard output. A FILE that ends with .gz is compressed.\n'
    + 'The arguments are those of pg_dump or mysqldump. If NAME is a folder or a claim, the output is a tar stream.',
  options: {
    at: { value: 'TIME', description: 'Dumps a copy from the backups, as of a time such as \'10m ago\'' },
    database: { value: 'NAME', description: 'The database, if several are declared' },
    path: { value: 'PATH', description: 'For a volume, only this file or folder in it' },
    ...IMAGE_OPTION,
    allow: allowOption(DUMP_HARMS),
    ...NAMESPACE_OPTIONS,
  },
  async run(invocation) {
    const { args, passed = [], options, warn } = invocation;
    const [name, file = '-', ...others] = args.slice(0, args.length - passed.length);
    if (others.length > 0) {
      throw new InputError(`dump takes one FILE, got also '${others[0]}': put the arguments of its program after --`);
    }
    const session = await openSession(invocation);
    const copy = options.at === undefined ? undefined : new (await loadCopy()).Copy(session, options.at, warn);
    const server = await serverCalled(name, session, options.database, copy && copy.open.bind(copy))
      .catch((error) => claimInstead(error, name, session));
    checkOptions(server, invocation);
    if ('users' in server) {
      await dumpFiles(server, file === '-' ? process.stdout : file, invocation);
      return ExitCode.OK;
    }
    const short = server.engine === 'mysql' ? /^-[rT]/ : /^-f/;
    const inPod = passed.find((word) => OUTPUT_OPTION.test(word) || short.test(word));
    if (inPod !== undefined) {
      throw new InputError(`'${inPod}' would write the dump to the disk of the pod: give FILE after ${name} instead`);
    }
    if (copy) {
      checkDumpOfPast(server, passed, invocation);
    }
    await dump(server, passed, file === '-' ? process.stdout : file, invocation);
    return ExitCode.OK;
  },
};
