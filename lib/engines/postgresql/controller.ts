import { ControllerSpec } from '..';
import { entryPoints } from '../../pod/config';
import { PatroniConfigOptions, REPLICATION_USER, REWIND_USER, patroniConfigMaps, sharedConfig } from './config';
import type { ResolvedExtension } from './extensions';
import { PostgresInitdb, expectedInitdb } from './initdb';
import type { ResolvedSlot } from './logical-slots';
import { isOn } from './parameter-check';
import { passwordKeys, systemUsers } from './system-users';
import { splitParameters } from './tuning';

/** The props that the controller reconciles or verifies by SQL. */
export interface Declared {
  readonly extensions: ResolvedExtension[];
  readonly slots: ResolvedSlot[];
  readonly initdb: PostgresInitdb;
}

/** Returns the controller, which reconciles shared settings, databases and users, and recovers members that Patroni doesn't. */
export function controllerSpec(patroni: PatroniConfigOptions, { extensions, slots, initdb }: Declared): ControllerSpec {
  const { name, programs, derived, declared } = patroni;
  const shared = sharedConfig(patroni);
  // recorded in Patroni's configuration, so that the controller removes only the entries that it has added
  const managed = { parameters: Object.keys(shared.postgresql.parameters), slots: slots.map(({ anchor }) => anchor) };
  return {
    recallsMembers: true,
    programs: entryPoints('postgresql/controller', 'engine'),
    config: {
      psql: `${programs}/psql`,
      rewinder: REWIND_USER,
      replicator: REPLICATION_USER,
      config: { ...shared, cdk8s_patterns: { managed } },
      parameters: splitParameters(declared).local,
      extensions,
      logicalSlots: slots,
      synchronizesSlots: isOn({ ...derived, ...declared }.sync_replication_slots),
      archives: 'archive_command' in derived,
      standby: patroni.restoreFrom?.standby,
      initdb: expectedInitdb(initdb),
    },
    env: systemUsers(['RESTAPI']),
    passwords: passwordKeys(['SUPERUSER', 'RESTAPI']),
    rights: [
      // Patroni's dynamic configuration, sync state and last known members
      { resource: 'configmaps', verbs: ['get'], names: [`${name}-config`, `${name}-sync`, `${name}-leader`] },
      { resource: 'configmaps', verbs: ['watch'], names: [`${name}-config`, `${name}-sync`] },
      // the bootstrap marker of a cluster that has lost all data
      { resource: 'configmaps', verbs: ['delete'], names: patroniConfigMaps(name) },
    ],
  };
}
