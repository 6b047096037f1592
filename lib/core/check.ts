import { SizeRoundingBehavior } from 'cdk8s';
import type { Duration, Size } from 'cdk8s';
import type { Construct } from 'constructs';
import { isIPv4 } from 'net';
import { isMovingTag } from '../analysis/objects';
import { Copying, copyWith, findNull, isPlain } from './copy';
import { parseImage } from './image-reference';
import { noteOrigin } from './origins';
import { quote } from './quote';
import { StructName, checkStruct } from './struct-check';
import { hasToken, resolveTokens } from './tokens';
import { ValidationError } from './validation-error';
import { warn } from './warning';
import type { WarningId } from './warning-ids';

/** A name that becomes one part of a DNS name. @see https://kubernetes.io/docs/concepts/overview/working-with-objects/names/ */
const DNS_LABEL = /^[a-z]([-a-z0-9]*[a-z0-9])?$/;
/** The name of most objects. */
const DNS_SUBDOMAIN = /^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$/;
/** A name for shells, or a setting with dots as Elasticsearch and Spring read them: `discovery.type`. */
const VARIABLE = /^[A-Za-z_]\w*(\.[\w-]+)*$/;
const DATA_KEY = /^(?!\.$|\.\.)[-._a-zA-Z0-9]{1,253}$/;
/** The smallest unit is a millicore: Kubernetes rounds finer values. */
const CPU = /^(\d+(\.\d{1,3})?|\d+m)$/;
/** In cores: far more than any node has, and still exact in the API server. */
const MAX_CORES = 1_000_000;
/** The API server rejects these in the paths of an Ingress. */
const AMBIGUOUS_PATH = /\/\/|\/\.\.?(\/|$)|%2f/i;
/** Paths that the container runtime, the kubelet and this library (bindings) mount. Programs may mount `/dev/shm`. */
const SYSTEM_PATH = /^\/(proc|sys|dev(?!\/shm$)|(var\/)?run\/secrets\/kubernetes\.io)(\/|$)|^\/etc\/(hosts|hostname|resolv\.conf)$|^\/bindings(\/|$)/;
/** Quantities are 64-bit numbers of bytes. */
const MAX_KIBIBYTES = Number.MAX_SAFE_INTEGER;
/** NUL, which no environment variable, argument or file name can contain, and unpaired surrogates. */
const INVALID_CHARACTER = /\0|\p{Cs}/u;
const UNRESOLVED = ' (a token in a prop needs a resolver of the App that knows its value when the construct is created)';

/** Integers in the Kubernetes API have 32 bits, and so do user ids. */
export const MAX_INT32 = 2147483647;

/** A class, as far as `instanceof` is concerned. */
interface Class {
  readonly prototype: object;
}

/**
 * Validates the input of a construct. Every error has the construct's path, the rule, the value and the solution. Each check tests the type first,
 * because JavaScript callers have no compiler. `prop` is always the name of the value in error messages.
 */
export class Check {
  public constructor(private readonly scope: { readonly node: { readonly path: string } }, private readonly prefix = '') {}

  /** Returns a check whose errors begin with a part of the construct, such as one of its containers. */
  public about(part: string): Check {
    return new Check(this.scope, `${part}: `);
  }

  /** Returns an error that starts with the path of the construct. */
  public error(message: string): Error {
    const hint = hasToken(message) ? UNRESOLVED : '';
    return new ValidationError([`[${this.scope.node.path}] ${this.prefix}${message}${hint}`]);
  }

  /** Returns a value without the tokens that the resolvers of the app know. */
  public resolved<T>(value: T): T {
    return resolveTokens(this.scope as Construct, value);
  }

  /** Runs independent checks and returns their results. Throws one error with the problems of all that failed. Calls can be nested. */
  public all<T extends unknown[]>(...steps: { [I in keyof T]: () => T[I] }): T {
    return this.each(steps, run) as T;
  }

  /** Like `all`, with the same check for each item. */
  public each<T, R>(items: readonly T[], step: (item: T) => R): R[] {
    const results: R[] = [];
    const problems: string[] = [];
    for (const item of items) {
      try {
        results.push(step(item));
      } catch (error) {
        if (error instanceof ValidationError) {
          problems.push(...error.problems);
        } else if (problems.length === 0) {
          // after a problem, any other error may be its consequence, and must not hide it
          throw error;
        }
      }
    }
    if (problems.length > 0) {
      throw new ValidationError([...new Set(problems)]);
    }
    return results;
  }

  /** Reports a warning that names the construct, when the app is synthesised. */
  public warn(id: WarningId, message: string): void {
    warn(this.scope as Construct, id, message);
  }

  /** Like `that`, for a likely mistake: warns unless the condition holds. */
  public should(holds: boolean, id: WarningId, message: string): void {
    if (!holds) {
      this.warn(id, message);
    }
  }

