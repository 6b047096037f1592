import { spawnSync } from 'node:child_process';
import { createHash, createHmac } from 'node:crypto';
import { request } from 'node:https';
import { AppSecret, BackupStore, Peer } from '../../../lib';
import { NAMESPACE, apply, get, kubectl, waitFor } from './cluster';
import { engine } from './engine';
import { print, scenarioIf } from './scenario';
import { ROLLED_SECONDS } from './time-budgets';

/** The namespace with the Service `s3` and the Secret `s3-credentials`. The cluster's CA signs the certificate of the store. */
const STORE_NAMESPACE = 'object-store';
const HOST = `s3.${STORE_NAMESPACE}.svc`;
const SECRET = 'object-store';
const TIMEOUT_MS = 60_000;

/** The S3 store of the test cluster. */
export const STORE = { endpoint: `https://${HOST}`, bucket: 'backups', region: 'us-east-1', pathStyle: true };
/** The pods of the store and their port, for NetworkPolicies. */
export const STORE_PODS = Peer.pods({ 'app.kubernetes.io/name': 's3' }, STORE_NAMESPACE);
export const STORE_POD_PORT = 7070;
/** The Secret that `installStoreSecret` creates. */
export const STORE_SECRET = AppSecret.existing(SECRET, ['access-key-id', 'secret-access-key', 'ca.crt', 'passphrase']);

/** The store for `backup` and `restoreFrom`. */
export const backupStore = (prefix?: string): BackupStore =>
  BackupStore.s3({ ...STORE, prefix, credentials: STORE_SECRET, ca: STORE_SECRET, pods: STORE_PODS, podPort: STORE_POD_PORT });

/** Synchronous, because jest has to know which tests to skip before it runs any. */
export const HAS_STORE = spawnSync(process.env.KUBECTL ?? 'kubectl', ['get', 'service/s3', '-n', STORE_NAMESPACE]).status === 0;

/** A scenario that is skipped without a store. */
export const scenarioWithStore = (name: string, body: () => Promise<void>): void => scenarioIf(HAS_STORE, 'the cluster has no object store', name, body);

/** Returns a prefix that no other run uses. */
export const newPrefix = (): string => `${NAMESPACE}/${Date.now()}`;

async function readAccess(): Promise<{ address: string; entries: Record<string, string> }> {
  const [secret, ca, service] = await Promise.all(
    ['secret/s3-credentials', 'configmap/kube-root-ca.crt', 'service/s3'].map((name) => get(name, '-n', STORE_NAMESPACE)));
  const keys = Object.entries(secret.data!).map(([key, value]) => [key, Buffer.from(value, 'base64').toString()]);
  return { address: service.spec.clusterIP, entries: { ...Object.fromEntries(keys), ...ca.data } };
}

let cached: ReturnType<typeof readAccess> | undefined;
const access = () => cached ??= readAccess();

/** Copies the keys and the CA of the store into the app's namespace. */
export async function installStoreSecret(namespace = NAMESPACE): Promise<void> {
  const { AWS_ACCESS_KEY_ID: id, AWS_SECRET_ACCESS_KEY: key, 'ca.crt': ca } = (await access()).entries;
  const stringData = { 'access-key-id': id, 'secret-access-key': key, 'ca.crt': ca, 'passphrase': 'only for the end-to-end tests' };
  await apply(JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name: SECRET }, stringData }), '-n', namespace);
}

/** Waits for the backup that the controller starts by itself. */
export const firstBackup = (): Promise<string> => waitFor('the first backup', ROLLED_SECONDS, async () =>
  (await get(`configmap/${engine.cluster}-backup-status`)).data?.['backup.success']);

/** Runs the CronJob `backup` or `drill` until its first pod ends, and prints and returns the last line of the log. */
export async function runBackupJob(point: number | 'operations', task: string): Promise<string> {
  const [name, started] = [`${task}-${Date.now()}`, Date.now()];
  await kubectl(['create', 'job', name, `--from=cronjob/${engine.cluster}-${task}`]);
  await waitFor(name, 400, async () => {
    const { status } = await get(`job/${name}`);
    return status.succeeded ?? status.failed;
  });
  const result = (await kubectl(['logs', `job/${name}`, '-c', task])).trim().split('\n').pop()!;
  await kubectl(['delete', 'job', name]);
  print(point, `${result}, after ${((Date.now() - started) / 1000).toFixed(0)} s`);
  return result;
}

