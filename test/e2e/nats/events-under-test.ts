import { Size } from 'cdk8s';
import { Events } from '../../../apps/events/events';
import { Durability, HostSpread, Peer, StorageClass } from '../../../lib';
import { transformManifests } from '../helpers/transform';
import { NAMESPACE } from '../helpers/cluster';
import type { AppOptions } from '../helpers/engine-under-test';
import { LOAD_LABELS, LOAD_IMAGE } from '../helpers/load';
import { newApp } from '../helpers/new-app';

/** Options of the app with events. */
export interface NatsOptions extends AppOptions {
  readonly durability?: Durability;
}

/** The manifests of the example's broker and worker. */
export function synth({ members, memoryMi = 256, storageClass, durability, change }: NatsOptions): string {
  const app = newApp();
  const { broker } = new Events(app, 'events', {
    namespace: NAMESPACE,
    members,
    durability,
    memory: Size.mebibytes(memoryMi),
    storageClass: storageClass === undefined ? undefined : StorageClass.existing(storageClass),
    // a test cluster has fewer than five nodes
    hostSpread: HostSpread.PREFERRED,
    workerImage: LOAD_IMAGE,
    workers: 1,
  });
  broker.networkPolicy.allowFrom(Peer.pods(LOAD_LABELS), [4222]);
  return transformManifests(app.synthYaml(), change);
}
