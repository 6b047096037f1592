import { text } from 'stream/consumers';
import { RunOptions, exitOf } from '../../system';
import type { Kubectl } from '../kubectl';
import { RequestError } from '../request-error';
import {
  Answer, ApiResource, ListOptions, ObjectReference, PodLogOptions, Reads, resourceOf, resourcesIn,
} from './reads';

/** A call may be the first of its command, which may include a login in a browser. */
const WITH_LOGIN = { seconds: 600, mayPrompt: true, showsWarnings: true };
/** kubectl lists the other resources if an aggregated API, such as that of metrics-server, is down. */
const PARTIAL_DISCOVERY = /unable to retrieve the complete list of server APIs/;
const FLAGS: { [parameter: string]: string } = {
  fieldSelector: 'field-selector',
  labelSelector: 'selector',
  limitBytes: 'limit-bytes',
  sinceSeconds: 'since',
  sinceTime: 'since-time',
  tailLines: 'tail',
};

/** Starts kubectl for each read, where its proxy can't be reached, as on Windows. */
export class KubectlReads implements Reads {
  public constructor(private readonly kubectl: Kubectl) {}

  public async resources(): Promise<ApiResource[]> {
    const options = { ...WITH_LOGIN, harmless: PARTIAL_DISCOVERY };
    return resourcesIn(await this.kubectl.run(['api-resources', '--no-headers', '--verbs=list'], options));
  }

  public list(resources: ApiResource[], { seconds, ...options }: ListOptions): Promise<Answer> {
    const flags = [...flagsOf(options), ...options.namespace ? [] : ['--all-namespaces']];
    return this.get([resources.map(resourceOf).join(), ...flags], { seconds });
  }

  public find(references: ObjectReference[]): Promise<Answer> {
    const items = references.map(({ resource: { apiVersion, kind }, name, namespace }) =>
      ({ apiVersion, kind, metadata: { name, namespace: namespace || undefined } }));
    const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
    return this.get(['--filename=-', '--ignore-not-found'], { input });
  }

  public async* log(
    namespace: string, pod: string, options: PodLogOptions, signal?: AbortSignal,
  ): AsyncIterable<Buffer> {
    const args = ['logs', pod, ...flagsOf({ namespace, ...options })];
    // the command `logs` sets it either way, and its logs can have any size and take any time
    if (options.follow === undefined) {
      yield Buffer.from(await this.kubectl.run(args, { signal }));
      return;
    }
    const child = this.kubectl.start(args, ['ignore', 'pipe', 'pipe']);
    signal?.addEventListener('abort', () => child.kill());
    const [code, errors] = [exitOf(child), text(child.stderr!)];
    yield* child.stdout!;
    if (await code !== 0) {
      throw new RequestError(`kubectl logs failed: ${(await errors).trim()}`);
    }
  }

  private async get(args: string[], { input, seconds = WITH_LOGIN.seconds }: RunOptions): Promise<Answer> {
    const options = { ...WITH_LOGIN, input, seconds, mayPrompt: input === undefined };
    const { stdout, errors } = await this.kubectl.attempt(['get', ...args, '--output=json', '--show-managed-fields'],
      options);
    const fatal = errors.find((line) => !line.includes('(Forbidden)'));
    if (fatal !== undefined) {
      throw new RequestError(`kubectl get failed: ${fatal}`);
    }
    const result = JSON.parse(stdout.trim() || '{"items":[]}');
    return { objects: result.items ?? [result], refusals: errors };
  }
}

function flagsOf(parameters: object): string[] {
  return Object.entries(parameters).filter(([, value]) => value !== undefined)
    .map(([name, value]) => `--${FLAGS[name] ?? name}=${value}${name === 'sinceSeconds' ? 's' : ''}`);
}
