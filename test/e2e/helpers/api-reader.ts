// Reads objects without kubectl, whose start costs a tenth of a CPU second: polling with it would slow down the failover that it observes.
import { spawnSync } from 'node:child_process';
import { Agent, get } from 'node:https';
import { json } from 'node:stream/consumers';

const TIMEOUT_MS = 30_000;
const KINDS = { Pod: 'v1', ConfigMap: 'v1', Secret: 'v1', PersistentVolumeClaim: 'v1', StatefulSet: 'apps/v1', Deployment: 'apps/v1', Job: 'batch/v1' };

interface Server {
  readonly url: string;
  readonly agent: Agent;
}

/** Returns null unless the current context has a client certificate and no proxy, as that of kind. */
function connect(): Server | null {
  const { status, stdout } = spawnSync(process.env.KUBECTL ?? 'kubectl', ['config', 'view', '--minify', '--flatten', '-o', 'json'], { env: process.env });
  if (status !== 0) return null;
  const { clusters: [{ cluster }], users: [{ user }] } = JSON.parse(String(stdout));
  const files = [cluster['certificate-authority-data'], user['client-certificate-data'], user['client-key-data']];
  if (!files.every(Boolean) || cluster['proxy-url']) return null;
  const [ca, cert, key] = files.map((data) => atob(data));
  return { url: cluster.server, agent: new Agent({ ca, cert, key, servername: cluster['tls-server-name'], keepAlive: true }) };
}

let server: Server | null | undefined;

/** Lists a resource, such as `pod` or `pods`, as kubectl prints it. Returns undefined where kubectl is needed, also to explain an error. */
export async function listDirectly(resource: string, namespace: string, query: Record<string, string>): Promise<any[] | undefined> {
  const [kind, apiVersion] = Object.entries(KINDS).find(([name]) => name.toLowerCase() === resource.replace(/s$/, '')) ?? [];
  if (kind === undefined || !process.env.KUBECONFIG) return undefined;
  if (server === undefined) server = connect();
  if (server === null) return undefined;
  const { url, agent } = server;
  const path = `${apiVersion === 'v1' ? 'api' : 'apis'}/${apiVersion}/namespaces/${namespace}/${kind.toLowerCase()}s?${new URLSearchParams(query)}`;
  const body: any = await new Promise((resolve, reject) => {
    get(`${url}/${path}`, { agent, signal: AbortSignal.timeout(TIMEOUT_MS) }, (response) => resolve(json(response))).on('error', reject);
  }).catch(() => undefined);
  return body?.items?.map(({ metadata: { managedFields: _, ...metadata }, ...fields }: any) => ({ apiVersion, kind, metadata, ...fields }));
}