const sha256 = (data: string | Buffer): string => createHash('sha256').update(data).digest('hex');
const encode = (text: string): string => encodeURIComponent(text).replace(/[!'()*]/g, (c) => `%${c.charCodeAt(0).toString(16).toUpperCase()}`);

/** Signature Version 4, independent of the library's client. */
function signedHeaders(entries: Record<string, string>, requestLines: string[], body: Buffer): Record<string, string> {
  const time = new Date().toISOString().replace(/[-:]|\.\d+/g, '');
  const headers = { 'host': HOST, 'x-amz-content-sha256': sha256(body), 'x-amz-date': time };
  const names = Object.keys(headers).join(';');
  const canonical = [...requestLines, ...Object.entries(headers).map((pair) => pair.join(':')), '', names, sha256(body)].join('\n');
  const scope = [time.slice(0, 8), STORE.region, 's3', 'aws4_request'];
  const signature = [...scope, ['AWS4-HMAC-SHA256', time, scope.join('/'), sha256(canonical)].join('\n')]
    .reduce<Buffer>((key, part) => createHmac('sha256', key).update(part).digest(), Buffer.from(`AWS4${entries.AWS_SECRET_ACCESS_KEY}`));
  const credential = [entries.AWS_ACCESS_KEY_ID, ...scope].join('/');
  return { ...headers, authorization: `AWS4-HMAC-SHA256 Credential=${credential}, SignedHeaders=${names}, Signature=${signature.toString('hex')}` };
}

async function send(method: string, key: string, query = '', body: Buffer = Buffer.alloc(0)): Promise<Buffer> {
  const { address, entries } = await access();
  const path = `/${STORE.bucket}${key && `/${key.split('/').map(encode).join('/')}`}`;
  const headers = signedHeaders(entries, [method, path, query], body);
  const options = { host: address, servername: HOST, ca: entries['ca.crt'], method, headers, signal: AbortSignal.timeout(TIMEOUT_MS) };
  return new Promise((resolve, reject) => {
    request({ ...options, path: query ? `${path}?${query}` : path }, (response) => {
      const chunks: Buffer[] = [];
      response.on('error', reject).on('data', (chunk) => chunks.push(chunk)).on('end', () => (response.statusCode! < 300
        ? resolve(Buffer.concat(chunks))
        : reject(new Error(`${method} ${path}: ${response.statusCode} ${Buffer.concat(chunks)}`))));
    }).on('error', reject).end(body);
  });
}

/** Lists the objects under a prefix. */
export async function listObjects(prefix: string, after = ''): Promise<{ key: string; size: number }[]> {
  const page = String(await send('GET', '', `list-type=2&prefix=${encode(prefix)}${after && `&start-after=${encode(after)}`}`));
  const objects = page.split('<Contents>').slice(1).map((item) => ({ key: /<Key>(.*?)</.exec(item)![1], size: Number(/<Size>(\d+)/.exec(item)![1]) }));
  return page.includes('<IsTruncated>true') ? [...objects, ...await listObjects(prefix, objects[objects.length - 1].key)] : objects;
}

export const getObject = (key: string): Promise<Buffer> => send('GET', key);
export const putObject = (key: string, body: Buffer): Promise<Buffer> => send('PUT', key, '', body);
export const deleteObject = (key: string): Promise<Buffer> => send('DELETE', key);

/** Leaves a multipart upload with one part, as a killed backup does. */
export async function beginUpload(key: string): Promise<void> {
  const [, id] = /<UploadId>(.*?)</.exec(String(await send('POST', key, 'uploads=')))!;
  await send('PUT', key, `partNumber=1&uploadId=${encode(id)}`, Buffer.from('part'));
}

/** Lists the unfinished multipart uploads under a prefix. */
export async function listUploads(prefix: string): Promise<{ key: string; id: string }[]> {
  const items = String(await send('GET', '', `prefix=${encode(prefix)}&uploads=`)).split('<Upload>').slice(1);
  return items.map((item) => ({ key: /<Key>(.*?)</.exec(item)![1], id: /<UploadId>(.*?)</.exec(item)![1] }));
}

/** Returns the size of all objects under a prefix. */
export const storedBytes = async (prefix: string): Promise<number> => (await listObjects(prefix)).reduce((sum, { size }) => sum + size, 0);

/** Deletes the objects and uploads under a prefix of `newPrefix`. */
export async function deleteObjects(prefix: string): Promise<void> {
  if (!prefix.startsWith(`${NAMESPACE}/`)) throw new Error(`the prefix '${prefix}' doesn't belong to the namespace ${NAMESPACE}`);
  for (const { key } of await listObjects(prefix)) await deleteObject(key);
  for (const { key, id } of await listUploads(prefix)) await send('DELETE', key, `uploadId=${encode(id)}`);
}
