import { App, Chart, Size } from 'cdk8s';
import {
  BrokerEngine, ClusterBackup, DatabaseEngine, KeyValueEngine, KeyValueStore, MessageBroker, MysqlVersion,
  PatternDefaults, PostgresVersion, RabbitmqVersion, ReplicatedDatabase, ValkeyPurpose, ValkeyVersion,
} from '../../..';
import type { KubeObject } from '../../../analysis/objects';
import { versionOf } from '../../../analysis/updates';

/** What an instance has beside the required props. */
export interface DefaultInstanceOptions {
  readonly backup?: ClusterBackup;
  /** The image that will replace the server's. Its tag selects the series, on which paths and settings depend. */
  readonly image?: string;
}

/** Returns the manifests of an instance with the default settings. */
export function defaultInstance(product: string, namespace: string, options: DefaultInstanceOptions): KubeObject[] {
  const chart = new Chart(new App(), 'prove', { namespace });
  // the command line has no way to acknowledge a warning about its store
  PatternDefaults.of(chart).set({ strict: false });
  const { backup, image } = options;
  if (backup === undefined) {
    PatternDefaults.of(chart).acknowledge('missing-backup', 'its data is thrown away');
  } else {
    PatternDefaults.of(chart).acknowledge('unencrypted-backup', 'it only lists backups');
  }
  const storage = { size: Size.gibibytes(10) };
  if (product === 'rabbitmq') {
    const version = constantFor(image, RabbitmqVersion.V4_3);
    if (version === RabbitmqVersion.V4_2) PatternDefaults.of(chart).acknowledge('series-ended', 'it is only tried');
    new MessageBroker(chart, 'proof', { storage, backup, engine: BrokerEngine.rabbitmq({ version }) });
  } else if (product === 'valkey') {
    const engine = KeyValueEngine.valkey({ version: constantFor(image, ValkeyVersion.V9_1), purpose: ValkeyPurpose.DATA });
    new KeyValueStore(chart, 'proof', { storage, backup, engine });
  } else {
    const engine = product === 'mysql'
      ? DatabaseEngine.mysql({ version: constantFor(image, MysqlVersion.V9_7) })
      : DatabaseEngine.postgresql({ version: constantFor(image, PostgresVersion.V17) });
    new ReplicatedDatabase(chart, 'proof', { storage, backup, engine });
  }
  return App.of(chart).charts.flatMap((one) => one.toJson());
}

/** Returns the constant of a version class with whose series the image's tag begins, or `otherwise`. */
function constantFor<Version extends { readonly version: string }>(image: string | undefined, otherwise: Version): Version {
  const numbers = versionOf(image)?.join('.');
  const constants: Version[] = Object.values(otherwise.constructor).filter((one) => one instanceof otherwise.constructor);
  return constants.find(({ version }) => `${numbers}.`.startsWith(version.replace(/\d+$/, ''))) ?? otherwise;
}
