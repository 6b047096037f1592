import { get, kubectl, tryKubectl } from './cluster';
import { engine } from './engine';
import { CLIENT } from './load';
import { ONCE } from './scenario';

/** The Secrets with the account of the load, and with the engine's system users. */
export const OWNER_SECRET = `secret/${engine.clients.account}`;
export const SYSTEM_SECRET = `secret/${engine.cluster}-system`;

export const encoded = (text: string): string => Buffer.from(text, 'latin1').toString('base64');
export const decoded = (text: string): string => Buffer.from(text, 'base64').toString('latin1');

/** The data of a Secret, in base64. */
export const entries = async (name: string): Promise<Record<string, string>> => (await get(name)).data!;

/** Makes the kubelets update mounted Secrets now, and not within a minute and a half. */
export const remountSecrets = (): Promise<unknown> => tryKubectl(['annotate', 'pods', '--all', '--overwrite', `e2e/remounted=${Date.now()}`]);

/** Changes the data of a Secret. Only a run with repetitions waits for the kubelets' own schedule. */
export async function patch(name: string, data: object): Promise<void> {
  await kubectl(['patch', name, '--type=merge', '-p', JSON.stringify({ data })]);
  if (ONCE) await remountSecrets();
}

/** A login to a database. */
export interface Account {
  readonly user: string;
  readonly database: string;
  /** In base64. */
  readonly password: string;
}

/** Whether an account can log in with a new connection and run a statement. */
export async function canQuery({ password, ...who }: Account, sql: string): Promise<boolean> {
  const program = `const { connect, drop, query } = require('/load/${engine.clients.driver}');
    connect(process.argv[1], JSON.parse(process.argv[2])).then((client) => query(client, process.argv[3]).then(() => drop(client)))`;
  const options = JSON.stringify({ ...who, password: decoded(password) });
  return (await tryKubectl(['exec', CLIENT, '--', 'node', '-e', program, engine.clients.service, options, sql])).code === 0;
}

/** The account of the load. The user is taken from the URL, because tests change the Secret's `username`. */
export async function ownerAccount(): Promise<Account> {
  const { uri, password } = await entries(OWNER_SECRET);
  const { username: user, pathname } = new URL(decoded(uri));
  return { user, database: pathname.slice(1), password };
}

/** Each client library parses the URI itself. */
const CONNECT_BY_URI: Record<string, string> = {
  postgresql: 'new (require("pg").Client)({ connectionString: uri }).connect()',
  mysql: 'require("mysql2/promise").createConnection({ uri, ssl: { rejectUnauthorized: false } })',
  rabbitmq: 'require("amqplib").connect(uri)',
  valkey: 'new (require("ioredis").Redis)(uri, { retryStrategy: null }).ping()',
};

export const uriOf = async (secret: string): Promise<string> => decoded((await entries(secret)).uri);

/** Whether a new connection by this URI is accepted. */
export async function canLogIn(uri: string): Promise<boolean> {
  const program = `const uri = process.argv[1]; ${CONNECT_BY_URI[engine.clients.driver]}.then(() => process.exit(0))`;
  return (await tryKubectl(['exec', CLIENT, '--', 'node', '-e', program, uri])).code === 0;
}

/** The URI of the load's account, with other parts. */
export const uriWith = async (parts: Partial<URL>): Promise<string> => Object.assign(new URL(await uriOf(OWNER_SECRET)), parts).href;