  /** Throws unless the condition holds. Pass `message` as a function if it is expensive to build. */
  public that(holds: boolean, message: string | (() => string)): void {
    if (!holds) {
      throw this.error(typeof message === 'string' ? message : message());
    }
  }

  /** Checks that a required prop is set. */
  public given(prop: string, value: unknown, hint: string): void {
    this.that(value !== undefined && value !== null, () => `${prop} is missing: ${hint}`);
  }

  /**
   * Checks a struct and returns a frozen copy. Rejects `null`, which is usually a failed lookup and would otherwise be ignored silently. With the
   * name of its `struct`, also rejects unknown props at any depth.
   */
  public props<T>(prop: string, value: T, struct?: StructName): T {
    return this.struct(prop, value, struct);
  }

  /** Like `props`, for those of a public construct. A subclass may pass additional props of its own. */
  public constructProps<T>(value: T, struct: StructName, isSubclass: boolean): T {
    noteOrigin(this.scope as Construct);
    return this.struct('props', value, struct, isSubclass);
  }

  /** Like `props`, for an optional struct: returns `{}` for `undefined`. */
  public optionalProps<T extends object>(prop: string, value: T | undefined, struct?: StructName): T {
    return value === undefined ? {} as T : this.props(prop, value, struct);
  }

  /** Checks the class of a value. `example` names a way to create an instance. */
  public instance(prop: string, value: unknown, type: Class, example: string): void {
    this.that(value instanceof (type as any), () => `${prop} must be made by ${example}, got ${quote(value)}`);
  }

  /** Checks the value of an enum. Accepts `undefined`. */
  public oneOf(prop: string, value: string | undefined, values: string[]): void {
    this.that(value === undefined || values.includes(value), () => `${prop} must be one of ${values.join(', ')}, got ${quote(value)}`);
  }

  public boolean(prop: string, value: unknown): void {
    this.that(typeof value === 'boolean', () => `${prop} must be true or false, got ${quote(value)}`);
  }

  public string(prop: string, value: unknown): void {
    this.that(typeof value === 'string', () => `${prop} must be a string, got ${quote(value)}: put it in quotes`);
    this.that(!INVALID_CHARACTER.test(value as string), () => `${prop} must not contain NUL characters or unpaired surrogates, got ${quote(value)}: leave them out`);
  }

  /** Checks a list and each of its elements. */
  public list(prop: string, value: unknown, element: (prop: string, value: any) => void): void {
    if (!Array.isArray(value)) {
      throw this.error(`${prop} must be a list, got ${quote(value)}: put it in brackets`);
    }
    // not `forEach`, which skips holes
    for (const [i, item] of value.entries()) {
      element(`${prop}[${i}]`, item);
    }
  }

  /** Checks that a value is a plain object. */
  public map(prop: string, value: unknown): void {
    if (!isPlain(value)) {
      throw this.error(`${prop} must be an object such as { name: 'value' }, got ${quote(value)}`);
    }
  }

  /** A program and its arguments. */
  public command(prop: string, value: unknown, hint: string): void {
    this.list(prop, value, (item, text) => this.string(item, text));
    const command = value as string[];
    this.that(command.length > 0 && command[0].trim() !== '', () => `${prop} is empty: ${hint}`);
  }

  /** `reserve` is the length of the longest suffix that is appended to this name. */
  public dnsLabel(prop: string, value: string, reserve = 0): void {
    const longest = 63 - reserve;
    this.that(typeof value === 'string' && DNS_LABEL.test(value),
      () => `${prop} must be a DNS label (lower-case letters, digits and '-', starting with a letter), got ${quote(value)}: use a name such as 'my-app'`);
    this.that(value.length <= longest,
      () => `${prop} must have at most ${longest} characters so that the names derived from it fit, got ${value.length} (${quote(value)}): use a shorter name`);
  }

  public objectName(prop: string, value: string): void {
    this.that(isObjectName(value), () => `${prop} must be the name of an object (lower-case letters, digits, '-' and '.'), got ${quote(value)}`);
  }

  public namespace(prop: string, value: string): void {
    this.that(isObjectName(value) && value.length <= 63 && !value.includes('.'),
      () => `${prop} must be the name of a namespace (lower-case letters, digits and '-', at most 63), got ${quote(value)}: use a name such as 'shop'`);
  }

  /** The key of a label or an annotation. */
  public qualifiedName(prop: string, value: string): void {
    this.that(value !== 'constructor', () => `${prop} can't be called 'constructor', which cdk8s mistakes for the class of the map: use another name`);
    this.that(typeof value === 'string' && isQualifiedName(value), () => `${prop} must be a name such as 'example.com/limit', got ${quote(value)}`);
  }

