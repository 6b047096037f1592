import { checkedInterpreter } from '..';
import { Check, copyOf } from '../../core';
import { checkLibraryName } from './identifier';
import { PERCONA_EXTENSIONS, checkInPercona } from './percona';
import { PostgresVersion, RELEASES } from './version';

/** The name and the layout of a PostgreSQL image. */
export interface PostgresImageOptions {
  /** The image, with a tag or a digest. */
  readonly image: string;

  /** The UID of the image's user `postgres` (`runAsUser`): initdb rejects a UID without a name. */
  readonly user: number;

  /** The folder of `postgres`, `initdb`, `pg_ctl`, `pg_basebackup`, `pg_rewind` and `psql`: `/usr/lib/postgresql/17/bin`. */
  readonly programs: string;

  /**
   * The extensions in the image besides PostgreSQL's contrib modules. The engine's `extensions` are checked against them at synthesis.
   *
   * @default - unknown: the controller reports a missing extension
   */
  readonly extensions?: string[];
}

/** @see https://www.postgresql.org/docs/current/contrib.html */
const CONTRIB = `amcheck autoinc bloom btree_gin btree_gist citext cube dblink dict_int dict_xsyn earthdistance file_fdw fuzzystrmatch hstore
  insert_username intagg intarray isn lo ltree moddatetime pageinspect pg_buffercache pg_freespacemap pg_prewarm pg_stat_statements pg_surgery pg_trgm
  pg_visibility pg_walinspect pgcrypto pgrowlocks pgstattuple plpgsql postgres_fdw refint seg sslinfo tablefunc tcn tsm_system_rows tsm_system_time
  unaccent uuid-ossp xml2`.split(/\s+/);
const CONTRIB_OF_MAJOR: { [major: string]: string[] } = { 16: ['adminpack', 'old_snapshot'], 17: [], 18: ['pg_logicalinspect'] };
/** Popular images that have no Patroni: the official image, and those of Bitnami and CloudNativePG. */
const WITHOUT_PATRONI = /^((docker\.io\/)?((library\/)?postgres|bitnami(legacy)?\/postgresql)|ghcr\.io\/cloudnative-pg\/postgresql)[:@]/;

/** An image with PostgreSQL, Patroni 4 (`patroni`, on the path) and Python 3.9 or newer (`python3`). Its entry point isn't used. */
export class PostgresImage {
  /**
   * Percona's distribution: PostgreSQL, Patroni, pgBackRest and common extensions. It has Patroni since 16.10, 17.6 and 18.1.
   *
   * @see https://docs.percona.com/postgresql/17/docker.html
   */
  public static percona(version: PostgresVersion): PostgresImage {
    // an invalid version is reported when the image is used
    const [tag, major] = version instanceof PostgresVersion ? [RELEASES.tagOf(version), version.major] : ['', ''];
    return new PostgresImage(Object.freeze({
      image: `docker.io/percona/percona-distribution-postgresql:${tag}`,
      user: 26,
      programs: `/usr/pgsql-${major}/bin`,
      extensions: [...PERCONA_EXTENSIONS],
    }), { version });
  }

  /** A custom image with the same programs. */
  public static of(options: PostgresImageOptions): PostgresImage {
    return new PostgresImage(copyOf(options));
  }

  private constructor(
    /** The name and the layout of the image. */
    public readonly options: PostgresImageOptions,
    /** The PostgreSQL version in the image, if it is known. */
    private readonly known?: { readonly version: PostgresVersion },
  ) {}

  /**
   * Whether the image follows from its version.
   *
   * @internal
   */
  public get _isKnown(): boolean {
    return this.known !== undefined;
  }

  /**
   * Checks the image, and that it has this version.
   *
   * @internal
   */
  public _check(check: Check, version: PostgresVersion): void {
    RELEASES.checkImageVersion(check, this.known, version);
    // the options of a known image follow from its version
    if (this.known !== undefined) {
      checkInPercona(check, 'Patroni', this.known.version);
      return;
    }
    const { image, user, programs, extensions = [] } = check.props('the image of PostgreSQL', this.options, 'PostgresImageOptions');
    check.image('the image of PostgreSQL', image);
    check.user('the user of the image', user);
    check.path('the folder of PostgreSQL\'s programs', programs);
    check.list('the extensions of the image', extensions, (prop, name) => checkLibraryName(check, prop, name));
    if (WITHOUT_PATRONI.test(image)) {
      throw check.error(`the image '${image}' has no Patroni, so no member can start: leave the image out, or build one that adds Patroni`);
    }
  }

  /**
   * Checks that this release of a known image has the extensions, which `_extensions` lists for its major version.
   *
   * @internal
   */
  public _checkRelease(check: Check, extensions: string[]): void {
    check.each([...new Set(extensions)], (name) => this.known && checkInPercona(check, name, this.known.version));
  }

  /**
   * Returns all extensions of the image, if they are known.
   *
   * @internal
   */
  public _extensions(version: PostgresVersion): string[] | undefined {
    const major = RELEASES.knownSeriesOf(version);
    return this.options.extensions && [...this.options.extensions, ...CONTRIB, ...CONTRIB_OF_MAJOR[major]];
  }
}

/** The command that runs a Python program in a PostgreSQL image. The program and its arguments are appended. */
export const INTERPRETER = checkedInterpreter('python3', 'python3 (3.9 or newer)', 'python3 -Sc "dict[str, str]"');
