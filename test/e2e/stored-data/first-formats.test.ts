// @engines main
// @needs s3
// @needs(mysql-9.7) mysql-lenient
// @set-up deploy/set-up.ts
// @level round
import { apply, isReady, list, resetNamespaces, waitFor } from '../helpers/cluster';
import { clusterHas } from '../helpers/cluster-program';
import { documentedCommands, runDocumented } from '../helpers/documented-commands';
import { MEMBERS, engine, rollout } from '../helpers/engine';
import { deleteObjects, firstBackup, installStoreSecret, newPrefix, runBackupJob } from '../helpers/object-store';
import { needsStandIn, persistentObjects } from '../helpers/previous-version';
import { print, scenarioWhere } from '../helpers/scenario';
import { ROLLED_SECONDS, SETTLED_SECONDS } from '../helpers/time-budgets';
import { contents } from './contents';
import { synthNow, synthWith } from './program';

/** The first releases that had the engine, and its backups. */
const [FIRST_VOLUMES, FIRST_BACKUPS] = {
  postgresql: ['d211080', '15708ba'],
  mysql: ['447f567', '15708ba'],
  rabbitmq: ['447f567', '15708ba'],
  valkey: ['3786d1e', '3786d1e'],
}[engine.clients.driver]!;

const name = engine.cluster;
const path = newPrefix();
const [OLD, ARCHIVED, NEW] = ['a note of Müller', 'b after the backup', 'c after the upgrade'];

const fromRelease = (release: string, title: string, body: () => Promise<void>) => scenarioWhere(
  !needsStandIn(release) || clusterHas('stand-ins'), 'this release never ran with the public image', title, body);

const write = (note: string) => waitFor(`the write of '${note}'`, SETTLED_SECONDS, async () => {
  await contents.write(name, note);
  return true;
});

/** Applies a cluster, and returns the names of its members when all are ready. */
async function start(manifests: string, cluster = name, members = MEMBERS): Promise<string[]> {
  await apply(manifests);
  return waitFor(`${members} ready members of ${cluster}`, ROLLED_SECONDS, async () => {
    const selector = `app.kubernetes.io/instance=${cluster},statefulset.kubernetes.io/pod-name`;
    const ready = (await list('pods', selector)).filter(isReady).map(({ metadata }) => metadata.name);
    return ready.length === members && ready;
  });
}

async function expectNotes(members: string[], notes: string[], cluster = name, read = contents.read): Promise<void> {
  for (const member of members) {
    await waitFor(`the notes on ${member}`, SETTLED_SECONDS, async () => {
      expect((await read(cluster, member)).sort()).toEqual(notes);
      return true;
    });
  }
}

const stop = () => runDocumented(
  documentedCommands('reference/compatibility.md', 'Skip releases').map((block) => block.replaceAll('orders', name)));

/** Starts the stopped members with the current library, which has to keep their notes, objects and passwords. */
async function upgrade(notes: string[], backup?: string): Promise<void> {
  const had = await persistentObjects();
  const members = await start(synthNow({ name, members: MEMBERS, backup }));
  await rollout(`${name}-controller`);
  await expectNotes(members, notes);
  await write(NEW);
  await expectNotes(members, [...notes, NEW]);
  expect(await persistentObjects()).toMatchObject(had);
}

describe('the current library', () => {
  beforeEach(resetNamespaces);
  afterAll(() => deleteObjects(path));

  fromRelease(FIRST_VOLUMES, `opens the volumes of ${FIRST_VOLUMES}`, async () => {
    await start(synthWith(FIRST_VOLUMES, { name, members: MEMBERS }));
    await write(OLD);
    await stop();

    await upgrade([OLD]);

    print('operations', `${MEMBERS} members have the data of ${FIRST_VOLUMES}, and accept writes`);
  });

  fromRelease(FIRST_BACKUPS, `restores a backup of ${FIRST_BACKUPS}, and continues its path`, async () => {
    await installStoreSecret();
    await start(synthWith(FIRST_BACKUPS, { name, members: MEMBERS, backup: path }));
    await firstBackup();
    await write(OLD);
    expect(await runBackupJob('operations', 'backup')).not.toContain('failed');
    await write(ARCHIVED);
    await contents.archive?.(name);
    await stop();

    // first, so that the path has nothing of the current library
    const copy = await start(synthNow({ name: 'copy', members: 1, restoreFrom: path }), 'copy', 1);
    await expectNotes(copy, contents.archive ? [OLD, ARCHIVED] : [OLD], 'copy', contents.readRestored);
    await upgrade([OLD, ARCHIVED], path);

    expect(await runBackupJob('operations', 'drill')).toContain('drill succeeded');
    expect(await runBackupJob('operations', 'backup')).toContain('backup succeeded');
  });
});
