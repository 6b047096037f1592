import { KubeObject, exec, list } from '../helpers/cluster';

export const [PORT, SENTINEL_PORT, AGENT_PORT] = [6379, 26379, 9121];

export type Info = Record<string, string>;

const CLI = 'sh /etc/valkey/cli.sh';
const OPTIONS = { container: 'valkey', seconds: 20 };

export const memberPods = (): Promise<KubeObject[]> =>
  list('pods', 'app.kubernetes.io/instance=jobs,app.kubernetes.io/component=key-value-store');

/** Runs a command on the server of a member, or on its Sentinel if the first word is `--sentinel`. */
export const command = async (member: string, ...words: string[]): Promise<string> =>
  (await exec(member, [...CLI.split(' '), ...words], OPTIONS)).trim();

/** The state of a member's replication, with the fields `status`, `address` and `sentinels` of its Sentinel. */
export async function stateOf(member: string): Promise<Info> {
  const text = await exec(member, ['sh', '-c', `${CLI} INFO replication && ${CLI} --sentinel INFO sentinel`], OPTIONS);
  const info: Info = Object.fromEntries(text.split(/\r?\n/).map((line) => line.split(/:(.*)/, 2)));
  return { ...info, ...Object.fromEntries(info.master0.split(',').map((field) => field.split('='))) };
}

/** Whether a member has the data of the primary, and Sentinel may promote it. */
export const follows = (state: Info): boolean => state.master_link_status === 'up' && state.slave_priority !== '0';

export const setting = async (member: string, name: string): Promise<string> =>
  (await command(member, 'CONFIG', 'GET', name)).split('\n')[1];
