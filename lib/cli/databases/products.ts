import { dump, load } from 'js-yaml';
import { KubeObject, isMap } from '../../analysis/objects';
import type { KubectlCall } from '../system';
import { queueReplicas } from './rabbitmq-api';

/** The differences between the engines. */
export interface Product {
  /** The label `app.kubernetes.io/name`, and the name of the server's container. */
  readonly name: string;
  /** The suffix of the Service for writes. */
  readonly service: string;
  /** The name of the server's processes. */
  readonly server: string;
  /** Processes that would fail over at once if only the server were frozen. */
  readonly agents?: string[];
  /** With asynchronous replication: the seconds of acknowledged writes that a sudden fault may lose. */
  readonly lossSeconds?: number;
  /** Returns further settings of the load. */
  settings?(objects: KubeObject[]): object;
  /** Whether the instance is a cache, which keeps no data on volumes. */
  isCache?(objects: KubeObject[]): boolean;
  /** Changes the files of a ConfigMap, so that the copy uses nothing outside of its namespace. */
  isolate?(files: { [file: string]: string }): void;
  /** Returns the names of the members that accept the writes. Throws if the replication isn't healthy. */
  primaries(pods: KubeObject[], kubectl: KubectlCall): Promise<string[]>;
}

/** The configuration of the controller. */
export const WANT = 'want.json';
/** The table, queue or key of the load, and its virtual host. */
export const LEDGER = 'prove_ledger';

/** A patched sidecar may have a file of the same name. */
const isValkeyConfig = (text?: string) => text?.includes('"systemSecret"');
const labelled = async (pods: KubeObject[]) => pods.filter(({ metadata }) => metadata.labels!.role === 'primary')
  .map(({ metadata }) => metadata.name);

export const PRODUCTS: Product[] = [
  { name: 'postgresql', service: 'primary', server: 'postgres', agents: ['patroni'], isolate: isolatePostgresql, primaries: labelled },
  { name: 'mysql', service: 'primary', server: 'mysqld', primaries: labelled },
  { name: 'rabbitmq', service: 'client', server: 'beam.smp', isolate: isolateRabbitmq, primaries: queueLeaders },
  {
    name: 'valkey', service: 'primary', server: 'valkey-server', lossSeconds: 3, isolate: isolateValkey,
    primaries: labelled,
    settings: (objects) => ({ tls: valkeyConfig(objects).tls }),
    isCache: (objects) => !valkeyConfig(objects).persistent,
  },
];

/** Changes the content of a JSON or YAML file in place, if the file exists. */
export function editFile(files: { [file: string]: string }, file: string, change: (content: any) => void): void {
  if (file in files) {
    const isJson = file.endsWith('.json');
    const content = isJson ? JSON.parse(files[file]) : load(files[file]);
    change(content);
    files[file] = isJson ? JSON.stringify(content) : dump(content, { forceQuotes: true });
  }
}

function isolatePostgresql(files: { [file: string]: string }): void {
  [WANT, 'patroni.yml', 'parameters.json'].forEach((file) => editFile(files, file, removeArchive));
  editFile(files, WANT, (want) => Object.assign(want, { archives: false, standby: undefined }));
  editFile(files, 'patroni.yml', (config) => {
    const { dcs, initdb = initdbOptions(files) } = config.bootstrap;
    config.bootstrap = { dcs, initdb };
  });
}

/** With a store, a program of the member runs initdb. Returns its arguments as Patroni's options. */
function initdbOptions(files: { [file: string]: string }): unknown[] {
  const { initdb = ['--encoding=UTF8', '--data-checksums'] } = JSON.parse(files['parameters.json'] ?? '{}');
  return initdb.map((argument: string) => {
    const [name, value] = argument.replace(/^--/, '').split(/=(.*)/s);
    return value === undefined ? name : { [name]: value };
  });
}

/** Users can also set these as parameters, for a backup tool of their own. */
function removeArchive(settings: { [name: string]: any }): void {
  ['archive_cleanup_command', 'archive_library', 'restore_command', 'restore_standby', 'standby_cluster'].forEach((name) => delete settings[name]);
  if ('archive_command' in settings) {
    settings.archive_command = '/bin/true';
  }
  Object.values(settings).filter(isMap).forEach(removeArchive);
}

/** A shovel would take messages from its real source. The load has its own virtual host, where no policy expires messages. */
function isolateRabbitmq(files: { [file: string]: string }): void {
  editFile(files, WANT, (want) => {
    const own = { name: LEDGER, queues: [], exchanges: [], bindings: [], policies: [], limits: {} };
    want.virtualHosts = [...want.virtualHosts, own].map((virtualHost) => ({ ...virtualHost, links: [] }));
    want.accounts[want.databases[0].owner].permissions[LEDGER] = { configure: '.*', write: '.*', read: '.*' };
  });
}

/** The load's account may be read-only, or limited to other keys. */
function isolateValkey(files: { [file: string]: string }): void {
  if (isValkeyConfig(files['config.json'])) {
    editFile(files, 'config.json', ({ accounts }) =>
      accounts.forEach((account: any) => account.rules = `~${LEDGER} +append +get`));
  }
}

function valkeyConfig(objects: KubeObject[]): { tls?: boolean; persistent?: boolean } {
  return JSON.parse(objects.map(({ data }) => data?.['config.json']).find(isValkeyConfig) ?? '{}');
}

async function queueLeaders(pods: KubeObject[], kubectl: KubectlCall): Promise<string[]> {
  const replicas = await queueReplicas(kubectl, pods[0].metadata.name, `${LEDGER}/${LEDGER}`);
  const voters = replicas.filter(({ state, votes }) => votes && ['leader', 'follower'].includes(state));
  if (voters.length < Math.max(replicas.length, Math.min(pods.length, 3))) {
    throw new Error(`the queue has ${voters.length} voters: ${replicas.map(({ member, state }) => `${member} is ${state}`).join(', ')}`);
  }
  return voters.filter(({ state }) => state === 'leader').map(({ member }) => member);
}
