import { Chart, Duration, Size } from 'cdk8s';
import type { Construct } from 'constructs';
import {
  HostSpread, KeyValueEngine, KeyValueStore, Resources, StorageClass, ValkeyImage, ValkeyPurpose, ValkeyVersion, Worker,
} from '../../lib';

/** Options that differ between deployments of the job queue. */
export interface JobsProps {
  readonly namespace?: string;
  readonly members?: number;
  readonly valkey?: ValkeyVersion;
  readonly image?: ValkeyImage;
  readonly parameters?: { [name: string]: string };
  readonly hostSpread?: HostSpread;
  /** Storage class and resources of the store. */
  readonly storageClass?: StorageClass;
  readonly resources?: Resources;
  /** The number of workers. */
  readonly workers?: number;
}

/** Workers take the jobs of a BullMQ queue from Valkey. */
export class Jobs extends Chart {
  public readonly store: KeyValueStore;
  public readonly worker: Worker;

  public constructor(scope: Construct, id: string, props: JobsProps = {}) {
    super(scope, id, { namespace: props.namespace ?? 'jobs' });
    const { valkey: version = ValkeyVersion.V9_1, image, parameters, members, hostSpread, storageClass, resources } = props;

    this.store = new KeyValueStore(this, 'jobs', {
      engine: KeyValueEngine.valkey({ version, purpose: ValkeyPurpose.DATA, image, parameters }),
      storage: { size: Size.gibibytes(5), storageClass },
      resources,
      members,
      scheduling: { hostSpread },
    });
    this.worker = new Worker(this, 'worker', {
      image: 'ghcr.io/cdk8s-patterns/jobs:1.0.0',
      command: ['node', '/app/worker.js'],
      replicas: props.workers,
      // time to finish the jobs in progress
      lifecycle: { shutdownTimeout: Duration.seconds(30) },
    });
    this.worker.connectTo(this.store, { env: { REDIS_URL: 'uri' } });
  }
}
