import type { Construct } from 'constructs';
import { Defaults, Origin, quote } from '../core';

/** The source of a value. */
export enum ValueSource {
  /** A prop of the construct, or a value that is derived from a prop. */
  PROP = 'prop',
  /** PatternDefaults of a scope. */
  DEFAULTS = 'defaults',
  /** The default of the library. */
  LIBRARY = 'library',
}

/** A resolved value and its source. */
export interface ExplainedValue {
  /** The path of the construct. */
  readonly path: string;
  /** The name of the prop, such as `scheduling.hostSpread`. */
  readonly prop: string;
  /** The value, formatted for display. */
  readonly value: string;
  /** The source of the value. */
  readonly source: ValueSource;

  /**
   * The path of the scope whose PatternDefaults set the value. The path of the app is empty.
   *
   * @default - the value isn't from PatternDefaults
   */
  readonly scope?: string;

  /**
   * The fact of the `ClusterProfile` that the value follows from, such as `userIds`.
   *
   * @default - the value isn't from a profile
   */
  readonly fact?: string;
}

const SOURCES = { given: ValueSource.PROP, inherited: ValueSource.DEFAULTS, library: ValueSource.LIBRARY };

/** The resolved values of a construct and its descendants, with their sources. */
export class Explanation {
  /**
   * @internal
   */
  public static _of(construct: Construct): Explanation {
    return new Explanation(construct.node.findAll().flatMap((one) => Defaults.originsOf(one)
      .map((origin) => explained(one.node.path, origin))));
  }

  private constructor(
    /** Each value, in the order of the constructs. */
    public readonly values: ExplainedValue[],
  ) {}

  /** A readable report with one line for each value. */
  public get text(): string {
    return this.values.map((one) => `${one.path}: ${one.prop} is ${one.value}, ${describeSource(one)}\n`).join('');
  }
}

function explained(path: string, { prop, value, from, scope, fact }: Origin): ExplainedValue {
  return { path, prop, value: format(value), source: SOURCES[from], scope: scope?.node.path, fact };
}

function describeSource({ source, scope, fact }: ExplainedValue): string {
  switch (source) {
    case ValueSource.PROP:
      return 'from its props';
    case ValueSource.DEFAULTS:
      return `from ${fact === undefined ? 'the defaults' : `${fact} in the cluster profile`} of ${scope === '' ? 'the app' : scope}`;
    case ValueSource.LIBRARY:
      return 'the default of the library';
  }
}

/** Formats a value for the report. */
function format(value: any): string {
  return Array.isArray(value) ? `[${value.map(format).join(', ')}]` : value?._displayName ?? quote(value);
}
