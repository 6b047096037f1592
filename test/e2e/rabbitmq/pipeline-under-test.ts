import { Chart, Size } from 'cdk8s';
import { Pipeline } from '../../../apps/pipeline/pipeline';
import {
  BrokerEngine, HostSpread, MessageBroker, MessageBrokerProps, Peer, RabbitmqEngineProps, StorageClass,
} from '../../../lib';
import { transformManifests } from '../helpers/transform';
import { NAMESPACE } from '../helpers/cluster';
import type { AppOptions } from '../helpers/engine-under-test';
import { LOAD_LABELS } from '../helpers/load';
import { RABBITMQ_IMAGE, RABBITMQ_VERSION } from '../engines/images';
import { newApp } from '../helpers/new-app';

/** The image of the pipeline, which has a RabbitMQ client. */
export const PIPELINE_IMAGE = 'ghcr.io/cdk8s-patterns/pipeline:1.0.0';

const CPU = '100m';
const MEMORY_MI = 640;

/** The manifests of the pipeline. Scenarios test its broker; its database has one member. */
export function synth({ members, memoryMi = MEMORY_MI, storageClass, change }: AppOptions): string {
  const app = newApp();
  const { events, web } = new Pipeline(app, 'pipeline', {
    namespace: NAMESPACE,
    members,
    databaseMembers: 1,
    rabbitmq: RABBITMQ_VERSION,
    image: RABBITMQ_IMAGE,
    // little, for test clusters that are shared
    resources: { memory: Size.mebibytes(memoryMi), cpu: CPU },
    databaseResources: { cpu: CPU },
    storageClass: storageClass === undefined ? undefined : StorageClass.existing(storageClass),
    // a test cluster has fewer than five nodes
    hostSpread: HostSpread.PREFERRED,
  });
  events.networkPolicy.allowFrom(Peer.pods(LOAD_LABELS), [5672]);
  web.networkPolicy.allowFrom(Peer.pods(LOAD_LABELS), [8080]);
  return transformManifests(app.synthYaml(), change);
}

/** The manifests of the pipeline's broker alone, with other props. */
export function synthBroker(engine: Partial<RabbitmqEngineProps>, props: Partial<MessageBrokerProps> = {}, name = 'events'): string {
  const app = newApp();
  const broker = new MessageBroker(new Chart(app, 'pipeline', { namespace: NAMESPACE }), name, {
    engine: BrokerEngine.rabbitmq({ version: RABBITMQ_VERSION, image: RABBITMQ_IMAGE, ...engine }),
    storage: { size: Size.gibibytes(10) },
    resources: { memory: Size.mebibytes(MEMORY_MI), cpu: CPU },
    scheduling: { hostSpread: HostSpread.PREFERRED },
    ...props,
  });
  const apps = ['web', 'worker'].map((instance) => ({ 'app.kubernetes.io/instance': instance }));
  [LOAD_LABELS, ...apps].forEach((labels) => broker.networkPolicy.allowFrom(Peer.pods(labels), [5672]));
  return app.synthYaml();
}
