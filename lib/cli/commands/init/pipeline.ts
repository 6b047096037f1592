import { existsSync } from 'fs';
import { dirname, join, relative, resolve, sep } from 'path';
import { git } from '../../releases';
import { Files, Project, replaced, templateFile } from './project';
import type { Variant } from './variant';

/** The executable file. */
export const KUBECONFIG_SCRIPT = 'ci/kubeconfig';
/** A project whose previews no account of CI deploys. */
export const WITHOUT_PREVIEW_ACCOUNT: Variant = { declarations: { ciAccount: '' } };

const TEMPLATE_REGISTRY = 'registry.example.com';

/**
 * Returns the workflow, and the files that create its accounts. The workflow belongs to the git repository around the
 * folder, so its path may lead upwards. A team without rights on the cluster gets no previews.
 */
export function pipelineFiles({ name, image }: Project, folder: string, hasPreviews: boolean): Files {
  const root = repositoryAround(resolve(folder)) ?? resolve(folder);
  const subfolder = relative(root, resolve(folder)).split(sep).join('/') || '.';
  const read = (file: string): string => templateFile(`ci/${file}`).replace(/\bstarter\b/g, name);
  const repository = image.replace(/@.*/, '').replace(/:[^:/]*$/, '');
  const [, registry = 'docker.io'] = /^([^/]*[.:][^/]*|localhost)\//.exec(repository) ?? [];
  // a new repository has no commit yet
  const has = (branch: string): boolean => git(root, 'branch', '--show-current') === branch
    || git(root, 'rev-parse', '--verify', '--quiet', branch) !== undefined;
  const edits: [old: string | RegExp, next: string][] = [
    [/(?<=REPOSITORY: ).*/, repository],
    [`registry: ${TEMPLATE_REGISTRY}`, `registry: ${registry}`],
    [/(?<=working-directory: )\.$/m, /^[\w./-]+$/.test(subfolder) ? subfolder : JSON.stringify(subfolder)],
    ['[main]', existsSync(root) && has('master') && !has('main') ? '[master]' : '[main]'],
    registry === 'ghcr.io'
      ? [/secrets.REGISTRY_USERNAME[^]*?REGISTRY_PASSWORD/, 'github.actor }}\n          password: ${{ github.token']
      : [/ {4}permissions: .*\n/, ''],
    ...hasPreviews ? [] : WITHOUT_PREVIEWS,
  ];
  const accounts = read('accounts.yaml');
  return {
    [relative(resolve(folder), join(root, '.github', 'workflows', `${name}.yml`))]:
      edits.reduce((text, [old, next]) => replaced(text, old, next), read('workflow.yml')),
    'ci/accounts.yaml': hasPreviews ? accounts : withinNamespace(accounts, name),
    [KUBECONFIG_SCRIPT]: read('kubeconfig'),
  };
}

const WITHOUT_PREVIEWS: [RegExp, string][] = [
  [/ {2}# GitHub omits[^]*?types: .*\n/, ''],
  [/ {4}if: github.event.action != 'closed'\n/, ''],
  [/if: >-\n.*\n.*/, 'if: github.event_name == \'push\''],
  [/# Each environment.*\n.*/, '# This environment has the secret KUBECONFIG.\n    environment: production'],
  [/ {8}if: github.event_name == 'push'\n/, ''],
  [/ {6}- name: Deploy the preview[^]*/, ''],
];

/** The first three objects are in the namespace, whose administrator may bind the ClusterRole admin. */
function withinNamespace(accounts: string, name: string): string {
  const own = `${accounts.split('\n---\n').slice(0, 3).join('\n---\n')}\n`;
  return replaced(replaced(own, `${name}-deployer`, 'admin'), 'the cluster\'s administrator applies', 'you apply');
}

function repositoryAround(folder: string): string | undefined {
  return existsSync(join(folder, '.git'))
    ? folder : dirname(folder) === folder ? undefined : repositoryAround(dirname(folder));
}
