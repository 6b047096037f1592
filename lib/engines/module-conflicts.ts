import type { Files } from '../pod/config';

const COMMON = ['kube_api.py', 'leaving.py', 'objects.py', 'verbs.py'];

/** The modules of the first release that supported custom engines. An engine may use any other name, so this list never grows. */
export const RESERVED_MODULES = {
  member: [...COMMON, 'hand_over.py', 'peers.py', 'renewal.py', 'role_label.py', 'supervise.py', 'volume_lock.py'],
  controller: [
    ...COMMON, 'announcement.py', 'controller.py', 'declaration.py', 'founding.py', 'generated_secrets.py', 'kept_secrets.py', 'order.py',
    'placement.py', 'pods.py', 'promise.py', 'trouble.py', 'volumes.py',
  ],
};

const PREFIX = 'cdk8s_patterns_';

/** If files of an engine hide modules of the library in a folder, adds these modules with a prefix, and updates the imports of the library. */
export function resolveModuleConflicts(folder: Files, library: Files, reserved: string[]): Files {
  const hidden = Object.keys(library).filter((file) => file in folder && folder[file] !== library[file] && !reserved.includes(file));
  if (hidden.length === 0 || !Object.keys(library).some((file) => folder[file] === library[file])) {
    return folder;
  }
  const imports = new RegExp(`^( *)(from|import) (${hidden.map((file) => file.replace(/\.py$/, '')).join('|')})\\b`, 'gm');
  const updated = (source: string) => source.replace(imports, (_, indent, keyword, module) =>
    `${indent}${keyword} ${PREFIX}${module}${keyword === 'import' ? ` as ${module}` : ''}`);
  return Object.fromEntries([
    ...Object.entries(folder).map(([file, source]) => [file, source === library[file] ? updated(source) : source]),
    ...hidden.map((file) => [`${PREFIX}${file}`, updated(library[file])]),
  ]);
}
