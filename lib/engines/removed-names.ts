import type { Check } from '../core';
import { Files, splitPrograms } from '../pod/config';

/** Modules and functions that the library doesn't have, each with the name to use. */
const MODULES = new Map(Object.entries({
  founding: 'bootstrap',
  hand_over: 'switchover',
  leaving: 'scale_down',
  promise: 'durability',
  trouble: 'diagnosis',
  verbs: 'hooks',
}));
const FUNCTIONS = new Map(Object.entries({
  'role_label.give_back': 'role_label.release',
  'supervise.block': 'signals.catch',
}));
/** Methods that the library never calls, each with the hook that it calls. */
const HOOKS = new Map(Object.entries({
  ails: 'diagnose',
  confirmed: 'can_provision',
  copy_anew: 'reinitialize',
  correct: 'reconcile',
  hand_over: 'switchover',
  look: 'observe',
  note: 'record_state',
  pass_on: 'switchover',
  see: 'observe',
  works: 'available',
}));

const IMPORT = /^[ \t]*(?:import[ \t]+([\w., \t]+)|from[ \t]+(\w+)[ \t]+import\b)/gm;
const SUBCLASS = /^class \w+\((?:hooks\.)?(?:Engine|Member)\b.*\n(?:(?:[ \t#].*)?\n|[ \t].*$)*/gm;
const METHOD = /^[ \t]+def (\w+)\(self\b/gm;

/**
 * Rejects the names in an engine's own Python programs with which a pod would crash, or a hook would never be called.
 *
 * @param command a command that starts one of these files
 */
export function checkRemovedNames(check: Check, prop: string, files: Files, command: string[] = []): void {
  const own = Object.entries(splitPrograms(files).others).filter(([file]) => file.endsWith('.py'));
  const sources = own.map(([, source]) => source).join('\n');
  const isRemoved = (module: string): boolean => MODULES.has(module) && !(`${module}.py` in files);
  check.each(command.flatMap((word) => /(\w+)\.py$/.exec(word)?.[1] ?? []), (module) => check.that(!isRemoved(module),
    `engine.preStop runs ${module}.py, which the library doesn't have: use ${MODULES.get(module)}.py`));
  check.each(own, ([file, source]) => check.each([
    ...importsOf(source).filter(isRemoved).map((module) =>
      `imports ${module}, which the library doesn't have: import ${MODULES.get(module)}`),
    ...[...FUNCTIONS].filter(([name]) => source.includes(`${name}(`)).map(([name, current]) =>
      `calls ${name}, which the library doesn't have: call ${current}`),
    // a method that the engine calls itself is no hook
    ...methodsOf(source).filter((name) => HOOKS.has(name) && !new RegExp(`\\.${name}\\b`).test(sources))
      .map((name) => `has the method ${name}, which the library never calls: rename it to ${HOOKS.get(name)}`),
  ], (problem) => check.that(false, `${prop}: ${file} ${problem}`)));
}

function importsOf(source: string): string[] {
  return [...source.matchAll(IMPORT)]
    .flatMap(([, list, module]) => (list ?? module).split(',').map((item) => item.trim().split(/\s/)[0]));
}

/** Returns the methods of the subclasses of `hooks.Engine` and `hooks.Member`. */
function methodsOf(source: string): string[] {
  return [...source.matchAll(SUBCLASS)].flatMap(([body]) => [...body.matchAll(METHOD)].map(([, name]) => name));
}
