import { kubectl, list, sleep } from '../helpers/cluster';
import { print } from '../helpers/scenario';
import { settled, sql, writing } from './program';

const WRITERS = 'app.kubernetes.io/component=worker';

/** Runs a change under load, checks that no acknowledged row is lost, and returns the longest pause of a writer. */
export async function longestPause(label: string, change: () => Promise<unknown>): Promise<number> {
  const [started, lines] = [Date.now(), new Map<string, Set<string>>()];
  let isDone = false;
  const changed = change().then(settled).then(writing).finally(() => (isDone = true));
  for (let isLast = false; !isLast; await sleep(2)) {
    isLast = isDone;
    for (const { metadata: { name, labels } } of await list('pods', WRITERS)) {
      const writer = labels!['app.kubernetes.io/instance'];
      const log = await kubectl(['logs', name, '-c', writer, '--since=30s']).catch(() => '');
      lines.set(writer, new Set([...lines.get(writer) ?? [], ...log.split('\n')]));
    }
  }
  await changed;
  const stored = new Set((await sql('select id from marks')).split('\n'));
  const pauses = [...lines].map(([writer, log]) => {
    const successes = [...log].map((line) => line.split(' '))
      .filter(([time, result]) => result === 'ok' && +time > started);
    expect(successes.filter(([, , id]) => !stored.has(id))).toEqual([]);
    const times = [started, ...successes.map(([time]) => Number(time)).sort()];
    const pause = Math.max(...times.slice(1).map((time, i) => time - times[i])) / 1000;
    print('operations', `${label}: ${writer} wrote ${successes.length} rows, with a longest pause of ${pause} s`);
    // a client that is locked out gets one of these
    expect([...log].filter((line) => /SSL|certificate|pg_hba/.test(line))).toEqual([]);
    return pause;
  });
  return Math.max(...pauses);
}

export async function restartWriters(): Promise<void> {
  await kubectl(['delete', 'pods', '-l', WRITERS]);
  await settled();
  await writing();
}
