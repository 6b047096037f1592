import { parseAllDocuments, stringify } from 'yaml';

/** Applies `change` to each object of the manifests. */
export function transformManifests(yaml: string, change?: (object: any) => void): string {
  if (!change) return yaml;
  return parseAllDocuments(yaml).map((document) => {
    const object = document.toJS();
    change(object);
    // kubectl reads an unquoted `off` as a boolean
    return stringify(object, { compat: 'yaml-1.1' });
  }).join('---\n');
}
