import { ApiObject, Chart } from 'cdk8s';
import type { Construct } from 'constructs';
import { DECLARED_SECRETS, componentOf, podTemplateOf, targetsOfPod } from '../../analysis/objects';
import { Slot } from '../../core';
import { alsoAnnotateLate } from '../../core/manifest';

/** By `namespace/name`. */
type Secrets = Map<string, Set<string>>;

/** Is called for each declaration in an app. */
export const SECRET_LISTENER = new Slot<(scope: Construct, name: string) => void>('secret-listener');
const EXISTING = new Slot<Secrets>('existing-secrets');

/**
 * Records a Secret that the user creates. Each workload that needs it gets an annotation with its keys,
 * from which `deploy` and `secrets list` know what is missing. The pods don't have it, so a new key restarts none.
 */
export function declareExisting(scope: Construct, name: string, keys: string[]): void {
  const secrets = EXISTING.ensure(scope.node.root, () => {
    const all: Secrets = new Map();
    alsoAnnotateLate(scope, (object, manifest) => annotationOf(object, manifest, all));
    return all;
  });
  const declared = secrets.getOrInsertComputed(`${Chart.of(scope).namespace ?? ''}/${name}`, () => new Set<string>());
  keys.forEach((key) => declared.add(key));
  SECRET_LISTENER.get(scope.node.root)?.(scope, name);
}

function annotationOf(object: ApiObject, manifest: any, secrets: Secrets): { [key: string]: string } | undefined {
  const pod = manifest?.metadata && podTemplateOf(manifest)?.spec;
  // the Job of a backup starts without its keys, in order to report that
  const isBackup = pod !== undefined && componentOf(manifest) === 'backup';
  const needed = new Map<string, Set<string>>();
  for (const { type, name, part, read, optional } of pod ? targetsOfPod(pod) : []) {
    const isNeeded = type === 'Secret' && read !== undefined && (!optional || (isBackup && part !== undefined));
    const declared = isNeeded && secrets.get(`${object.chart.namespace ?? ''}/${name}`);
    for (const key of !declared ? [] : part === undefined ? declared : [part.replace('key ', '')]) {
      needed.getOrInsertComputed(name, () => new Set<string>()).add(key);
    }
  }
  const entries = [...needed.keys()].sort().map((name) => [name, [...needed.get(name)!].sort()]);
  return entries.length === 0 ? undefined : { [DECLARED_SECRETS]: JSON.stringify(Object.fromEntries(entries)) };
}
