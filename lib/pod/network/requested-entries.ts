import type { Construct } from 'constructs';
import { isDeepStrictEqual } from 'util';
import { Slot } from '../../core';
import { BindingOfClient, WORKLOAD_NAME } from './binding-variable';

/** A derived entry that `Connection.variable()` has used before the workload has the binding. */
interface Request extends Omit<BindingOfClient, 'client' | 'workload'> {
  readonly entry: string;
  isBound: boolean;
}

const REQUESTS = new Slot<Request[]>('requested-entries');

/** Records a request. The synthesis fails unless `connectTo` then creates the binding under that name. */
export function requestEntry(client: Construct, prop: string, request: Request): void {
  REQUESTS.ensure(client, () => []).push(request);
  client.node.addValidation({
    validate: () => request.isBound && WORKLOAD_NAME.has(client) ? [] : [
      `${prop} has the entry ${request.entry}, which needs the binding '${request.folder}': `
      + 'call connectTo() without name and networkOnly, or set the variable in its env',
    ],
  });
}

/** Returns the entries that were requested of a new binding. Two connections can have the same name. */
export function bindRequestedEntries(client: Construct, { folder, facts }: BindingOfClient): string[] {
  const requests = (REQUESTS.get(client) ?? []).filter((request) => request.folder === folder
    && isDeepStrictEqual([request.facts.entries, request.facts.secrets], [facts.entries, facts.secrets]));
  requests.forEach((request) => request.isBound = true);
  return requests.map(({ entry }) => entry);
}
