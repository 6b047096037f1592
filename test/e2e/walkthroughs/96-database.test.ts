// @engines postgresql-18
// @needs test/e2e/drivers/haproxy.image readme postgresql-17
// @set-up real/set-up.ts
import { DatabaseEngine } from '../../../lib';
import { exec, get, kubectl, list, resetNamespaces, waitFor } from '../helpers/cluster';
import { documentedCommands } from '../helpers/documented-commands';
import { POSTGRES_VERSION } from '../engines/images';
import { scenario } from '../helpers/scenario';
import { ROLLED_SECONDS } from '../helpers/time-budgets';
import { applyDatabase, failing, follow } from './steps';

const operations = (heading: string): string[] => documentedCommands('how-to/operations.md', heading);
const troubleshooting = (heading: string): string[] => documentedCommands('how-to/troubleshooting.md', heading);
const [STATUS, WAIT] = operations('Scaling');

const primary = async (): Promise<string> => (await list('pods', 'role=primary'))[0].metadata.name;
const sql = async (statement: string): Promise<string> => exec(await primary(), ['psql', '-Atc', statement]);
const reported = (annotation: string, words: string) => waitFor(words, ROLLED_SECONDS, async () =>
  (await get('statefulset/stock')).metadata.annotations?.[`cdk8s-patterns/${annotation}`]?.includes(words));

beforeAll(async () => {
  jest.spyOn(console, 'warn').mockImplementation();
  await resetNamespaces();
  await applyDatabase('stock', { members: 1 });
  await follow([WAIT]);
  await sql('create table kept as select 42');
});

describe('the steps of the manual', () => {
  scenario('scale a database', async () => {
    await applyDatabase('stock');
    expect(await follow([WAIT, STATUS])).toMatch(/done +3\/3/);
  });

  scenario('give a member a new copy', async () => {
    const before = await get('pvc/data-stock-2');
    await follow(troubleshooting('A member isn\'t ready'));
    expect((await get('pvc/data-stock-2')).metadata.uid).not.toBe(before.metadata.uid);
    expect(await exec('stock-2', ['psql', '-Atc', 'table kept'])).toContain('42');
  });

  scenario('move the primary', async () => {
    await follow(operations('Switchover'));
    expect(await primary()).not.toBe('stock-0');
  });

  scenario('hibernate, and continue without two lost volumes', async () => {
    await applyDatabase('stock', { hibernate: true });
    await follow(operations('Hibernation'));
    // a replica can be elected while the members stop, and the last primary would continue by itself
    const { leader } = (await get('configmap/stock-sync')).metadata.annotations!;
    const [kept, lost] = leader === 'stock-0' ? ['stock-1', 'stock-0'] : ['stock-0', 'stock-1'];
    await kubectl(['delete', 'pvc', `data-${lost}`, 'data-stock-2']);
    await applyDatabase('stock');
    await reported('why', `the data of ${lost} and stock-2 is lost`);
    expect(await follow([failing(STATUS)])).toContain(`patronictl failover stock --candidate ${kept} --force`);

    await follow(troubleshooting('Continue without a lost volume').slice(0, 2).map((command) => command.replace(/stock-0/g, kept)));

    expect(await sql('table kept')).toContain('42');
  });

  scenario('find a rejected setting', async () => {
    await applyDatabase('stock', { engine: DatabaseEngine.postgresql({ version: POSTGRES_VERSION, parameters: { timezone: 'Europe/Berln' } }) });
    await reported('apply-failed', 'Europe/Berln');
    const [status, ...others] = troubleshooting('Find the cause');
    expect(await follow([failing(status)])).toContain('Europe/Berln');
    expect(await follow(others)).toContain('SettingRejected');
  });
});
