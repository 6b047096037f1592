import type { Token } from './mysql-tokens';

/** These statements can name a change without making it. */
const DEFINITION = /^(CREATE|SHOW|GRANT|REVOKE)$/;
const DESTRUCTIVE = /^(DROP|TRUNCATE|DELETE|UPDATE|REPLACE|CALL|EXECUTE)$/;
/** As in ON DELETE, FOR UPDATE, and the name of a column. */
const BEFORE_OTHER_USE = /^(ON|FOR|\.)$/;
/** The strings and the numbers of a JSON text. */
const JSON_VALUE = /"(?:[^"\\]|\\.)*"|-?\d[\d.]*(?:e[-+]?\d+)?/gi;
/** A DOUBLE keeps any number of fewer digits. */
export const LONG_NUMBER = /\d[\d.]{15}/;

/** Returns the keyword with which a statement can delete or overwrite data. */
export function destructiveWordOf(tokens: Token[]): string | undefined {
  const isFunction = (i: number): boolean => /^(REPLACE|TRUNCATE)$/.test(tokens[i].word) && tokens[i + 1].word === '(';
  return DEFINITION.test(tokens[0].word) || tokens[1]?.word === 'TEMPORARY' ? undefined : tokens.find(({ word }, i) =>
    DESTRUCTIVE.test(word) && !BEFORE_OTHER_USE.test(tokens[i - 1]?.word ?? '') && !isFunction(i))?.word;
}

/** Whether a string in SQL is JSON with a number that MySQL rounds, as it reads all but integers as DOUBLE. */
export function hasRoundedNumber(literal: string): boolean {
  const json = literal.slice(1, -1).replace(/\\(.)/gs, '$1');
  const digitsOf = (number: string): string => number.replace(/e.*|\D/gi, '').replace(/^0+|0+$/g, '');
  const isInteger = (number: string): boolean =>
    /^-?\d+$/.test(number) && BigInt(number) >= -(2n ** 63n) && BigInt(number) < 2n ** 64n;
  return /^\s*([[{]|-?[\d.]+\s*$)/.test(json) && (json.match(JSON_VALUE) ?? []).some((value) =>
    !value.startsWith('"') && !isInteger(value) && digitsOf(value) !== digitsOf(String(Number(value))));
}
