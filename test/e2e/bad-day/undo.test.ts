// @engines postgresql-18 mysql-9.7
// @needs s3
// @set-up real/set-up.ts
import { RecoveryTarget, ReplicatedDatabaseProps } from '../../../lib';
import { NAMESPACE, apply, find, get, kubectl, list, resetNamespaces, sleep, waitFor } from '../helpers/cluster';
import { documentedCommands, runDocumented } from '../helpers/documented-commands';
import {
  STORE_SECRET, backupStore, deleteObjects, installStoreSecret, listObjects, newPrefix, scenarioWithStore,
} from '../helpers/object-store';
import { print } from '../helpers/scenario';
import { ROLLED_SECONDS } from '../helpers/time-budgets';
import { CLI, IS_MYSQL, POD, asApp, manifests, timed, typed } from './database';

const prefix = newPrefix();
const backup = { store: backupStore(prefix), passphrase: STORE_SECRET };
const ID = IS_MYSQL ? 'int auto_increment primary key' : 'serial primary key';
const SCHEMA = `
  create table orders (id ${ID}, note text);
  create table items (id ${ID}, order_id int, price int,
    foreign key (order_id) references orders (id) on delete cascade);
  insert into orders (note) values ('it''s first'), ('zwei ü\nlines'), ('third');
  insert into items (order_id, price) values (1, 10), (2, 20), (2, 21), (3, 30);`;
/** The trigger needs the app's search path. */
const OF_POSTGRESQL = `
  create table audit (id int);
  create function audited() returns trigger language plpgsql
    as 'begin insert into audit values (new.id); return new; end';
  create trigger audited after insert on orders for each row execute function audited();
  create table padding as select n, md5(n::text) from generate_series(1, 1000000) n;`;
const STAMP = `create function stamp() returns trigger language plpgsql
  as $$begin new.note = 'new'; return new; end$$;`;

const NOTE = IS_MYSQL ? 'hex(note)' : 'md5(note)';
const ordersOf = (): Promise<string> => asApp(`select concat(id, ':', ${NOTE}) from orders order by id`);
const prices = async (): Promise<string> => (await asApp('select price from items order by id')).replace(/\n/g, ' ');
const copies = () => list('pods', 'cdk8s-patterns/copy-of');
const stored = async (): Promise<object[]> =>
  (await listObjects(prefix)).filter(({ key }) => !/archive|binlog|lease/.test(key));

let time: string;
let before: string;
/** The guide's blocks, with the time before the mistakes. */
const guide = (heading: string): string[] =>
  documentedCommands('guide/restore.md', heading).map((block) => block.replace('10m ago', time));
const withTriggers = (block: string): string => block.replace('--output', '--allow triggers-fire --output');

/** Runs a block in a project that synthesises the database with these props, and an app. */
function inProject(props: Partial<ReplicatedDatabaseProps>, block: string): Promise<string> {
  const synth = 'mkdir dist/production && mv dist/*.yaml dist/production';
  return runDocumented(['exec 2>&1; mkdir dist; mv myapp.k8s.yaml dist', block], {
    'myapp.k8s.yaml': manifests(props, { withApp: true }), 'package.json': JSON.stringify({ scripts: { synth } }),
  });
}

afterAll(() => deleteObjects(prefix).catch(() => {}));

