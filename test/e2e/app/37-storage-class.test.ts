// @engines postgresql-18
// @needs readme postgresql-17
import { Chart, Size } from 'cdk8s';
import { AwsEbsOptions, Health, Port, StatefulApp, StorageClass, Volume } from '../../../lib';
import { NAMESPACE, apply, find, get, kubectl, waitFor } from '../helpers/cluster';
import { newApp } from '../helpers/new-app';
import { scenario } from '../helpers/scenario';

const CLASS = `${NAMESPACE}-replaceable`;
const CLAIM = 'pvc/data-archive-0';

/** The pod need not start: only the API server takes part. */
function manifests(options: AwsEbsOptions): string {
  const app = newApp();
  const storageClass = StorageClass.awsEbs({ name: CLASS, retain: false, ...options });
  new StatefulApp(new Chart(app, 'archive', { namespace: NAMESPACE }), 'archive', {
    image: 'ghcr.io/cdk8s-patterns/shop-api:1.0.0',
    members: 1,
    ports: [Port.http('http', 8080)],
    health: Health.http('/readyz', '/healthz'),
    volumes: { '/data': Volume.perPod(Size.gibibytes(1), { storageClass }) },
  });
  return app.synthYaml();
}

/** The two commands of docs/how-to/storage.md. */
async function deploy(yaml: string): Promise<void> {
  await apply(yaml, '--force', '-l', 'cdk8s-patterns/replaceable');
  await apply(yaml);
}

const uids = (...names: string[]): Promise<unknown[]> => Promise.all(names.map(async (name) => (await get(name)).metadata.uid));

describe('a StorageClass preset', () => {
  beforeAll(async () => {
    await deploy(manifests({}));
    await waitFor('the pod and its claim', 60, async () => await find('pod/archive-0') && find(CLAIM));
  });

  afterAll(async () => {
    await kubectl(['delete', '--ignore-not-found', '-f', '-'], { input: manifests({}) });
    await kubectl(['delete', '--ignore-not-found', CLAIM]);
  });

  scenario('remains if nothing has changed', async () => {
    const before = await uids(`storageclass/${CLASS}`);
    await deploy(manifests({}));
    expect(await uids(`storageclass/${CLASS}`)).toEqual(before);
  });

  scenario('is recreated with other parameters, while the StatefulSet, its pod and its claim remain', async () => {
    const kept = ['statefulset/archive', 'pod/archive-0', CLAIM];
    const before = await uids(...kept);
    await expect(apply(manifests({ iops: 6000 }))).rejects.toThrow('parameters');
    await deploy(manifests({ iops: 6000 }));
    expect(await get(`storageclass/${CLASS}`)).toMatchObject({ parameters: { iops: '6000' } });
    expect(await uids(...kept)).toEqual(before);
  });
});
