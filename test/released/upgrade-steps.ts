// The upgrade steps at the top of CHANGELOG.md, as a user applies them to a program of the last release.
// The examples of its manual were recorded with the edition that the manual describes.
import { WARNING_IDS } from '../../lib/core';
import type { Programs } from './release';

/** The warnings that a program has to acknowledge, or to correct. */
const NEW_WARNINGS: { [path: string]: string[] } = {
  'docs/how-to/cloudnative-pg-1.ts': ['starts-empty', 'unencrypted-backup'],
  'docs/how-to/cloudnative-pg-migration-1.ts': ['starts-empty', 'unencrypted-backup'],
  'docs/how-to/copies-1.ts': ['unencrypted-backup'],
  'docs/how-to/mysql-backup-1.ts': ['unencrypted-backup'],
  'test/lint/render.ts': [
    'backend-protocol', 'backend-tls', 'session-affinity-ignored', 'undeclared-connection', 'unencrypted-backup',
  ],
};

/** Step 2: deletes or replaces the names that are gone. */
function withoutRemovedProps(text: string): string {
  return text
    .replace(/^ *PatternDefaults\.of\(\w+\)\.set\(\{ edition: Edition\.V2027 \}\);$/gm, '')
    .replace(/\b(edition: Edition\.V2027|singleAttempt: true|runtimeDefaults: true),?/g, '')
    .replace(/(?<=new Migration\([^;]*)rerunOnUpgrade: true,?/g, '')
    .replace(/\bEdition\b,?/g, '')
    .replace(/\bpull: \{/g, 'imagePull: {');
}

/** Step 4: removes the acknowledgements of ids that are gone, and adds those that the synthesis requires. */
function withAcknowledgements(text: string, ids: string[] = []): string {
  const calls = ids.map((id) => `require('../../lib').PatternDefaults.of($1).acknowledge('${id}', 'yes');`).join('');
  const isGone = (id: string) => !WARNING_IDS.includes(id as never);
  return text
    .replace(/\.acknowledge\('([\w-]+)',[^;]*;/g, (call, id) => isGone(id) ? ';' : call)
    .replace(/\b(app|root)\.synth\(\);/g, `${calls}$&`);
}

/** Returns the programs after these steps. */
export function afterUpgradeSteps({ entryPoints, files }: Programs): Programs {
  const upgraded = Object.entries(files).map(([path, file]) =>
    [path, 'text' in file ? { text: withAcknowledgements(withoutRemovedProps(file.text), NEW_WARNINGS[path]) } : file]);
  return { entryPoints, files: Object.fromEntries(upgraded) };
}
