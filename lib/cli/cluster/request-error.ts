import { InputError } from '../terminal';

/** A call of kubectl or a read of the cluster has failed. */
export class RequestError extends InputError {}
