import { inNamespace } from '../../../analysis/updates';
import { ClusterReader, KUBECTL_OPTIONS, Kubectl, pinnedKubectl, secondsOf, withFinishedJobs } from '../../cluster';
import { SOURCES_HELP, readManifests } from '../../manifests';
import { Scope, StatusReader, reportOf, summaryOf, waitForResult } from '../../progress';
import { Command, ExitCode, InputError, Invocation } from '../../terminal';

/** `cdk8s-patterns status`. */
export const command: Command = {
  usage: ['[SOURCE...]'],
  details: `With SOURCE, it checks that these manifests are applied and running. Otherwise it checks the whole namespace.\n${SOURCES_HELP}`,
  options: {
    'wait': { description: 'Waits until all is done, or something has failed' },
    'timeout': { value: 'TIME', default: '15m', description: 'The longest wait' },
    'namespace': { value: 'NAME', short: 'n', description: 'The namespace to check, or that of objects without one, instead of the context\'s' },
    'name': { value: 'NAME', multiple: true, description: 'Checks only this construct. It can be repeated' },
    'format': { choices: ['text', 'json'], default: 'text', description: 'The format of the result' },
    'no-logs': { description: 'Reads and shows no logs of containers' },
    ...KUBECTL_OPTIONS,
  },
  async run(invocation) {
    const { options, print, warn } = invocation;
    const seconds = secondsOf(options, 'timeout');
    const kubectl = options.wait ? await pinnedKubectl(invocation) : new Kubectl(options, warn);
    const scope = await scopeOf(invocation, kubectl);
    const cluster = await ClusterReader.open(kubectl);
    const declared = scope.declared && await withFinishedJobs(scope.declared, cluster);
    const reader = new StatusReader(kubectl, { ...scope, declared }, cluster);
    const { status, snapshot } = await (options.wait ? waitForResult(reader, seconds, invocation) : reader.read());
    const { state, constructs, notChecked } = status;
    if (constructs.length === 0 && scope.declared === undefined) {
      throw new InputError(`the namespace ${scope.namespaces[0]} has no workloads: give the manifests, such as dist, or another --namespace`);
    }
    print(options.format === 'json'
      ? JSON.stringify({ state, constructs: constructs.map(({ version: _, ...rest }) => rest), notChecked }, undefined, 2)
      : [...reportOf(status, snapshot.now), summaryOf(status)].join('\n'));
    const forbidden = new Set(snapshot.unread.filter((type) => type !== 'Secret'));
    if (forbidden.size > 0) {
      warn(`warning: you may not list ${[...forbidden].join(', ')}, so the result leaves them out`);
    }
    if (options.wait && state === 'waiting') {
      warn(`still waiting after --timeout ${options.timeout}`);
    }
    return state === 'done' ? ExitCode.OK : ExitCode.FAILED;
  },
};

async function scopeOf({ args, options, warn }: Invocation, kubectl: Kubectl): Promise<Scope> {
  const objects = args.flatMap((source) => readManifests(source, warn).objects);
  const namespace = options.namespace ?? await kubectl.defaultNamespace();
  const declared = args.length === 0 ? undefined : objects.map((object) => inNamespace(object, namespace));
  const namespaces = [...new Set<string>(declared?.flatMap(({ metadata }) => metadata.namespace ?? []))];
  const names = options.name.length > 0 ? options.name : undefined;
  return { declared, names, namespaces: namespaces.length > 0 ? namespaces : [namespace], withLogs: !options['no-logs'] };
}
