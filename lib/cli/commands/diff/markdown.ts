import { displayName } from '../../../analysis/objects';
import { Finding, SEVERITIES, listed } from '../../../analysis/updates';
import { DiffReport, NOT_CHECKED, levelOf, sections, summary } from '../../manifests';
import { forMarkdown, markdownBlock, markdownCode } from '../../terminal';

/** A comment on GitHub has at most 65,536 characters. */
const MAX_FINDINGS_LENGTH = 45_000;
const MAX_OBJECTS_LENGTH = 15_000;

/** Formats a report as a comment for a pull request. Its first line identifies the comment for a workflow that updates it. */
export function markdown(report: DiffReport): string {
  const bySeverity = [...SEVERITIES, 'allowed'].flatMap((level) => report.findings.filter((found) => levelOf(found) === level));
  const shown = bySeverity.slice(0, fitting(bySeverity.map(itemOf), MAX_FINDINGS_LENGTH).length);
  const objects = fitting(report.objects.map(({ action, object, fields }) =>
    `- ${action} ${markdownCode(displayName(object))}${fields.length > 0 ? `: ${listed(fields.map(markdownCode))}` : ''}`), MAX_OBJECTS_LENGTH);
  const omitted = report.findings.length - shown.length + report.objects.length - objects.length;
  return [
    '<!-- cdk8s-patterns diff -->',
    '## Effects of this update',
    summary(report),
    ...sections(shown).flatMap(([heading, group]) => [`### ${heading}`, ...group.map(itemOf)]),
    ...objects.length > 0 ? ['<details><summary>Objects</summary>', objects.join('\n'), '</details>', NOT_CHECKED] : [],
    ...omitted > 0 ? [`${omitted} more entries don't fit into a comment: use \`--format text\`.`] : [],
  ].join('\n\n');
}

function itemOf(found: Finding): string {
  const { rule, object, message, solution, commands = [] } = found;
  return [
    `- **${levelOf(found)}** ${markdownCode(displayName(object))}: ${forMarkdown(message)} (\`${rule}\`)`,
    ...solution ? ['', `  Solution: ${forMarkdown(solution)}`] : [],
    ...commands.length > 0 ? ['', ...markdownBlock(commands, 'sh').map((line) => `  ${line}`)] : [],
  ].join('\n');
}

function fitting(items: string[], maxLength: number): string[] {
  let length = 0;
  return items.filter((item) => (length += item.length + 2) <= maxLength);
}
