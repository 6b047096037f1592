import { NAMESPACE_OPTIONS, openSession } from '../../cluster';
import { Command, InputError } from '../../terminal';

/** The commands of kubectl that change nothing. */
const READING = ['api-resources', 'describe', 'diff', 'events', 'explain', 'get', 'logs', 'top', 'version'];
/** Its options that would choose another cluster than the context has. */
const REDIRECTING = /^(-s|--server(=|$)|--cluster(=|$))/;

/** `cdk8s-patterns kubectl`. */
export const command: Command = {
  usage: ['ARGUMENTS...'],
  details: 'It passes on all other words, the streams and the exit code.',
  options: NAMESPACE_OPTIONS,
  passesOn: true,
  returnsCode: true,
  async run(invocation) {
    const { args } = invocation;
    const end = args.includes('--') ? args.indexOf('--') : args.length;
    const redirection = args.slice(0, end).find((word) => REDIRECTING.test(word));
    if (args.length === 0) {
      throw new InputError('kubectl needs a command: use it as in kubectl get pods');
    }
    if (redirection !== undefined) {
      throw new InputError(`the context gives the cluster, got ${redirection.split('=')[0]}: leave it out`);
    }
    const writes = !READING.includes(args[0]);
    const { kubectl, namespace } = await openSession(invocation, { writes, builtInOnly: true });
    // kubectl rejects options before the name of a plugin
    return kubectl.handOver([...args.slice(0, end), ...kubectl.flags, `--namespace=${namespace}`, ...args.slice(end)]);
  },
};
