// @engines postgresql-18
// @needs s3 prometheus readme postgresql-17
import { apply, exec, get, waitFor } from '../helpers/cluster';
import { STORE_SECRET, backupStore, installStoreSecret, newPrefix, scenarioWithStore } from '../helpers/object-store';
import { alertState } from '../helpers/prometheus';
import { print } from '../helpers/scenario';
import { transformManifests } from '../helpers/transform';
import { Location, SECONDS, blockedStore, deleteDatabase, firstBackup, reportOf, withBackup } from './backups';
import { writeWal } from './superuser';

/** One member on a tmpfs, whose size is enforced on any cluster. */
const onSmallVolume = (location: Location): string => transformManifests(withBackup(location, { members: 1 }, 'small'), (object) => {
  if (object.kind !== 'StatefulSet') return;
  delete object.spec.volumeClaimTemplates;
  object.spec.template.spec.volumes.push({ name: 'data', emptyDir: { medium: 'Memory', sizeLimit: '400Mi' } });
});

describe('WAL that can\'t be archived', () => {
  afterAll(() => deleteDatabase('small'));

  scenarioWithStore('is reported long before it fills the volume', async () => {
    const location = { store: backupStore(), path: newPrefix(), passphrase: STORE_SECRET };
    await installStoreSecret();
    await apply(onSmallVolume(location));
    await firstBackup('small');
    await apply(onSmallVolume({ ...location, store: blockedStore() }));
    await writeWal('small-0', 16);
    expect(await reportOf('small', 'log archiving failed')).not.toContain('free space');
    await writeWal('small-0', 100);
    await reportOf('small', 'a quarter of the free space of small-0');
    const alert = await alertState('BackupArchiveFillsVolume', 'firing');
    const used = Number(/(\d+)%/.exec(await exec('small-0', ['df', '/var/lib/postgresql']))![1]);
    print(62, `${alert} with ${used}% of the volume in use`);
    expect(used).toBeLessThan(70);
    await apply(onSmallVolume(location));
    await waitFor('the end of the report', SECONDS, async () => !(await get('statefulset/small')).metadata.annotations?.['cdk8s-patterns/why']);
  });
});
