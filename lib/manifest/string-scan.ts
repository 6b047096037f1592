import { memoize } from '../core';

/** The longest form of a character in JSON. */
const ESCAPE = '\\u0000';
/** More than the bytes of a number in JSON, or of the punctuation around a value. */
const BYTES_PER_VALUE = 32;
/** Results for long strings are cached, because many objects contain the same programs. */
const MIN_CACHED_LENGTH = 1000;

/** Matches every string that `isMisread` accepts or that has a surrogate, and few others. */
const UNUSUAL = /^(?:[-+\t<]|0[oOXB]|[\d_.]+[eE])|[^\0-~]/;

/** One fast pass over a manifest, which determines whether it needs the exact checks of its size and its strings. Most manifests need neither. */
export class StringScan {
  /** An upper bound of its size in `kubectlJson`. */
  public maxBytes = 0;
  public hasInvalid = false;

  public constructor(private readonly canWrite: (text: string, isKey: boolean) => boolean) {}

  public add(value: unknown): void {
    this.maxBytes += BYTES_PER_VALUE;
    if (typeof value === 'string') {
      this.addString(value);
    } else if (Array.isArray(value)) {
      value.forEach((item) => this.add(item));
    } else if (typeof value === 'object') {
      for (const key in value) {
        this.maxBytes += key.length * ESCAPE.length;
        this.hasInvalid ||= isUnusual(key) && !this.canWrite(key, true);
        this.add((value as any)[key]);
      }
    }
  }

  private addString(text: string): void {
    const isLong = text.length >= MIN_CACHED_LENGTH;
    this.maxBytes += isLong ? exactBytes(text) : text.length * ESCAPE.length;
    this.hasInvalid ||= (isLong ? isUnusual(text) : UNUSUAL.test(text)) && !this.canWrite(text, false);
  }
}

const isUnusual = memoize((text) => UNUSUAL.test(text));
const exactBytes = memoize((text) => Buffer.byteLength(kubectlJson(text)));

/** Returns JSON of the size that kubectl writes: it escapes the characters of HTML. */
export function kubectlJson(value: unknown): string {
  return JSON.stringify(value).replace(/[<>&\u2028\u2029]/g, ESCAPE);
}
