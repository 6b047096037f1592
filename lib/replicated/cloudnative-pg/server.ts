import { Size } from 'cdk8s';
import type { Construct } from 'constructs';
import { Check, millicores, quote } from '../../core';
import { Parameters, ServerTls, checkMinimum, checkServerTls, isReleaseAtLeast } from '../../engines';
import {
  PostgresImage, PostgresInitdb, PostgresVersion, PostgresqlEngine, PostgresqlEngineProps, RELEASES, ResolvedExtension, amountOf, checkInitdb,
  LOST_CLIENT_PARAMETERS, checkParameters, loggingParameters, resolveExtensions, tune, withExtensionParameters,
} from '../../engines/postgresql';
import { Login, SettingsWithLogins, isAdditionalUser } from '..';
import { CNPG } from './cloudnative-pg';
import type { CloudNativePgDatabaseProps } from './props';

/** The checked props of the engine. */
export interface Server {
  readonly version: PostgresVersion;
  readonly image: string;
  readonly parameters: Parameters;
  readonly libraries: string[];
  /** The extensions that `Database` objects install. */
  readonly extensions: ResolvedExtension[];
  readonly initdb: PostgresInitdb;
  readonly tls?: ServerTls;
}

/** The user `postgres` in the operator's images. */
export const POSTGRES_USER = 26;
/** The first release of each major version for which the project has built a `-standard-trixie` image. */
const FIRST_RELEASES: { [major: string]: string } = { 16: '16.10', 17: '17.6', 18: '18.0' };
const MIN_MEMORY = Size.mebibytes(256);

/** Parameters that the operator's webhook rejects. @see https://cloudnative-pg.io/docs/devel/postgresql_conf#fixed-parameters */
const FIXED = `allow_system_table_mods archive_cleanup_command archive_command archive_mode bonjour bonjour_name cluster_name config_file
  data_directory data_sync_retry event_source external_pid_file hba_file hot_standby ident_file jit_provider listen_addresses log_destination
  log_directory log_file_mode log_filename log_rotation_age log_rotation_size log_truncate_on_rotation logging_collector
  pg_failover_slots.primary_dsn pg_failover_slots.standby_slot_names port primary_conninfo primary_slot_name promote_trigger_file
  recovery_end_command recovery_min_apply_delay recovery_target recovery_target_action recovery_target_inclusive recovery_target_lsn
  recovery_target_name recovery_target_time recovery_target_timeline recovery_target_xid restart_after_crash restore_command ssl_crl_file
  ssl_dh_params_file ssl_passphrase_command ssl_passphrase_command_supports_reload ssl_prefer_server_ciphers synchronized_standby_slots
  synchronous_standby_names syslog_facility syslog_ident syslog_sequence_numbers syslog_split_messages temp_tablespaces unix_socket_directories
  unix_socket_group unix_socket_permissions wal_log_hints`.split(/\s+/);

/** The operator installs these extensions while one of their parameters is set, and drops them otherwise. The values are their defaults. */
const MANAGED_EXTENSIONS = new Map<string, Parameters>([['pg_stat_statements', { 'pg_stat_statements.track': 'top' }], ['pgaudit', { 'pgaudit.log': 'none' }]]);

