import { types } from 'util';
import { ensureEntry } from '..';
import { toYaml } from './yaml';

/**
 * Names, paths and sentences that need no quotes. No parser takes their first two characters for the start of a number or a date, and they have no
 * colon before a space.
 */
const PLAIN = /^(?!(?:true|false|null|yes|no|on|off)$)(?:[a-z]{2}|[a-df-z][\d.]|\$\(|\/)(?:[\w./,;'()=$@-]|:(?! |$)| (?!$)){0,250}$/i;
/** Quantities and IPv4 ranges need no quotes either. */
const PLAIN_WITH_DIGIT = /^\d+(?:[ms]|[KMGT][iB]|(?:\.\d+){3}\/\d+)$/;
/** Integers, booleans, and ASCII text without a quote that begins like an alias or a directive: they are quoted. */
const QUOTED = /^(?:\d{1,15}|true|false|on|off|[*%][ -&(-~]*)$/;
/** The start of a file that needs no indentation indicator, and the characters that a literal block may not have. */
const STARTS_WITH_TEXT = /^[!-~]/;
const NOT_LITERAL = /[^\n -~]/;

/**
 * Returns the same text as `toYaml` for any JSON value, in a fraction of the time: only unusual strings and keys are
 * passed to it. As in cdk8s, `undefined` is written as `null`: cdk8s turns each `null` in a list into `undefined`.
 */
export function writeYaml(content: unknown): string {
  return new YamlWriter().write(content);
}

/** Like `writeYaml`, for the documents of one output. They repeat most keys and strings, so each is quoted once. */
export class YamlWriter {
  private readonly keys = new Map<string, string>();
  private readonly strings = new Map<string, string>();

  public write(content: unknown): string {
    if (!isBlock(content)) {
      return toYaml(content);
    }
    const text = this.block(content, '');
    // a block scalar with trailing empty lines needs the document end marker
    return text.endsWith('\n') ? `${text}\n...\n` : `${text}\n`;
  }

  /** Returns the lines of a non-empty list or object. The first line isn't indented. */
  private block(content: any, indent: string): string {
    const isList = Array.isArray(content);
    let text = '';
    for (const key of isList ? content.keys() : Object.keys(content)) {
      const value = jsonOf(content[key]);
      const lines = isList ? `- ${this.inline(value, indent)}` : this.entry(key as string, value, indent);
      text = text === '' ? lines : `${text}\n${indent}${lines}`;
    }
    return text;
  }

  private entry(key: string, value: unknown, indent: string): string {
    const start = indent === '' ? outermostKeyOf(key) : ensureEntry(this.keys, key, nestedKeyOf);
    // a long or multi-line key has lines of its own, and its value follows like an item of a list
    if (start.includes('\n')) {
      return `${indented(start, indent)} ${this.inline(value, indent)}`;
    }
    return `${start}${isBlock(value) ? `\n${indent}  ` : ' '}${this.inline(value, indent)}`;
  }

  /** Returns a value that begins in the current line. */
  private inline(value: unknown, indent: string): string {
    if (typeof value === 'string') {
      return indented(ensureEntry(this.strings, value, stringOf), indent);
    }
    if (typeof value === 'number') {
      return Number.isSafeInteger(value) ? String(value) : scalarOf(value);
    }
    if (!hasYamlType(value)) {
      throw new TypeError(`YAML has no type for ${Object.prototype.toString.call(value)}`);
    }
    if (isBlock(value)) {
      return this.block(value, `${indent}  `);
    }
    // `null`, `[]` and `{}` are the same in JSON
    return typeof value === 'object' ? JSON.stringify(value) : String(value);
  }
}

/** Whether a value can be written, apart from its items. Functions, symbols, Maps and Sets can't. */
export function hasYamlType(value: unknown): boolean {
  return typeof value !== 'function' && typeof value !== 'symbol' && !types.isMap(value) && !types.isSet(value);
}

function jsonOf(value: any): unknown {
  return (typeof value === 'object' && typeof value?.toJSON === 'function' ? value.toJSON() : value) ?? null;
}

/** Only in the first column does a key get quotes because it begins like a document marker. */
function outermostKeyOf(key: string): string {
  return PLAIN.test(key) ? `${key}:` : toYaml({ [key]: 0 }).slice(0, -' 0\n'.length);
}

function nestedKeyOf(key: string): string {
  return PLAIN.test(key) ? `${key}:` : toYaml([{ [key]: 0 }]).slice('- '.length, -' 0\n'.length).replace(/\n {2}/g, '\n');
}

function stringOf(text: string): string {
  if (isFile(text)) {
    return indented(`|\n${text.slice(0, -1)}`, '  ');
  }
  if (PLAIN.test(text) || PLAIN_WITH_DIGIT.test(text)) {
    return text;
  }
  return QUOTED.test(text) ? `'${text}'` : scalarOf(text);
}

function scalarOf(value: unknown): string {
  return toYaml([value, 0]).slice('- '.length, -'\n- 0\n'.length);
}

/** Whether a string is ASCII text that ends with one line break, which is written as a literal block. */
function isFile(text: string): boolean {
  return text.endsWith('\n') && !text.endsWith('\n\n') && STARTS_WITH_TEXT.test(text) && !NOT_LITERAL.test(text);
}

function isBlock(value: unknown): value is object {
  return typeof value === 'object' && value !== null && (Array.isArray(value) ? value : Object.keys(value)).length > 0;
}

function indented(text: string, indent: string): string {
  return indent !== '' && text.includes('\n') ? text.replace(/\n(?=[^\n])/g, `\n${indent}`) : text;
}
