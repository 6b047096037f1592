import {
  CLUSTER_OPTIONS, PREVIEW, Session, Synthesis, checkManifests, ensureNamespace, openSession,
} from '../../cluster';
import { SOURCES_HELP } from '../../manifests';
import {
  ForgottenImage, RELEASE_OPTIONS, ReleaseContext, ReleaseInput, ReleaseOptions, forgottenImage, misplaced,
  olderCheckout, provenanceOf, readSource, release, releaseOptionsOf, rolledBackVersion, stageInput,
} from '../../releases';
import { Command, ExitCode, Invocation, stopAt } from '../../terminal';

/** `cdk8s-patterns deploy`. */
export const command: Command = {
  usage: ['[SOURCE...]'],
  details: `A stage is synthesised first. ${SOURCES_HELP} The default is dist.\n`
    + 'It never deletes data, and rolls back unless the new version may have changed data.',
  options: {
    ...RELEASE_OPTIONS,
    'reset-image': { description: 'Deploys the image of the program, although the last deploy got one from IMAGE' },
    'namespace': {
      value: 'NAME', short: 'n', description: 'The namespace of objects without one, instead of the context\'s',
    },
    ...CLUSTER_OPTIONS,
  },
  run(invocation) {
    const isOfStage = invocation.options.stage !== undefined && invocation.args.length === 0;
    return (isOfStage ? deployStage : deployFiles)(releaseOptionsOf(invocation), invocation);
  },
};

async function deployStage(options: ReleaseOptions, invocation: Invocation): Promise<ExitCode> {
  const session = await openSession(invocation, { writes: !options.dryRun, synthesizes: true });
  const stage = session.stage!;
  if (stage.name === PREVIEW && !options.dryRun) {
    await ensureNamespace(session);
  }
  const deploy = (synthesis: Synthesis): Promise<ExitCode> => {
    checkManifests(session, [synthesis.manifests]);
    return deployGuarded(stageInput(stage, synthesis), session, options, invocation);
  };
  return deploy(await stage.synthesize()).catch(async (error) => {
    if (!(error instanceof ForgottenImage && error.isOlder)) {
      throw error;
    }
    return deploy(await error.keep(stage, invocation.warn));
  });
}

async function deployFiles(options: ReleaseOptions, invocation: Invocation): Promise<ExitCode> {
  const { manifests, definitions } = readSource(invocation);
  const session = await openSession(invocation, { writes: !options.dryRun, manifests });
  stopAt(invocation, misplaced(manifests, options.namespace));
  return deployGuarded({ definitions, provenance: () => provenanceOf(invocation.args) }, session, options, invocation);
}

/** The history is compared when no other deploy is running, because that may bring another image. */
async function deployGuarded(
  input: ReleaseInput, session: Session, options: ReleaseOptions, invocation: Invocation,
): Promise<ExitCode> {
  const { stage } = session;
  const check: ReleaseInput['check'] = ({ store, manifests, charts }) => {
    const history = store.historyOf(charts[0].namespace);
    const forgotten = stage && !invocation.options['reset-image']
      && forgottenImage(stage, history, manifests, stage.isNamed && invocation.args.length === 0);
    if (forgotten) {
      throw forgotten;
    }
    stopAt(invocation, [
      ...stage?.isNamed ? olderCheckout(stage, history) : [],
      ...rolledBackVersion(input, manifests, history, stage),
    ]);
  };
  return release(await ReleaseContext.open(options, session, { ...input, check }), invocation);
}
