/** The recommended label, which Helm overwrites in each object that it installs. */
export const MANAGED_BY = 'app.kubernetes.io/managed-by';
/** The label of the objects that this library has rendered. No template and no selector has it. */
export const LIBRARY_MARK = 'cdk8s-patterns/rendered';

/** Adds the mark to top-level metadata that has a role. Storage classes, which several apps share, have none. */
export function withLibraryMark<M extends { readonly labels?: { [key: string]: string } }>(metadata: M): M {
  const { labels } = metadata;
  const hasRole = labels?.[MANAGED_BY] !== undefined && labels['app.kubernetes.io/component'] !== undefined;
  return hasRole ? { ...metadata, labels: { ...labels, [LIBRARY_MARK]: 'true' } } : metadata;
}
