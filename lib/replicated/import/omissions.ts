import type { Check } from '../../core';
import type { PostgresqlEngine } from '../../engines/postgresql';
import type { Cluster } from '../cluster';

/** A source has these only for the import. */
const FOR_IMPORT = ['wal_level', 'max_slot_wal_keep_size', 'sync_replication_slots'];

/** Warns of what the source of an import declares, and its successor doesn't. */
export function warnOfOmissions(check: Check, successor: Cluster, source: Cluster): void {
  const kept = declarationsOf(successor);
  const omitted = declarationsOf(source).filter((prop) => !kept.includes(prop));
  check.should(omitted.length === 0, 'import-omits-settings',
    `dataImport: the source '${source.name}' has ${omitted.join(', ')}, which this cluster lacks: declare the same here`);
}

function declarationsOf({ engine, backup, snapshots, metrics, storage }: Cluster): string[] {
  const { parameters = {}, extensions = [], logicalSlots = [], initdb, tls } = (engine as PostgresqlEngine).props;
  const given = {
    'backup': backup ?? snapshots.backup,
    'metrics': metrics,
    'tls': tls,
    'storage.expansion': storage.claim.expansion,
    'initdb.encoding': initdb?.encoding,
    'initdb.locale': initdb?.locale,
    'initdb.icuLocale': initdb?.icuLocale,
  };
  return [
    ...Object.entries(given).filter(([, value]) => value !== undefined).map(([prop]) => prop),
    ...Object.keys(parameters).filter((name) => !FOR_IMPORT.includes(name)).map((name) => `the parameter ${name}`),
    ...extensions.map(({ name }) => `the extension ${name}`),
    ...logicalSlots.map(({ name }) => `the slot ${name}`),
  ];
}
