import { ApiObjectMetadataDefinition } from 'cdk8s';
import type { ApiObject, ApiObjectMetadata, OwnerReference } from 'cdk8s';
import { tidy } from '../core';

interface Strings {
  [key: string]: string;
}

/** The metadata of an object of the library. As long as it has only a name, labels and annotations, it renders several times faster than cdk8s. */
export class ObjectMetadata extends ApiObjectMetadataDefinition {
  private readonly own: { readonly labels: Strings; readonly annotations: Strings };
  private hasMore: boolean;

  public constructor(apiObject: ApiObject, metadata: ApiObjectMetadata) {
    const { name, chart } = apiObject;
    const labels = Object.assign({}, chart.labels, metadata.labels);
    super(Object.assign({}, metadata, { name, namespace: metadata.namespace ?? chart.namespace, labels, apiObject }));
    this.own = { labels, annotations: Object.assign({}, metadata.annotations) };
    this.hasMore = HAS_UNKNOWN_METHODS || Object.keys(metadata).some((field) => !FIELDS.includes(field));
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
    const { name, namespace, own: { labels, annotations } } = this;
    const values = [name, namespace ?? '', ...Object.values(labels), ...Object.values(annotations)];
    // a value may be a token
    if (this.hasMore || values.some((value) => typeof value !== 'string')) {
      return this.toJson();
    }
    return tidy({ annotations: unlessEmpty(annotations), labels: unlessEmpty(labels), name, namespace }, true);
  }
}

const unlessEmpty = (map: Strings): Strings | undefined => Object.keys(map).length > 0 ? map : undefined;

const FIELDS = ['name', 'namespace', 'labels', 'annotations'];
const KNOWN_METHODS = [...Object.getOwnPropertyNames(ObjectMetadata.prototype), 'getLabel', 'toJson'];
/** A later release of cdk8s may have more ways to change metadata. */
const HAS_UNKNOWN_METHODS = Object.getOwnPropertyNames(ApiObjectMetadataDefinition.prototype).some((method) => !KNOWN_METHODS.includes(method));
