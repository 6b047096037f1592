import { Sandbox } from '../../../lib/cli/commands/prove/sandbox';
import { CLAIM, statefulSet } from '../../analysis/updates/cases/objects';

const aDefault = (name: string, creationTimestamp: string, provisioner: string) =>
  ({ provisioner, metadata: { name, creationTimestamp, annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } } });

test.each([
  ['disk', 'could bind the existing PersistentVolume precious'],
  ['kubernetes.io/no-provisioner', 'no default StorageClass that provisions volumes'],
])('prove checks the newest of two default classes, with the provisioner %s', async (provisioner, error) => {
  const lists: { [type: string]: object[] } = {
    'StorageClass.storage.k8s.io': [aDefault('a', '2024-01-01', 'disk'), aDefault('b', '2025-01-01', provisioner)],
    'PersistentVolume': [{ metadata: { name: 'precious' }, spec: { storageClassName: 'b' } }],
  };
  const cluster: any = { find: async () => [], list: async ([resource]: string[]) => lists[resource] };
  const instance: any = { name: 'my-app', objects: [statefulSet({ [`${CLAIM}.spec.storageClassName`]: undefined })] };
  await expect(new Sandbox(async () => '', cluster, 'test', instance, []).open()).rejects.toThrow(error);
});
