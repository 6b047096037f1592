import { Size } from 'cdk8s';
import { Shop } from '../../../apps/shop/shop';
import { Database, Durability, HostSpread, ImagePullPolicy, Peer, StorageClass } from '../../../lib';
import { transformManifests } from './transform';
import { NAMESPACE } from './cluster';
import type { AppOptions } from './engine-under-test';
import { POSTGRES_VERSION } from '../engines/images';
import { LOAD_LABELS } from './load';
import { newApp } from './new-app';

/**
 * Options of the shop.
 */
export interface ShopOptions extends AppOptions {
  /** Additional databases. */
  readonly databases?: Database[];
  /** Image of the API. */
  readonly apiImage?: string;
  /** Server parameters of the database. */
  readonly parameters?: Record<string, string>;
  readonly durability?: Durability;
  /** Whether members need nodes of their own. */
  readonly hostSpread?: HostSpread;
  /** Adds constructs to the shop. */
  readonly extra?: (shop: Shop) => void;
}

/** The pods of the load, which may connect to the app. */
const LOAD = Peer.pods(LOAD_LABELS);

/**
 * The shop's manifests, ready for `kubectl apply -f -`.
 */
export function synth(options: ShopOptions): string {
  const app = newApp();
  const shop = new Shop(app, 'shop', {
    apiVersion: options.apiImage?.split(':').pop(),
    // the images are on the nodes
    imagePullPolicy: ImagePullPolicy.IF_NOT_PRESENT,
    // a test cluster has fewer than five nodes; set from the start, because a required anti-affinity of running pods also applies to new ones
    hostSpread: options.hostSpread ?? HostSpread.PREFERRED,
    namespace: NAMESPACE,
    members: options.members,
    databases: options.databases,
    durability: options.durability,
    storageClass: options.storageClass === undefined ? undefined : StorageClass.existing(options.storageClass),
    memory: Size.mebibytes(options.memoryMi ?? 1024),
    parameters: options.parameters,
    postgres: POSTGRES_VERSION,
  });
  shop.orders.networkPolicy.allowFrom(LOAD, [5432]);
  shop.api.networkPolicy.allowFrom(LOAD, [8080]);
  shop.frontend.networkPolicy.allowFrom(LOAD, [8080]);
  options.extra?.(shop);
  return transformManifests(app.synthYaml(), (object) => {
    // a broken rollout fails sooner than with the default
    if (object.kind === 'Deployment' && object.metadata.name === 'api') object.spec.progressDeadlineSeconds = 60;
    options.change?.(object);
  });
}
