// @engines postgresql-18 mysql-9.7
// @needs snapshots
// @needs(postgresql-18) readme postgresql-17
// @set-up real/set-up.ts
import { App, Chart, Size } from 'cdk8s';
import { BackupStore, DatabaseEngine, Engine, HostSpread, ReplicatedDatabase, StorageClass } from '../../../lib';
import { NAMESPACE, apply, get, isReady, kubectl, list, sleep, waitFor } from '../helpers/cluster';
import { MEMBERS, SELECTOR, engine, memberPods, settled, switchOver } from '../helpers/engine';
import { MYSQL_IMAGE, MYSQL_VERSION, POSTGRES_VERSION } from '../engines/images';
import { newApp, objectsIn } from '../helpers/new-app';
import { print, scenarioIf } from '../helpers/scenario';
import { HAS_SNAPSHOTS, SNAPSHOT_CLASS, applyClaimsLast, backUp, runSection } from './jobs';
import { ROLLED_SECONDS, SETTLED_SECONDS } from '../helpers/time-budgets';

const ENGINES: Record<string, Engine | undefined> = {
  postgresql: DatabaseEngine.postgresql({ version: POSTGRES_VERSION }),
  mysql: DatabaseEngine.mysql({ version: MYSQL_VERSION, image: MYSQL_IMAGE }),
};
const databaseEngine = ENGINES[engine.clients.driver];
const isPossible = HAS_SNAPSHOTS && databaseEngine !== undefined;
const HOSTNAME = 'kubernetes.io/hostname';
/** Longer than a bootstrap takes. */
const REFUSED_SECONDS = 30;
const store = BackupStore.snapshots({ snapshotClass: SNAPSHOT_CLASS });

function chartOn(node: string, path?: string): Chart {
  const chart = new Chart(newApp(), 'snapshots', { namespace: NAMESPACE });
  new ReplicatedDatabase(chart, engine.cluster, {
    engine: databaseEngine!,
    storage: { size: Size.gibibytes(10), storageClass: StorageClass.existing(SNAPSHOT_CLASS) },
    resources: { cpu: '50m' },
    scheduling: { hostSpread: HostSpread.PREFERRED, nodeSelector: { [HOSTNAME]: node } },
    backup: { store },
    restoreFrom: path === undefined ? undefined : { store, path },
  });
  return chart;
}

const synth = (node: string, path?: string): string => App.of(chartOn(node, path)).synthYaml();

async function write(sql: string): Promise<void> {
  const { primary } = await settled(MEMBERS, ROLLED_SECONDS);
  await engine.lifecycle!.asSuperuser(primary.metadata.name, sql);
}

const rowsOn = async (member: string): Promise<string> => (await engine.lifecycle!.asSuperuser(member, 'select id from e2e.marks order by id')).join();

describe('a database with volume snapshots', () => {
  scenarioIf(isPossible, 'it needs a database and a VolumeSnapshotClass', 'is restored on another node, also after a switchover and an apply in the wrong order', async () => {
    const [first, second] = (await list('nodes')).slice(-2).map(({ metadata }) => metadata.labels![HOSTNAME]);
    await apply(synth(first));
    await write('create schema e2e; create table e2e.marks (id int primary key); insert into e2e.marks values (1)');
    await waitFor('the first backup', SETTLED_SECONDS, async () =>
      (await kubectl(['events', '--for', `statefulset/${engine.cluster}`])).includes('BackupSucceeded'));
    const backup = await backUp(engine.cluster);
    const { primary, members } = await settled();
    await switchOver(members.find((member) => member !== primary.metadata.name)!);
    await write('insert into e2e.marks values (2)');

    await runSection('Databases', engine.cluster);
    await applyClaimsLast(objectsIn(chartOn(second, backup)));
    await waitFor('the refusal of the empty claims', ROLLED_SECONDS, async () => {
      const why = (await get(`statefulset/${engine.cluster}`)).metadata.annotations?.['cdk8s-patterns/why'];
      if (!why?.includes('no empty database starts')) throw new Error(`the annotation is: ${why}`);
      return true;
    });
    await sleep(REFUSED_SECONDS);
    expect((await memberPods()).filter(isReady)).toEqual([]);

    // only what the message names
    await kubectl(['delete', 'statefulset,pvc', '-l', SELECTOR], { seconds: SETTLED_SECONDS });
    const started = Date.now();
    await apply(synth(second, backup));
    await write('insert into e2e.marks values (3)');
    print(71, `restore of ${MEMBERS} members from snapshots on another node: ${((Date.now() - started) / 1000).toFixed(0)} s`);

    for (const { metadata: { name }, spec } of await memberPods()) {
      await waitFor(`the new row on ${name}`, SETTLED_SECONDS, async () => (await rowsOn(name)).endsWith('3'));
      expect([await rowsOn(name), spec.nodeSelector[HOSTNAME]]).toEqual(['1,3', second]);
    }
  });
});
