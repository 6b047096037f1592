import { QueueReplica, managementRequest, memberOf, queueReplicas } from '../../../lib/cli/databases/rabbitmq-api';
import { KubeObject, exec, isReady, kubectl, list } from '../helpers/cluster';
import { CLIENT } from '../helpers/load';

const MEMBERS = 'app.kubernetes.io/instance=events,app.kubernetes.io/component=broker';
/** The queue that the load writes to: see load/rabbitmq.js. */
const LEDGER = '%2F/ledger';

export const memberPods = (): Promise<KubeObject[]> => list('pods', MEMBERS);

/** Sends a request to a member's management API. */
export const callApi = managementRequest.bind(undefined, kubectl);

export const getApi = (pod: string, path: string): Promise<any> => callApi(pod, 'GET', path);

/** Runs a command in a member. */
export const inMember = (pod: string, ...command: string[]): Promise<string> => exec(pod, command, { container: 'rabbitmq' });

/** Runs the body of an async function in the client pod, with a confirm `channel`, and returns its result. */
export const withChannel = async (body: string): Promise<any> => JSON.parse(await exec(CLIENT, ['node', '-e', `
  require('/load/rabbitmq').connect('events-client').then(async ({ channel }) => { ${body} })
    .then((result) => { console.log(JSON.stringify(result ?? null)); process.exit(); })`]));

/** A node of the cluster, as another node reports it. */
export interface Node {
  readonly name: string;
  readonly running: boolean;
  readonly mem_alarm: boolean;
  readonly disk_free_alarm: boolean;
}

/** All nodes of the cluster, also stopped ones. */
export const nodes = async (pod: string): Promise<Node[]> =>
  (await getApi(pod, 'nodes?columns=name,running,mem_alarm,disk_free_alarm')).map((node: Node) => ({ ...node, name: memberOf(node.name) }));

export type Copy = QueueReplica;

/** The replicas of the load's queue. */
export const copies = (pod: string): Promise<Copy[]> => queueReplicas(kubectl, pod, LEDGER);

/** Any member that is ready. */
export async function anyMember(): Promise<string> {
  const pod = (await memberPods()).find(isReady);
  if (!pod) throw new Error('no member is ready');
  return pod.metadata.name;
}

/** Transfers the leadership of the load's queue. */
export async function lead(from: string, to: string): Promise<void> {
  const transfer = `{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<"ledger">>)),
    [To] = [N || N <- rabbit_nodes:list_members(), string:prefix(atom_to_list(N), "rabbit@${to}.") =/= nomatch],
    rabbit_quorum_queue:transfer_leadership(Q, To).`;
  await exec(from, ['rabbitmqctl', 'eval', transfer], { container: 'rabbitmq', seconds: 60 });
}

/** Declares the queue of the load, whose leader `settled` needs. */
export const createLedger = (): Promise<string> => exec(CLIENT, ['node', '-e', `
  const driver = require('/load/rabbitmq');
  driver.connectTo('events-client').then((client) => driver.create(client).finally(() => driver.drop(client)))`]);
