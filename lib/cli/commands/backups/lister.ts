import { parseQuantity, podTemplateOf } from '../../../analysis/objects';
import { PRODUCTS } from '../../databases';
import { Lister, Location, hostIn, programOf } from '../../stores';
import { InputError } from '../../terminal';

/** Marks a backup CronJob of volumes, of Secrets or of a custom engine, whose command takes the argument `list`. */
const LISTS = 'cdk8s-patterns/lists-backups';

/**
 * Built-in engines are listed with the programs of this package: a cluster that only restores has no backup Job,
 * and the Job of an earlier release would ignore the argument, and take a backup.
 */
export async function listerOf({ name, user, cronJob, neighbours }: Location): Promise<Lister> {
  const [{ metadata }, { pod, host }] = [podTemplateOf(cronJob ?? user)!, hostIn(cronJob ?? user)];
  if (cronJob?.metadata.annotations?.[LISTS]) {
    return { pod, host, ...programOf(cronJob), objects: neighbours };
  }
  const product = metadata!.labels!['app.kubernetes.io/name'];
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
