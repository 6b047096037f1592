import { InputError } from '../terminal';

/** A call of kubectl or a read of the cluster has failed. */
export class RequestError extends InputError {}

/** Returns the error of a read that has failed. */
export const unreadable = (cause: string): RequestError => new RequestError(`the cluster can't be read: ${cause}`);
