/** A scalar with its type. Integers are kept apart from floats, because they make other keys. */
export type Scalar = string | boolean | bigint | number | null;

/** The prefix that `!!` stands for. */
export const STANDARD_TAGS = 'tag:yaml.org,2002:';

const spellings = (value: Scalar, ...words: string[]) => words.flatMap((word) =>
  [word, word.toUpperCase(), word.replace(/[a-z]/, (first) => first.toUpperCase())].map((one) => [one, value] as const));
const WORDS = new Map<string, Scalar>([
  ...spellings(true, 'y', 'yes', 'on', 'true'), ...spellings(false, 'n', 'no', 'off', 'false'),
  ...spellings(null, '', '~', 'null'), ...spellings(Infinity, '.inf', '+.inf'), ...spellings(-Infinity, '-.inf'),
  ['.nan', NaN], ['.NaN', NaN], ['.NAN', NaN],
]);
/** The bounds only keep the conversion fast. Longer numbers don't fit into 64 bits. */
const INTEGER = /^([-+]?)(?:(0x)0*([\da-f]{1,16})|(0b)0*([01]{1,64})|(0o?)0*([0-7]{1,22})|(0|[1-9]\d{0,19}))$/i;
const FLOAT = /^[-+]?(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?$/i;
const TIMESTAMP = /^\d{4}-\d\d?-\d\d?($|[Tt ])/;
const BASE64 = /^[A-Za-z\d+/]*={0,2}$/;

/** Returns the value of a scalar without quotes: `on` is a boolean, `0644` is octal, and dates are strings. */
export function resolvePlain(text: string): Scalar {
  if (WORDS.has(text)) {
    return WORDS.get(text) as Scalar;
  }
  // after a leading dot, underscores count only between digits
  if (!/^[-+.\d]/.test(text) || (text[0] === '.' && /\D_|_(\D|$)/.test(text))) {
    return text;
  }
  const digits = text.replace(/_/g, '').replace(/^0b([-+])/, '$10b');
  return integerOf(digits) ?? (FLOAT.test(digits) && Number.isFinite(Number(digits)) ? Number(digits) : text);
}

const isSigned = (value: bigint): boolean => value === BigInt.asIntN(64, value);

function integerOf(text: string): bigint | undefined {
  const [, sign, ...parts] = INTEGER.exec(text) ?? [];
  if (sign === undefined) {
    return undefined;
  }
  const value = BigInt(parts.map((part, i) => i === 4 && part ? '0o' : part).join('')) * BigInt(`${sign}1`);
  return (sign ? isSigned(value) : value === BigInt.asUintN(64, value)) ? value : undefined;
}

/** Returns the value of a scalar with a tag, or `undefined` if they don't match. Unknown tags make strings. */
export function resolveTagged(text: string, tag: string): Scalar | undefined {
  const value = resolvePlain(text);
  switch (tag.startsWith(STANDARD_TAGS) && tag.slice(STANDARD_TAGS.length)) {
    case 'binary':
      return binary(text.replace(/[\r\n]/g, ''));
    case 'bool':
      return typeof value === 'boolean' ? value : undefined;
    case 'float':
      return typeof value === 'number' || (typeof value === 'bigint' && isSigned(value)) ? Number(value) : undefined;
    case 'int':
      return typeof value === 'bigint' ? value : undefined;
    case 'null':
      return value === null ? value : undefined;
    case 'timestamp':
      return TIMESTAMP.test(text) ? text : undefined;
    default:
      return text;
  }
}

/** Each byte that isn't part of a UTF-8 character becomes U+FFFD, where Node.js would make one for several. */
function binary(base64: string): string | undefined {
  if (base64.length % 4 !== 0 || !BASE64.test(base64)) {
    return undefined;
  }
  return Buffer.from(base64, 'base64').toString('latin1')
    .replace(/[\xc0-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf7][\x80-\xbf]{3}|[\x80-\xff]/g, (bytes) =>
      Buffer.from(bytes, 'latin1').toString());
}

/** Returns the key in JSON for a value, or `undefined` if it can't be one: `on` is `true`, and `1.10` is `1.1`. */
export function keyOf(value: unknown): string | undefined {
  if (typeof value === 'number') {
    return floatKey(Math.fround(value));
  }
  const isTooLarge = typeof value === 'bigint' && !isSigned(value);
  return typeof value === 'object' || isTooLarge ? undefined : String(value);
}

/** The shortest form of a 32-bit float, as Go prints it. */
function floatKey(value: number): string {
  if (!Number.isFinite(value)) {
    return String(value).replace('Infinity', '.inf').replace('NaN', '.nan');
  }
  const shortest = Array.from({ length: 9 }, (_, digits) => value.toExponential(digits))
    .find((text) => Math.fround(Number(text)) === value)!;
  const exponent = Number(shortest.split('e')[1]);
  return exponent < -4 || exponent > 5
    ? shortest.replace(/(?<=e[-+])\d$/, '0$&')
    : `${Object.is(value, -0) ? '-' : ''}${Number(shortest)}`;
}
