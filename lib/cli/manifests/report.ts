import type { KubeObject } from '../../analysis/objects';
import { EFFECTS, Finding, ObjectChange, SEVERITIES } from '../../analysis/updates';
import type { Origin } from './parse';

const ACTIONS = ['added', 'changed', 'removed'];

/** What a comparison can't know. */
export const NOT_CHECKED = 'Admission webhooks and quotas aren\'t checked: use kubectl apply --dry-run=server.';

/** A finding with the place of its object. */
export interface LocatedFinding extends Finding {
  readonly location?: Origin;
}

/** The input of all formats. */
export interface DiffReport {
  readonly findings: LocatedFinding[];
  readonly objects: ObjectChange[];
}

/** Returns the headings that have findings. */
export function sections(findings: LocatedFinding[]): [string, LocatedFinding[]][] {
  return Object.entries(EFFECTS)
    .map(([effect, heading]): [string, LocatedFinding[]] => [heading, findings.filter((found) => found.effect === effect)])
    .filter(([, group]) => group.length > 0);
}

/** Returns the severity, or `allowed`. */
export const levelOf = ({ severity, allowed }: Finding): string => allowed ? 'allowed' : severity;

function counts({ findings, objects }: DiffReport): { [name: string]: number } {
  const all = [...findings.map(levelOf), ...objects.map(({ action }) => action)];
  return Object.fromEntries([...SEVERITIES, 'allowed', ...ACTIONS].map((name) => [name, all.filter((item) => item === name).length]));
}

/** Returns the numbers of findings and objects in one line. */
export function summary(report: DiffReport): string {
  const count = counts(report);
  const levels = [...SEVERITIES.map((name) => `${count[name]} ${name}${count[name] === 1 ? '' : 's'}`), ...count.allowed ? [`${count.allowed} allowed`] : []];
  return report.findings.length + report.objects.length === 0 ? 'No changes.'
    : `${levels.join(', ')}. Objects: ${ACTIONS.map((action) => `${count[action]} ${action}`).join(', ')}.`;
}

/** Formats a report as JSON. */
export function json(report: DiffReport): string {
  const flat = ({ apiVersion, kind, metadata }: KubeObject) => ({ apiVersion, kind, ...metadata });
  return JSON.stringify({
    version: 1,
    summary: counts(report),
    findings: report.findings.map((found) =>
      ({ ...found, object: flat(found.object), commands: found.commands ?? [], allowed: found.allowed ?? false })),
    objects: report.objects.map((change) => ({ ...change, object: flat(change.object) })),
  }, undefined, 2);
}
