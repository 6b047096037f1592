import type { KubeObject } from '../../analysis/objects';
import { constructName, isOfTeam, mainContainerOf } from '../progress/diagnosis';
import type { ProjectStage, Synthesis } from '../cluster';
import { git } from '../system';
import { InputError, Invocation } from '../terminal';
import { hasCommit } from './git';
import type { Deploy, NumberedDeploy } from './history';

/** The manifests would replace an image that a release got from `IMAGE` by the one in the program. */
export class ForgottenImage extends InputError {
  /** `isOlder`: whether the program had its image already at that release. */
  constructor(
    stage: ProjectStage, private readonly release: NumberedDeploy, private readonly running: string,
    private readonly declared: string, public readonly isOlder: boolean,
  ) {
    super(`${stage.name} runs ${running}, which the deploy ${release.number} `
      + `${release.variables ? 'took' : 'may have taken'} from IMAGE, and the program has ${declared}: `
      + `keep the first with IMAGE=${running} ${stage.command('deploy')}, or deploy the second with --reset-image`);
  }

  /** Synthesises the stage with the running image, and says so. */
  public keep(stage: ProjectStage, warn: Invocation['warn']): Promise<Synthesis> {
    warn(`keeping the image ${this.running} of the deploy ${this.release.number}: `
      + `set IMAGE for another one, or add --reset-image for the program's ${this.declared}`);
    return stage.synthesize({ ...stage.variables, IMAGE: this.running });
  }
}

/** Returns the image of each app. */
export function imagesIn(manifests: KubeObject[]): Deploy['images'] {
  return manifests.filter(isOfTeam).map((app) => [constructName(app), `${mainContainerOf(app)?.image}`]);
}

/** Returns the image that `IMAGE` had in a deploy, or else that of most of its apps. */
export function mainImageOf({ variables, images }: Deploy): string | undefined {
  return variables?.IMAGE
    ?? [...Map.groupBy(images, ([, image]) => image)].sort(([, a], [, b]) => b.length - a.length)[0]?.[0];
}

/**
 * Finds out whether manifests leave the running image only because `IMAGE` isn't set.
 * `isSynthesised`: whether this command has run the program. Otherwise the variable may have been set then.
 */
export function forgottenImage(
  stage: ProjectStage, history: NumberedDeploy[], manifests: KubeObject[], isSynthesised: boolean,
): ForgottenImage | undefined {
  const images = new Map(imagesIn(manifests));
  const release = history
    .filter((one) => one.result !== 'rolled back' && one.images.some(([app]) => images.has(app))).pop();
  const running = release && mainImageOf(release);
  const declared = release?.images.filter(([, image]) => image === running)
    .map(([app]) => images.get(app)).find((image) => image !== undefined && image !== running);
  if (release === undefined || declared === undefined || (isSynthesised && stage.variables.IMAGE !== undefined)) {
    return undefined;
  }
  const [{ folder }, commit] = [stage.targets, release.revision?.commit];
  const wasInProgram = (image: string): boolean => hasCommit(folder, commit) && isInProgram(folder, image, commit);
  // a history in the format of 56be101c has no variables, and neither has a deploy of files
  const wasGiven = release.variables ? release.variables.IMAGE !== undefined : !wasInProgram(running!);
  const isGiven = !isSynthesised && (stage.variables.IMAGE === declared || !isInProgram(folder, declared));
  return wasGiven && !isGiven
    ? new ForgottenImage(stage, release, running!, declared, wasInProgram(declared)) : undefined;
}

/** Whether the TypeScript files of a project name an image, in a commit or in the working tree. */
function isInProgram(folder: string, image: string, commit?: string): boolean {
  const literals = ['\'', '"', '`'].flatMap((quote) => ['-e', `${quote}${image}${quote}`]);
  const where = commit ? [commit] : [];
  return git(folder, 'grep', '--quiet', '--fixed-strings', ...literals, ...where, '--', '*.ts') !== undefined;
}
