import { DeclaredSecret, changedKeysOf } from '../../releases/rules';
import { KubeObject, ObjectSet } from '../../../analysis/objects';
import { constructName } from '../../progress/diagnosis';
import { listed } from '../../../analysis/updates';
import { Readers } from './readers';

/** A key of a Secret, without its value. */
export interface KeyState {
  readonly secret: string;
  readonly key: string;
  readonly isMissing: boolean;
  readonly readBy: string[];
  /** The workloads that get the whole Secret, but have another variable of this name, which takes precedence. */
  readonly overriddenIn: string[];
  readonly podsWithOldValue: string[];
}

/** Returns the keys that a Secret has, that are declared for it, or that it has lost since a pod started. */
export function keyStates(
  name: string, secret: KubeObject | undefined, declared: DeclaredSecret[], live: ObjectSet,
): KeyState[] {
  const readers = new Readers(name, live);
  const present = Object.keys(secret?.data ?? {});
  const needed = declared.filter((one) => one.secret.metadata.name === name).flatMap(({ keys }) => keys);
  const names = (workloads: KubeObject[]): string[] => [...new Set(workloads.map(constructName))].sort();
  return [...new Set([...present, ...needed, ...changedKeysOf(secret)])].sort().map((key) => ({
    secret: name,
    key,
    isMissing: needed.includes(key) && !present.includes(key),
    readBy: present.includes(key) || needed.includes(key) ? names(readers.of(key)) : [],
    overriddenIn: [...new Set(readers.overriding(key))].sort(),
    podsWithOldValue: secret ? readers.podsWithOldValue(secret, key) : [],
  })).filter(({ key, podsWithOldValue }) => [...present, ...needed].includes(key) || podsWithOldValue.length > 0);
}

/** Returns the rows of the table. */
export function rowsOf(states: KeyState[]): string[][] {
  const stateOf = ({ isMissing, podsWithOldValue: pods }: KeyState): string =>
    isMissing ? 'missing' : pods.length > 0 ? `old value in ${listed(pods)}` : 'set';
  const readersOf = ({ readBy, overriddenIn }: KeyState): string =>
    (readBy.join(', ') || '-') + (overriddenIn.length > 0 ? ` (overridden in ${overriddenIn.join(', ')})` : '');
  return [
    ['SECRET', 'KEY', 'READ BY', 'STATE'],
    ...states.map((state) => [state.secret, state.key, readersOf(state), stateOf(state)]),
  ];
}
