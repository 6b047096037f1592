import { Kubectl, NAMESPACE_OPTIONS } from '../../cluster';
import { ClusterWriter, RecordStore } from '../../releases';
import { Command, ExitCode, InputError } from '../../terminal';
import { historyTable, previousOf, wayBack } from './text';

/** `cdk8s-patterns history`. */
export const command: Command = {
  usage: ['[NUMBER]'],
  details: 'It changes nothing, and prints the way back to the deploy NUMBER, by default to the previous version.',
  options: NAMESPACE_OPTIONS,
  async run({ args, options, print, warn }) {
    if (args.length > 1 || !args.every((word) => /^\d+$/.test(word))) {
      throw new InputError(`history takes the number of one deploy, got '${args.join(' ')}': `
        + 'give a namespace with --namespace');
    }
    const kubectl = new Kubectl(options, warn);
    const namespace = options.namespace ?? await kubectl.defaultNamespace();
    const store = new RecordStore(new ClusterWriter(kubectl, false), [namespace]);
    await store.read();
    const history = store.historyOf(namespace);
    if (history.length === 0) {
      throw new InputError(`the namespace ${namespace} has no history, which begins with the first deploy of a `
        + 'version after 0.4.0: check --namespace');
    }
    const goal = args.length === 0 ? previousOf(history) : history.find(({ number }) => number === Number(args[0]));
    if (args.length > 0 && goal === undefined) {
      const range = `${history[0].number} to ${history[history.length - 1].number}`;
      throw new InputError(`the history of ${namespace} has no deploy ${args[0]}: use a number from ${range}`);
    }
    print([historyTable(namespace, history), ...goal ? ['', ...wayBack(goal, kubectl.flags)] : []].join('\n'));
    return ExitCode.OK;
  },
};
