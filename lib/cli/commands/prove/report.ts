import { forMarkdown, forTerminal } from '../../terminal';

/** The effects of one fault. The optional measurements are missing if the instance didn't recover. */
export interface ScenarioResult {
  readonly name: string;
  readonly primaryBefore: string;
  readonly primaryAfter?: string;
  /** The longest time without an acknowledged write. */
  readonly pauseSeconds: number;
  /** From the end of the fault until all members were ready. */
  readonly recoverySeconds?: number;
  readonly acknowledged: number;
  readonly lost?: number;
  readonly failure?: string;
}

/** The result of a run, which `--format json` prints. */
export interface Report {
  readonly verdict: 'passed' | 'failed' | 'inconclusive';
  /** Why it didn't pass. */
  readonly reasons: string[];
  readonly instance: { readonly name: string; readonly engine: string; readonly image: string; readonly members: number; readonly namespace: string };
  readonly seconds: number;
  readonly scenarios: ScenarioResult[];
  readonly notCompleted: string[];
  /** The totals of the last verification. */
  readonly writes?: {
    readonly acknowledged: number;
    readonly lost: number;
    /** Sent without a response: they may or may not be stored. */
    readonly unknown: number;
    readonly duplicates?: number;
    readonly outOfOrder?: number;
    readonly perSecond: number;
  };
  /** The failures of the clean-up. */
  readonly leftovers: string[];
}

const HEADER = ['scenario', 'result', 'write pause', 'recovery', 'acknowledged', 'lost', 'primary'];

/** The output formats by name. */
export const FORMATS: { readonly [name: string]: (report: Report) => string } = {
  text(report) {
    const table = [HEADER, ...rowsOf(report)];
    const padded = (cell: string, column: number) => cell.padEnd(Math.max(...table.map((row) => row[column].length)));
    return [titleOf(report), '', ...table.map((row) => row.map(padded).join('  ').trimEnd()), '', ...notesOf(report)].map(forTerminal).join('\n');
  },
  json: (report) => JSON.stringify(report, undefined, 2),
  markdown(report) {
    const table = [HEADER, HEADER.map(() => '---'), ...rowsOf(report).map((row) => row.map(forMarkdown))].map((row) => `| ${row.join(' | ')} |`);
    return [`### ${forMarkdown(titleOf(report))}`, '', ...table, '', ...notesOf(report).map((note) => `- ${forMarkdown(note)}`)].join('\n');
  },
};

function titleOf({ verdict, instance: { name, members, image }, seconds }: Report): string {
  return `${verdict.toUpperCase()}: ${name}, ${members} member${members === 1 ? '' : 's'} of ${image}, in ${seconds} s`;
}

function rowsOf({ scenarios, notCompleted }: Report): string[][] {
  return [
    ...scenarios.map(({ name, failure, pauseSeconds, recoverySeconds, acknowledged, lost, primaryBefore, primaryAfter }) => [
      name, failure ? 'FAILED' : 'passed', `${pauseSeconds.toFixed(1)} s`, recoverySeconds === undefined ? 'none' : `${recoverySeconds} s`,
      String(acknowledged), String(lost ?? 'unknown'), `${primaryBefore} → ${primaryAfter ?? 'unknown'}`,
    ]),
    ...notCompleted.map((name) => HEADER.map((_, column) => [name, 'not completed'][column] ?? '')),
  ];
}

function notesOf({ reasons, writes, leftovers }: Report): string[] {
  const order = writes?.duplicates === undefined ? '' : `, ${writes.duplicates} duplicates, ${writes.outOfOrder} out of order`;
  return [
    ...reasons,
    ...writes ? [`Writes: ${writes.acknowledged} acknowledged at ${writes.perSecond} per second, ${writes.lost} lost, ${writes.unknown} with an unknown result${order}.`] : [],
    ...leftovers.length === 0 ? ['The instance and its volumes are deleted.'] : leftovers.map((problem) => `The clean-up is incomplete: ${problem}`),
  ];
}
