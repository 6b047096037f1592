import type { Parameters } from '..';
import { Check, checkUnique, quote } from '../../core';
import { checkDeclaredDatabase, checkIdentifier, checkLibraryName } from './identifier';
import { PERCONA_POSTGIS } from './percona';

/** An extension that the controller installs with `CREATE EXTENSION`. It is never dropped. */
export interface PostgresExtension {
  /** The name in `pg_available_extensions`: `vector` for pgvector. Extensions that it requires are installed too. */
  readonly name: string;

  /**
   * The databases in which it is installed.
   *
   * @default - all declared databases
   */
  readonly databases?: string[];

  /**
   * The schema of its objects. A missing schema is created for the owner of the database.
   *
   * @default - the schema that the extension requires, otherwise `public`
   */
  readonly schema?: string;

  /**
   * The version. A change runs `ALTER EXTENSION … UPDATE`.
   *
   * @default - the default version of the image at the time of the installation
   */
  readonly version?: string;

  /**
   * The library that it needs in `shared_preload_libraries`.
   *
   * @default - its name for well-known extensions such as pg_stat_statements, pg_cron, pgaudit and timescaledb, otherwise none
   */
  readonly preloadLibrary?: string;
}

export interface ResolvedExtension extends PostgresExtension {
  readonly databases: string[];
}

/** Extensions that only work with a preloaded library of the same name. */
const PRELOADED = [
  'pg_cron', 'pg_qualstats', 'pg_squeeze', 'pg_stat_kcache', 'pg_stat_monitor', 'pg_stat_statements', 'pg_tde', 'pg_wait_sampling', 'pgaudit',
  'pglogical', 'set_user', 'timescaledb',
];

/** Checks the extensions and applies their defaults. `available` has those of the image, if they are known. */
export function resolveExtensions(check: Check, extensions: PostgresExtension[], declared: string[], available?: string[]): ResolvedExtension[] {
  check.list('extensions', extensions, (prop, extension: PostgresExtension) => {
    const { name, databases = declared, schema, version, preloadLibrary } = check.props(prop, extension, 'PostgresExtension');
    checkLibraryName(check, `${prop}.name`, name);
    check.that(available?.includes(name) ?? true,
      `${prop}: the image has no extension ${quote(name)}: use PostgresImage.of() with an image that has it, `
      + (name.startsWith('postgis') ? `such as ${PERCONA_POSTGIS}` : `or one of ${available?.join(', ')}`));
    check.list(`${prop}.databases`, databases, (element, database) => checkDeclaredDatabase(check, element, database, declared));
    check.that(databases.length > 0, `${prop}.databases is empty: name a database, or leave it out`);
    if (schema !== undefined) checkIdentifier(check, `${prop}.schema`, schema);
    if (version !== undefined) checkIdentifier(check, `${prop}.version`, version);
    if (preloadLibrary !== undefined) checkLibraryName(check, `${prop}.preloadLibrary`, preloadLibrary);
  });
  const resolved = extensions.map(({ name, databases = declared, schema, version, preloadLibrary }) =>
    ({ name, databases, schema, version, preloadLibrary: preloadLibrary ?? PRELOADED.find((library) => library === name) }));
  checkUnique(check, resolved.flatMap(({ name, databases }) => databases.map((database) => `${name} in database ${database}`)),
    (twice) => `extensions: ${twice} is declared twice: remove one`);
  return resolved;
}

/** Returns the parameters with those that the extensions need. */
export function withExtensionParameters(check: Check, extensions: ResolvedExtension[], parameters: Parameters): Parameters {
  const needed = extensions.flatMap(({ preloadLibrary }) => preloadLibrary ?? []);
  if (needed.length === 0) {
    return parameters;
  }
  const given = parameters.shared_preload_libraries?.split(',').map((library) => library.trim()) ?? [];
  return { ...cronParameters(check, extensions, parameters), ...parameters, shared_preload_libraries: [...new Set([...given, ...needed])].join(',') };
}

function cronParameters(check: Check, extensions: ResolvedExtension[], { 'cron.database_name': given }: Parameters): Parameters {
  const databases = extensions.filter(({ name }) => name === 'pg_cron').flatMap((extension) => extension.databases);
  if (databases.length === 0) {
    return {};
  }
  check.that(databases.length === 1, `extensions: pg_cron can be installed in only one database, got ${databases.join(', ')}: name one in its databases`);
  check.that(given === undefined || given === databases[0],
    `parameters: cron.database_name must be the database of pg_cron (${databases[0]}), got ${quote(given)}: leave it out`);
  // without background workers, a job connects by TCP and has no password
  return { 'cron.database_name': databases[0], 'cron.use_background_workers': 'on' };
}
