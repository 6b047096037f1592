import { componentOf } from '../objects';
import { Claim, DOMAINS, Topology, Verdict, Workload, counted, formatBytes, survivalOf } from '../topology';

/** A line of a box. It is plain text. */
export interface Line {
  readonly text: string;
  readonly verdict?: Verdict;
}

/** A workload, a claim, an entry, or a peer that isn't in the manifests. */
export interface Box {
  readonly id: string;
  readonly namespace: string;
  readonly style: keyof typeof COLOURS;
  readonly title: string;
  readonly lines: Line[];
}

/** The fill and the border of each style. */
export const COLOURS = {
  app: ['#eef5ff', '#3b73c4'],
  data: ['#fff8e6', '#a87708'],
  job: ['#f5f5f5', '#777777'],
  entry: ['#f5efff', '#7b52c1'],
  outside: ['#ffffff', '#999999'],
};

export const linesOf = (...texts: (string | false | undefined)[]): Line[] => texts.flatMap((text) => text ? { text } : []);

export function workloadBox(workload: Workload, topology: Topology): Box {
  const { id, namespace, name, kind, product, isJob, replication, volumes: { perPod, shared, other } } = workload;
  const facts = linesOf(
    [workload.object.declaredBy ? kind : product ?? kind, podsOf(workload)].filter(Boolean).join(', '),
    ...perPod.map((claim) => `${claim.name}: ${sizeOf(claim)} per pod`),
    ...other,
    replication && perPod.length + shared.length + other.length === 0 && 'no persistent volume',
    replication?.description,
    backupOf(workload, topology),
  );
  return { id, namespace, title: name, style: isJob ? 'job' : replication ? 'data' : 'app', lines: [...facts, ...lossesOf(workload, topology)] };
}

/** Whether the legend has the result of a loss, so that only data stores and surprises stand out in red. */
export const isSinglePod = ({ replicas, maxReplicas, kind, replication }: Workload): boolean =>
  replicas === 1 && maxReplicas === 1 && kind !== 'DaemonSet' && !replication;

function lossesOf(workload: Workload, { cluster }: Topology): Line[] {
  const [node, zone] = DOMAINS.map((domain) => survivalOf(workload, domain, cluster)?.verdict);
  const line = (domain: string, verdict?: Verdict) => verdict ? [{ text: `${domain} lost: ${verdict}`, verdict }] : [];
  return isSinglePod(workload) ? [] : node === zone ? line('node/zone', node) : [...line('node', node), ...line('zone', zone)];
}

export function claimBox(claim: Claim): Box {
  const { id, namespace, name, isSingleNode } = claim;
  return { id, namespace, title: name, style: 'data', lines: linesOf('PersistentVolumeClaim', sizeOf(claim), isSingleNode && 'mounted by one node') };
}

function sizeOf(claim: Claim): string {
  const sizes = (claim.members?.length ? claim.members : [claim]).map(({ bytes, storageClass }) =>
    `${bytes === undefined ? 'size unknown' : formatBytes(bytes)}${storageClass ? ` (${storageClass})` : ''}`);
  return [...new Set(sizes)].join(' or ');
}

function podsOf({ kind, isJob, replicas, maxReplicas, object }: Workload): string | undefined {
  if (isJob || kind === 'DaemonSet') {
    return isJob ? object.spec.schedule : 'on each node';
  }
  return replicas === maxReplicas ? counted(replicas, 'pod') : `${replicas} to ${maxReplicas} pods`;
}

function backupOf({ name, namespace, replication }: Workload, { objects }: Topology): string | undefined {
  const backup = replication && objects.ofType('CronJob', 'ScheduledBackup.postgresql.cnpg.io').find((one) => one.metadata.namespace === namespace
    && (one.spec.cluster?.name === name || (one.metadata.name === `${name}-backup` && componentOf(one) === 'backup')));
  return backup && `backup: ${backup.spec.suspend ? 'suspended' : backup.spec.schedule}`;
}
