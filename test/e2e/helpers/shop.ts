import { KubeObject, apply, exec, isReady, list } from './cluster';
import { Endpoints, serviceIp } from './reachability';
import { CLIENT } from './load';
import { ShopOptions, synth } from './shop-under-test';

export const DATABASE = 'app.kubernetes.io/instance=orders,app.kubernetes.io/component=database';
export const CONTROLLER = 'app.kubernetes.io/instance=orders,app.kubernetes.io/component=controller';
export const API = 'app.kubernetes.io/instance=api,app.kubernetes.io/component=web';

/** Renders and applies the shop, with defaults for options that are left out. */
export const applyShop = (options: ShopOptions = {}): Promise<string> => apply(synth(options));

export const databasePods = (): Promise<KubeObject[]> => list('pods', DATABASE);

/** Runs a query on the database server with this host name. */
export async function query<Row>(host: string, sql: string, ...parameters: string[]): Promise<Row[]> {
  return JSON.parse(await exec(CLIENT, ['node', '/load/query.js', host, sql, ...parameters]));
}

/** Sends a request from inside the cluster. */
export async function request(method: string, url: string, body?: object): Promise<{ status: number; body: any }> {
  const script = `fetch(${JSON.stringify(url)}, { method: '${method}', headers: { 'content-type': 'application/json' }, body: ${
    body ? `'${JSON.stringify(body)}'` : 'undefined'} }).then(async (r) => console.log(JSON.stringify({ status: r.status, body: await r.text() })))`;
  const answer = JSON.parse(await exec(CLIENT, ['node', '-e', script]));
  try {
    return { status: answer.status, body: JSON.parse(answer.body) };
  } catch {
    return answer;
  }
}

/** The endpoints of the database and the API, by IP address: without access to DNS, a name would prove nothing about the policies. */
export async function shopEndpoints(): Promise<Endpoints> {
  const members = (await databasePods()).map((pod) => pod.status.podIP as string);
  const api = (await list('pods', API)).find(isReady)!;
  return {
    'orders-primary:5432': `${await serviceIp('orders-primary')}:5432`,
    'orders-replicas:5432': `${await serviceIp('orders-replicas')}:5432`,
    'api:80': `${await serviceIp('api')}:80`,
    'an API pod:8080': `${api.status.podIP}:8080`,
    ...Object.fromEntries(members.map((ip, i) => [`member ${i}:5432`, `${ip}:5432`])),
  };
}
