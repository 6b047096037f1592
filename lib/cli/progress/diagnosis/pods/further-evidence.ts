import { commandLine, namespaceOf } from '../../../../analysis/objects';
import { NAMESPACE_NAME } from '../../../../analysis/reachability';
import { UNREACHED } from '../checks/addresses';
import { policiesOf } from '../dependencies';
import type { Diagnosis } from '../diagnosis';
import { readLastRun } from '../logs/read-log';
import type { ContainerContext } from './pod-state';

/** Any port that is likely to be free on the user's machine. */
const LOCAL_PORT = 18080;
/** The ports of the library's rules for DNS, which would hide the few others. */
const DNS_PORTS = [53, 5353, 8053];
/** A container that waits for a blocked connection often logs nothing. */
const HANGING = ['port-closed', 'probe-failing', 'running'];

/** Adds the command for the whole log of a container that has run, and after a timeout its egress. */
export function withFurtherEvidence(context: ContainerContext, diagnosis: Diagnosis): Diagnosis {
  const { pod, status: { name, state, lastState } } = context;
  const { cause, evidence, commands = [] } = diagnosis;
  const hasRun = state?.running ?? state?.terminated ?? lastState?.terminated;
  if (!hasRun || evidence === undefined || diagnosis.state === 'done' || cause === 'starting') {
    return diagnosis;
  }
  const runs = lastState?.terminated && state?.running ? [['--previous'], []] : [[]];
  const logs = runs.map((flags) => ({
    shows: flags.length > 0 ? 'the log of the last run' : 'the whole log',
    command: kubectl(context, 'logs', pod.metadata.name, '-c', name, ...flags),
  }));
  const hasTimedOut = HANGING.includes(cause)
    || (cause === 'crash' && readLastRun(context).lines.some((line) => UNREACHED.test(line)));
  return { ...diagnosis, commands: [...logs, ...commands], egress: hasTimedOut ? egressOf(context) : undefined };
}

/** Returns the command that repeats an HTTP probe. It needs no program in the image, and no NetworkPolicy blocks it. */
export function responseCommands(context: ContainerContext, { httpGet }: any, port: number): Diagnosis['commands'] {
  if (httpGet === undefined) {
    return [];
  }
  const { scheme = 'HTTP', path = '/', httpHeaders = [] } = httpGet;
  const headers = httpHeaders.flatMap((header: any) => ['-H', `${header.name}: ${shownValue(header)}`]);
  const url = `${scheme.toLowerCase()}://localhost:${LOCAL_PORT}${path.startsWith('/') ? '' : '/'}${path}`;
  const forward = kubectl(context, 'port-forward', context.pod.metadata.name, `${LOCAL_PORT}:${port}`);
  const request = commandLine('curl', scheme === 'HTTPS' ? '-sik' : '-si', ...headers, url);
  // curl exits with 7 until kubectl listens
  const command = `${forward} & while sleep 1; ${request}; [ $? = 7 ] && kill -0 $!; do :; done; kill $!`;
  return [{ shows: 'the probe\'s response', command }];
}

/** Returns the value of a probe's header, unless it may be a credential. */
export function shownValue({ name, value }: any): string {
  return /^(host|x-forwarded-)/i.test(name) ? value : '<value>';
}

function kubectl({ view, pod }: ContainerContext, ...words: string[]): string {
  return commandLine('kubectl', ...view.snapshot.flags ?? [], '-n', namespaceOf(pod), ...words);
}

/** Without a NetworkPolicy for its egress, a pod has no such list. */
function egressOf({ view, workload }: ContainerContext): string[] | undefined {
  const policies = policiesOf(view, workload).filter(({ spec }) => spec.policyTypes?.includes('Egress'));
  const rules = policies.flatMap(({ spec }) => spec.egress ?? []).map(({ to, ports = [] }) => {
    if (ports.length > 0 && ports.every(({ port }: any) => DNS_PORTS.includes(port))) {
      return 'DNS';
    }
    const numbers = new Set(ports.map(({ port = 'any', endPort }: any) => endPort ? `${port}-${endPort}` : port));
    const peers = to?.map(peerName).join(', ') || 'any address';
    return `${peers} on ${numbers.size > 0 ? `port ${[...numbers].join(', ')}` : 'any port'}`;
  });
  return policies.length > 0 ? [...new Set(rules)] : undefined;
}

function peerName({ ipBlock, podSelector, namespaceSelector }: any): string {
  if (ipBlock) {
    return `${ipBlock.cidr}${ipBlock.except?.length ? ` (except ${ipBlock.except.join(' ')})` : ''}`;
  }
  const labels = podSelector?.matchLabels ?? {};
  const name = labels['app.kubernetes.io/instance'] ?? Object.entries(labels).map((pair) => pair.join('=')).join();
  const namespace = namespaceSelector && (namespaceSelector.matchLabels?.[NAMESPACE_NAME] ?? 'other namespaces');
  return `pods${name && ` of ${name}`}${namespace ? ` in ${namespace}` : ''}`;
}
