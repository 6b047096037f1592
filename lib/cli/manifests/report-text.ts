import { displayName } from '../../analysis/objects';
import { listed } from '../../analysis/updates';
import { forTerminal } from '../terminal';
import { DiffReport, LocatedFinding, NOT_CHECKED, levelOf, sections, summary } from './report';

const SIGNS = { added: '+', changed: '~', removed: '-' };

/** Formats a report for the terminal. */
export function text(report: DiffReport): string {
  const objects = report.objects.map(({ action, object, fields }) => `  ${SIGNS[action]} ${displayName(object)}${fields.length > 0 ? `: ${listed(fields)}` : ''}`);
  return [
    ...objects.length > 0 ? ['Objects', ...objects.map(forTerminal), ''] : [],
    ...findingLines(report.findings),
    summary(report),
    ...objects.length > 0 ? [NOT_CHECKED] : [],
  ].join('\n');
}

/** Returns the findings under their headings. */
export function findingLines(findings: LocatedFinding[]): string[] {
  return sections(findings).flatMap(([heading, group]) => [heading, ...group.flatMap(linesOf), '']).map(forTerminal);
}

function linesOf(found: LocatedFinding): string[] {
  const { rule, object, message, solution, commands = [], location } = found;
  const place = location ? `  ${[location.revision, location.file, location.line].filter(Boolean).join(':')}` : '';
  return [
    `  ${levelOf(found)}: ${displayName(object)}  [${rule}]${place}`,
    `    ${message}`,
    ...solution ? [`    solution: ${solution}`] : [],
    ...commands.map((line) => `      ${line}`),
  ];
}
