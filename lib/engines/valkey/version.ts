import { Releases } from '..';

/** A Valkey version, which selects the default image. */
export class ValkeyVersion {
  // newest releases on 2027-01-02: .ci/run warns when that is months ago

  /** Valkey 9.1. */
  public static readonly V9_1 = ValkeyVersion.of('9.1.5');
  /** Valkey 9.2. */
  public static readonly V9_2 = ValkeyVersion.of('9.2.2');

  /** Another release of a supported series: `9.1.3`. A series that is newer than the constants causes a warning. */
  public static of(version: string): ValkeyVersion {
    return new ValkeyVersion(version);
  }

  private constructor(
    /** Series and release: `9.1.5`. */
    public readonly version: string,
  ) {}

  /** The release series: `9.1`. */
  public get series(): string {
    return RELEASES.seriesOf(this);
  }
}

/** Earlier series lack coordinated switchovers, or can't reload a certificate in Sentinel. */
export const RELEASES = new Releases('Valkey', ['9.1', '9.2'], ValkeyVersion.V9_1);
