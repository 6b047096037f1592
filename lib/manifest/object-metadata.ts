import { ApiObjectMetadataDefinition } from 'cdk8s';
import type { ApiObject, ApiObjectMetadata, OwnerReference } from 'cdk8s';
import { inOrder } from '../core';

interface Strings {
  [key: string]: string;
}

/** The metadata of an object of the library. As long as it has only a name, labels and annotations, it renders several times faster than cdk8s. */
export class ObjectMetadata extends ApiObjectMetadataDefinition {
  private readonly own: { readonly labels: Strings; readonly annotations: Strings };
  private hasMore: boolean;

  public constructor(apiObject: ApiObject, metadata: ApiObjectMetadata) {
    const { name, chart } = apiObject;
    const { namespace: given, annotations } = metadata;
    const labels = Object.assign({}, chart.labels, metadata.labels);
    const own = { name, namespace: given ?? chart.namespace, labels, annotations, apiObject };
    const hasMore = Object.keys(metadata).some((field) => !(field in own));
    super(hasMore ? { ...metadata, ...own } : own);
    this.own = { labels, annotations: Object.assign({}, annotations) };
    this.hasMore = HAS_UNKNOWN_METHODS || hasMore;
  }

  public override addLabel(key: string, value: string): void {
    super.addLabel(key, value);
    this.own.labels[key] = value;
  }

  public override addAnnotation(key: string, value: string): void {
    super.addAnnotation(key, value);
    this.own.annotations[key] = value;
  }

  public override addFinalizers(...finalizers: string[]): void {
    super.addFinalizers(...finalizers);
    this.hasMore = true;
  }

  public override addOwnerReference(owner: OwnerReference): void {
    super.addOwnerReference(owner);
    this.hasMore = true;
  }

  public override add(key: string, value: any): void {
    super.add(key, value);
    this.hasMore = true;
  }

  /** Like `toJson()`, for apps without custom resolvers. */
  public toPlainJson(): any {
    const { name, namespace } = this;
    const annotations = sortedStrings(this.own.annotations);
    const labels = sortedStrings(this.own.labels);
    // a value may be a token
    if (this.hasMore || annotations === null || labels === null || typeof name !== 'string' || typeof (namespace ?? '') !== 'string') {
      return this.toJson();
    }
    const json: any = annotations === undefined ? {} : { annotations };
    if (labels !== undefined) {
      json.labels = labels;
    }
    json.name = name;
    if (typeof namespace === 'string') {
      json.namespace = namespace;
    }
    return json;
  }
}

/** Returns a sorted copy, `undefined` for an empty map, and `null` if a value isn't a string. */
function sortedStrings(map: Strings): Strings | undefined | null {
  let copy: Strings | undefined;
  const keys = inOrder(Object.keys(map));
  for (let i = 0; i < keys.length; i++) {
    const value = map[keys[i]];
    if (typeof value !== 'string') {
      return null;
    }
    (copy ??= {})[keys[i]] = value;
  }
  return copy;
}

const KNOWN_METHODS = [...Object.getOwnPropertyNames(ObjectMetadata.prototype), 'getLabel', 'toJson'];
/** A later release of cdk8s may have more ways to change metadata. */
const HAS_UNKNOWN_METHODS = Object.getOwnPropertyNames(ApiObjectMetadataDefinition.prototype).some((method) => !KNOWN_METHODS.includes(method));
