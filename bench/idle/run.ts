// What clusters cost while idle and at one write a second, beside CloudNativePG. Arguments: engines, and OPTIONS.
// The cluster of KUBECONFIG needs three nodes, and a single API server, whose counters are read.
import { parseArgs } from 'util';
import {
  NAMESPACE, apply, createNamespaces, discardNamespaces, find, isReady, list, sleep, waitFor,
} from '../../test/e2e/helpers/cluster';
import { deleteClusters, healthyPrimary } from '../../test/e2e/operators/cloudnative-pg';
import { print } from '../measure';
import { COLUMNS, Cost, costsOf, logOf } from './costs';
import { Group, startCounting, stopCounting } from './requests';
import { SUBJECTS, Shape, YARDSTICK, clusterNames, manifests } from './subjects';

const OPTIONS = {
  clusters: { type: 'string', default: '1' },
  members: { type: 'string', default: '3' },
  accounts: { type: 'string', default: '4' },
  seconds: { type: 'string', default: '120' },
} as const;
const OPERATOR: Group = {
  title: 'operator', namespace: 'cnpg-system', prefix: '', accounts: ['*'], patroniAccounts: [],
};
const START_SECONDS = 900;
/** For the work that follows an installation. */
const SETTLE_SECONDS = 60;
const AIMS = { cpu: 1.2, requests: 60 };
/** Of the expected writes. With fewer, the result would be that of an idle cluster. */
const MIN_SHARE = 0.8;

/** The names of the clusters of each kind. */
type Plan = Map<string, string[]>;

function groupsOf(plan: Plan): Group[] {
  return [...plan.has(YARDSTICK) ? [OPERATOR] : [], ...[...plan].map(([kind, names]) => ({
    title: kind,
    namespace: NAMESPACE,
    prefix: kind,
    accounts: names.flatMap((name) => [name, `${name}-controller`]),
    patroniAccounts: kind.startsWith('postgresql') ? names : [],
  }))];
}

/** A controller is ready when its cluster is complete. */
const allReady = (): Promise<boolean> => waitFor('all pods', START_SECONDS, async () => {
  await sleep(5);
  const waiting = (await list('deployments')).filter(({ status }) => !status.readyReplicas);
  if (waiting.length > 0) throw new Error(waiting.map(({ metadata }) => metadata.name).join(', '));
  return true;
});

async function checkWriters(from: number, seconds: number): Promise<void> {
  for (const pod of (await list('pods')).filter(({ metadata }) => metadata.name.startsWith('writer-'))) {
    const log = await logOf(NAMESPACE, pod.metadata.name, from, from + seconds * 1000);
    const writes = log.filter((line) => /^\d+$/.test(line)).length;
    if (!isReady(pod) || writes < seconds * MIN_SHARE) {
      throw new Error(`${pod.metadata.name} wrote ${writes} times in ${seconds} s, so the run is void: ${log.pop()}`);
    }
  }
}

function report(state: string, plan: Plan, costs: Map<string, Cost>): void {
  const of = (title: string, column: keyof Cost): number => costs.get(title)![column] / (plan.get(title)?.length ?? 1);
  const absent = [...costs.keys()].find((title) => of(title, 'millicores') === 0);
  if (absent) throw new Error(`${absent} has no running pod, so the run is void`);
  console.log(`\n| ${state}, for one cluster and minute | ${Object.values(COLUMNS).join(' | ')} |`);
  for (const title of costs.keys()) {
    const cells = Object.keys(COLUMNS).map((column) => of(title, column as keyof Cost).toFixed(1));
    console.log(`| ${title} | ${cells.join(' | ')} |`);
  }
  for (const kind of [...plan.keys()].filter((one) => one !== YARDSTICK)) {
    for (const column of plan.has(YARDSTICK) ? ['millicores', 'requests', 'writes'] as const : []) {
      const [own, theirs, operator] = [kind, YARDSTICK, OPERATOR.title].map((title) => of(title, column));
      print({
        what: `${kind}, ${state}: ${COLUMNS[column]} against CloudNativePG with its operator`,
        details: `${(own / theirs).toFixed(2)} without the operator`,
        ratio: own / (theirs + operator),
        limit: column === 'millicores' && kind.startsWith('postgresql') ? AIMS.cpu : undefined,
      });
    }
    const requests = of(kind, 'ownRequests');
    const details = `${requests.toFixed(0)} against ${AIMS.requests} a minute`;
    print({ what: `${kind}, ${state}: the library's requests`, details, ratio: requests / AIMS.requests, limit: 1 });
  }
}

async function measure(plan: Plan, shape: Shape, seconds: number): Promise<void> {
  const { servers, writers } = manifests(plan, shape);
  const [groups, started] = [groupsOf(plan), Date.now()];
  await startCounting(groups);
  await apply(servers, '--server-side');
  await allReady();
  for (const name of plan.get(YARDSTICK) ?? []) await healthyPrimary(name);
  console.log(`all clusters were ready after ${((Date.now() - started) / 1000).toFixed(0)} s`);
  await sleep(SETTLE_SECONDS);
  report('idle', plan, await costsOf(groups, seconds));
  await apply(writers, '--server-side');
  await allReady();
  const writing = Date.now();
  report('one write a second', plan, await costsOf(groups, seconds));
  await checkWriters(writing, seconds);
  const containers = (await list('pods')).flatMap(({ status }) => status.containerStatuses ?? []);
  console.log(`containers that have restarted: ${containers.filter(({ restartCount }) => restartCount > 0).length}`);
}

async function main(): Promise<void> {
  const { values, positionals } = parseArgs({ options: OPTIONS, allowPositionals: true });
  const numbers = [values.clusters, values.members, values.accounts, values.seconds].map(Number);
  const [clusters, members, accounts, seconds] = numbers;
  const known = Object.keys(SUBJECTS).filter((kind) => kind !== YARDSTICK);
  if (!positionals.every((kind) => known.includes(kind))) {
    throw new Error(`the arguments must be engines, got '${positionals.join(' ')}': use some of ${known.join(', ')}`);
  }
  if (!numbers.every((value) => Number.isInteger(value) && value > 0)) {
    throw new Error(`the options must be positive integers, got ${JSON.stringify(values)}`);
  }
  const hasOperator = await find(`namespace/${OPERATOR.namespace}`) !== undefined;
  if (!hasOperator) console.log('CloudNativePG\'s operator isn\'t installed, so nothing is compared with it');
  const kinds = [...hasOperator ? [YARDSTICK] : [], ...positionals.length > 0 ? positionals : known];
  const plan = new Map(kinds.map((kind) => [kind, clusterNames(kind, kind === YARDSTICK ? 1 : clusters)]));
  await createNamespaces();
  try {
    await measure(plan, { members, accounts }, seconds);
  } finally {
    await stopCounting();
    if (hasOperator) await deleteClusters();
    await discardNamespaces();
  }
}

void main();
