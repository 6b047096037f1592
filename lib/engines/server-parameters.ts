import { Check, WarningId, closest, quote } from '../core';
import { ParameterDefinition, isOfSeries, limitsOf, parseParameterTable } from './parameter-table';

/** A server's parameters by their names. */
export interface Parameters {
  readonly [name: string]: string;
}

/** A set of valid values. `rule` completes "must be". */
export interface ValueFormat {
  readonly rule: string;
  readonly pattern: { test(value: string): boolean };
  readonly example?: string;
}

/** How a server reads numbers. Messages have `noun` before the range, and `suffix` after it. */
interface NumberSyntax {
  readonly noun: string;
  readonly suffix?: string;
  amountOf(value: string): number | bigint | undefined;
}

/** The parameters of one product. */
interface ParameterRules {
  readonly product: string;
  /** Defaults to `parameters`. */
  readonly prop?: string;
  /** The parameters that users can set, in the format of `ParameterDefinition`. */
  readonly table: string;
  /** Names that users can't set, unless the table has them. `*` matches any characters. */
  readonly reserved?: [reason: string, names: string, solution?: string][];
  readonly names?: ValueFormat;
  /** The formats that the table names, apart from `<string>`. */
  readonly formats?: { readonly [name: string]: ValueFormat };
  readonly ignoresCase?: boolean;
  numbers?(unit?: string): NumberSyntax;
  /** Translates a name that the server still accepts for another one. */
  currentName?(name: string): string;
}

/** The server that gets the parameters. A problem is a warning if it has an id here, which requires that running servers survive it. */
interface ParameterUse {
  readonly series?: string;
  readonly unknown?: WarningId;
  /** For an invalid value, or a name of another series. */
  readonly invalid?: WarningId;
  /** Whether a name that the table lacks is left to `checkFirst` or to the server, like that of an extension. */
  isCheckedElsewhere?(name: string): boolean;
  /** Rules of the engine, which are checked before the table. */
  checkFirst?(name: string, value: string): void;
}

const NAMES: ValueFormat = { rule: 'lower-case letters, digits and \'_\'', pattern: /^[a-z][a-z0-9_]*$/ };
const STRING: ValueFormat = { rule: 'a string', pattern: /./s };
const WHOLE_NUMBERS: NumberSyntax = { noun: 'a whole number', amountOf: (value) => /^(0|-?[1-9]\d*)$/.test(value) ? Number(value) : undefined };

/** Checks the names and values of `parameters` against the table of a product. */
export class ParameterChecker {
  public readonly definitions: ParameterDefinition[];

  public constructor(private readonly rules: ParameterRules) {
    this.definitions = parseParameterTable(rules.table);
  }

  /** Reports all problems, and returns the parameters that have none. */
  public check(check: Check, parameters: Parameters, use: ParameterUse = {}): Parameters {
    const { prop = 'parameters', names = NAMES } = this.rules;
    check.map(prop, parameters);
    const valid = check.each(Object.entries(parameters), ([name, value]) => {
      check.that(names.pattern.test(name), `${prop}: ${quote(name)} isn't a valid parameter name: use ${names.rule}`);
      const [reason, , solution = 'leave it out'] = this.reservation(name) ?? [];
      check.that(reason === undefined, () => `${prop}: ${name} ${reason}, got ${quote(value)}: ${solution}`);
      check.string(`${prop}: ${name}`, value);
      const isKnown = this.has(name);
      const problem = isKnown ? this.problemWithValue(name, value, use.series) : this.problemWithName(name, use);
      const hasContent = value.trim() !== '' || (value === '' && isKnown && problem === undefined);
      check.that(hasContent && !/[\r\n]/.test(value), `${prop}: ${name} must be a string on one line, got ${quote(value)}`);
      use.checkFirst?.(name, value);
      if (problem === undefined) {
        return [[name, value]];
      }
      // an earlier name would bypass the checks of the current one
      const id = isKnown || this.has(this.currentName(name)) ? use.invalid : use.unknown;
      check.that(id !== undefined, `${prop}: ${problem}`);
      check.warn(id!, `${prop}: ${problem}`);
      return [];
    });
    return Object.fromEntries(valid.flat());
  }

  public has(name: string): boolean {
    return this.definitions.some((definition) => definition.name === name);
  }

  /** Returns the row of `reserved` that applies to a name. */
  public reservation(name: string): [string, string, string?] | undefined {
    const current = this.currentName(name);
    return this.has(current) ? undefined : this.rules.reserved?.find(([, names]) => {
      const pattern = new RegExp(`^(${names.replace(/\./g, '\\.').replace(/\*/g, '.*').replace(/\s+/g, '|')})$`);
      return pattern.test(name) || pattern.test(current);
    });
  }

  private currentName(name: string): string {
    return this.rules.currentName?.(name) ?? name;
  }

  private problemWithName(name: string, use: ParameterUse): string | undefined {
    if (use.isCheckedElsewhere?.(name)) {
      return undefined;
    }
    const meant = closest(this.definitions.map((definition) => definition.name), this.currentName(name));
    const solution = meant === undefined ? 'correct the name, or leave it out' : `did you mean '${meant}'?`;
    return `${name} isn't among the known parameters of ${this.rules.product}: ${solution}`;
  }

  private problemWithValue(name: string, value: string, series = ''): string | undefined {
    const all = this.definitions.filter((definition) => definition.name === name);
    const own = all.find((definition) => isOfSeries(definition, series));
    if (own === undefined) {
      const [first] = all.map((definition) => definition.first).sort();
      const required = first === '' ? `${all[0].last} or older` : `${first} or newer`;
      return `${this.rules.product} ${series} has no parameter ${name}, which requires ${required}: leave it out`;
    }
    const formats = own.values.map((alternative) => this.formatOf(alternative, own.unit));
    if (formats.some(({ pattern }) => pattern.test(value))) {
      return undefined;
    }
    const choice = own.values.every(limitsOf) ? 'a number in this range' : 'one of these';
    const solution = formats[0].example === undefined ? choice : `a value such as '${formats[0].example}'`;
    return `${name} must be ${formats.map(({ rule }) => rule).join(' or ')}, got ${quote(value)}: use ${solution}`;
  }

  private formatOf(alternative: string, unit?: string): ValueFormat {
    const { formats, numbers, ignoresCase } = this.rules;
    if (alternative.startsWith('<')) {
      return alternative === '<string>' ? STRING : formats![alternative.slice(1, -1)];
    }
    const [min, max] = limitsOf(alternative) ?? [];
    if (min === undefined) {
      const keyword = alternative.replace(/\+/g, ' ');
      return { rule: keyword, pattern: { test: (value) => (ignoresCase ? value.toLowerCase() : value) === keyword } };
    }
    const { noun, suffix = '', amountOf } = numbers?.(unit) ?? WHOLE_NUMBERS;
    const isInRange = (amount?: number | bigint): boolean => amount !== undefined && amount >= min && amount <= max;
    return { rule: `${noun} from ${min} to ${max}${suffix}`, pattern: { test: (value) => isInRange(amountOf(value)) } };
  }
}
