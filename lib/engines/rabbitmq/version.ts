import { Releases } from '..';

/** A RabbitMQ version, which selects the default image. */
export class RabbitmqVersion {
  // newest releases on 2027-01-02: .ci/run warns when that is months ago

  /** RabbitMQ 4.2, which gets no more fixes: acknowledge `series-ended`. */
  public static readonly V4_2 = RabbitmqVersion.of('4.2.9');
  /** RabbitMQ 4.3. */
  public static readonly V4_3 = RabbitmqVersion.of('4.3.9');
  /** RabbitMQ 4.4. */
  public static readonly V4_4 = RabbitmqVersion.of('4.4.2');

  /** Another release of a supported series: `4.3.7`. A series that is newer than the constants causes a warning. */
  public static of(version: string): RabbitmqVersion {
    return new RabbitmqVersion(version);
  }

  private constructor(
    /** Series and release: `4.3.9`. */
    public readonly version: string,
  ) {}

  /** The release series: `4.3`. Upgrades go from one series to the next. Downgrades aren't supported. */
  public get series(): string {
    return RELEASES.seriesOf(this);
  }
}

/** Release series that use Khepri as their metadata store. @see https://www.rabbitmq.com/release-information */
export const RELEASES = new Releases('RabbitMQ', ['4.2', '4.3', '4.4'], RabbitmqVersion.V4_3, ['4.2']);
