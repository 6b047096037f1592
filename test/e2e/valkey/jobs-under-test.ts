import { Chart, Size } from 'cdk8s';
import { Jobs } from '../../../apps/jobs/jobs';
import {
  HostSpread, KeyValueEngine, KeyValueStore, KeyValueStoreProps, Peer, StorageClass, ValkeyEngineProps, ValkeyPurpose,
} from '../../../lib';
import { NAMESPACE } from '../helpers/cluster';
import type { AppOptions } from '../helpers/engine-under-test';
import { VALKEY_IMAGE, VALKEY_VERSION } from '../engines/images';
import { LOAD_LABELS } from '../helpers/load';
import { transformManifests } from '../helpers/transform';
import { PORT, SENTINEL_PORT } from './members';
import { newApp } from '../helpers/new-app';

/** The image of the example's worker, which has ioredis and BullMQ. */
export const JOBS_IMAGE = 'ghcr.io/cdk8s-patterns/jobs:1.0.0';

const CPU = '100m';
const MEMORY_MI = 256;

/** Options of the app with a job queue. */
export interface JobsOptions extends AppOptions {
  readonly parameters?: { [name: string]: string };
}

/** The manifests of the example's store and worker. */
export function synth({ members, memoryMi = MEMORY_MI, storageClass, parameters, change }: JobsOptions): string {
  const app = newApp();
  const { store } = new Jobs(app, 'jobs', {
    namespace: NAMESPACE,
    members,
    valkey: VALKEY_VERSION,
    image: VALKEY_IMAGE,
    parameters,
    resources: { memory: Size.mebibytes(memoryMi), cpu: CPU },
    storageClass: storageClass === undefined ? undefined : StorageClass.existing(storageClass),
    // a test cluster has fewer than five nodes
    hostSpread: HostSpread.PREFERRED,
    workers: 1,
  });
  store.networkPolicy.allowFrom(Peer.pods(LOAD_LABELS), [PORT, SENTINEL_PORT]);
  return transformManifests(app.synthYaml(), change);
}

/** The manifests of the example's store alone, with other props. */
export function synthStore(engine: Partial<ValkeyEngineProps>, props: Partial<KeyValueStoreProps> = {}): string {
  const app = newApp();
  const store = new KeyValueStore(new Chart(app, 'jobs', { namespace: NAMESPACE }), 'jobs', {
    engine: KeyValueEngine.valkey({ version: VALKEY_VERSION, image: VALKEY_IMAGE, purpose: ValkeyPurpose.DATA,
      ...engine }),
    storage: { size: Size.gibibytes(5) },
    resources: { memory: Size.mebibytes(MEMORY_MI), cpu: CPU },
    scheduling: { hostSpread: HostSpread.PREFERRED },
    members: 3,
    ...props,
  });
  store.networkPolicy.allowFrom(Peer.pods(LOAD_LABELS), [PORT, SENTINEL_PORT]);
  return app.synthYaml();
}
