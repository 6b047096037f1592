import { Chart } from 'cdk8s';
import type { Construct } from 'constructs';
import { Slot } from '../../core';

const KEYS = new Slot<Map<string, Set<string>>>('known-secret-keys');

/** Returns the keys that any construct has declared for a Secret of this namespace. Callers add theirs. */
export function knownKeys(scope: Construct, secret: string): Set<string> {
  const all = KEYS.ensure(scope.node.root, () => new Map());
  return all.getOrInsertComputed(`${Chart.of(scope).namespace ?? ''}/${secret}`, () => new Set<string>());
}
