import { Check, quote } from '../core';

/** An instance of the version class of an engine, such as `PostgresVersion`. */
export interface Release {
  readonly version: string;
}

/** Whether a version is at least this series or release: `4.3`, `4.3.2`. */
export function isReleaseAtLeast({ version }: Release, first: string): boolean {
  return version.localeCompare(first, 'en', { numeric: true }) >= 0;
}

/** The releases that an engine of the library supports. A version is a series and one more number: `17.12`, `9.7.4`. */
export class Releases {
  /**
   * `product`: the name in error messages. `example`: a constant of the version class, which shows the format.
   * `ended`: the series that get no more fixes. It is a list and no date, so that a commit always synthesises alike.
   */
  public constructor(
    private readonly product: string,
    public readonly supported: string[],
    private readonly example: Release,
    public readonly ended: string[] = [],
  ) {}

  /** Returns the series of a version: `17`, `9.7`. Invalid versions are refused later, by `checkVersion`. */
  public seriesOf({ version }: Release): string {
    return typeof version === 'string' ? version.split('.').slice(0, this.parts - 1).join('.') : '';
  }

  /** Returns the series whose settings a version gets: its own, or the newest known one if it is newer than that. */
  public knownSeriesOf(release: Release): string {
    const [series, newest] = [this.seriesOf(release), this.supported[this.supported.length - 1]];
    const isUnknown = !this.supported.includes(series) && /^[1-9]\d*(\.\d+)?$/.test(series);
    return isUnknown && !isReleaseAtLeast({ version: newest }, series) ? newest : series;
  }

  /** Whether the series is a known one, or newer than all of them. */
  public accepts(release: Release): boolean {
    return this.supported.includes(this.knownSeriesOf(release));
  }

  /** Returns the image tag of a version. Invalid versions are refused later, by `checkImageVersion`. */
  public tagOf(release: Release): string {
    return release instanceof this.example.constructor ? quote(release.version).slice(1, -1) : '';
  }

  /** Checks the prop `version` of an engine. `factory`: the method that received it. */
  public checkVersion(check: Check, factory: string, release: Release): void {
    const type = this.example.constructor;
    check.given(`${factory}: version`, release, `use one such as ${this.constant}`);
    check.instance(`the version of ${this.product}`, release, type, `${type.name}.of(), or one such as ${this.constant}`);
    this.checkSupported(check, release);
    const [series, known] = [this.seriesOf(release), this.knownSeriesOf(release)];
    check.should(series === known, 'newer-series',
      `${this.product} ${series} is newer than this library knows, so it gets the settings of ${known}: `
      + 'check that its image exists, and try a failover and a restore before you rely on it');
    const next = this.supported[this.supported.indexOf(series) + 1];
    check.should(!this.ended.includes(series), 'series-ended',
      `${this.product} ${series} gets no more security fixes: upgrade to ${next}, in a deploy of its own`);
  }

  /** Checks that an image has the version of the engine. `image`: the version that the image was selected by, if any. */
  public checkImageVersion(check: Check, image: { readonly version: Release } | undefined, { version }: Release): void {
    if (image !== undefined) {
      check.instance('the version of the image', image.version, this.example.constructor, `a version such as ${this.constant}`);
      this.checkSupported(check, image.version);
      if (image.version.version !== version) {
        const mismatch = `the image is ${this.product} ${image.version.version}, and the version is ${quote(version)}: leave the image out, or give both the same version`;
        check.that(this.seriesOf(image.version) === this.seriesOf({ version }), mismatch);
        // no error, because a constant such as `V17` stands for a newer release after an update of the library
        check.warn('image-version-mismatch', mismatch);
      }
    }
  }

  private checkSupported(check: Check, release: Release): void {
    const { version } = release;
    const format = this.parts === 2 ? 'a major and a minor' : 'a series and a release';
    check.that(typeof version === 'string' && /^\d+(\.\d+)+$/.test(version) && version.split('.').length === this.parts,
      `the version of ${this.product} must be ${format} such as '${this.example.version}', got ${quote(version)}`);
    const series = this.seriesOf(release);
    check.that(this.accepts(release), `${this.product} ${series} isn't supported, got version '${version}': use one of ${this.supported.join(', ')}`);
  }

  private get parts(): number {
    return this.example.version.split('.').length;
  }

  /** The example as users write it: `MysqlVersion.V9_7`. */
  private get constant(): string {
    return `${this.example.constructor.name}.V${this.seriesOf(this.example).replace('.', '_')}`;
  }
}
