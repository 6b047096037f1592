import { basename } from 'path';
import { commandLine } from '../../../analysis/objects';
import { NPX, Session, USUAL_STAGES, commandFor, variablesIn } from '../../cluster';
import { NumberedDeploy, mainImageOf, shortCommit } from '../../releases';
import { forTerminal, textTable } from '../../terminal';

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

/** Returns the steps that deploy a version again. */
export function wayBack(deploy: NumberedDeploy, session: Session): string[] {
  const { number, result, revision, sources } = deploy;
  const caveat = result === 'deployed' ? '' : ', which has not succeeded';
  if (session.stage !== undefined) {
    const rollback = session.stage.isNamed
      ? commandFor(session, 'rollback', `${number}`) : session.stage.command('rollback', `${number}`);
    return [forTerminal(`To go back to ${number}${caveat}: ${rollback}`)];
  }
  const commit = revision && shortCommit(revision.commit);
  const deployOf = (paths: string[]): string =>
    commandLine(...NPX, 'deploy', ...paths, ...deploy.flags, ...session.kubectl.flags);
  const steps = revision?.hasManifests ? [deployOf(sources.map((path) => `${commit}:${path}`))] : [
    commit ? commandLine('git', 'switch', '--detach', commit) : '# check out the program as it was then',
    'npm ci',
    ...revision?.isModified ? ['# repeat the changes that weren\'t committed then'] : [],
    [...variablesOf(deploy), 'npm run synth'].join(' '),
    ...sources.includes('-') ? ['# pipe the manifests into this command'] : [],
    deployOf(sources),
  ];
  return [
    `To go back to ${number}${caveat}, run this in the project's folder:`,
    ...steps.map((step) => `  ${step}`),
    'No migration is undone. With --dry-run, deploy first shows which versions would run.',
  ].map(forTerminal);
}

/** Returns the line that takes the place of the way back after a rollback, whose goal is running. */
export function afterRollback({ number, goal }: NumberedDeploy): string {
  return forTerminal(`The version of ${goal} is running, since the rollback ${number}. `
    + 'For the way to another version, add its number to this command.');
}

/** The project of `init` takes its image and its stage from these variables, which no commit has. */
function variablesOf(deploy: NumberedDeploy): string[] {
  const { sources, variables = { IMAGE: mainImageOf(deploy) } } = deploy;
  const stage = sources.length === 1 ? USUAL_STAGES.filter((name) => name === basename(sources[0])) : [];
  return [
    ...Object.entries(variablesIn(variables)).map(([name, value]) => `${name}=${commandLine(value)}`),
    ...stage.map((name) => `STAGE=${name}`),
  ];
}

function revisionOf({ revision }: NumberedDeploy): string {
  return revision ? `${shortCommit(revision.commit)}${revision.isModified ? ' (modified)' : ''}` : 'unknown';
}

function imagesOf({ images }: NumberedDeploy): string {
  return [...new Set(images.map(([, image]) => image))].join(', ');
}
