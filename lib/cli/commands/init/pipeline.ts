import { existsSync } from 'fs';
import { dirname, join, relative, resolve, sep } from 'path';
import { git } from '../../system';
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
      : [', packages: write', ''],
    ...hasPreviews ? [] : WITHOUT_PREVIEWS,
  ];
  // a team that has only its namespace keeps the account there
  const inProduction = (file: string): string =>
    templateFile(`ci/${file}`).replace(/\bstarter-ci\b/g, 'starter-production').replace(/\bstarter\b/g, name);
  return {
    [relative(resolve(folder), join(root, '.github', 'workflows', `${name}.yml`))]:
      edits.reduce((text, [old, next]) => replaced(text, old, next), read('workflow.yml')),
    ...hasPreviews
      ? { 'ci/accounts.yaml': read('accounts.yaml'), 'ci/previews.yaml': read('previews.yaml') }
      : { 'ci/accounts.yaml': withinNamespace(inProduction('accounts.yaml'), name) },
    [KUBECONFIG_SCRIPT]: hasPreviews ? read('kubeconfig') : inProduction('kubeconfig'),
  };
}

const WITHOUT_PREVIEWS: [RegExp, string][] = [
  [/ {4}types: [^]*?cron: .*\n/, ''],
  [/ {4}if: github.event_name != 'schedule'.*\n/, ''],
  [/if: >-\n.*\n.*/, 'if: github.event_name == \'push\''],
  [/# Each environment.*\n.*/, '# This environment has the secret KUBECONFIG.\n    environment: production'],
  [/, pull-requests: read/, ''],
  [/ {6}- name: Refuse the preview[^]*?run: .*\n/, ''],
  [/ {8}if: github.event_name == 'push'\n/, ''],
  [/ {6}- name: Deploy the preview[^]*/, ''],
];

/** The three objects after the Namespace need only its administrator, which can bind the ClusterRole admin. */
function withinNamespace(accounts: string, name: string): string {
  const own = accounts.split('\n---\n').slice(1, 4).join('\n---\n');
  const usage = '# The account of CI. Apply this folder with kubectl apply -f ci.';
  return `${usage}\n${replaced(own, `${name}-deployer`, 'admin')}\n`;
}

function repositoryAround(folder: string): string | undefined {
  return existsSync(join(folder, '.git'))
    ? folder : dirname(folder) === folder ? undefined : repositoryAround(dirname(folder));
}
