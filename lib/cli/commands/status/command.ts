import { KubeObject, inNamespace } from '../../../analysis/objects';
import { memoryUse } from '../../progress/diagnosis';
import { CHECK_PLACE, CLUSTER_OPTIONS, namesAndSources, openSession, withFinishedJobs } from '../../cluster';
import { Manifests, SOURCES_HELP, readManifests } from '../../manifests';
import { Scope, StatusReader, reportOf, summaryOf, waitForResult } from '../../progress';
import { Command, ExitCode, InputError, Invocation, formatOption, secondsOf } from '../../terminal';
import { podMetrics, tasksReport } from './extras';

/** `cdk8s-patterns status`. */
export const command: Command = {
  usage: ['[NAME...] [SOURCE...]'],
  details: 'With SOURCE, it checks that these manifests are applied and running. Otherwise it checks the whole namespace.\n'
    + `With NAME, it checks only that app or server.\n${SOURCES_HELP}`,
  options: {
    'wait': { description: 'Waits until all is done, or something has failed' },
    'timeout': { value: 'TIME', default: '15m', description: 'The longest wait' },
    'namespace': { value: 'NAME', short: 'n', description: 'The namespace to check, or that of objects without one, instead of the context\'s' },
    'name': { value: 'NAME', multiple: true, description: 'The same as the argument NAME' },
    'format': formatOption(['text', 'json']),
    'no-logs': { description: 'Reads and shows no logs of containers' },
    ...CLUSTER_OPTIONS,
  },
  async run(invocation) {
    const { options, print, warn } = invocation;
    const seconds = secondsOf(options, 'timeout');
    const { names, sources } = namesAndSources(invocation);
    const manifests = sources.map((source) => readManifests(source, warn));
    const session = await openSession(invocation, { manifests });
    const { kubectl, cluster, namespace } = session;
    const scope = scopeOf([...names, ...options.name], manifests, namespace, invocation);
    const declared = scope.declared && await withFinishedJobs(scope.declared, cluster);
    const reader = new StatusReader(kubectl, { ...scope, declared }, cluster);
    const readMetrics = async (): Promise<KubeObject[]> => options.format === 'text' ? podMetrics(session, scope.namespaces) : [];
    const [{ status, snapshot }, metrics] = options.wait
      ? [await waitForResult(reader, seconds, invocation), await readMetrics()] : await Promise.all([reader.read(), readMetrics()]);
    const memory = memoryUse(snapshot.live, metrics);
    const tasks = scope.names === undefined ? tasksReport(session, snapshot, memory) : [];
    const { state, constructs, notChecked } = status;
    if (constructs.length === 0 && scope.declared === undefined) {
      throw new InputError(`the namespace ${scope.namespaces[0]} has no workloads: ${CHECK_PLACE}`);
    }
    print(options.format === 'json'
      ? JSON.stringify({ state, constructs: constructs.map(({ version: _, ...rest }) => rest), notChecked }, undefined, 2)
      : [...reportOf(status, snapshot.now, false, memory), ...tasks, summaryOf(status)].join('\n'));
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

function scopeOf(given: string[], manifests: Manifests[], namespace: string, { options }: Invocation): Scope {
  const objects = manifests.flatMap((one) => one.objects);
  const declared = manifests.length === 0 ? undefined : objects.map((object) => inNamespace(object, namespace));
  const namespaces = [...new Set<string>(declared?.flatMap(({ metadata }) => metadata.namespace ?? []))];
  const names = given.length > 0 ? given : undefined;
  return { declared, names, namespaces: namespaces.length > 0 ? namespaces : [namespace], withLogs: !options['no-logs'] };
}
