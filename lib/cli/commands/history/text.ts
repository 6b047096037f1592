import { basename } from 'path';
import { isDeepStrictEqual } from 'util';
import { commandLine } from '../../../analysis/objects';
import { grouped } from '../../../analysis/status';
import type { NumberedDeploy } from '../../releases';
import { forTerminal, textTable } from '../../terminal';

/** As many digits of a commit as are unique in a large repository. */
const SHORT_COMMIT = 10;
/** The folders into which the project of `init` writes a stage. */
const STAGES = ['development', 'staging', 'production'];

/** Returns a row for each deploy, the oldest first. The charts have a column only if they differ. */
export function historyTable(namespace: string, history: NumberedDeploy[]): string {
  const hasCharts = new Set(history.map(({ charts }) => charts.join())).size > 1;
  const rows = history.map((deploy) => [
    `${deploy.number}`, `${deploy.time}`.slice(0, 19).replace('T', ' '), deploy.user ?? 'unknown',
    revisionOf(deploy), deploy.result, ...hasCharts ? [deploy.charts.join(', ')] : [], imagesOf(deploy),
  ]);
  const headings = ['NUMBER', 'TIME (UTC)', 'USER', 'REVISION', 'RESULT', ...hasCharts ? ['CHARTS'] : [], 'IMAGES'];
  return textTable({ title: `Namespace ${forTerminal(namespace)}`, rows: [headings, ...rows] });
}

/** Returns the last success of the latest deploy's charts with another version than the one that they have now. */
export function previousOf(history: NumberedDeploy[]): NumberedDeploy | undefined {
  const { charts } = history[history.length - 1];
  const [current, ...earlier] = history.filter((one) => isDeepStrictEqual(one.charts, charts))
    .filter(({ result }) => result !== 'rolled back').reverse();
  const versionOf = ({ revision, images }: NumberedDeploy): unknown => [revision?.commit, images];
  return earlier.find((one) => one.result === 'deployed'
    && (current.result !== 'deployed' || !isDeepStrictEqual(versionOf(one), versionOf(current))));
}

/** Returns the steps that deploy a version again. `flags` select the cluster. */
export function wayBack(deploy: NumberedDeploy, flags: string[]): string[] {
  const { number, result, revision, sources } = deploy;
  const commit = revision?.commit.slice(0, SHORT_COMMIT);
  const deployOf = (paths: string[]): string =>
    commandLine('npx', '--no-install', 'cdk8s-patterns', 'deploy', ...paths, ...deploy.flags, ...flags);
  const steps = revision?.hasManifests ? [deployOf(sources.map((path) => `${commit}:${path}`))] : [
    commit ? commandLine('git', 'switch', '--detach', commit) : '# check out the program as it was then',
    'npm ci',
    ...revision?.isModified ? ['# repeat the changes that weren\'t committed then'] : [],
    [...variablesOf(deploy), 'npm run synth'].join(' '),
    ...sources.includes('-') ? ['# pipe the manifests into this command'] : [],
    deployOf(sources),
  ];
  const caveat = result === 'deployed' ? '' : ', which has not succeeded';
  return [
    `To go back to ${number}${caveat}, run this in the project's folder:`,
    ...steps.map((step) => `  ${step}`),
    'No migration is undone. With --dry-run, deploy first shows which versions would run.',
  ].map(forTerminal);
}

/** The project of `init` takes its image and its stage from these variables, which no commit has. */
function variablesOf({ images, sources }: NumberedDeploy): string[] {
  const [commonest] = [...grouped(images, ([, image]) => image)].sort(([, a], [, b]) => b.length - a.length);
  const stages = sources.map((path) => basename(path)).filter((name) => STAGES.includes(name));
  return [
    ...commonest ? [`IMAGE=${commandLine(commonest[0])}`] : [],
    ...sources.length === 1 ? stages.map((stage) => `STAGE=${stage}`) : [],
  ];
}

function revisionOf({ revision }: NumberedDeploy): string {
  return revision ? `${revision.commit.slice(0, SHORT_COMMIT)}${revision.isModified ? ' (modified)' : ''}` : 'unknown';
}

function imagesOf({ images }: NumberedDeploy): string {
  return [...new Set(images.map(([, image]) => image))].join(', ');
}
