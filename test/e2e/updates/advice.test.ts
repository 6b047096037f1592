// @engines postgresql-18
// @needs main readme postgresql-17
// @set-up updates/set-up.ts
import type { KubeObject } from '../../../lib/analysis/objects';
import { analyzeUpdate } from '../../../lib/analysis/updates';
import { UPDATES } from '../../analysis/updates/cases/all';
import { OUTSIDE, apply, kubectl } from '../helpers/cluster';
import { runDocumented } from '../helpers/documented-commands';

const IN_NAMESPACE = ['-n', OUTSIDE];
const KINDS = ['ConfigMap', 'CronJob', 'DaemonSet', 'Deployment', 'Ingress', 'Job', 'NetworkPolicy', 'PersistentVolumeClaim', 'PodDisruptionBudget',
  'ResourceQuota', 'RoleBinding', 'Secret', 'Service', 'StatefulSet'];
/** These need running pods or bound volumes. */
const NEEDS_PODS = /kubectl patch pv | pod\/| patch pvc\/| exec | wait /;
/** The solutions after whose commands the apply is accepted. */
const UNBLOCKS = /then apply|before the apply/;

const isPlain = ({ kind, metadata }: KubeObject) => KINDS.includes(kind) && metadata.name && !metadata.namespace;
const asList = (items: object[]) => JSON.stringify({ apiVersion: 'v1', kind: 'List', items });

const CASES = UPDATES.filter(([, before, after]) => [...before, ...after].every(isPlain)).flatMap(([name, ...states], i) => {
  const [before, after]: KubeObject[][] = JSON.parse(JSON.stringify(states).replace(/my-/g, `advice${i}-`));
  const findings = analyzeUpdate(before, after, { namespace: OUTSIDE }).findings.filter(({ commands }) => commands?.length);
  const commands = [...new Set(findings.flatMap((found) => found.commands!))];
  const unblocks = findings.some(({ effect, solution }) => effect === 'rejected' && UNBLOCKS.test(solution!));
  return commands.length > 0 && !commands.some((command) => NEEDS_PODS.test(command)) ? [{ name, before, after, commands, unblocks }] : [];
});
/** One case for each form of the commands. */
const DISTINCT = [...new Map(CASES.map((one) => [`${one.unblocks} ${one.commands}`.replace(/advice\d+-[\w-]+/g, ''), one])).values()];

beforeAll(() => kubectl([...IN_NAMESPACE, 'create', 'quota', 'no-pods-for-advice', '--hard=pods=0']));

test.each(DISTINCT)('the commands of diff succeed, and make the apply possible: $name', async ({ before, after, commands, unblocks }) => {
  await apply(asList(before), ...IN_NAMESPACE);
  try {
    await runDocumented(['export KUBE_EDITOR="sed -i /replicas:/d"', ...commands]);
    if (unblocks) await apply(asList(after), ...IN_NAMESPACE);
  } finally {
    await kubectl([...IN_NAMESPACE, 'delete', '-f', '-', '--ignore-not-found', '--wait=false'], { input: asList([...before, ...after]) });
  }
});
