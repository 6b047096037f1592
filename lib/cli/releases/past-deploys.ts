import { isDeepStrictEqual } from 'util';
import { CHECK_PLACE, Session } from '../cluster';
import { InputError, Invocation } from '../terminal';
import type { NumberedDeploy } from './history';
import { RecordStore } from './record-store';
import { ClusterWriter } from './writer';

/** As many digits of a commit as are unique in a large repository. */
const SHORT_COMMIT = 10;

export const shortCommit = (commit: string): string => commit.slice(0, SHORT_COMMIT);

/** Returns the deploys of a namespace, the oldest first. Throws if there are none. */
export async function readHistory(session: Session): Promise<NumberedDeploy[]> {
  const { cluster, namespace } = session;
  const store = new RecordStore(cluster, new ClusterWriter(session, false), [namespace]);
  await store.read();
  const history = store.historyOf(namespace);
  if (history.length === 0) {
    throw new InputError(`the namespace ${namespace} has no history, which begins with the first deploy of a `
      + `version after 0.4.0: ${CHECK_PLACE}`);
  }
  return history;
}

/** Returns the number of a deploy that is the only argument of a command, if it has one. */
export function numberIn(command: string, { args }: Invocation): number | undefined {
  if (args.length > 1 || !args.every((word) => /^\d+$/.test(word))) {
    throw new InputError(`${command} takes the number of one deploy, got '${args.join(' ')}': `
      + 'write only the digits that history shows, and give a namespace with --namespace');
  }
  return args.length === 0 ? undefined : Number(args[0]);
}

export function deployNumbered(number: number, history: NumberedDeploy[], namespace: string): NumberedDeploy {
  const found = history.find((one) => one.number === number);
  if (found === undefined) {
    const range = `${history[0].number} to ${history[history.length - 1].number}`;
    throw new InputError(`the history of ${namespace} has no deploy ${number}: use a number from ${range}`);
  }
  return found;
}

/**
 * Returns the last success of the latest deploy's charts with another version than the one that they have now.
 * After a rollback, it returns the goal of that one, so that a repetition never deploys the version that it has left.
 */
export function previousOf(history: NumberedDeploy[]): NumberedDeploy | undefined {
  const [current, ...earlier] = versionsIn(history).reverse();
  return current?.goal !== undefined ? earlier.find(({ number }) => number === current.goal) ?? current
    : earlier.find((one) => one.result === 'deployed' && (current.result !== 'deployed' || differ(one, current)));
}

/** If the latest deploy is a rollback, returns it with the deploys that it has taken back. */
export function undoneIn(
  history: NumberedDeploy[],
): { rollback: NumberedDeploy; undone: NumberedDeploy[] } | undefined {
  const versions = versionsIn(history);
  const rollback = versions.at(-1);
  return rollback?.goal === undefined ? undefined
    : { rollback, undone: versions.filter(({ number, goal }) => number > rollback.goal! && goal === undefined) };
}

/** Returns the deploys of the latest one's charts that have left something in the cluster. */
function versionsIn(history: NumberedDeploy[]): NumberedDeploy[] {
  return history.filter(({ charts, result }) =>
    isDeepStrictEqual(charts, history.at(-1)!.charts) && result !== 'rolled back');
}

function differ(a: NumberedDeploy, b: NumberedDeploy): boolean {
  return a.digest && b.digest
    ? a.digest !== b.digest : !isDeepStrictEqual([a.revision?.commit, a.images], [b.revision?.commit, b.images]);
}
