import type { ApiObject } from 'cdk8s';
import { Construct } from 'constructs';
import { emitFiles } from '../../pod/config';
import { Check, Slot, quote } from '../../core';
import { emit } from '../../core/manifest';
import { Connection, IConnectable, checkConnected } from '../../pod/network';
import { AUTHENTICATION, KedaScaling, Parameter, ResolvedKeda, ScaleTarget, caOf, emitScaledObject, resolveKeda, secretEntry } from './keda';

/**
 * Autoscaling by the length of a RabbitMQ queue. Requires KEDA in the cluster. Unacknowledged messages don't count: with `minReplicas: 0`, the last
 * pods get SIGTERM when the queue has been empty for `cooldown`. Make `cooldown` longer than the processing of one message, or let the app
 * requeue unfinished messages. To switch from `replicas`, see `Autoscaling`.
 *
 * @see https://keda.sh/docs/latest/scalers/rabbitmq-queue/
 */
export interface QueueScaling extends KedaScaling {
  /**
   * The broker that the worker is connected to, such as `events` or `events.account('shop')`, or a connection whose Secret has a `uri`. The URI names
   * the virtual host.
   */
  readonly broker: IConnectable;

  /** The name of the queue. */
  readonly queue: string;

  /** The target number of waiting messages for each pod. */
  readonly messagesPerPod: number;
}

/** `QueueScaling` with all defaults applied. */
export type ResolvedQueueScaling = QueueScaling & ResolvedKeda;

/** The limit of AMQP, in bytes. */
const MAX_QUEUE_NAME_BYTES = 255;

/** Reports a queue that a broker doesn't declare. */
type QueueCheck = (check: Check, prop: string, queue: string) => void;
const QUEUE_CHECKS = new Slot<Map<string, QueueCheck>>('queue-check');

/** Registers the check for the queues that workers are scaled by. `broker` is the public construct. */
export function setQueueCheck(broker: Construct, virtualHost: string, queueCheck: QueueCheck): void {
  QUEUE_CHECKS.ensure(broker, () => new Map()).set(virtualHost, queueCheck);
}

/** Checks the settings and applies the defaults. `emitQueueScaling` checks the broker. */
export function resolveQueueScaling(construct: Construct, given: QueueScaling): ResolvedQueueScaling {
  const check = new Check(construct);
  const scaling = check.props('queueScaling', given);
  const { broker, queue, messagesPerPod } = scaling;
  const [, , , resolved] = check.all(
    () => check.given('queueScaling.broker', broker, 'name the broker that the worker is connected to'),
    () => checkQueue(check, queue),
    () => check.integer('queueScaling.messagesPerPod', messagesPerPod, 1),
    () => resolveKeda(check, 'queueScaling', scaling),
  );
  return { broker, queue, messagesPerPod, ...resolved };
}

function checkQueue(check: Check, queue: string): void {
  check.given('queueScaling.queue', queue, 'name it');
  check.string('queueScaling.queue', queue);
  check.that(queue !== '' && Buffer.byteLength(queue) <= MAX_QUEUE_NAME_BYTES && !/\p{Cc}/u.test(queue),
    `queueScaling.queue must have from 1 to ${MAX_QUEUE_NAME_BYTES} bytes, and no control character, got ${quote(queue)}: use the queue's name`);
}

/** The scaler ignores `ca` without `tls: enable`, which it reads from a Secret or a ConfigMap only. */
function enableTls(scope: Construct, { name, labels }: ScaleTarget): Parameter {
  const configMap = `${name}-keda`;
  emitFiles(scope, 'QueueTls', configMap, labels, { tls: 'enable' });
  return { parameter: 'tls', name: configMap, key: 'tls' };
}

/** Creates KEDA's objects, and allows KEDA to connect to the broker. `scope` is the worker, which must be connected to the broker. */
export function emitQueueScaling(scope: Construct, { name, labels }: ScaleTarget, scaling: ResolvedQueueScaling): ApiObject {
  const check = new Check(scope);
  const connection = Connection._of(check, 'queueScaling.broker', scaling.broker);
  const { facts, targetSide, ports } = connection._resolve(check, scope);
  const found = facts && secretEntry(facts, 'uri');
  check.that(found !== undefined, `queueScaling.broker is '${connection.name}', which has no uri in a Secret: `
    + 'use a broker with accounts, or give its connection a kind and a Secret with one');
  checkConnected(scope, connection.name, 'queueScaling.broker', 'call connectTo()');
  const policy = targetSide?.networkPolicy;
  if (Construct.isConstruct(policy)) {
    policy.node.scopes.forEach((owner) =>
      QUEUE_CHECKS.get(owner)?.get(facts!.entries['virtual-host'])?.(check, 'queueScaling.queue', scaling.queue));
  }
  targetSide?.networkPolicy._allow('from', scaling.keda, [ports[0]]);
  const metadata = { name, labels: labels.all };
  const ca = caOf(facts!);
  emit(scope, 'QueueAccess', AUTHENTICATION, {
    metadata,
    props: {
      spec: {
        secretTargetRef: [{ parameter: 'host', ...found! }, ...ca === undefined ? [] : [{ parameter: 'ca', ...ca }]],
        configMapTargetRef: ca && [enableTls(scope, { name, labels })],
      },
    },
  });
  return emitScaledObject(scope, { name, labels }, scaling, [{
    type: 'rabbitmq',
    metadata: { protocol: 'amqp', queueName: scaling.queue, mode: 'QueueLength', value: String(scaling.messagesPerPod) },
    authenticationRef: { name },
  }]);
}
