import { Releases } from '..';

/** A PostgreSQL version, which is also the tag of the default image. */
export class PostgresVersion {
  // newest releases on 2027-01-02: .ci/run warns when that is months ago

  /** PostgreSQL 16. @see https://www.postgresql.org/support/versioning/ */
  public static readonly V16 = PostgresVersion.of('16.16');
  /** PostgreSQL 17. */
  public static readonly V17 = PostgresVersion.of('17.12');
  /** PostgreSQL 18. */
  public static readonly V18 = PostgresVersion.of('18.7');

  /** Any minor release: `17.11`. A major version that is newer than the constants causes a warning. */
  public static of(version: string): PostgresVersion {
    return new PostgresVersion(version);
  }

  private constructor(
    /** Major and minor: `17.12`. */
    public readonly version: string,
  ) {}

  /** The major version, which determines the format of the data directory: `17`. */
  public get major(): string {
    return RELEASES.seriesOf(this);
  }
}

/** The major versions that Patroni 4.1.5 supports. @see https://github.com/patroni/patroni#readme */
export const RELEASES = new Releases('PostgreSQL', ['16', '17', '18'], PostgresVersion.V17);
