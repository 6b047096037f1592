import type { Column } from './table';

/** Ends the statements that have semicolons. */
export const DELIMITER = '//cdk8s//';

/** The types whose values are bytes. */
const BINARY = /^((var)?binary|\w*blob|bit|vector|geom\w+|(multi)?(point|linestring|polygon))\b/;
/** The client would drop the first half of a CRLF. */
const ESCAPES: { [character: string]: string } = { '\\': '\\\\', '\'': '\'\'', '\n': '\\n', '\r': '\\r' };

/** Returns a name in SQL. */
export function identifier(name: string): string {
  return `\`${name.replace(/`/g, '``')}\``;
}

/** Returns a text in SQL, on one line. */
export function literal(text: string): string {
  return `'${text.replace(/[\\'\n\r]/g, (character) => ESCAPES[character])}'`;
}

/** Whether a column has bytes, and no characters. */
export function isBinary(column?: Column): boolean {
  return BINARY.test(column?.type ?? '');
}

/** Returns the exact value of a column as a string. The server prints a FLOAT with only six digits. */
export function textOf(value: string, column: Column): string {
  return isBinary(column) ? `cast(${value} as binary)`
    : `convert(${column.type.startsWith('float') ? `cast(${value} as double)` : value} using utf8mb4)`;
}

/** Returns the expression that prints such a string as a literal, on one line. */
export function printedAsLiteral(text: string, column?: Column): string {
  return isBinary(column) ? `if(${text} is null, 'NULL', concat('x''', hex(${text}), ''''))`
    : String.raw`replace(replace(quote(${text}), '\n', '\\n'), '\r', '\\r')`;
}

/** Returns the condition that a FLOAT has more digits than the server prints. */
export function isRoundedFloat(value: string): string {
  return `cast(concat(${value}) as float) <> ${value}`;
}

/** Returns the condition that the text of a JSON value is read as another number. 1.10 as 1.1 is the same one. */
export function isRoundedInJson(value: string): string {
  const read = `cast(cast(${value} as char) as json)`;
  return `(${read} <> ${value} and cast(${read} as binary) <> cast(${value} as binary))`;
}
