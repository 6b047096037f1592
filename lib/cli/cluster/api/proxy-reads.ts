import type { IncomingMessage } from 'http';
import { text } from 'stream/consumers';
import { setTimeout as sleep } from 'timers/promises';
import { KubeObject, isMap } from '../../../analysis/objects';
import { RequestError, unreadable } from '../request-error';
import type { ApiProxy } from './proxy';
import { Answer, ApiResource, ListOptions, ObjectReference, PodLogOptions, Reads, resourceOf } from './reads';

/** The first request of a command may include a login in a browser. */
const SECONDS = { login: 600, request: 120 };
const DISCOVERY = ['v2', 'v2beta1']
  .map((version) => `application/json;g=apidiscovery.k8s.io;v=${version};as=APIGroupDiscoveryList`).join();
/** These are listed after their owners, so that they are at least as new. */
const OWNED = [['ReplicaSet', 'Job'], ['Pod']];
const [FORBIDDEN, NOT_FOUND, TOO_MANY_REQUESTS] = [403, 404, 429];

interface Response {
  readonly code: number;
  readonly body: string;
}

/** One group of the API server's aggregated discovery. Its preferred version comes first. */
interface ApiGroup {
  readonly metadata: { readonly name?: string };
  readonly versions?: {
    readonly version: string;
    readonly resources?: { resource: string; scope: string; verbs?: string[]; responseKind?: { kind: string } }[];
  }[];
}

/** Reads through one connection, with independent requests at once. */
export class ProxyReads implements Reads {
  private hasLoggedIn = false;

  public constructor(private readonly proxy: ApiProxy) {}

  public async resources(): Promise<ApiResource[]> {
    const responses = await Promise.all(['/api', '/apis'].map((path) => this.get(path, { accept: DISCOVERY })));
    const groups: ApiGroup[] = responses.flatMap((response) => JSON.parse(bodyOf(response)).items);
    const all = groups.flatMap(({ metadata: { name }, versions = [] }) =>
      versions.flatMap(({ version, resources = [] }) =>
        resources.filter(({ responseKind, verbs }) => responseKind?.kind && verbs?.includes('list'))
          .map(({ resource, scope, responseKind }) => ({
            apiVersion: name ? `${name}/${version}` : version,
            kind: responseKind!.kind,
            plural: resource,
            namespaced: scope === 'Namespaced',
          }))));
    return [...Map.groupBy(all, resourceOf).values()]
      .map((served) => ({ ...served[0], versions: served.map(({ apiVersion }) => apiVersion) }));
  }

  public async list(resources: ApiResource[], { namespace, seconds, ...query }: ListOptions): Promise<Answer> {
    const roundOf = ({ kind }: ApiResource): number => OWNED.findIndex((kinds) => kinds.includes(kind));
    const responses = new Map<ApiResource, Response>();
    for (const round of [-1, ...OWNED.keys()]) {
      await Promise.all(resources.filter((one) => roundOf(one) === round)
        .map(async (one) => responses.set(one, await this.get(pathOf(one, namespace) + queryOf(query), { seconds }))));
    }
    // the items of a list have no kind
    return answerOf(resources.map((one) => responses.get(one)!), ({ items }, i) => (items ?? [])
      .map((item: object) => ({ apiVersion: resources[i].apiVersion, kind: resources[i].kind, ...item })));
  }

  public async find(references: ObjectReference[]): Promise<Answer> {
    const responses = await Promise.all(references.map(({ resource, namespace, name }) =>
      this.get(`${pathOf(resource, namespace)}/${encodeURIComponent(name)}`)));
    return answerOf(responses, (object) => [object]);
  }

  public async* log(
    namespace: string, pod: string, options: PodLogOptions, signal?: AbortSignal,
  ): AsyncIterable<Buffer> {
    const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods/${pod}/log${queryOf(options)}`;
    try {
      const response = await this.proxy.get(path, { signal, isStream: true }, async (one) => one);
      if (response.statusCode !== 200) {
        throw failureOf(await whole(response));
      }
      yield* response;
    } catch (error) {
      throw error instanceof RequestError ? error : unreadable((error as Error).message);
    }
  }

  private async get(path: string, { accept, seconds }: { accept?: string; seconds?: number } = {}): Promise<Response> {
    const signal = AbortSignal.timeout(1000 * (seconds ?? (this.hasLoggedIn ? SECONDS.request : SECONDS.login)));
    for (; ; await sleep(1000)) {
      const response = await this.proxy.get(path, { accept, signal }, whole)
        .catch((error: Error) => Promise.reject(unreadable(signal.aborted ? 'no response' : error.message)));
      this.hasLoggedIn = true;
      if (response.code !== TOO_MANY_REQUESTS) {
        return response;
      }
    }
  }
}

function pathOf({ apiVersion, plural, namespaced }: ApiResource, namespace?: string): string {
  const scope = namespaced && namespace ? `/namespaces/${encodeURIComponent(namespace)}` : '';
  return `/${apiVersion.includes('/') ? 'apis' : 'api'}/${apiVersion}${scope}/${plural}`;
}

function queryOf(parameters: object): string {
  return `?${new URLSearchParams(Object.entries(parameters).filter(([, value]) => value !== undefined))}`;
}

async function whole(response: IncomingMessage): Promise<Response> {
  return { code: response.statusCode!, body: await text(response) };
}

function answerOf(responses: Response[], objectsIn: (body: KubeObject, index: number) => KubeObject[]): Answer {
  const isMissing = ({ code, body }: Response): boolean =>
    // the page of a gateway doesn't show that an object is missing
    code === NOT_FOUND && (statusIn(body) !== undefined || body.startsWith('404 page not found'));
  const isRefusal = ({ code, body }: Response): boolean => code === FORBIDDEN && statusIn(body) !== undefined;
  return {
    objects: responses.flatMap((one, i) => isMissing(one) || isRefusal(one)
      ? [] : objectsIn(JSON.parse(bodyOf(one)), i).map(sorted)),
    refusals: responses.filter(isRefusal).map(messageOf),
  };
}

/** Sorts the keys as kubectl does. An object must have the digest of its apply's output, and of its record. */
function sorted<T>(value: T): T {
  if (Array.isArray(value)) {
    return value.map(sorted) as T;
  }
  return isMap(value)
    ? Object.fromEntries(Object.keys(value).sort().map((key) => [key, sorted(value[key])])) as T : value;
}

function bodyOf(response: Response): string {
  if (response.code !== 200) {
    throw failureOf(response);
  }
  return response.body;
}

function statusIn(body: string): { reason?: string; message?: string } | undefined {
  return /^\s*\{\s*"(kind|apiVersion)"/.test(body) ? JSON.parse(body) : undefined;
}

/** Returns the words of kubectl. Without a `Status`, the text is its reason why it has no answer. */
function messageOf({ code, body }: Response): string {
  const status = statusIn(body);
  return status ? `Error from server (${status.reason ?? code}): ${status.message}` : body.trim().slice(0, 500)
    || `${code}`;
}

const failureOf = (response: Response): RequestError => unreadable(messageOf(response));