describe('a mistake in the data', () => {
  scenarioWithStore('is visible in a read-only copy, which a second call uses again', async () => {
    await resetNamespaces();
    await installStoreSecret();
    await apply(manifests({ backup }));
    await waitFor('the first backup', ROLLED_SECONDS, async () =>
      (await find('configmap/database-backup-status'))?.data?.['backup.success']);
    await asApp(SCHEMA + (IS_MYSQL ? '' : OF_POSTGRESQL));
    before = await ordersOf();
    await sleep(2);
    time = `${new Date(Date.now() + 3_600_000).toISOString().slice(0, 19).replace('T', ' ')} +01:00`;
    await sleep(2);
    await asApp('delete from orders where id < 3; update items set price = 0');
    await asApp('insert into orders (note) values (\'later\')');
    const objects = await stored();
    const query = (statement: string): string => `echo "${statement}" | ${guide('Undo a mistake')[0]}`;

    const [seconds, output] = await timed(() => typed(query('select concat(\'found \', count(*)) from items;')));

    print('operations', `${seconds} s from the mistake to the past:\n${output}`);
    expect(output).toContain('found 4');
    expect(await typed(`${query('delete from items;').trim()} || true`)).toMatch(/read.only (transaction|option)/);
    expect(await copies()).toHaveLength(1);
    expect(await stored()).toEqual(objects);
  });

  scenarioWithStore('is undone by the guide\'s commands, after which the app inserts', async () => {
    const [, block, ...updates] = guide('Undo a mistake');
    const rows = IS_MYSQL ? block : withTriggers(block);

    const [seconds, output] = await timed(() => typed(rows, updates[Number(IS_MYSQL)]));

    print('operations', `${seconds} s to copy the rows back:\n${output}`);
    expect([(await ordersOf()).split('\n').slice(0, 3).join('\n'), await prices()]).toEqual([before, '10 20 21 30']);
    expect(await typed(rows)).toMatch(/orders[\s|]+0[\s|]+0[\s|]+0/);
    await asApp('insert into orders (note) values (\'next\'); insert into items (order_id, price) values (4, 40)');
    expect([await asApp('select count(*) from orders'), await prices()]).toEqual(['5', '10 20 21 30 40']);
  });

  scenarioWithStore('is refused while a trigger would change a row, and undone without triggers', async () => {
    const rows = guide('Undo a mistake')[1];
    const body = IS_MYSQL ? 'set new.note = \'new\'' : 'execute function stamp()';
    await asApp(`delete from orders where id = 3; ${IS_MYSQL ? '' : STAMP}
      create trigger stamp before insert on orders for each row ${body};`);

    expect(await typed(`${withTriggers(rows).trim()} || echo failed`))
      .toMatch(/nothing has changed: .*column note.*--no-triggers[^]*failed/);
    await typed(rows.replace('--output', '--no-triggers --output'));

    await asApp('insert into orders (note) values (\'stamped\')');
    expect([(await ordersOf()).split('\n').slice(0, 3).join('\n'), await prices()]).toEqual([before, '10 20 21 30 40']);
    expect(await asApp('select note from orders order by id desc limit 1')).toBe('new');
  });

  scenarioWithStore('is undone for a dropped table', async () => {
    const block = guide('Undo a mistake')[4];
    await asApp('drop table items');

    await typed(IS_MYSQL ? block.replace('-t items', 'items').replace(/-- -q .*=1/, '') : block);

    await asApp('insert into items (order_id, price) values (4, 50)');
    expect(await prices()).toBe('10 20 21 30 50');
  });

  scenarioWithStore('refuses a time before the backups with their range, and leaves no volume', async () => {
    await kubectl(['delete', 'jobs', '-l', 'cdk8s-patterns/copy-of']);

    expect(await typed(`${CLI} shell database --at '2 days ago' || echo "code $?"`))
      .toMatch(/have from 20.* to 20.*\ncode 2/);

    await waitFor('the volumes to be freed', 150, async () => (await list('pvc')).length === 1);
  });

  scenarioWithStore('is read as fast as the drill restores', async () => {
    const [drill] = await timed(() => typed(`${CLI} backups --drill`));
    const [copy] = await timed(() => typed(`${CLI} shell database --at '${time}' < /dev/null`));

    print('operations', `the copy took ${copy} s, and the drill ${drill} s`);
    expect(copy).toBeLessThanOrEqual(1.2 * drill);
  });

  scenarioWithStore('is undone for the whole database, which keeps its name and its password', async () => {
    const [check, deletion, restore] = guide('Take the whole database back');
    const password = async () => (await get('secret/database-db-app')).data!.password;
    const apps = async () => (await get('deployment/web')).spec.replicas;
    await inProject({ backup }, 'bin/production deploy');
    const previous = await password();
    const target = RecoveryTarget.time(time.replace(' +', '+'));
    const restoreFrom = { ...backup, path: `${NAMESPACE}/database`, target };

    await typed(check);
    // it has one member
    await inProject({ backup, hibernate: true }, deletion.replace(' data-database-1 data-database-2', ''));
    expect([await apps(), await find(`pvc/data-${POD}`)]).toEqual([0, undefined]);
    const [seconds] = await timed(() =>
      inProject({ backup: { ...backup, path: `${NAMESPACE}/database-2` }, restoreFrom }, restore));

    print('operations', `the database was back after ${seconds} s`);
    // these queries log in with the Secret
    expect([await ordersOf(), await prices()]).toEqual([before, '10 20 21 30']);
    expect([await password(), await apps()]).toEqual([previous, 1]);
    await typed(`${CLI} backups --now`, `${CLI} backups --drill`);
  });
});
