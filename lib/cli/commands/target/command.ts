import {
  CLUSTER_OPTIONS, DEVELOPMENT, Kubectl, ProjectStage, checkVacancy, choose, contextCalled, contextsOf, describeContext,
  identified, isSame, record, recordIdentity,
} from '../../cluster';
import { Command, ExitCode, InputError, Invocation, forTerminal } from '../../terminal';

/** `cdk8s-patterns target`. */
export const command: Command = {
  usage: ['', '--context NAME [--add]'],
  details: 'With --context, it records that cluster, and the namespace that the program gives the stage.\n'
    + 'It changes nothing in a cluster.',
  options: {
    add: { description: 'Takes a further address of the same cluster, and refuses another cluster' },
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
  const named = contextCalled(options.context, await contextsOf(kubectl));
  if (options.add && options.context === undefined && named.name !== undefined) {
    throw new InputError('--add needs --context, except in a pod: name the context with the further address');
  }
  const namespace = (options.add && before?.namespace)
    || (await stage.declaredNamespace() ?? before?.namespace ?? named.namespace);
  const context = await identified(kubectl, named, namespace);
  const isKnown = before && isSame(before, context);
  checkVacancy(stage, context, namespace);
  if (options.add && isKnown === false) {
    throw new InputError(`${describeContext(context)} is another cluster than that of ${stage.name}, or has lost its `
      + 'namespace: to move the stage there, use --context without --add');
  }
  if (isKnown && options.add) {
    recordIdentity(stage, context);
    choose(stage, context);
    warn(`${describeContext(context)} has the cluster of ${stage.name}, and this checkout now uses it`);
    return;
  }
  const dropped = options.add ? [] : before?.servers.filter((server) => server !== context.server) ?? [];
  record(stage, context, namespace, options.add ? before : undefined);
  if (isKnown === false) {
    warn(`${stage.name} has another cluster now, or a new namespace. To take that back, restore the file`);
  }
  if (dropped.length > 0) {
    warn(`${stage.name} no longer runs on ${dropped.join(' or ')}. Nothing was deleted there`);
  }
  if (stage.name === DEVELOPMENT && stage.target!.sharesCluster) {
    warn(`warning: ${DEVELOPMENT} shares this cluster with another stage`);
  }
}
