import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'fs';
import { homedir, tmpdir } from 'os';
import { join } from 'path';
import { DocumentParser } from '../manifests';

/**
 * Returns the environment in which kubectl ignores the defaults and aliases of a kuberc, such as an interactive
 * `delete`. Its restriction of credential plugins remains in force.
 */
export function withoutPreferences(): NodeJS.ProcessEnv {
  const path = process.env.KUBERC || join(homedir(), '.kube', 'kuberc');
  const content = path !== 'off' && existsSync(path) ? readFileSync(path) : undefined;
  if (!content?.includes('credentialPlugin')) {
    return { ...process.env, KUBERC: 'off' };
  }
  const documents = new DocumentParser().parse(content, path).map(({ value }) =>
    JSON.stringify({ ...value as object, defaults: undefined, overrides: undefined, aliases: undefined }));
  const folder = mkdtempSync(join(tmpdir(), 'kuberc-'));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  writeFileSync(join(folder, 'kuberc'), documents.join('\n---\n'));
  return { ...process.env, KUBERC: join(folder, 'kuberc') };
}
