import { durationText, forTerminal, sizeText } from '../../terminal';
import { NEARLY_FULL, Results, SLOW_SECONDS, Session } from './inspector';

/** What the report needs beside the results. */
export interface Context {
  /** Returns the workload whose pod has an address, or else the address. */
  clientAt(address: string | null): string;
  /** Returns the command that runs a statement. */
  commandFor(statement: string, database?: string): string;
  kill(id: number): string;
}

/** A problem in one line, and the lines that belong to it. */
export type Finding = [problem: string, ...details: string[]];

const MAX_STATEMENT_LENGTH = 160;
const MAX_BLOCKERS = 3;

/** Returns the problems, the most urgent first. */
export function findingsOf(results: Results, context: Context): Finding[] {
  const { locks = [], transactions = [], prepared = [], counters = [], indexes = [], slots = [] } = results;
  const queues = queuesIn(locks);
  const run = (statement: string, database?: string): string => context.commandFor(statement, database);
  return [
    ...queues.slice(0, MAX_BLOCKERS).map((queue) => lockQueue(queue, context)),
    ...prepared.map(({ seconds, remedy, database }): Finding =>
      [`A prepared transaction has been open for ${durationText(seconds ?? 0)}.`,
        `to undo it: ${run(remedy, database)}`]),
    ...transactions.filter(({ id }) => !queues.some(({ blocker }) => blocker.id === id)).map((session): Finding => [
      `A transaction has been open for ${durationText(session.seconds ?? 0)}, which keeps old rows from being removed.`,
      describe(session, context),
      `to end it: ${run(context.kill(session.id))}`,
    ]),
    ...connectionsNearlyFull(results),
    ...inPlainText(results, context),
    ...counters.map(({ name, used, remedy }): Finding =>
      [`${Math.floor(100 * used)} % of the range is used by ${name}.`, `before it is exhausted: ${run(remedy)}`]),
    ...slots.map(({ name, bytes, age, remedy }): Finding => [
      `The replication slot ${name} holds back ${sizeText(bytes)} of WAL${age > 0 ? ', and VACUUM' : ''}.`,
      `start its consumer, or drop it: ${run(remedy)}`,
    ]),
    ...indexes.map(({ name }): Finding =>
      [`The index ${name} is invalid and unused.`, `to build it: ${run(`reindex index concurrently ${name}`)}`]),
  ];
}

/** A session that waits for nothing, and all that wait behind it, the longest wait first. */
interface Queue {
  readonly blocker: Session;
  readonly waiting: Session[];
}

function queuesIn(sessions: Session[]): Queue[] {
  const queues = sessions.filter(({ blockers }) => blockers.length === 0).map((blocker) => {
    const behind = new Set([blocker]);
    // a Set also visits what is added meanwhile
    for (const { id } of behind) {
      sessions.filter(({ blockers }) => blockers.includes(id)).forEach((session) => behind.add(session));
    }
    return { blocker, waiting: [...behind].slice(1).sort((a, b) => Number(b.seconds) - Number(a.seconds)) };
  });
  // on a busy server, the holder of a lock changes all the time
  const isSlow = ({ seconds }: Session): boolean => (seconds ?? Infinity) >= SLOW_SECONDS;
  return queues.filter(({ blocker, waiting }) => waiting.length > 0 && isSlow(blocker) && isSlow(waiting[0]))
    .sort((a, b) => b.waiting.length - a.waiting.length || Number(b.blocker.seconds) - Number(a.blocker.seconds));
}

function lockQueue({ blocker, waiting }: Queue, context: Context): Finding {
  const first = waiting.find(({ blockers }) => blockers.includes(blocker.id))!;
  const others = waiting.filter((session) => session !== first);
  return [
    `Session ${blocker.id} blocks ${waiting.length} ${waiting.length > 1 ? 'sessions' : 'session'}.`,
    `blocker: ${describe(blocker, context)}`,
    ...[first, ...others.slice(0, 1)].map((one) => `waiting: ${describe({ ...one, state: 'blocked' }, context)}`),
    ...others.length > 1 ? [`waiting: ${others.length - 1} more`] : [],
    `to end the blocker: ${context.commandFor(context.kill(blocker.id))}`,
  ];
}

function connectionsNearlyFull({ connections = [], limit = [] }: Results): Finding[] {
  const used = connections.reduce((sum, { count }) => sum + count, 0);
  return limit.filter((one) => used > NEARLY_FULL * one.connections).map((one) =>
    [`${used} connections are open, and an app gets at most ${one.connections}.`, 'shrink the pools of the clients']);
}

function inPlainText({ plain = [] }: Results, context: Context): Finding[] {
  const clients = new Set(plain.map(({ user, address }) => `${user} from ${context.clientAt(address)}`));
  return clients.size === 0 ? [] : [[
    `Sessions are in plain text: ${[...clients].sort().join(', ')}.`,
    'restart these clients if they are older than the certificate, or else turn on TLS in them: see docs/how-to/tls.md',
  ]];
}

function describe(session: Omit<Session, 'blockers'>, context: Context): string {
  const { id, user, address, state, seconds, statement } = session;
  return `${id}, ${user} from ${context.clientAt(address)}, ${state} for ${durationText(seconds ?? 0)}: `
    + shortened(statement);
}

/** Returns a statement as one short line. */
export function shortened(statement: string | null): string {
  const characters = [...(statement ?? '').trim().replace(/\s+/g, ' ')];
  return forTerminal(characters.slice(0, MAX_STATEMENT_LENGTH).join(''))
    + (characters.length > MAX_STATEMENT_LENGTH ? '…' : '');
}
