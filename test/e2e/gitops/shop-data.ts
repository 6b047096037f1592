import { NAMESPACE, exec, get, list, waitFor } from '../helpers/cluster';
import { follow } from './processes';

export const MEMBERS = 'app.kubernetes.io/instance=orders,app.kubernetes.io/component=database';

export const primary = async (): Promise<string> => (await list('pods', `${MEMBERS},role=primary`))[0].metadata.name;

export async function sql(query: string, database = 'orders'): Promise<string[]> {
  const command = ['psql', '-h', '/run/postgresql', '-U', 'postgres', '-Atc', query, database];
  return (await exec(await primary(), command, { container: 'postgresql' })).trim().split('\n');
}

/** Expects that the BootstrapJob, and the migration of each of these versions, have run exactly once. */
export async function expectRuns(versions: number[]): Promise<void> {
  expect(await sql('select name from runs order by 1')).toEqual([...versions.map((n) => `migrate ${n}`), 'seed']);
}

async function keysInValkey(): Promise<string[]> {
  const { username, password } = (await get('secret/jobs-account-jobs')).data!;
  const input = `AUTH ${atob(username)} ${atob(password)}\nSMEMBERS writes\n`;
  return (await exec('jobs-0', ['valkey-cli'], { container: 'valkey', input })).split('\n');
}

/** The writes that the servers have acknowledged, from the log of the writer. */
export class Writes {
  private readonly keys: Record<string, Set<string>> = { postgresql: new Set(), valkey: new Set() };

  public constructor() {
    beforeAll(() => follow(['-n', NAMESPACE, 'logs', '--follow', 'deployment/writer'], (line) => {
      const [server, key] = line.split(' ');
      this.keys[server]?.add(key);
    }));
  }

  public async expectMore(): Promise<void> {
    await Promise.all(Object.entries(this.keys).map(([server, keys]) => {
      const { size } = keys;
      return waitFor(`a write to ${server}`, 120, async () => keys.size > size);
    }));
  }

  /** Returns the number of writes. */
  public async expectNoneLost(): Promise<number> {
    const acknowledged = [[...this.keys.postgresql], [...this.keys.valkey]];
    const stored = [new Set(await sql('select key from writes')), new Set(await keysInValkey())];
    expect(acknowledged.map((keys, i) => keys.filter((key) => !stored[i].has(key)))).toEqual([[], []]);
    return acknowledged.flat().length;
  }
}
