import { ClusterFacts, Durability, Parameters } from '..';
import { Check, checkUnique, quote } from '../../core';
import { checkDeclaredDatabase, checkIdentifier, checkLibraryName } from './identifier';
import { isOn } from './parameter-check';
import type { PostgresVersion } from './version';

/** A logical replication slot that survives failovers, for change data capture (CDC) or a subscription. It is never dropped. */
export interface PostgresLogicalSlot {
  /** The slot name: at most 56 lower-case letters, digits and underscores. */
  readonly name: string;

  /** The declared database whose changes the slot decodes. */
  readonly database: string;

  /**
   * The output plugin: `pgoutput`, `test_decoding`, `wal2json`.
   *
   * @default 'pgoutput'
   */
  readonly plugin?: string;

  /**
   * The publication for `pgoutput`. It is created before the slot, because `pgoutput` fails on changes that are older than its publication.
   *
   * @default - the name of the slot
   */
  readonly publication?: string;

  /**
   * Whether the publication is created `FOR ALL TABLES`. Otherwise it starts empty, and the owner of the database adds tables.
   *
   * @default false
   */
  readonly allTables?: boolean;
}

export interface ResolvedSlot extends PostgresLogicalSlot {
  readonly plugin: string;
  /** The permanent slot that Patroni copies to the replicas: see logical_slots.py. */
  readonly anchor: string;
}

const ANCHOR = '_anchor';
const BUILT_IN_PLUGINS = ['pgoutput', 'test_decoding'];
/** Minor releases from which other plugins must be listed in `output_plugin_libraries`. In later majors, all. */
const LISTS_PLUGINS: { [major: string]: number } = { 16: 15, 17: 11, 18: 5 };
/** Patroni's default of `max_replication_slots` and `max_wal_senders`, which is left to members and undeclared slots. */
const DEFAULT_CAPACITY = 10;

/** Checks the slots and applies their defaults. */
export function resolveSlots(check: Check, slots: PostgresLogicalSlot[], cluster: ClusterFacts, version: PostgresVersion): ResolvedSlot[] {
  check.list('logicalSlots', slots, (prop, slot) => checkSlot(check, prop, slot, cluster));
  checkUnique(check, slots.map(({ name }) => name), (name) => `logicalSlots: '${name}' is declared twice: remove one`);
  if (slots.length > 0 && !synchronizesSlots(version) && cluster.durability === Durability.ZERO_LOSS) {
    check.warn('postgresql-16-logical-slots',
      'logicalSlots with PostgreSQL 16: a consumer can get ahead of the replicas, and confirms commits while no replica streams: use 17 or newer');
  }
  return slots.map(({ name, database, plugin = 'pgoutput', publication = name, allTables = false }) =>
    ({ name, database, plugin, ...(plugin === 'pgoutput' && { publication, allTables }), anchor: synchronizesSlots(version) ? name + ANCHOR : name }));
}

function checkSlot(check: Check, prop: string, slot: PostgresLogicalSlot, { accounts, name: cluster }: ClusterFacts): void {
  const { name, database, plugin = 'pgoutput', publication, allTables } = check.props(prop, slot, 'PostgresLogicalSlot');
  check.that(typeof name === 'string' && /^[a-z0-9_]{1,56}$/.test(name),
    `${prop}.name must have 1 to 56 lower-case letters, digits and '_', got ${quote(name)}: use another name`);
  check.that(!name.endsWith(ANCHOR) && !new RegExp(`^${cluster.replace(/-/g, '_')}_\\d+$`).test(name),
    `${prop}.name is reserved for the slot of a member or an anchor slot, got ${quote(name)}: use another name`);
  checkDeclaredDatabase(check, `${prop}.database`, database, accounts.map((account) => account.database!));
  checkLibraryName(check, `${prop}.plugin`, plugin);
  if (publication !== undefined) checkIdentifier(check, `${prop}.publication`, publication);
  if (allTables !== undefined) check.boolean(`${prop}.allTables`, allTables);
  check.that(plugin === 'pgoutput' || (publication ?? allTables) === undefined,
    `${prop}: only pgoutput uses a publication, got the plugin ${quote(plugin)}: leave publication and allTables out`);
}

/** Returns the defaults of the parameters that slots need, and rejects parameters that contradict them. */
export function slotParameters(check: Check, slots: ResolvedSlot[], given: Parameters, cluster: ClusterFacts, version: PostgresVersion): Parameters {
  const logical = { wal_level: 'logical', hot_standby_feedback: 'on' };
  if (slots.length === 0) {
    return isOn(given.sync_replication_slots) ? logical : {};
  }
  const required = { ...logical, ...(synchronizesSlots(version) && { sync_replication_slots: 'on' }) };
  for (const [name, value] of Object.entries(required)) {
    check.that((given[name] ?? value) === value || isOn(given[name]), `parameters: logicalSlots need ${name} '${value}', got ${quote(given[name])}: leave it out`);
  }
  const count = new Set(slots.flatMap(({ name, anchor }) => [name, anchor])).size;
  for (const [name, min] of [['max_replication_slots', cluster.members + count], ['max_wal_senders', cluster.members + 1 + slots.length]] as const) {
    check.that(Number(given[name] ?? min) >= min, `parameters: ${name} must be at least ${min} for the members and logicalSlots, got ${quote(given[name])}: leave it out`);
  }
  const plugins = [...new Set([...BUILT_IN_PLUGINS, ...slots.map(({ plugin }) => plugin)])];
  const listsPlugins = plugins.length > BUILT_IN_PLUGINS.length
    && Number(version.version.split('.')[1]) >= (LISTS_PLUGINS[version.major] ?? 0);
  // in steps, because a change restarts the members
  const capacity = String(DEFAULT_CAPACITY * (1 + Math.ceil(count / DEFAULT_CAPACITY)));
  return {
    ...required,
    ...(listsPlugins && { output_plugin_libraries: plugins.join(',') }),
    max_replication_slots: capacity,
    max_wal_senders: capacity,
  };
}

function synchronizesSlots({ major }: PostgresVersion): boolean {
  return Number(major) >= 17;
}
