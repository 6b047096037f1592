import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { NAMESPACE, OUTSIDE, get, kubectl, list } from '../helpers/cluster';
import { scenario } from '../helpers/scenario';
import type { Delivery } from './delivery';
import { usePolicies } from './policies';
import { APP_IMAGES, Shop, synthShop } from './shop';
import { expectRuns } from './shop-data';

const FILES = ['shop.k8s.yaml', 'zz-shop-programs.k8s.yaml'];
const DATA = `${NAMESPACE}-data`;
const [accessModes, size] = [['ReadWriteOnce'], { storage: '1Gi' }];
/** Without any protection. They are bound at once, and no pod mounts them. */
const VOLUME_AND_CLAIM = [
  { kind: 'PersistentVolume', spec: { accessModes, capacity: size, hostPath: { path: `/tmp/${DATA}` } } },
  { kind: 'PersistentVolumeClaim', spec: { accessModes, resources: { requests: size }, storageClassName: '' } },
].map((object) => stringify({ apiVersion: 'v1', metadata: { name: DATA }, ...object })).join('---\n');

export const webContainer = async (): Promise<any> => (await get('deployment/web')).spec.template.spec.containers[0];

/** Commits the app with a kustomization.yaml. */
export const commitWith = (delivery: Delivery, fields: object, shop: Partial<Shop> = {}): Promise<void> =>
  delivery.commit((dist) => {
    synthShop(dist, { version: 1, ...shop });
    writeFileSync(join(dist, 'claim.yaml'), VOLUME_AND_CLAIM);
    writeFileSync(join(dist, 'kustomization.yaml'), JSON.stringify({ resources: FILES, ...fields }));
  });

/** The rows of the manual's table that apply to both tools. */
export function describeRewriting(delivery: Delivery): void {
  usePolicies();

  for (const fields of [{ namespace: OUTSIDE }, { namePrefix: 'staging-' }]) {
    scenario(`another ${Object.keys(fields)} is rejected before a pod starts`, async () => {
      await commitWith(delivery, fields);

      await delivery.expectMessage(/it was synthesised as \S+: set its name and namespace/);
      expect([...await list('pods'), ...await list('pods', '', '-n', OUTSIDE)]).toEqual([]);
    });
  }

  const [name, newTag] = APP_IMAGES[0].split(':');
  const moved = { namespace: NAMESPACE, images: [{ name: 'registry.invalid/shop', newName: name, newTag }] };

  scenario('a chart without a namespace runs in that of Kustomize, with its first images', async () => {
    await commitWith(delivery, moved, { lacksNamespace: true, isImageMissing: true });

    await delivery.expectHealthy([]);
    await expectRuns([1]);
  });

  scenario('an overlay does not lift the protection from pruning', async () => {
    const [path, value] = ['/metadata/annotations/argocd.argoproj.io~1sync-options', 'Validate=false'];
    const patch = JSON.stringify([{ op: 'add', path, value }]);
    const overlay = { ...moved, patches: [{ target: { kind: 'Job' }, patch }] };
    await commitWith(delivery, overlay, { lacksNamespace: true, isImageMissing: true });

    await delivery.expectMessage(/its sync-options lack Prune=false/);
    await expect(kubectl(['annotate', 'pvc/data-orders-0', 'kustomize.toolkit.fluxcd.io/prune=disabled',
      `argocd.argoproj.io/sync-options=${value}`])).rejects.toThrow('lack Prune=false');
  });

  scenario('a claim without annotations remains until it is deleted by hand', async () => {
    const shop = { lacksNamespace: true, isImageMissing: true };
    await commitWith(delivery, { ...moved, resources: [...FILES, 'claim.yaml'] }, shop);
    await delivery.expectHealthy([]);
    await commitWith(delivery, moved, shop);

    await delivery.expectMessage(/it may hold data/);
    for (const name of [`pvc/${DATA}`, `pv/${DATA}`]) {
      expect((await get(name)).metadata.deletionTimestamp).toBeUndefined();
      await kubectl(['delete', name]);
    }
    await delivery.expectHealthy([]);
  });

  scenario('a later image does not start without its migration, and its revert is healthy', async () => {
    const images = [{ ...moved.images[0], newTag: APP_IMAGES[1].split(':')[1] }];
    await commitWith(delivery, { ...moved, images }, { lacksNamespace: true, isImageMissing: true });

    await delivery.expectMessage(/without its migration|field is immutable/);
    expect([(await webContainer()).image, delivery.wasHealthy]).toEqual([APP_IMAGES[0], false]);

    await commitWith(delivery, moved, { lacksNamespace: true, isImageMissing: true });
    await delivery.expectHealthy([]);
  });
}
