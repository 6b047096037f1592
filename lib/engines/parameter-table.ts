import { isReleaseAtLeast } from './releases';

/**
 * The valid values of one parameter. A row of a table is `values [unit] [@first..last]: name name`, and further names follow on indented lines.
 * `#` begins a line of comment. `npm run parameters` writes this format.
 */
export interface ParameterDefinition {
  readonly name: string;
  /** The alternatives, which a table separates by `|`: a range `0..100`, a format `<boolean>`, or a keyword with `+` for a space. */
  readonly values: string[];
  /** The unit of the range. */
  readonly unit?: string;
  /** The first and the last release series with this definition. Empty for no limit. */
  readonly first: string;
  readonly last: string;
}

const ROW = /^([^\s#]\S*)(?: (\w+))?(?: @(\S*)\.\.(\S*))?: (.+(?:\n .+)*)/gm;

export function parseParameterTable(table: string): ParameterDefinition[] {
  return [...table.matchAll(ROW)].flatMap(([, values, unit, first = '', last = '', names]) =>
    names.split(/\s+/).map((name) => ({ name, values: values.split('|'), unit, first, last })));
}

export function isOfSeries({ first, last }: ParameterDefinition, series: string): boolean {
  return (first === '' || isReleaseAtLeast({ version: series }, first)) && (last === '' || isReleaseAtLeast({ version: last }, series));
}

/** Returns the limits of an alternative that is a range. MySQL's integers have 64 bits. */
export function limitsOf(alternative: string): (number | bigint)[] | undefined {
  return alternative.includes('..') ? alternative.split('..').map((limit) => /^-?\d+$/.test(limit) ? BigInt(limit) : Number(limit)) : undefined;
}
