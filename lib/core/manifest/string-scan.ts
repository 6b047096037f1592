import { memoize } from '..';

/** The longest form of a character in JSON. */
const ESCAPE = '\\u0000';
/** More than the bytes of a number in JSON, or of the punctuation around a value. */
const BYTES_PER_VALUE = 32;
/** Results for long strings are cached, because many objects contain the same programs. */
const MIN_CACHED_LENGTH = 1000;

/** Matches every string that `isMisread` accepts or that has a surrogate, and few others. */
const UNUSUAL = /^(?:[-+]?(?:0[oOXB]|[\d_.]+[eE])|[-+]_|[\t<])|[^\0-~]/;

/** Whether a manifest needs the exact checks of its size and its strings. Most manifests need neither. */
export interface StringScan {
  /** An upper bound of its size in `kubectlJson`. */
  maxBytes: number;
  /** Whether it may have a key or a value that can't be written. */
  isUnusual: boolean;
}

/** One fast pass over a manifest. */
export function scanStrings(manifest: unknown): StringScan {
  const scan = { maxBytes: 0, isUnusual: false };
  add(scan, manifest);
  return scan;
}

function add(scan: StringScan, value: any): void {
  scan.maxBytes += BYTES_PER_VALUE;
  if (typeof value === 'string') {
    const isLong = value.length >= MIN_CACHED_LENGTH;
    scan.maxBytes += isLong ? exactBytes(value) : value.length * ESCAPE.length;
    scan.isUnusual ||= isLong ? isUnusual(value) : UNUSUAL.test(value);
  } else if (Array.isArray(value)) {
    for (let i = 0; i < value.length; i++) {
      add(scan, value[i]);
    }
  } else if (typeof value === 'object') {
    for (const key in value) {
      scan.maxBytes += key.length * ESCAPE.length;
      scan.isUnusual ||= isUnusual(key);
      add(scan, value[key]);
    }
  }
}

const isUnusual = memoize((text) => UNUSUAL.test(text));
const exactBytes = memoize((text) => Buffer.byteLength(kubectlJson(text)));

/** Returns JSON of the size that kubectl writes: it escapes the characters of HTML. */
export function kubectlJson(value: unknown): string {
  return JSON.stringify(value).replace(/[<>&\u2028\u2029]/g, ESCAPE);
}
