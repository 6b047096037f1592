import { execFileSync } from 'child_process';
import { checkHistory } from '../../lib/cli/commands/prove/ledger/check-history';
import { LoadRecord } from '../../lib/cli/commands/prove/ledger/load-record';
import { folderWith } from '../cli/invoke';
import { loadPrograms } from '../e2e/helpers/load';

const { connectToFirst, retrying } = jest.requireActual('../e2e/load/retry');
const sql = jest.requireActual('../e2e/load/sql');

const FIRST = 1_000n;

/** A SQL driver with a fake table that drops some rows. */
function aTable({ without = [] as string[] } = {}) {
  const ids = new Set<string>();
  const texts: string[] = [];
  const driver = sql({
    exists: (error: Error) => error.message === 'it exists',
    execute: async (_client: unknown, text: string, values: string[] = []) => {
      texts.push(text);
      if (text.startsWith('create table if not exists ledger')) throw new Error('it exists');
      if (text.startsWith('insert') && !without.includes(values[0])) ids.add(values[0]);
      const [first, from, to] = values.map(BigInt);
      return text.startsWith('select') ? [...ids].filter((id) => BigInt(id) >= from && BigInt(id) < to).map((id) => [String(BigInt(id) - first)]) : [];
    },
  });
  return { driver, texts };
}

const atOnce = (work: (client: object) => unknown): unknown => work({});

describe('statistics of a load', () => {
  const aRecord = () => new LoadRecord({ load: 'load', first: '1000', perSecond: 1 });

  test('run in a pod as JavaScript', () => {
    const script = 'const r = new (require("./load-record").LoadRecord)({}); r.mark("a"); r.acknowledged(r.history.next()); r.text()';
    expect(checkHistory(execFileSync(process.execPath, ['-p', script], { cwd: folderWith(loadPrograms()), encoding: 'utf8' })).acked).toBe(1);
  });

  test('writes a history that checkHistory can read', () => {
    const record = aRecord();
    for (let i = 0; i < 3; i++) record.history.sent(record.history.next());
    record.acknowledged(0);
    record.history.rejected(1);
    record.history.read(record.history.snapshot(), Uint8Array.of(1, 0, 1));
    expect(checkHistory(record.text())).toMatchObject({ acked: 1, lost: 0, unknown: 1, unknownPresent: 1, unexpected: 0 });
  });

  test('counts a pause before a mark in the window that ends', () => {
    jest.useFakeTimers({ now: 0 });
    try {
      const record = aRecord();
      record.mark('fault', false);
      jest.setSystemTime(3_000);
      record.mark('steady', true);
      record.acknowledged(record.history.next());
      expect(record.report().windows.map(({ label, longestGapMs }: { label: string; longestGapMs: number }) => [label, longestGapMs]))
        .toEqual([['start', 0], ['fault', 3_000], ['steady', 0]]);
    } finally {
      jest.useRealTimers();
    }
  });

  test('counts errors by message', () => {
    const record = aRecord();
    record.failed(new Error('no answer'));
    record.failed(new AggregateError([new Error('no'), new Error('neither')]));
    expect(record.report()).toMatchObject({ errors: 2, messages: { 'no answer': 1, 'no; neither': 1 } });
  });
});

describe('load driver for SQL databases', () => {
  test('creates missing tables', async () => {
    const { driver, texts } = aTable();
    await driver.create({});
    expect(texts).toEqual([expect.stringContaining('ledger'), expect.stringContaining('watched')]);
  });

  test('reads back its own rows', async () => {
    const { driver } = aTable({ without: ['1001'] });
    for (const id of [999n, 1_000n, 1_001n, 1_002n, 1_003n]) await driver.write({}, id);
    expect([...await driver.readBack(atOnce, FIRST, 3)]).toEqual([1, 0, 1]);
  });

  test('doesn\'t acknowledge a write that was committed with a warning', async () => {
    const driver = sql({ execute: async () => [], acknowledged: () => { throw new Error('by the primary alone'); } });
    await expect(driver.write({}, 1n)).rejects.toThrow('by the primary alone');
  });
});

describe('connection to one of several hosts', () => {
  test('uses the first accepted connection, and closes all others', async () => {
    const dropped: string[] = [];
    const client = await connectToFirst(['a', 'b', 'c'], async (host: string) => host, (host: string) => dropped.push(host), async (host: string) => host !== 'a');
    await new Promise(setImmediate);
    expect([client, ...dropped.sort()]).toEqual(['b', 'a', 'c']);
  });

  test('retries with a new connection until it succeeds', async () => {
    const dropped: number[] = [];
    let attempts = 0;
    const persist = retrying({ connectTo: async () => ++attempts, drop: (client: number) => dropped.push(client) }, 'a');
    const answer = await persist(async (client: number) => {
      if (client < 2) throw new Error('not yet');
      return client;
    });
    expect([answer, dropped]).toEqual([2, [1, 2]]);
  });
});
