import { Check, copyOf, quote } from '../../../core';
import { RabbitmqBinding, checkEnds, bindingConfig } from './binding';
import { checkName, checkUnreservedName } from './names';

/** Identifies a definition in the controller's configuration. */
export interface DefinitionRef {
  readonly kind: string;
  readonly virtualHost?: string;
  readonly name?: string;
  /** Only for bindings. */
  readonly source?: string;
  readonly destination?: string;
  readonly to?: string;
  readonly key?: string;
  readonly arguments?: object;
}

/**
 * A definition to delete, whether it was declared or created by a client. It doesn't have to exist. A definition that has messages or dependents
 * remains, and `status` reports it.
 */
export class RabbitmqRemoval {
  /**
   * Deletes a queue or stream and its own policy, when it had no messages, consumers or publishers for 15 seconds. Stop the publishers first: a
   * message that arrives just before the deletion is lost. A stream always retains its last messages, so delete a used stream manually.
   */
  public static queue(virtualHost: string, name: string): RabbitmqRemoval {
    return new RabbitmqRemoval(() => ({ kind: 'queue', virtualHost, name }));
  }

  /** Deletes an exchange when it is no longer the source of a binding. */
  public static exchange(virtualHost: string, name: string): RabbitmqRemoval {
    return new RabbitmqRemoval(() => ({ kind: 'exchange', virtualHost, name }));
  }

  /** Deletes a binding. Messages in queues remain. */
  public static binding(virtualHost: string, binding: RabbitmqBinding): RabbitmqRemoval {
    const copy = copyOf(binding);
    return new RabbitmqRemoval((check, prop) => {
      checkEnds(check, prop, copy);
      return { kind: 'binding', virtualHost, ...bindingConfig(copy) };
    });
  }

  /** Deletes a policy. */
  public static policy(virtualHost: string, name: string): RabbitmqRemoval {
    return new RabbitmqRemoval(() => ({ kind: 'policy', virtualHost, name }));
  }

  /** Deletes a federation upstream, and the messages that it buffers for this broker. */
  public static upstream(virtualHost: string, name: string): RabbitmqRemoval {
    return new RabbitmqRemoval(() => ({ kind: 'upstream', virtualHost, name }));
  }

  /** Deletes a shovel. Messages that it hasn't moved remain in the source queue. */
  public static shovel(virtualHost: string, name: string): RabbitmqRemoval {
    return new RabbitmqRemoval(() => ({ kind: 'shovel', virtualHost, name }));
  }

  /** Deletes a virtual host with its exchanges and policies, when it has no queues. */
  public static virtualHost(name: string): RabbitmqRemoval {
    return new RabbitmqRemoval(() => ({ kind: 'virtual host', name }));
  }

  /** Deletes a user and closes its connections. Its Secret remains. */
  public static account(name: string): RabbitmqRemoval {
    return new RabbitmqRemoval(() => ({ kind: 'account', name }));
  }

  private constructor(private readonly resolve: (check: Check, prop: string) => DefinitionRef) {}

  /**
   * Validates the removal, and returns the controller's configuration of it.
   *
   * @internal
   */
  public _resolve(check: Check, prop: string): DefinitionRef {
    const resolved = this.resolve(check, prop);
    const { kind, virtualHost, name } = resolved;
    if ('virtualHost' in resolved) {
      checkName(check, `${prop}: the virtual host`, virtualHost!);
    }
    if ('name' in resolved) {
      (['queue', 'exchange'].includes(kind) ? checkUnreservedName : checkName)(check, `${prop}: the ${kind}`, name!);
    }
    return resolved;
  }
}

/** Validates that no removed definition is declared or required by a declared one, and returns the controller's configuration. */
export function resolveRemovals(check: Check, removed: RabbitmqRemoval[], declared: DefinitionRef[]): DefinitionRef[] {
  const resolved: DefinitionRef[] = [];
  check.list('removed', removed, (prop, removal) => {
    check.instance(prop, removal, RabbitmqRemoval, 'RabbitmqRemoval.queue(), or another factory method');
    const one = removal._resolve(check, prop);
    const isOne = (other: DefinitionRef) => keyOf(other) === keyOf(one);
    check.that(!declared.some(isOne), () => `${prop} is ${describe(one)}, which is declared or required by a declared definition: delete the declaration or the removal`);
    check.that(!resolved.some(isOne), () => `${prop} is ${describe(one)}, which is already listed: name it once`);
    resolved.push(one);
  });
  return resolved;
}

function keyOf({ kind, virtualHost, name, source, to, destination, key, arguments: table = {} }: DefinitionRef): string {
  return JSON.stringify([kind, virtualHost, name, source, to, destination, key, Object.entries(table).sort()]);
}

function describe({ kind, virtualHost, name, source, destination }: DefinitionRef): string {
  const what = name === undefined ? `from ${quote(source)} to ${quote(destination)}` : quote(name);
  return `the ${kind} ${what}${virtualHost === undefined ? '' : ` in ${quote(virtualHost)}`}`;
}
