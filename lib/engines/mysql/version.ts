import { Releases } from '..';

/** A MySQL version, which also selects the default image. */
export class MysqlVersion {
  // newest releases on 2027-01-02: .ci/run warns when that is months ago

  /** MySQL 8.4 LTS. */
  public static readonly V8_4 = MysqlVersion.of('8.4.13');
  /** MySQL 9.7 LTS. */
  public static readonly V9_7 = MysqlVersion.of('9.7.4');

  /** Another release of a supported series: `9.7.3`. A series that is newer than the constants causes a warning. */
  public static of(version: string): MysqlVersion {
    return new MysqlVersion(version);
  }

  private constructor(
    /** Series and release: `9.7.4`. */
    public readonly version: string,
  ) {}

  /** The release series, within which downgrades are possible: `9.7`. */
  public get series(): string {
    return RELEASES.seriesOf(this);
  }
}

/** The LTS series. Innovation releases are supported for only three months. @see https://dev.mysql.com/doc/refman/9.7/en/mysql-releases.html */
export const RELEASES = new Releases('MySQL', ['8.4', '9.7'], MysqlVersion.V9_7);
