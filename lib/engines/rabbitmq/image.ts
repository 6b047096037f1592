import { Check, copyOf } from '../../core';
import { RELEASES, RabbitmqVersion } from './version';

/** Options of a custom RabbitMQ image. */
export interface RabbitmqImageOptions {
  /** The image, with a tag or a digest. */
  readonly image: string;

  /**
   * The numeric user ID (`runAsUser`) of the server, which owns the data.
   *
   * @default 999
   */
  readonly user?: number;
}

/** The ID of the user `rabbitmq` in the official image. */
const USER = 999;

/**
 * An image with RabbitMQ's server, its command line tools and its plugins, and with `bash`, `epmd`, `erl`, `sync` and `timeout`.
 * Its entry point isn't used.
 */
export class RabbitmqImage {
  /**
   * The official Docker image, with the management plugin.
   *
   * @see https://hub.docker.com/_/rabbitmq
   */
  public static official(version: RabbitmqVersion): RabbitmqImage {
    return new RabbitmqImage({ image: `docker.io/library/rabbitmq:${RELEASES.tagOf(version)}-management`, user: USER }, { version });
  }

  /** A custom image that has the same programs. */
  public static of(options: RabbitmqImageOptions): RabbitmqImage {
    return new RabbitmqImage(copyOf(options));
  }

  private constructor(
    /** The image reference and its user. */
    public readonly options: RabbitmqImageOptions,
    /** The version of an official image. */
    private readonly builtFor?: { readonly version: RabbitmqVersion },
  ) {}

  /** The user that the server runs as. */
  public get user(): number {
    return this.options.user ?? USER;
  }

  /**
   * Whether the image has exactly the plugins that ship with RabbitMQ.
   *
   * @internal
   */
  public get _isOfficial(): boolean {
    return this.builtFor !== undefined;
  }

  /**
   * Validates the image for this server version.
   *
   * @internal
   */
  public _check(check: Check, version: RabbitmqVersion): void {
    RELEASES.checkImageVersion(check, this.builtFor, version);
    const { image } = check.props('the image of RabbitMQ', this.options, 'RabbitmqImageOptions');
    check.image('the image of RabbitMQ', image);
    check.user('the user of the image', this.user);
  }
}
