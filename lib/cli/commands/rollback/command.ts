import { isDeepStrictEqual } from 'util';
import { isMigration } from '../../releases/rules';
import { displayName, idOf } from '../../../analysis/objects';
import {
  NAMESPACE_OPTIONS, PREVIEW, Session, Synthesis, Variables, checkManifests, commandFor, openSession, variablesIn,
} from '../../cluster';
import {
  NumberedDeploy, RELEASE_OPTIONS, ReleaseContext, ReleaseInput, commitCalled, deployNumbered, digestOf, imagesIn,
  mainImageOf, numberIn, previousOf, readHistory, release, releaseOptionsOf, shortCommit, stageInput, undoneIn,
  withCheckout,
} from '../../releases';
import { Command, ExitCode, InputError, Invocation } from '../../terminal';

/** `cdk8s-patterns rollback`. */
export const command: Command = {
  usage: ['[NUMBER]'],
  details: 'It synthesises the commit of a deploy of history, by default of the previous version, and deploys it.\n'
    + 'It needs a stage, leaves the working tree alone, and neither undoes nor repeats a migration.',
  options: {
    revision: { value: 'COMMIT', description: 'The commit with the program, instead of the recorded one' },
    ...RELEASE_OPTIONS,
    ...NAMESPACE_OPTIONS,
  },
  async run(invocation) {
    const { options, warn } = invocation;
    const number = numberIn('rollback', invocation);
    const given = releaseOptionsOf(invocation);
    if (options.stage === undefined) {
      throw new InputError('rollback needs a stage: use its script or --stage, or take the steps that history prints');
    }
    const session = await openSession(invocation, { writes: !given.dryRun });
    const [stage, history] = [session.stage!, await readHistory(session)];
    const goal = number === undefined ? previousOf(history) : deployNumbered(number, history, session.namespace);
    if (goal === undefined) {
      throw new InputError(`${stage.name} has no earlier version that has succeeded: `
        + `see ${commandFor(session, 'history')}`);
    }
    const [commit, variables] = [commitOf(goal, session, invocation), variablesOf(goal, session, invocation)];
    warn(`going back to the deploy ${goal.number}, from the commit ${shortCommit(commit)}`
      + `${goal.result === 'deployed' ? '' : ', which has not succeeded'}`);
    if (number === undefined && undoneIn(history) !== undefined) {
      warn(`that repeats the last rollback. For another version, name its number: ${commandFor(session, 'history')}`);
    }
    const synthesis = await withCheckout<Synthesis>(stage.targets.folder, commit, warn, {
      run: (folder) => stage.synthesize(variables, folder),
      isRight: goal.digest === undefined ? undefined : ({ manifests }) => digestOf(manifests) === goal.digest,
    });
    checkManifests(session, [synthesis.manifests]);
    checkSameness(goal, synthesis, commit, session, invocation);
    const { definitions, provenance } = stageInput(stage, synthesis);
    const revision = { ...options.revision ? {} : goal.revision, commit };
    const input: ReleaseInput = {
      definitions,
      provenance: () => ({ ...provenance(), revision, variables: goal.variables, goal: goal.goal ?? goal.number }),
      check: (context, current) => {
        checkLatest(history, context, session);
        const job = context.manifests.filter(isMigration).find((one) => current.live.get(idOf(one)) === undefined);
        if (job !== undefined) {
          throw new InputError(`the migration of the deploy ${goal.number} would run again, because the cluster has no `
            + `${displayName(job)}: if it may, check out ${shortCommit(commit)}, and deploy it`);
        }
      },
    };
    const serverSide = given.serverSide || goal.flags.includes('--server-side');
    const code = await release(await ReleaseContext.open({ ...given, serverSide }, session, input), invocation);
    if (code === ExitCode.OK && !given.dryRun) {
      adviseRevert(history, goal, commit, invocation);
    }
    return code;
  },
};

/** The next deploy of the program would bring back what this rollback has taken back. */
function adviseRevert(history: NumberedDeploy[], goal: NumberedDeploy, commit: string, { print }: Invocation): void {
  const left = history.filter((one) => one.number > goal.number && one.goal === undefined).at(-1)?.revision?.commit;
  if (left !== undefined && left !== commit) {
    print(`git still has the version that was taken back. Correct it, or revert the commit ${shortCommit(left)} `
      + `or an earlier one of: git log ${shortCommit(commit)}..${shortCommit(left)}`);
  }
}

function commitOf({ number, revision }: NumberedDeploy, { stage }: Session, { options }: Invocation): string {
  const commit = options.revision === undefined ? revision?.commit
    : commitCalled(stage!.targets.folder, options.revision);
  if (commit === undefined) {
    throw new InputError(options.revision === undefined
      ? `the deploy ${number} wasn't made from a git commit: name the one with its program with --revision`
      : `--revision must be a commit of this repository, got '${options.revision}': check the name, or fetch it`);
  }
  return commit;
}

/** If the commit may lack the image of the deploy, `IMAGE` passes it. */
function variablesOf(goal: NumberedDeploy, { stage }: Session, { options }: Invocation): Variables {
  const { variables, revision, number } = goal;
  if (variables !== undefined) {
    const isComplete = !revision?.isModified || options.revision !== undefined;
    return variablesIn({ ...variables, ...isComplete ? {} : { IMAGE: mainImageOf(goal) } });
  }
  if (stage!.name === PREVIEW && stage!.variables.HOST === undefined) {
    throw new InputError(`the deploy ${number} hasn't recorded the host name of the preview: set the variable HOST`);
  }
  return variablesIn({ ...stage!.variables, IMAGE: mainImageOf(goal) });
}

/** A history in the format of 56be101c has no digest, and neither has a deploy of files. */
function checkSameness(
  goal: NumberedDeploy, { manifests }: Synthesis, commit: string, session: Session, { options, warn }: Invocation,
): void {
  const { number, digest, images, revision } = goal;
  const isSame = digest !== undefined ? digest === digestOf(manifests)
    : !revision?.isModified && isDeepStrictEqual(imagesIn(manifests.objects), images);
  const problem = `the commit ${shortCommit(commit)} ${digest ? 'gives' : 'may give'} other manifests `
    + `than the deploy ${number} had`;
  if (!isSame && options.revision === undefined) {
    const cause = revision?.isModified ? 'whose changes weren\'t committed' : 'as with untracked files';
    throw new InputError(`${problem}, ${cause}: name the commit to deploy, which can be the same, with `
      + commandFor(session, 'rollback', `${number}`, '--revision', 'COMMIT'));
  }
  if (!isSame) {
    warn(`warning: ${problem}`);
  }
}

/** After another deploy, the previous version is another one. */
function checkLatest(history: NumberedDeploy[], { store }: ReleaseContext, session: Session): void {
  const latest = store.historyOf(session.namespace).filter(({ id }) => id !== store.deploy?.id).pop();
  if (latest?.id !== history[history.length - 1].id) {
    throw new InputError(`another deploy has run meanwhile: check ${commandFor(session, 'history')}, and try again`);
  }
}
