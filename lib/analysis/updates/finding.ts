import { KubeObject, commandLine, typeOf } from '../objects';
import { Effect, RULES, RuleId, Severity } from './catalog';

/** Longer lists in messages are truncated. */
const MAX_LISTED = 4;

/** The optional parts of a finding. */
export interface FindingDetails {
  readonly field?: string;
  /** How to make the change safely. */
  readonly solution?: string;
  /** The shell commands that the solution refers to. */
  readonly commands?: string[];
  readonly severity?: Severity;
}

/** One consequence of an update. It never has values of Secrets, ConfigMaps or environment variables. */
export interface Finding extends FindingDetails {
  readonly rule: RuleId;
  readonly effect: Effect;
  readonly severity: Severity;
  /** The type, name and namespace of the object, without its content. */
  readonly object: KubeObject;
  readonly message: string;
  /** Whether the user has acknowledged the finding. */
  readonly allowed?: boolean;
}

/** Returns a finding with the effect and severity of its rule. */
export function finding(rule: RuleId, object: KubeObject, message: string, details: FindingDetails = {}): Finding {
  const { severity = RULES[rule].severity, ...rest } = details;
  return { rule, effect: RULES[rule].effect, severity, object: withoutContent(object), message, ...rest };
}

/** Returns the fields that identify an object. */
export function withoutContent({ apiVersion, kind, metadata: { name, generateName, namespace } }: KubeObject): KubeObject {
  return { apiVersion, kind, metadata: { ...name ? { name } : { generateName }, ...namespace && { namespace } } as KubeObject['metadata'] };
}

/** Returns a kubectl command in the namespace of an object. */
export function kubectlIn({ metadata: { namespace } }: KubeObject, ...args: string[]): string {
  return commandLine('kubectl', ...namespace ? ['-n', namespace] : [], ...args);
}

/** Returns a kubectl command for an object. */
export function kubectl(verb: string, object: KubeObject, ...args: string[]): string {
  return kubectlIn(object, ...verb.split(' '), `${typeOf(object).toLowerCase()}/${object.metadata.name}`, ...args);
}

/** Joins the first items of a list. */
export function listed(items: unknown[]): string {
  return `${items.slice(0, MAX_LISTED).join(', ')}${items.length > MAX_LISTED ? ` and ${items.length - MAX_LISTED} more` : ''}`;
}
