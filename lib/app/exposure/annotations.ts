import { Check, quote } from '../../core';

/** The annotations of an object: those of the user, and those that a dialect adds. */
export class Annotations {
  /** The annotations that were added or extended. */
  public readonly added: { [key: string]: string } = {};

  public constructor(private readonly check: Check, private readonly given: { [key: string]: string } = {}) {}

  public get all(): { [key: string]: string } {
    return { ...this.given, ...this.added };
  }

  /** Whether the user has set one of these annotations. */
  public has(...keys: string[]): boolean {
    return keys.some((key) => this.given[key] !== undefined);
  }

  /** Adds a value that follows from the app. An annotation of the user takes precedence. */
  public addDefault(key: string, value: string | undefined): void {
    if (value !== undefined && !this.has(key)) {
      this.added[key] = value;
    }
  }

  /** Adds the value of a prop, and rejects an annotation of the user that contradicts it. */
  public addFor(prop: string, key: string, value: string): void {
    this.check.that([undefined, value].includes(this.given[key]),
      `expose: ${prop} sets the annotation ${key} to ${quote(value)}, got ${quote(this.given[key])} as well: leave one of them out`);
    this.added[key] = value;
  }

  /** Adds items before and after those of a comma-separated list. */
  public addItems(key: string, before: string[], after: string[] = []): void {
    if (before.length + after.length > 0) {
      this.added[key] = [...before, this.all[key], ...after].filter(Boolean).join(',');
    }
  }
}
