/** A key of a label with its value. */
export type Label = readonly [key: string, value: unknown];

/** Narrows the search for the items that a selector matches, so that it doesn't grow with their number. */
export class LabelIndex<T> {
  private readonly byLabel = new Map<string, T[]>();

  public constructor(private readonly all: T[], labelsOf: (item: T) => object | undefined) {
    for (const item of all) {
      for (const label of Object.entries(labelsOf(item) ?? {})) {
        this.byLabel.getOrInsertComputed(label.join('='), () => []).push(item);
      }
    }
  }

  /** Returns the label that the fewest items have. */
  public rarestOf(labels: Label[]): Label | undefined {
    return labels.toSorted((a, b) => this.with(a).length - this.with(b).length)[0];
  }

  /** Returns the items with all of these labels, and perhaps others, in their order. */
  public candidates(labels: Label[]): T[] {
    return labels.length === 0 ? this.all : this.with(this.rarestOf(labels)!);
  }

  private with(label: Label): T[] {
    return this.byLabel.get(label.join('=')) ?? [];
  }
}
