import { ApiObjectMetadataDefinition } from 'cdk8s';
import { inOrder } from '../core';

interface Strings {
  [key: string]: string;
}

/** The fields in which cdk8s keeps metadata. It has no public way to read them, except for the slow `toJson()`. */
const FIELDS = ['_additionalAttributes', 'annotations', 'apiObject', 'finalizers', 'labels', 'name', 'namespace', 'ownerReferences'];
/** Another release of cdk8s may have other fields. */
const IS_KNOWN_RELEASE = Object.keys(new ApiObjectMetadataDefinition({ apiObject: undefined as never })).sort().join() === FIELDS.join();
const PLAIN_FIELDS = ['name', 'namespace', 'labels', 'annotations'];

/** Like `toJson()`, for apps without custom resolvers. Several times faster if there are only a name, labels and annotations. */
export function renderMetadata(metadata: ApiObjectMetadataDefinition): any {
  return (IS_KNOWN_RELEASE ? renderPlain(metadata) : undefined) ?? metadata.toJson();
}

function renderPlain({ name, namespace, labels, annotations, finalizers, ownerReferences, _additionalAttributes: given }: any): object | undefined {
  const json: any = {};
  // a value may be a token
  const isPlain = finalizers.length + ownerReferences.length === 0 && Object.keys(given).every((field) => PLAIN_FIELDS.includes(field))
    && typeof name === 'string' && typeof (namespace ?? '') === 'string'
    && addStrings(json, 'annotations', annotations) && addStrings(json, 'labels', labels);
  json.name = name;
  if (typeof namespace === 'string') {
    json.namespace = namespace;
  }
  return isPlain ? json : undefined;
}

/** Adds a sorted copy of a map, unless it is empty. Returns whether all values are strings. */
function addStrings(json: any, field: string, map: Strings): boolean {
  const keys = inOrder(Object.keys(map));
  const copy: Strings = {};
  for (let i = 0; i < keys.length; i++) {
    const value = map[keys[i]];
    if (typeof value !== 'string') {
      return false;
    }
    copy[keys[i]] = value;
  }
  if (keys.length > 0) {
    json[field] = copy;
  }
  return true;
}
