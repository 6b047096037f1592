import type { KubeObject } from '../../analysis/objects';
import { DEVELOPMENT, PREVIEW, ProjectStage, mainNamespaceOf, stagesIn } from '../cluster';
import type { Manifests } from '../manifests';
import { git } from '../system';
import type { Harm } from '../terminal';
import { committedAt, hasCommit } from './git';
import type { Deploy, NumberedDeploy } from './history';
import { imagesIn } from './images';
import { shortCommit, undoneIn } from './past-deploys';
import type { ReleaseInput } from './context';

/** Returns the harms of files that go to another place than the user may think. */
export function misplaced(manifests: Manifests[], namespace: string | undefined): Harm[] {
  const stages = stagesIn(manifests);
  const objects: KubeObject[] = manifests.flatMap((one) => one.objects);
  const declared = mainNamespaceOf(objects) ?? namespace;
  return [
    ...stages.length < 2 ? [] : [{
      id: 'several-stages',
      message: `the stages ${stages.join(' and ')} would go into one cluster: name the folder of one of them`,
    }],
    ...namespace === undefined || declared === namespace ? [] : [{
      id: 'other-namespace',
      message: `--namespace is ${namespace}, but the objects name ${declared}, and would be deployed there: `
        + 'leave out --namespace, or change that of the chart',
    }],
  ];
}

/** Returns the harm of a checkout that is behind the last success of a team's stage, as after a colleague's push. */
export function olderCheckout({ name, targets: { folder } }: ProjectStage, history: NumberedDeploy[]): Harm[] {
  const last = history.filter(({ result }) => result === 'deployed').at(-1);
  if (last?.revision === undefined || [DEVELOPMENT, PREVIEW].includes(name)) {
    return [];
  }
  const [{ commit, time = 0 }, head] = [last.revision, git(folder, 'rev-parse', 'HEAD')];
  // a shallow clone, as in CI, lacks also the commits before its own
  const isBehind = git(folder, 'rev-parse', '--is-shallow-repository') === 'true' ? committedAt(folder)! < time
    : !hasCommit(folder, commit) || git(folder, 'merge-base', '--is-ancestor', 'HEAD', commit) !== undefined;
  return head === undefined || head === commit || !isBehind ? [] : [{
    id: 'older-checkout',
    message: `the deploy ${last.number} came from the commit ${shortCommit(commit)}, which this checkout lacks, `
      + 'so this deploy may undo it: pull, or use rollback for an earlier version',
  }];
}

/** Returns the harm of manifests, an image or a setting that the latest rollback has taken back. */
export function rolledBackVersion(
  input: ReleaseInput, manifests: KubeObject[], history: NumberedDeploy[], stage?: ProjectStage,
): Harm[] {
  const { rollback, undone = [] } = undoneIn(history) ?? {};
  if (rollback === undefined) {
    return [];
  }
  const next = { digest: input.provenance().digest, images: imagesIn(manifests) };
  const otherImages = ({ images }: Pick<Deploy, 'images'>): string[] =>
    images.map(String).filter((image) => !rollback.images.map(String).includes(image));
  const returns = (one: NumberedDeploy): boolean => otherImages(one).length > 0
    ? otherImages(next).some((image) => otherImages(one).includes(image))
    : one.digest !== rollback.digest && next.digest !== rollback.digest
      && (one.digest === next.digest || hasSettingsOf(one, rollback, stage));
  const same = undone.filter(returns).at(-1);
  return same === undefined ? [] : [{
    id: 'rolled-back-version',
    message: `this has the change of the deploy ${same.number}, which the rollback ${rollback.number} has taken back: `
      + 'revert or correct it first',
  }];
}

/** Whether the program has touched none of the lines by which it had differed from that of a rollback. */
function hasSettingsOf(undone: Deploy, rollback: Deploy, stage?: ProjectStage): boolean {
  const [good, bad] = [rollback, undone].map(({ revision }) => revision?.commit ?? '');
  if (stage === undefined || ![good, bad].every((commit) => hasCommit(stage.targets.folder, commit))) {
    return false;
  }
  const changedLines = (...range: string[]): string[] =>
    git(stage.targets.folder, 'diff', '--no-color', '--no-ext-diff', '--unified=0', ...range, '--', ':(glob)*.ts')
      ?.match(/^[-+](?![-+]{2} ).*/gm) ?? [];
  const [change, reversal] = [changedLines(good, bad), changedLines('-R', bad)];
  return change.length > 0 && !change.some((line) => reversal.includes(line));
}
