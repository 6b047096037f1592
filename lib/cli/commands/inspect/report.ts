import { durationText, forTerminal, sizeText, textTable } from '../../terminal';
import { Context, Finding, shortened } from './findings';
import type { Inspector, Results } from './inspector';

const MAX_CLIENTS = 5;
const WITHOUT_STATEMENTS = 'without statements';

/** The output of the checks. */
export interface Inspection {
  readonly results: Results;
  /** The checks of which a query has failed. */
  readonly incomplete: string[];
  readonly hasStatements: boolean;
  /** The errors of the client. */
  readonly errors: string[];
}

/** Returns the script that runs all checks in one session. */
export function scriptOf(inspector: Inspector): string {
  const statements = Object.entries(inspector.queries)
    .flatMap(([check, queries]) => [queries].flat().map((query) => inspector.asLine(check, query)));
  return `${[inspector.prelude, ...statements].join('\n')}\n`;
}

/** Reads the output of that script. JSON has no line breaks, so no value can pose as a check. */
export function inspectionOf({ queries }: Inspector, output: string): Inspection {
  // the last part is empty, or a line that was cut short
  const lines = output.split('\n').slice(0, -1);
  const parts = Object.entries(queries).map(([check, all]) => {
    const found = lines.filter((line) => line.startsWith(`${check} [`));
    const rows: object[] = found.flatMap((line) => JSON.parse(line.slice(check.length)));
    return { check, rows, isComplete: found.length === [all].flat().length };
  });
  return {
    results: Object.fromEntries(parts.map(({ check, rows }) => [check, rows])),
    incomplete: parts.filter(({ isComplete }) => !isComplete).map(({ check }) => check),
    hasStatements: !lines.includes(WITHOUT_STATEMENTS),
    errors: lines.filter((line) => /^(psql:|ERROR|FATAL)/.test(line)),
  };
}

/** Returns the report: the findings, and then what is normal. */
export function reportOf(inspector: Inspector, inspection: Inspection, findings: Finding[], context: Context): string {
  const { results: { statements = [], tables = [] }, incomplete, hasStatements } = inspection;
  const verdict = incomplete.length > 0
    ? `Not checked, or only in part: ${incomplete.join(', ')}.` : 'No problem found.';
  const rows = [...statements].sort((a, b) => b.seconds - a.seconds).map(({ seconds, calls, statement }) =>
    [durationText(seconds), String(calls), durationText(seconds / calls), shortened(statement)]);
  const table = { title: 'Costliest statements:', rows: [['total', 'calls', 'each', 'statement'], ...rows] };
  const largest = [...tables].sort((a, b) => b.bytes - a.bytes).map(({ name, bytes }) => `${name} ${sizeText(bytes)}`);
  return [
    ...findings.map(([problem, ...details]) => `${[problem, ...details].map(forTerminal).join('\n  ')}\n`),
    ...findings.length === 0 || incomplete.length > 0 ? [verdict] : [],
    forTerminal(connectionsOf(inspection.results, context)),
    ...largest.length > 0 ? [forTerminal(`Largest tables: ${largest.join(', ')}`)] : [],
    ...rows.length > 0 ? [textTable(table)] : [],
    ...hasStatements ? [] : [`For the costliest statements, ${inspector.withoutStatements}.`],
  ].join('\n');
}

function connectionsOf({ connections = [], limit: [limit] = [] }: Results, { clientAt }: Context): string {
  const sum = (rows: { count: number }[]): number => rows.reduce((total, { count }) => total + count, 0);
  const clients = [...Map.groupBy(connections, ({ address }) => clientAt(address))]
    .map(([client, rows]) => ({ client, count: sum(rows) })).sort((a, b) => b.count - a.count);
  const most = clients.slice(0, MAX_CLIENTS).map(({ client, count }) => `, ${client} ${count}`).join('');
  return `Connections: ${sum(connections)} of ${limit?.connections ?? '?'}${most.replace(/^,/, ':')}`;
}
