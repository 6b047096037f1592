/** The differences of a project from the template. */
export interface Variant {
  /**
   * By the name of a constant or a function of the template: the text that replaces the paragraph with its declaration.
   * An empty text removes that paragraph.
   */
  readonly declarations?: { readonly [name: string]: string };
  /** Replacements in stages.ts. */
  readonly stages?: [old: string | RegExp, next: string][];
  /** Replacements in the README. */
  readonly readme?: [old: string | RegExp, next: string][];
}

/** The variants of one option, by its value. */
export interface Variants {
  readonly [choice: string]: Variant;
}
