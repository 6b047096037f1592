// @engines mysql-9.7
// @needs s3
// @level round
import { RecoveryTarget } from '../../../lib';
import { apply, kubectl, resetNamespaces } from '../helpers/cluster';
import { settled } from '../helpers/engine';
import {
  HAS_STORE, STORE_SECRET, backupStore, deleteObject, deleteObjects, getObject, installStoreSecret, listObjects, newPrefix, putObject,
  scenarioWithStore,
} from '../helpers/object-store';
import { print } from '../helpers/scenario';
import { withOwnApp } from '../helpers/shared-app';
import { JOB_SECONDS, archived, now, result, runJob, since, withoutStoreAccess } from './backups';
import { BlogOptions, synth } from './blog-under-test';
import { asOwner, killServer } from './members';

const PREFIX = newPrefix();
const SOURCE = { store: backupStore(PREFIX), passphrase: STORE_SECRET, path: 'first' };
/** With the defaults, a full-text index has neither of the words 'ab' and 'about'. */
const FULL_TEXT = { innodb_ft_min_token_size: '2', innodb_ft_enable_stopword: 'OFF' };

/** Applies the database, without the pods of the web app. */
const deploy = ({ change, ...options }: BlogOptions): Promise<string> => apply(synth({
  members: 1,
  lowerCaseTableNames: true,
  parameters: { default_time_zone: 'Asia/Tokyo', password_history: '3', ...FULL_TEXT },
  ...options,
  change: (object) => {
    if (object.kind === 'Deployment' && object.metadata.name === 'web') object.spec.replicas = 0;
    change?.(object);
  },
}));

/** Deletes the only member and its claim, and deploys again. Returns how long it took until all members were ready. */
async function replace(options: BlogOptions): Promise<string> {
  await kubectl(['delete', 'statefulset/posts', 'pvc/data-posts-0', '--cascade=foreground'], { seconds: JOB_SECONDS });
  await kubectl(['delete', 'jobs', '-l', 'app.kubernetes.io/component=backup', '--wait=false']);
  const began = now();
  await deploy(options);
  await settled(options.members ?? 1, JOB_SECONDS);
  return since(began);
}

withOwnApp();

describe('backups of MySQL', () => {
  let time: string;

  afterAll(async () => HAS_STORE && deleteObjects(PREFIX));

  scenarioWithStore('begin after the bootstrap', async () => {
    await resetNamespaces();
    await installStoreSecret();
    await deploy({ backup: SOURCE });
    const first = await result(0, 'backup.success', 'backup.failure');
    print(60, first);
    expect(first).toMatch(/^backup.success/);
    expect(await asOwner(`create table Steps (id int primary key); insert into STEPS values (1); create table ticks (id serial);
      create event tick on schedule every 1 second do insert into ticks values (); select hour(from_unixtime(0))`)).toBe('9');
    await asOwner('create table texts (id serial, content text, fulltext (content)); insert into texts (content) values (\'ab\'), (\'about\')');
    time = new Date().toISOString();
    await asOwner('delete from steps');
  });

  scenarioWithStore('don\'t stop writes while the store is unavailable, and catch up', async () => {
    const began = now();
    await deploy({ backup: SOURCE, change: withoutStoreAccess });
    const failure = await result(began, 'archive.failure');
    expect(await asOwner('insert into steps values (2)')).toBe('');
    await deploy({ backup: SOURCE });
    const [outage, back] = [since(began), now()];
    await archived();
    print(60, `store unavailable for ${outage} (${failure}), caught up in ${since(back)}`);
  });

  scenarioWithStore('pass the drill, unless the archive has a hole', async () => {
    expect(await runJob('drill')).toMatch(/^drill.success/);
    const { key } = (await listObjects(`${PREFIX}/first/binlogs/`)).filter((object) => object.key.endsWith('.gz')).at(-2)!;
    const content = await getObject(key);
    await deleteObject(key);
    const found = await runJob('drill');
    await putObject(key, content);
    expect(found).toMatch(/^drill.failure: the archive has a hole/);
  });

  scenarioWithStore('restore every archived row after the member and its claim are deleted', async () => {
    const [rows, last] = (await asOwner('select count(*), max(id) from ticks')).split('\t');
    await archived();
    const duration = await replace({ restoreFrom: SOURCE, parameters: { event_scheduler: 'OFF', ...FULL_TEXT } });
    expect(await asOwner(`select count(*) from ticks where id <= ${last}; select id from steps`)).toBe(`${rows}\n2`);
    expect(await asOwner('select count(*) from texts where match (content) against (\'ab about\' in boolean mode)')).toBe('2');
    print(60, `one member restored in ${duration}: 0 of ${rows} archived rows lost`);
  });

  scenarioWithStore('restore three members to a time, and continue the archive after a failover', async () => {
    const began = now();
    const duration = await replace({ members: 3, restoreFrom: { ...SOURCE, target: RecoveryTarget.time(time) }, backup: { ...SOURCE, path: 'second' } });
    expect(await asOwner('select id from steps')).toBe('1');
    print(60, `three members restored to a time in ${duration}`);
    print(60, await result(began, 'backup.success'));
    await killServer((await settled()).primary.metadata.name);
    await archived();
    expect(await runJob('drill')).toMatch(/^drill.success/);
  });
});
