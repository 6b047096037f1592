import { ApiObject, App, Lazy } from 'cdk8s';
import type { ApiObjectMetadata, ApiObjectProps, GroupVersionKind, JsonPatch } from 'cdk8s';
import { Construct } from 'constructs';
import { Exemption, addExemptions, tidy } from '..';
import { withLibraryMark, withOrigin } from '../../analysis/objects';
import { lateAnnotationsOf } from './late-annotations';
import { applyLateChanges } from './late-changes';
import { PatchList } from './patch-list';
import { checkManifest, hasConstructorKey, isClusterWide } from './manifest-check';
import { withLiteralDollars } from './flux-substitution';
import { Names } from './names';
import { withAnnotations } from './object-annotations';
import { CHANGES, isPatched } from './patch';
import { suggestProps } from './prop-hint';
import { withProtection } from './sync-options';
import { WarningReview } from './warning-review';

/** A kind and the type of its props: one of `Kube`, or a class that cdk8s generated for a custom resource. */
export interface EmittedKind<P> {
  readonly GVK: GroupVersionKind;
  /** Only provides the type of the props. It is never called, because generated classes drop fields that they don't know. */
  manifest?(props?: P): any;
}

/** All fields of an object except its metadata. */
export type Fields<P> = Omit<P, 'metadata'>;

interface EmitOptions<P> {
  readonly metadata: ApiObjectMetadata;
  /** The other fields, or a function that returns them at each synthesis. */
  readonly props: Fields<P> | (() => Fields<P>);
  /** The top-level fields of `props`. Defaults to `spec`. */
  readonly fields?: string[];
  /** Returns additional linter exemptions for the patched manifest. */
  readonly exemptions?: (manifest: any) => Exemption[];
  /** Completes the patched manifest, for example with a name that depends on its content. */
  readonly afterPatches?: (manifest: any) => any;
}

/**
 * Creates an API object. All objects of the library are created here. The generated classes provide the types, but the fields are rendered unchanged:
 * spread in fields that these classes lack or spell differently. The result is a plain `ApiObject`, so users can patch any field of any Kubernetes
 * version.
 */
export function emit<P>(scope: Construct, id: string, kind: EmittedKind<P>, options: EmitOptions<P>): ApiObject {
  WarningReview.request(scope);
  Names.of(scope);
  return new EmittedObject(scope, id, kind.GVK, options);
}

const SPEC = ['spec'];

/** The number of built-in resolvers of an app. Custom resolvers can replace any value. */
const BUILT_IN_RESOLVERS = new App().resolvers.length;

/** Whether an object is rendered as it was created: it has no patch, and its app has no custom resolver. */
export function isUnmodified(object: ApiObject): boolean {
  return !isPatched(object) && App.of(object.chart).resolvers.length === BUILT_IN_RESOLVERS;
}

/** Returns the patched fields of an object of the library. Unlike `toJson`, it may leave out metadata and checks. */
export function fieldsOf(object: ApiObject): any {
  return isUnmodified(object) ? (object as EmittedObject).render() : object.toJson();
}

/** An `ApiObject` that validates its manifest after all patches. */
class EmittedObject extends ApiObject {
  private readonly changes = new PatchList(this);
  /** Its fields while cdk8s renders them. */
  private fields: any;

  public constructor(scope: Construct, id: string, { apiVersion, kind }: GroupVersionKind, private readonly options: EmitOptions<any>) {
    const metadata = withLibraryMark(withAnnotations(scope, kind, options.metadata));
    const props: ApiObjectProps & { [field: string]: unknown } = { apiVersion, kind, metadata };
    for (const field of options.fields ?? SPEC) {
      props[field] = Lazy.any({ produce: () => this.fields[field] });
    }
    super(scope, id, props);
    CHANGES.set(this, this.changes);
  }

  /** Returns its fields, without metadata and patches. */
  public render(isSorted?: boolean): any {
    const { props } = this.options;
    return tidy(typeof props === 'function' ? props() : props, isSorted);
  }

  /** Adds JSON patches. Adding a map keeps its existing entries. */
  public override addJsonPatch(...patches: JsonPatch[]): void {
    for (const patch of patches) {
      const { path, value } = this.changes.addOperation(patch);
      suggestProps(this, 'the patched', [path], value);
    }
  }

  public override toJson(): any {
    const json = this.unpatched();
    if (isClusterWide(this)) {
      // cdk8s sets the chart's namespace on every object
      delete json.metadata.namespace;
    }
    let patched = this.patched(json);
    const late = lateAnnotationsOf(this, patched);
    if (late !== undefined) {
      // before the patches, which can change or remove these annotations like all others
      const metadata = tidy({ ...json.metadata, annotations: { ...json.metadata.annotations, ...late } }, true);
      patched = this.patched({ ...json, metadata });
    }
    applyLateChanges(this, patched);
    const written = withLiteralDollars(this.options.afterPatches?.(patched) ?? patched);
    checkManifest(this, written);
    return withOrigin(withProtection(written, this.options.metadata));
  }

  private unpatched(): any {
    // not in the lazy values, whose errors cdk8s would wrap in its own. It sorts the keys itself
    this.fields = this.render(false);
    try {
      return super.toJson();
    } catch (error) {
      if (!hasConstructorKey(this.fields) || !isUnmodified(this)) {
        throw error;
      }
      // a valid name of a file
      return { apiVersion: this.apiVersion, kind: this.kind, metadata: this.metadata.toJson(), ...tidy(this.fields) };
    } finally {
      this.fields = undefined;
    }
  }

  private patched(json: any): any {
    if (this.changes.count === 0) {
      return json;
    }
    const manifest = this.changes.applyTo(json);
    const { apiVersion, kind, metadata, ...rest } = manifest;
    const exemptions = [...this.changes.exemptions, ...this.options.exemptions?.(manifest) ?? []];
    const annotations = exemptions.length > 0 ? { annotations: addExemptions(metadata?.annotations, exemptions) } : {};
    return { apiVersion, kind, metadata: { ...metadata, ...annotations }, ...rest };
  }
}