  /** Checks the keys and values of labels. */
  public labels(prop: string, value: unknown): void {
    this.map(prop, value);
    for (const [label, text] of Object.entries(value as object)) {
      this.qualifiedName(`${prop} label`, label);
      this.that(isLabelValue(text), () => `${prop} label ${label} must have at most 63 letters, digits, '-', '_' and '.', got ${quote(text)}`);
    }
  }

  /** Checks the name of an environment variable. `prop` names the prop that contains it. */
  public variableName(prop: string, value: string): void {
    this.that(VARIABLE.test(value), () => `${prop}: a variable's name must have letters, digits and '_' only and start with no digit, got ${quote(value)}`);
  }

  /** A fully qualified host name, possibly with a wildcard as its first label. */
  public host(prop: string, value: string): void {
    const labels = typeof value === 'string' ? value.replace(/^\*\./, '').split('.') : [];
    this.that(typeof value === 'string' && value.length <= 253 && value.includes('.') && !isIPv4(value)
      && labels.every((label) => label.length <= 63 && DNS_SUBDOMAIN.test(label)),
    () => `${prop} must be a host name such as 'shop.example.com', got ${quote(value)}`);
  }

  public port(prop: string, value: number): void {
    this.that(isPort(value), () => `${prop} must be a port from 1 to 65535, got ${quote(value)}`);
  }

  public integer(prop: string, value: number, min: number, max = MAX_INT32): void {
    const range = () => max === MAX_INT32 && !(typeof value === 'number' && value > max) ? `of at least ${min}` : `from ${min} to ${max}`;
    this.that(Number.isInteger(value) && value >= min && value <= max, () => `${prop} must be a whole number ${range()}, got ${quote(value)}`);
  }

  /** A numeric user that isn't root. */
  public user(prop: string, value: number): void {
    this.that(Number.isInteger(value) && value >= 1 && value <= MAX_INT32,
      () => `${prop} must be a whole number from 1 to ${MAX_INT32}, got ${quote(value)}`);
  }

  public cpu(prop: string, value: string): void {
    this.that(typeof value === 'string' && CPU.test(value),
      () => `${prop} must be a number of cores or millicores such as '2' or '250m', got ${quote(value)}`);
    const cores = Number.parseFloat(value) / (value.endsWith('m') ? 1000 : 1);
    this.that(cores > 0, () => `${prop} must be more than 0, got ${quote(value)}`);
    this.that(cores <= MAX_CORES, () => `${prop} must be at most ${MAX_CORES} cores, got ${quote(value)}: use a value that fits on a node`);
  }

  public size(prop: string, value: Size, least?: Size): void {
    this.that(typeof value?.toKibibytes === 'function', () => `${prop} must be a Size such as Size.gibibytes(1), got ${quote(value)}`);
    const kibibytes = orNaN(() => value.toKibibytes({ rounding: SizeRoundingBehavior.NONE }));
    this.that(Number.isInteger(kibibytes), () => `${prop} must be a whole number of KiB, got ${quote(value)}: use a smaller unit`);
    this.that(kibibytes > 0, () => `${prop} must be more than 0, got ${quote(value)}`);
    this.that(kibibytes <= MAX_KIBIBYTES, () => `${prop} must be less than 8 EiB, the largest quantity in Kubernetes, got ${quote(value)}: use a smaller size`);
    if (least !== undefined) {
      this.that(kibibytes >= least.toKibibytes(), () => `${prop} must be at least ${least.asString()}, got ${quote(value)}: use a larger size`);
    }
  }

  /** Accepts a whole number of seconds, and returns it. */
  public seconds(prop: string, value: Duration): number {
    this.that(typeof value?.toMilliseconds === 'function', () => `${prop} must be a Duration such as Duration.seconds(10), got ${quote(value)}`);
    const seconds = orNaN(() => value.toMilliseconds({ integral: false }) / 1000);
    this.that(Number.isInteger(seconds), () => `${prop} must be a whole number of seconds, got ${seconds}`);
    this.that(seconds <= MAX_INT32, () => `${prop} must be at most ${MAX_INT32} seconds, got ${seconds}: use a shorter time`);
    return seconds;
  }

  /** Like `seconds`, with a minimum. */
  public secondsFrom(prop: string, value: Duration, min: number): number {
    const seconds = this.seconds(prop, value);
    this.integer(`${prop} in seconds`, seconds, min);
    return seconds;
  }