export function resolveServer(scope: Construct, { engine, imageName }: CloudNativePgDatabaseProps, settings: SettingsWithLogins): Server {
  const check = new Check(scope);
  const props = check.props('DatabaseEngine.postgresql()', (engine as PostgresqlEngine).props, 'PostgresqlEngineProps');
  const { version, parameters: given = {}, initdb = {} } = props;
  const tls = props.tls instanceof ServerTls ? props.tls._forCluster(scope, settings.name) : props.tls;
  const { memory, memoryRequest = memory, cpuLimit } = settings.resources;
  RELEASES.checkVersion(check, 'DatabaseEngine.postgresql()', version);
  const [image, extensions] = check.all(
    () => imageName === undefined ? defaultImage(check, version) : imageOf(check, version, imageName),
    () => extensionsOf(check, props, settings.logins, imageName === undefined ? standardImage(version)._extensions(version) : undefined),
    () => checkServerParameters(check, given, version, settings),
    () => checkServerTls(check, tls),
    () => check.that(!tls?._isGenerated, 'tls is ServerTls.generated(), but the operator generates its own: use ServerTls.selfSigned()'),
    () => checkInitdb(check, initdb),
    () => CNPG.checkSupport(check, 'engine.', props, {
      version: true, parameters: true, tls: true, extensions: true,
      initdb: settings.restoreFrom === undefined || 'runs no initdb for restoreFrom: leave it out',
      image: 'can\'t run an image for Patroni: use imageName',
      upgradeFrom: 'runs pg_upgrade for any new major version: leave it out',
      upgradeFromImage: 'knows the old image: leave it out',
      logicalSlots: 'creates no logical replication slots: leave it out, and let the consumer create its slot',
      maximumReplicaLag: 'would make all replicas unready without a primary, which blocks a quorum-based failover: leave it out',
    }),
  );
  tls?.secret?._emit(scope, 'tls');
  const withLibraries = withExtensionParameters(check, extensions, given);
  const { shared_preload_libraries: libraries, ...declared } = withLibraries;
  const enabling = Object.assign({}, ...extensions.map(({ name }) => MANAGED_EXTENSIONS.get(name)));
  // a container has no huge pages unless it requests them
  const tuned = tune({ memory, cpuLimit: millicores(cpuLimit) / 1000 }, given);
  const parameters = {
    huge_pages: 'off', ...LOST_CLIENT_PARAMETERS, ...loggingParameters(withLibraries), ...tuned, ...enabling, ...declared,
  };
  checkSharedBuffers(check, parameters, memoryRequest);
  return {
    version, image, initdb, tls, parameters,
    libraries: libraries?.split(',').map((library) => library.trim()) ?? [],
    extensions: extensions.filter(({ name }) => !MANAGED_EXTENSIONS.has(name)),
  };
}

function standardImage({ version, major }: PostgresVersion): PostgresImage {
  const image = `ghcr.io/cloudnative-pg/postgresql:${version}-standard-trixie`;
  return PostgresImage.of({ image, user: POSTGRES_USER, programs: `/usr/lib/postgresql/${major}/bin`, extensions: ['pgaudit', 'vector'] });
}

function defaultImage(check: Check, version: PostgresVersion): string {
  const { image } = standardImage(version).options;
  const first = FIRST_RELEASES[RELEASES.knownSeriesOf(version)];
  if (!isReleaseAtLeast(version, first)) {
    check.warn('image-lacks-part', `there is no image ${image}: use PostgreSQL ${first} or newer, or set imageName`);
  }
  return image;
}

function imageOf(check: Check, version: PostgresVersion, image: string): string {
  check.that(check.image('imageName', image)?.match(/^\d+/)?.[0] === version.major,
    `imageName must have a tag that begins with the major version ${version.major}, got ${quote(image)}: CloudNativePG reads the version from it, so use one such as '${version.version}-1'`);
  return image;
}

function checkServerParameters(check: Check, parameters: Parameters, { major }: PostgresVersion, settings: SettingsWithLogins): void {
  const { members, resources: { memory } } = settings;
  checkMinimum(check, 'resources.memory', memory, MIN_MEMORY, 'PostgreSQL and the instance manager need room');
  check.map('parameters', parameters);
  check.each(Object.entries(parameters), ([name, value]) =>
    check.that(!FIXED.includes(name), () => `parameters: ${name} belongs to CloudNativePG, got ${quote(value)}: leave it out`));
  checkParameters(check, parameters, { members, memory, major });
}

/** The operator's webhook compares it with the memory request, and reads a number without a unit as megabytes instead of blocks. */
function checkSharedBuffers(check: Check, { shared_buffers: value }: Parameters, request: Size): void {
  check.that(/^\d+[kMGT]B$/.test(value), `parameters: shared_buffers must be a whole number with a unit for CloudNativePG, got ${quote(value)}: use one such as '512MB'`);
  check.that(amountOf(value, 'kB')! <= request.toKibibytes(),
    `resources.memoryRequest must be at least shared_buffers (${value}) for CloudNativePG, got ${request.asString()}: raise it, or lower the parameter`);
}

function extensionsOf(check: Check, { extensions = [] }: PostgresqlEngineProps, logins: Login[], available?: string[]): ResolvedExtension[] {
  const resolved = resolveExtensions(check, extensions, logins.filter((login) => !isAdditionalUser(login)).map(({ name }) => name));
  check.each([...extensions.entries()], ([i, extension]) => {
    const { name } = extension;
    check.that(available?.includes(name) ?? true, `extensions[${i}]: the image has no extension ${quote(name)}: set imageName to an image that has it`);
    const placement = !MANAGED_EXTENSIONS.has(name) || `installs ${name} itself, in all databases: leave it out`;
    CNPG.checkSupport(check, `extensions[${i}].`, extension, { name: true, preloadLibrary: true, databases: placement, schema: placement, version: placement });
  });
  return resolved;
}
