import { KubeObject, parseQuantity, podTemplateOf } from '../../../analysis/objects';
import { PRODUCTS } from '../../databases';
import { InputError } from '../../terminal';
import { Location, STORE_VOLUME } from './location';

/** The program that lists a path, with what it needs to run. */
export interface Lister {
  /** The `spec` of a pod whose image can run it. */
  readonly pod: any;
  /** The container of that pod with the image and its user. */
  readonly host: any;
  readonly command: string[];
  readonly resources: object;
  readonly mounts: any[];
  readonly volumes: any[];
  /** The candidates for the ConfigMaps of the volumes. */
  readonly objects: KubeObject[];
}

/** Marks the backup CronJob of a custom engine whose command takes the argument `list`. */
const LISTS = 'cdk8s-patterns/lists-backups';

/**
 * Built-in engines are listed with the programs of this package: a cluster that only restores has no backup Job,
 * and the Job of an earlier release would ignore the argument, and take a backup.
 */
export async function listerOf({ name, user, cronJob, neighbours }: Location): Promise<Lister> {
  const { metadata, spec: pod } = podTemplateOf(cronJob ?? user);
  const host = pod.containers.find(({ volumeMounts = [] }) => volumeMounts.some((mount: any) => mount.name === STORE_VOLUME));
  if (cronJob?.metadata.annotations?.[LISTS]) {
    return { pod, host, ...programOf(cronJob), objects: neighbours };
  }
  const product = metadata.labels['app.kubernetes.io/name'];
  if (!PRODUCTS.some((known) => known.name === product)) {
    throw new InputError(`the engine of ${name}, ${product}, has no backup Job with listing: use the tools of the store`);
  }
  const [{ AppSecret, BackupStore }, { defaultInstance }] = await Promise.all([import('../../..'), import('../../databases/default-instance')]);
  const credentials = AppSecret.existing('keys', ['access-key-id', 'secret-access-key']);
  // only the programs of this instance are used
  const store = BackupStore.s3({ bucket: 'backups', region: 'us-east-1', credentials, cidrs: ['203.0.113.0/24'] });
  const stock = defaultInstance(product, 'default', { backup: { store } });
  const job = stock.find((object) => object.kind === 'CronJob' && object.metadata.name.endsWith('-backup'))!;
  const program = programOf(job);
  const resources = cronJob && memoryOf(host.resources) > memoryOf(program.resources) ? host.resources : program.resources;
  return { pod, host, ...program, resources, objects: [...neighbours, ...stock.filter(({ kind }) => kind === 'ConfigMap')] };
}

function memoryOf(resources: any): number {
  return parseQuantity(resources?.limits?.memory) ?? 0;
}

/** Without the scratch volume, which is as large as the data, and the CAs of members, which may be gone. */
function programOf(cronJob: KubeObject): Pick<Lister, 'command' | 'resources' | 'mounts' | 'volumes'> {
  const { containers: [{ command, args = [], resources, volumeMounts }], volumes: all } = podTemplateOf(cronJob).spec;
  const needed = all.filter(({ ephemeral, secret }: any) =>
    !ephemeral && !secret?.secretName.endsWith('-generated-ca'));
  const mounts = volumeMounts.filter((mount: any) => needed.some(({ name }: any) => name === mount.name));
  const volumes = all.filter(({ name }: any) => mounts.some((mount: any) => mount.name === name));
  return { command: [...command, ...args], resources, mounts, volumes };
}
