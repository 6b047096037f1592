import { Chart, Size } from 'cdk8s';
import { BrokerEngine, ClaimRetention, MessageBroker, RabbitmqQueueType, RabbitmqRemoval, RabbitmqVersion } from '../../../../lib';

/** `old` is a queue that is declared or listed in `removed`. Another `memory` needs a rolling update. */
export const axes = { members: [3, 1, 5], stream: [false, true], old: ['declared', 'removed'], memory: [1024, 2048] };

interface Props {
  members: number;
  stream: boolean;
  old: string;
  memory: number;
}

export function create(chart: Chart, { members, stream, old, memory }: Props, whenScaled: ClaimRetention): void {
  const queues = [
    { name: 'work' },
    ...stream ? [{ name: 'log', queueType: RabbitmqQueueType.STREAM }] : [],
    ...old === 'declared' ? [{ name: 'old' }] : [],
  ];
  new MessageBroker(chart, 'orders', {
    engine: BrokerEngine.rabbitmq({
      version: RabbitmqVersion.V4_3,
      virtualHosts: [{ name: 'shop', queues }],
      removed: old === 'removed' ? [RabbitmqRemoval.queue('shop', 'old')] : [],
    }),
    accounts: [{ name: 'shop' }],
    storage: { size: Size.gibibytes(10), whenScaled },
    resources: { memory: Size.mebibytes(memory) },
    members,
  });
}
