import type { Construct } from 'constructs';
import { Check, attempt, quote } from '../../../core';
import { setQueueCheck } from '../../../workload';
import type { AccessConfig } from './access';
import type { RabbitmqVirtualHost } from './virtual-host';

/** Warns of dead-letter exchanges, and queues of `queueScaling`, that aren't declared. */
export function checkUndeclared(broker: Construct, virtualHosts: RabbitmqVirtualHost[], access: AccessConfig): void {
  for (const { name: host, queues = [], exchanges = [], policies = [] } of virtualHosts) {
    const report = (check: Check, prop: string, name: string, declared: { readonly name: string }[]): void => {
      const names = declared.map((one) => one.name);
      if (!names.includes(name)) {
        const problem = `${prop} is ${quote(name)}, and the virtual host ${quote(host)} declares ${names.join(', ') || 'none'}`;
        const effect = canDeclare(access, host, name)
          ? 'it exists only once a client declares it' : 'no account may declare it either';
        check.warn('rabbitmq-undeclared-name', `${problem}: ${effect}, so correct the name, or declare it`);
      }
    };
    const targets = [
      ...queues.map(({ name, deadLetterExchange }) => [`deadLetterExchange of the queue ${quote(name)}`, deadLetterExchange]),
      ...policies.map(({ name, definition }) => [`dead-letter-exchange of the policy ${quote(name)}`, definition['dead-letter-exchange']]),
    ];
    targets.filter(([, exchange]) => typeof exchange === 'string' && exchange !== '' && !exchange.startsWith('amq.'))
      .forEach(([prop, exchange]) => report(new Check(broker), prop, exchange, exchanges));
    // without declared queues, clients declare all of them
    setQueueCheck(broker, host, (check, prop, queue) =>
      (queues.length === 0 && canDeclare(access, host, queue)) || report(check, prop, queue, queues));
  }
}

/** A pattern that only RabbitMQ can parse counts as a match. */
function canDeclare(access: AccessConfig, host: string, name: string): boolean {
  return Object.values(access).map(({ permissions }) => permissions[host]?.configure)
    .some((pattern) => pattern && (attempt(() => new RegExp(pattern, 'u').test(name)).ifValid ?? true));
}
