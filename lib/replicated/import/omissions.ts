import type { Check } from '../../core';
import type { DeclaredServer } from './source-server';

/** A source has these only for the import. */
const FOR_IMPORT = ['wal_level', 'max_slot_wal_keep_size', 'sync_replication_slots'];

/** Warns of what the source of an import declares, and its successor doesn't. */
export function warnOfOmissions(check: Check, successor: DeclaredServer, source: DeclaredServer): void {
  const kept = declarationsOf(successor);
  const omitted = declarationsOf(source).filter((prop) => !kept.includes(prop));
  check.should(omitted.length === 0, 'import-omits-settings',
    `dataImport: the source '${source.name}' has ${omitted.join(', ')}, which this cluster lacks: declare the same here`);
}

export function warnOfOtherDatabases(check: Check, source: DeclaredServer, imported: string[]): void {
  const others = source.databases.filter((name) => !imported.includes(name));
  check.should(others.length === 0, 'import-omits-databases',
    `dataImport: the source '${source.name}' also has ${others.join(', ')}, which this cluster doesn't import: `
    + 'add each database to sources, or keep the source after the cut-over');
}

function declarationsOf({ engine, hasBackup, hasMetrics, storage }: DeclaredServer): string[] {
  const { parameters, extensions, logicalSlots, localeProps, tls } = engine._postgres!();
  const given = { 'backup': hasBackup, 'metrics': hasMetrics, 'tls': tls, 'storage.expansion': storage.claim.expansion };
  return [
    ...Object.entries(given).filter(([, value]) => value).map(([prop]) => prop),
    ...localeProps.map((prop) => `initdb.${prop}`),
    ...Object.keys(parameters).filter((name) => !FOR_IMPORT.includes(name)).map((name) => `the parameter ${name}`),
    ...extensions.map((name) => `the extension ${name}`),
    ...logicalSlots.map((name) => `the slot ${name}`),
  ];
}
