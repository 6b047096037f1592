import { checkHistory } from '../../lib/cli/commands/prove/ledger/check-history';

const BEGAN = 1_700_000_000_000;

interface Example {
  /** The final states of the rows, and those when the read began. */
  readonly outcomes: string;
  readonly before?: string;
  readonly there: string;
  /** The rows that an earlier read found. */
  readonly earlier?: string;
  readonly perSecond?: number;
  readonly outOfOrder?: number;
}

/** A history of ten seconds without a fault. */
const historyOf = ({ outcomes, before = outcomes, there, earlier, perSecond = 1, outOfOrder }: Example): string => [
  { load: 'load', first: '1000', perSecond, began: BEGAN },
  { window: 'start', since: BEGAN, until: BEGAN + 10_000, steady: true },
  { window: 'a fault', since: BEGAN + 10_000 },
  ...(earlier === undefined ? [] : [{ read: BEGAN, before: '', there: earlier }]),
  { read: BEGAN, before, there, ...(outOfOrder !== undefined && { duplicates: 1, outOfOrder }) },
  { ended: BEGAN + 20_000, outcomes, ackedPerSecond: Array(10).fill(1), silences: [[BEGAN + 9000, BEGAN + 12_500]] },
].map((fact) => JSON.stringify(fact)).join('\n');

describe('checkHistory', () => {
  test.each<[string, Example, object]>([
    ['accepts a history in which all acknowledged rows exist', { outcomes: 'a4', there: '0-3' }, { acked: 4, lost: 0, unexpected: 0, examples: [], inconclusive: undefined }],
    ['reports a missing acknowledged row as lost', { outcomes: 'a4', there: '0-1 3' }, { lost: 1, examples: ['1002'] }],
    ['accepts rows with an unknown result, whether they exist or not', { outcomes: 'a2 p2', there: '0-2' }, { lost: 0, unexpected: 0, unknown: 2, unknownPresent: 1 }],
    ['reports a row with an unknown result as lost if an earlier read found it', { outcomes: 'a2 p2', earlier: '0-2', there: '0-1' }, { lost: 1, examples: ['1002'] }],
    ['reports a row that was never sent as unexpected', { outcomes: 'a2 u1', there: '0-2' }, { lost: 0, unexpected: 1, examples: ['1002'] }],
    ['reports a row that was rejected as unexpected', { outcomes: 'a2 r1', there: '0-2' }, { unexpected: 1 }],
    ['ignores rows that were acknowledged during the read', { outcomes: 'a3', before: 'a2 p1', there: '0-1' }, { acked: 3, lost: 0 }],
    ['measures a gap only within the window of the fault', { outcomes: 'a1', there: '0' }, { gaps: [{ label: 'a fault', seconds: 2.5 }] }],
    ['counts duplicates and messages that are out of order', { outcomes: 'a2', there: '0-1', outOfOrder: 2 }, { lost: 0, duplicates: 1, outOfOrder: 2 }],
    ['reports a run with few rows as inconclusive', { outcomes: 'a1', there: '0', perSecond: 100 }, { inconclusive: expect.stringContaining('at least 50 are needed') }],
  ])('%s', (_, example, report) => {
    expect(checkHistory(historyOf(example))).toMatchObject(report);
  });
});