  /** Accepts an image that is pinned by a tag or a digest, and returns its tag. */
  public image(prop: string, value: string): string | undefined {
    this.given(prop, value, 'name one such as \'ghcr.io/acme/web:1.4.2\'');
    const parts = typeof value === 'string' ? parseImage(value) : undefined;
    this.that(parts !== undefined, () => `${prop} must be an image reference such as 'ghcr.io/acme/web:1.4.2', got ${quote(value)}`);
    this.that(parts!.tag === undefined || !isMovingTag(parts!.tag) || parts!.digest !== undefined,
      () => `${prop} must not use the tag '${parts!.tag}', which can point to a different image at any time, got ${quote(value)}: name a version or a digest`);
    this.that(parts!.tag !== undefined || parts!.digest !== undefined, () => `${prop} has no tag, got ${quote(value)}: name a version or a digest`);
    return parts!.tag;
  }

  public path(prop: string, value: string): void {
    this.that(typeof value === 'string' && value.startsWith('/'), () => `${prop} must be a path that starts with '/', got ${quote(value)}`);
    this.that(!/\s/.test(value), () => `${prop} must be a path without white space, got ${quote(value)}: leave it out, or write a space in a URL as %20`);
    this.string(prop, value);
  }

  /** A mount path in a container. */
  public mountPath(prop: string, value: string): void {
    this.that(typeof value === 'string' && value.startsWith('/'), () => `${prop} must be a path that starts with '/', got ${quote(value)}`);
    this.string(prop, value);
    this.that(!/[^\S ]| $/.test(value), () => `${prop} must not have line breaks, tabs or a space at its end, got ${quote(value)}: leave them out`);
    this.unambiguousPath(prop, value);
    this.that(value !== '/' && !value.endsWith('/') && !value.includes(':') && !/\/\.\.?(\/|$)/.test(value),
      () => `${prop} must be a path in a container such as '/etc/app/app.ini', without ':' and without '/' at its end, got ${quote(value)}`);
    this.that(!SYSTEM_PATH.test(value), () => `${prop} is a reserved system path, got ${quote(value)}: use another path`);
  }

  /** A key of a ConfigMap or a Secret. */
  public dataKey(prop: string, value: string): void {
    this.that(typeof value === 'string' && DATA_KEY.test(value), () => `${prop} must be a key of letters, digits, '-', '_' and '.', got ${quote(value)}`);
  }

  /** A path without empty, relative or encoded segments. */
  public normalizedPath(prop: string, value: string): void {
    this.path(prop, value);
    this.unambiguousPath(prop, value);
  }

  private unambiguousPath(prop: string, value: string): void {
    this.that(!AMBIGUOUS_PATH.test(value), () => `${prop} must be a path without '//', '/./', '/../' and '%2F', got ${quote(value)}`);
  }

  private struct<T>(prop: string, value: T, struct: StructName | undefined, isSubclass = false): T {
    const state: Copying = { parents: [], hasNull: false };
    const copy = this.read(prop, state, value);
    if (copy === undefined) {
      throw this.error(`${prop} must be an object such as { name: value }, got ${quote(value)}`);
    }
    const path = prop === 'props' ? '' : prop;
    const known = struct === undefined ? copy : checkStruct(this, path, copy, struct, isSubclass);
    // the props of a subclass may have any value
    const at = state.hasNull ? findNull(known, new Set()) : undefined;
    this.that(at === undefined, () => `${`${path}${at}`.replace(/^\./, '')} is null: give it a value, or leave it out`);
    return known;
  }

  /** Copies a plain object. A getter may throw. */
  private read<T>(prop: string, state: Copying, value: T): T | undefined {
    try {
      return isPlain(value) ? copyWith(state, value) : undefined;
    } catch (error) {
      throw this.error(`${prop} can't be read: ${quote(error)}`);
    }
  }
}

const run = (step: () => unknown): unknown => step();

/** Returns NaN for a `Size` or `Duration` that wasn't created from a number. */
function orNaN(measure: () => number): number {
  try {
    return measure();
  } catch {
    return Number.NaN;
  }
}

export function isPort(value: number): boolean {
  return Number.isInteger(value) && value >= 1 && value <= 65535;
}

function isObjectName(value: unknown): boolean {
  return typeof value === 'string' && value.length <= 253 && DNS_SUBDOMAIN.test(value);
}

function isQualifiedName(value: string): boolean {
  const [name, prefix, ...rest] = value.split('/').reverse();
  return rest.length === 0 && name !== '' && isLabelValue(name) && (prefix === undefined || isObjectName(prefix));
}

/** Whether a value has the length and the characters that labels allow. @see https://kubernetes.io/docs/concepts/overview/working-with-objects/labels/ */
export function isLabelValue(value: unknown): boolean {
  return typeof value === 'string' && value.length <= 63 && /^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$/.test(value);
}

/** Rejects duplicates. `message` receives the first one. */
export function checkUnique(check: Check, values: string[], message: (value: string) => string): void {
  const twice = values.find((value, i) => values.indexOf(value) !== i);
  check.that(twice === undefined, () => message(String(twice)));
}
