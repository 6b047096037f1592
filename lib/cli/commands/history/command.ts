import { NAMESPACE_OPTIONS, openSession } from '../../cluster';
import { deployNumbered, numberIn, previousOf, readHistory, undoneIn } from '../../releases';
import { Command, ExitCode, formatOption } from '../../terminal';
import { afterRollback, historyTable, wayBack } from './text';

/** `cdk8s-patterns history`. */
export const command: Command = {
  usage: ['[NUMBER]'],
  details: 'It changes nothing, and prints the way back to the deploy NUMBER, by default to the previous version.',
  options: { format: formatOption(['text', 'json']), ...NAMESPACE_OPTIONS },
  async run(invocation) {
    const number = numberIn('history', invocation);
    const session = await openSession(invocation, { builtInOnly: true });
    const history = await readHistory(session);
    const goal = number === undefined ? previousOf(history) : deployNumbered(number, history, session.namespace);
    const deploys = (number === undefined ? history : [goal!])
      .map(({ id: _, images, ...rest }) => ({ ...rest, images: Object.fromEntries(images) }));
    const rollback = number === undefined ? undoneIn(history)?.rollback : undefined;
    const advice = rollback?.result === 'deployed' ? [afterRollback(rollback)] : goal && wayBack(goal, session);
    invocation.print(invocation.options.format === 'json' ? JSON.stringify({ deploys }, undefined, 2)
      : [historyTable(session.namespace, history), ...advice ? ['', ...advice] : []].join('\n'));
    return ExitCode.OK;
  },
};
