import { InputError } from '../terminal';
import { Kubectl, namespaceOfPod } from './kubectl';

/** A context of the kubeconfig, or the ServiceAccount of the pod that the command runs in. */
export interface Context {
  /** It is missing for a pod. */
  readonly name?: string;
  /** The address of its API server. */
  readonly server: string;
  readonly namespace: string;
  readonly isCurrent: boolean;
  /** The other contexts with its address. Behind a proxy such as Teleport, they are other clusters. */
  readonly twins?: string[];
}

/** The parts of `kubectl config view` that name a cluster. */
interface Kubeconfig {
  readonly 'current-context'?: string;
  readonly 'contexts'?: { name: string; context: { cluster: string; namespace?: string } }[];
  readonly 'clusters'?: { name: string; cluster: { server?: string } }[];
}

/** Returns all contexts that have a server. It contacts no cluster. */
export async function contextsOf(kubectl: Kubectl): Promise<Context[]> {
  const config: Kubeconfig = JSON.parse(await kubectl.run(['config', 'view', '--output=json'], { isLocal: true }));
  const current = config['current-context'];
  const named = (config.contexts ?? []).flatMap(({ name, context: { cluster, namespace } }) => {
    const server = config.clusters?.find((one) => one.name === cluster)?.cluster.server;
    const isCurrent = name === current;
    return server ? { name, server: addressOf(server), namespace: namespace || 'default', isCurrent } : [];
  });
  if (named.length === 0 && !current && process.env.KUBERNETES_SERVICE_HOST) {
    return [contextOfPod()];
  }
  return named.map((context) => ({
    ...context,
    twins: named.filter((other) => other !== context && other.server === context.server).map(({ name }) => name),
  }));
}

/** Returns the context of `--context`, or else the current one. */
export function contextCalled(name: string | undefined, contexts: Context[]): Context {
  const found = contexts.find((context) => name === undefined ? context.isCurrent : context.name === name);
  if (found === undefined) {
    const names = contexts.flatMap((context) => context.name ?? []);
    throw new InputError(`kubectl has no ${name === undefined ? 'current context' : `context '${name}'`}: `
      + (names.length > 0 ? `set --context to one of ${names.join(', ')}` : 'set --kubeconfig or KUBECONFIG'));
  }
  return found;
}

/** Names a context in a message. */
export function describeContext({ name, server }: Context): string {
  return `${name === undefined ? 'the ServiceAccount of this pod' : `the context '${name}'`} (${server})`;
}

function contextOfPod(): Context {
  const { KUBERNETES_SERVICE_HOST: host = '', KUBERNETES_SERVICE_PORT: port = '443' } = process.env;
  const server = addressOf(`https://${host.includes(':') ? `[${host}]` : host}:${port}`);
  return { server, namespace: namespaceOfPod(), isCurrent: true };
}

/** Leaves out credentials, the default port and a final slash. Behind a proxy, only the path names the cluster. */
function addressOf(server: string): string {
  const url = server.includes('://') ? server : `https://${server}`;
  if (!URL.canParse(url)) {
    return server;
  }
  const { origin, pathname } = new URL(url);
  return `${origin}${pathname.replace(/\/$/, '')}`;
}
