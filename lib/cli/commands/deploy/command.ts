import {
  CLUSTER_OPTIONS, PREVIEW, Session, Synthesis, checkManifests, ensureNamespace, openSession,
} from '../../cluster';
import { SOURCES_HELP } from '../../manifests';
import {
  Cargo, ForgottenImage, RELEASE_OPTIONS, Site, cargoOf, checkReleaseOptions, forgottenImage, misplaced,
  olderCheckout, provenanceOf, readSource, release, rolledBackVersion,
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
    checkReleaseOptions(invocation);
    const { args, options } = invocation;
    return options.stage !== undefined && args.length === 0 ? deployStage(invocation) : deployFiles(invocation);
  },
};

async function deployStage(invocation: Invocation): Promise<ExitCode> {
  const session = await openSession(invocation, { writes: !invocation.options['dry-run'], synthesizes: true });
  const stage = session.stage!;
  if (stage.name === PREVIEW && !invocation.options['dry-run']) {
    await ensureNamespace(session);
  }
  const deploy = (synthesis: Synthesis): Promise<ExitCode> => {
    checkManifests(session, [synthesis.manifests]);
    return deployGuarded(cargoOf(stage, synthesis), session, invocation);
  };
  return deploy(await stage.synthesize()).catch(async (error) => {
    if (!(error instanceof ForgottenImage && error.isOlder)) {
      throw error;
    }
    return deploy(await error.keep(stage, invocation.warn));
  });
}

async function deployFiles(invocation: Invocation): Promise<ExitCode> {
  const { manifests, definitions } = readSource(invocation);
  const session = await openSession(invocation, { writes: !invocation.options['dry-run'], manifests });
  stopAt(invocation, misplaced(manifests, invocation.options.namespace));
  return deployGuarded({ definitions, provenance: () => provenanceOf(invocation.args) }, session, invocation);
}

/** The history is compared when no other deploy is running, because that may bring another image. */
async function deployGuarded(cargo: Cargo, session: Session, invocation: Invocation): Promise<ExitCode> {
  const { stage } = session;
  const check: Cargo['check'] = ({ store, manifests, charts }) => {
    const history = store.historyOf(charts[0].namespace);
    const forgotten = stage && !invocation.options['reset-image']
      && forgottenImage(stage, history, manifests, stage.isNamed && invocation.args.length === 0);
    if (forgotten) {
      throw forgotten;
    }
    stopAt(invocation, [
      ...stage?.isNamed ? olderCheckout(stage, history) : [],
      ...rolledBackVersion(cargo, manifests, history, stage),
    ]);
  };
  return release(await Site.open(invocation, session, { ...cargo, check }), invocation);
}
