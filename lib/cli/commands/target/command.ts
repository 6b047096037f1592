import {
  CLUSTER_OPTIONS, ClusterReader, DEVELOPMENT, Kubectl, ProjectStage, checkVacancy, contextCalled, contextsOf, record,
} from '../../cluster';
import { Command, ExitCode, InputError, Invocation, forTerminal } from '../../terminal';

/** `cdk8s-patterns target`. */
export const command: Command = {
  usage: ['', '--context NAME [--add]'],
  details: 'With --context, it records that cluster, and the namespace that the program gives the stage.\n'
    + 'It changes nothing in a cluster.',
  options: {
    add: { description: 'Keeps the recorded addresses, for a further address of the same cluster' },
    ...CLUSTER_OPTIONS,
  },
  async run(invocation) {
    const [{ args, options, print }, stage] = [invocation, ProjectStage.named(invocation)];
    if (stage === undefined || args.length > 0) {
      throw new InputError('target needs a stage, and takes no argument: '
        + 'use it as in bin/production target --context NAME');
    }
    if (options.context !== undefined || options.add) {
      await accept(stage, invocation);
    }
    const { name, target } = stage;
    const namespace = target?.namespace ? `, in the namespace ${target.namespace}` : '';
    print(forTerminal(target === undefined
      ? `${name} has no cluster yet: name one with ${stage.command('target', '--context', 'NAME')}`
      : `${name} runs on ${target.servers.join(' or ')}${namespace}`));
    return target === undefined ? ExitCode.FAILED : ExitCode.OK;
  },
};

/** A session would refuse the new cluster. */
async function accept(stage: ProjectStage, { options, warn }: Invocation): Promise<void> {
  const [kubectl, before] = [new Kubectl(options, warn), stage.target];
  const context = contextCalled(options.context, await contextsOf(kubectl));
  if (options.add && options.context === undefined && context.name !== undefined) {
    throw new InputError('--add needs --context, except in a pod: name the context with the further address');
  }
  const namespace = (options.add && before?.namespace)
    || (await stage.declaredNamespace() ?? before?.namespace ?? context.namespace);
  checkVacancy(stage, context, namespace);
  kubectl.use(context.name);
  await ClusterReader.open(kubectl);
  warn(record(stage, context, namespace, options.add ? before?.servers : []));
  if (stage.name === DEVELOPMENT && stage.target!.sharesCluster) {
    warn(`warning: ${DEVELOPMENT} shares this cluster with another stage`);
  }
}
