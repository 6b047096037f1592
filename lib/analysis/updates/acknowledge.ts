import { RULES, SEVERITIES, Severity } from './catalog';
import type { Finding } from './finding';

/** Returns why a value isn't `RULE`, `RULE:KIND/NAME` or `RULE:KIND/NAMESPACE/NAME`. */
export function allowanceProblem(allowance: string): string | undefined {
  const [, rule] = /^([^:]+)(?::[^/]+(?:\/[^/]+){1,2})?$/.exec(allowance) ?? [];
  return Object.keys(RULES).includes(rule) ? undefined
    : `must be RULE or RULE:KIND/[NAMESPACE/]NAME, got '${allowance}': the rules are ${Object.keys(RULES).join(', ')}`;
}

/** Marks the findings that the user accepts. */
export function acknowledge(findings: Finding[], allowances: string[]): Finding[] {
  const accepted = new Set(allowances.map((allowance) => allowance.toLowerCase()));
  return findings.map((found) => {
    const { rule, object: { kind, metadata: { name, namespace = 'default' } } } = found;
    const forms = [rule, `${rule}:${kind}/${name}`, `${rule}:${kind}/${namespace}/${name}`];
    return forms.some((form) => accepted.has(form.toLowerCase())) ? { ...found, allowed: true } : found;
  });
}

/** Returns the findings of at least a severity that aren't acknowledged. */
export function failures(findings: Finding[], failOn: Severity): Finding[] {
  return findings.filter(({ severity, allowed }) => !allowed && SEVERITIES.indexOf(severity) <= SEVERITIES.indexOf(failOn));
}
