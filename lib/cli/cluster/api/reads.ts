import { KubeObject, groupOf } from '../../../analysis/objects';

/** A kind that the API server has, in one version. */
export interface ApiResource {
  readonly apiVersion: string;
  readonly kind: string;
  readonly plural: string;
  readonly namespaced: boolean;
  /** Each `apiVersion` that the server has for the kind, if that is known. */
  readonly versions?: string[];
}

/** The objects of a list. Without a namespace, they are those of all namespaces. */
export interface ListOptions {
  readonly namespace?: string;
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
  /** A shorter time limit than the usual one. */
  readonly seconds?: number;
}

export interface ObjectReference {
  readonly resource: ApiResource;
  readonly name: string;
  readonly namespace: string;
}

/** The parameters of a container's log, by their names in the API. */
export interface PodLogOptions {
  readonly container: string;
  readonly follow?: boolean;
  readonly limitBytes?: number;
  readonly previous?: boolean;
  readonly sinceSeconds?: number;
  readonly sinceTime?: string;
  readonly tailLines?: number;
  readonly timestamps?: boolean;
}

export interface Answer {
  /** They have `managedFields`. */
  readonly objects: KubeObject[];
  /** The message of each request that the user's rights don't allow. */
  readonly refusals: string[];
}

/** The requests to a cluster that change nothing. Each other failure than a refusal is a `RequestError`. */
export interface Reads {
  /** Returns the preferred version of each kind that can be listed. */
  resources(): Promise<ApiResource[]>;
  list(resources: ApiResource[], options: ListOptions): Promise<Answer>;
  /** Leaves out the objects that don't exist. */
  find(references: ObjectReference[]): Promise<Answer>;
  log(namespace: string, pod: string, options: PodLogOptions, signal?: AbortSignal): AsyncIterable<Buffer>;
}

/** Returns the kind with its group, as kubectl accepts it: `Service`, `Deployment.apps`. */
export function resourceOf({ apiVersion, kind }: Pick<KubeObject, 'apiVersion' | 'kind'>): string {
  return [kind, groupOf({ apiVersion })].filter(Boolean).join('.');
}

/** Parses lines as `kubectl api-resources` prints them. */
export function resourcesIn(table: string): ApiResource[] {
  return table.trim().split('\n').map((row) => row.trim().split(/\s+/)).map((row) => {
    const [apiVersion, namespaced, kind] = row.slice(-3);
    return { apiVersion, kind, plural: row[0], namespaced: namespaced === 'true' };
  });
}
