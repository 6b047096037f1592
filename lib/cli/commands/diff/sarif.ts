import { isAbsolute, relative, sep } from 'path';
import { pathToFileURL } from 'url';
import { displayName } from '../../../analysis/objects';
import { RULES } from '../../../analysis/updates';
import type { DiffReport, LocatedFinding } from '../../manifests';
import { packageInfo } from '../../system';
import { forTerminal } from '../../terminal';

/** Formats a report for code scanning. @see https://docs.oasis-open.org/sarif/sarif/v2.1.0/ */
export function sarif({ findings }: DiffReport): string {
  const { version, url } = packageInfo();
  const rules = Object.entries(RULES).map(([id, { effect, severity, summary }]) => ({
    id,
    shortDescription: { text: summary },
    helpUri: `${url}/blob/main/docs/reference/diff.md#rules`,
    defaultConfiguration: { level: severity },
    properties: { tags: [effect] },
  }));
  return JSON.stringify({
    $schema: 'https://json.schemastore.org/sarif-2.1.0.json',
    version: '2.1.0',
    runs: [{ tool: { driver: { name: 'cdk8s-patterns', version, informationUri: url, rules } }, results: findings.map(resultOf) }],
  }, undefined, 2);
}

function resultOf({ rule, severity, object, message, solution, commands = [], location, allowed }: LocatedFinding): object {
  const lines = [`${displayName(object)}: ${message}.`, ...solution ? [`Solution: ${solution}.`] : [], ...commands];
  return {
    ruleId: rule,
    ruleIndex: Object.keys(RULES).indexOf(rule),
    level: severity,
    // brackets are the syntax of links
    message: { text: lines.map(forTerminal).join('\n').replace(/[\\[\]]/g, '\\$&') },
    locations: [{
      physicalLocation: location && { artifactLocation: { uri: uriOf(location.file) }, region: { startLine: location.line } },
      logicalLocations: [{ fullyQualifiedName: displayName(object), kind: 'resource' }],
    }],
    suppressions: allowed ? [{ kind: 'external' }] : [],
    properties: { commands },
  };
}

function uriOf(file: string): string {
  const path = relative('.', file);
  return path.startsWith('..') || isAbsolute(path) ? pathToFileURL(file).href : path.split(sep).map(encodeURIComponent).join('/');
}
