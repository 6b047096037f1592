import { ApiObject, App, Chart } from 'cdk8s';
import type { Construct, IConstruct } from 'constructs';
import { Slot, Warnings } from '..';
import { podTemplateOf, selects } from '../../analysis/objects';
import { isClusterWide } from './manifest-check';
import { isEmitted, isPatched } from './patch';
import { ENDPOINTS, derivedNamesOf } from './derived-names';
import { checkSharedFiles } from './plain-app';
import { throwErrors } from './validation';

const NAMES = new Slot<Names>('names');

/** A name that is in use without being in the manifests: an object that is created at run time, or an address of an Ingress. */
export interface Claim {
  /** The group and kind, such as `core/Secret`. Any other word for names that aren't those of objects. */
  readonly kind: string;
  readonly name: string;
  /** Its creator and a verb, for error messages: `a Job creates`. */
  readonly creator: string;
  /** Whether it is cluster-scoped. */
  readonly clusterWide?: boolean;
}

/** A reference in the user's props to an object that is managed elsewhere. */
export interface Reference {
  readonly kind: string;
  readonly name: string;
  /** The name of the prop in error messages. */
  readonly prop: string;
  /** The creator whose objects may be referenced. */
  readonly except?: string;
}

interface Selection {
  readonly labels: { [key: string]: string };
  /** Whether the selector is adopted, so that it can also match other pods of the library. */
  readonly isAdopted: boolean;
}

/** An existing object that only one construct may use. */
export interface ExclusiveUse {
  readonly kind: string;
  readonly name: string;
  /** The name of the prop in error messages. */
  readonly prop: string;
  /** The solution in the error message if two constructs use it. */
  readonly hint: string;
}

type Owned<T> = T & { readonly owner: Construct };

/**
 * The registry of all names that an app uses: its objects, objects that are created at run time, and the addresses of Ingresses. A duplicate is an
 * error, because the last object that is applied would silently replace the first.
 *
 * Names are compared at each synthesis, after patches. Constructs that were removed from the tree are ignored.
 */
export class Names {
  public static of(scope: IConstruct): Names {
    const root = App.of(scope);
    return NAMES.ensure(root, () => new Names(root));
  }

  private readonly claims: Owned<Claim>[] = [];
  private readonly references: Owned<Reference>[] = [];
  private readonly selections: Owned<Selection>[] = [];
  private readonly held: Owned<ExclusiveUse>[] = [];
  private errors = new Map<IConstruct, string[]>();

  private constructor(private readonly root: IConstruct) {
    root.node.addValidation({ validate: () => this.validate() });
  }

  /** Reserves the name of an object that is created for a construct at run time. */
  public claim(owner: Construct, claim: Claim): void {
    this.claims.push({ owner, ...claim });
  }

  /** Records that a construct refers to an object that it doesn't create. */
  public refer(owner: Construct, reference: Reference): void {
    this.references.push({ owner, ...reference });
  }

  /** Records that a construct needs an existing object exclusively. */
  public hold(owner: Construct, held: ExclusiveUse): void {
    this.held.push({ ...held, owner });
  }

  /** Records the pod selector of a construct. */
  public select(owner: Construct, labels: { [key: string]: string }, isAdopted = false): void {
    this.selections.push({ labels, isAdopted, owner });
  }

  /** Returns the conflicts between the constructs of the app, by construct. */
  public errorsIn(nodes: IConstruct[]): Map<IConstruct, string[]> {
    this.errors = new Map();
    this.checkAll(nodes);
    return this.errors;
  }

  /** Throws, because cdk8s would report returned errors with the path of the app instead of that of their construct. */
  private validate(): string[] {
    const nodes = this.root.node.findAll();
    const errors = this.errorsIn(nodes);
    if (errors.size > 0) {
      const others = nodes.filter((one) => one !== this.root);
      throwErrors(others, (one) => [...one.node.validate(), ...Warnings.lateErrorsOf(one), ...errors.get(one) ?? []]);
    }
    return [];
  }

  private checkAll(nodes: IConstruct[]): void {
    const inTree = new Set<IConstruct>(nodes);
    const taken = this.collectClaims(inTree);
    const objects = nodes.filter((node): node is ApiObject => ApiObject.isApiObject(node));
    objects.filter((object) => isEmitted(object) && object.kind === 'Service').forEach((service) => {
      const { name, namespace } = identity(service);
      taken.set(key(ENDPOINTS, namespace, name), { kind: ENDPOINTS, name, creator: 'Kubernetes keeps', owner: service });
    });
    this.checkDuplicates(objects, taken);
    checkSharedFiles(this.root, objects);
    objects.filter((object) => !isEmitted(object)).forEach((object) => this.checkDerivedNames(object, taken));
    for (const { owner, kind, name, prop, except } of this.references.filter((reference) => inTree.has(reference.owner))) {
      const claim = taken.get(key(kind, Chart.of(owner).namespace, name));
      if (claim !== undefined && claim.creator !== except) {
        this.report(owner, `${prop} is '${name}', which is the ${title(kind)} that ${claim.creator} for ${claim.owner.node.path}: name one of your own`);
      }
    }
    this.checkExclusiveUse(inTree);
    const selections = this.selections.filter(({ owner }) => inTree.has(owner));
    const isAnyAdopted = selections.some(({ isAdopted }) => isAdopted);
    objects.filter((object) => hasPods(object) && (isAnyAdopted || isPatched(object)))
      .forEach((object) => this.checkSelectors(object, selections));
  }

  private collectClaims(inTree: Set<IConstruct>): Map<string, Owned<Claim>> {
    const taken = new Map<string, Owned<Claim>>();
    for (const claim of this.claims.filter(({ owner }) => inTree.has(owner))) {
      const { owner, kind, name, creator } = claim;
      const own = key(kind, claim.clusterWide ? undefined : Chart.of(owner).namespace, name);
      const other = taken.get(own);
      if (other === undefined) {
        taken.set(own, claim);
      } else if (other.owner !== owner) {
        this.report(owner, `the ${title(kind)} '${name}' is one that ${creator} for it, and that ${other.creator} for ${other.owner.node.path}: ${hintForDuplicate(owner, other.owner)}`);
      }
    }
    return taken;
  }

  private checkDuplicates(objects: ApiObject[], taken: Map<string, Owned<Claim>>): void {
    const first = new Map<string, ApiObject>();
    for (const object of objects) {
      const { name, namespace } = identity(object);
      const wide = isClusterWide(object);
      const own = key(`${object.apiGroup}/${object.kind}`, wide ? undefined : namespace, name);
      const [other, claim] = [first.get(own), taken.get(own)];
      if (claim !== undefined) {
        this.report(object, `the ${object.kind} '${name}' is one that ${claim.creator} for ${claim.owner.node.path}: give it another name`);
      } else if (other !== undefined) {
        const where = wide ? '' : ' in the same namespace';
        this.report(object, `a second ${object.kind} is called '${name}'${where}, the first is at ${other.node.path}: ${hintForDuplicate(object, other)}`);
      } else {
        first.set(own, object);
      }
    }
  }

  private checkExclusiveUse(inTree: Set<IConstruct>): void {
    const first = new Map<string, Owned<ExclusiveUse>>();
    for (const held of this.held.filter(({ owner }) => inTree.has(owner))) {
      const own = key(held.kind, Chart.of(held.owner).namespace, held.name);
      const other = first.get(own);
      if (other === undefined) {
        first.set(own, held);
      } else if (other.owner !== held.owner) {
        this.report(held.owner, `${held.prop} is the ${title(held.kind)} '${held.name}', which ${other.owner.node.path} has already: ${held.hint}`);
      }
    }
  }

  /** Reports conflicts with the objects that controllers create for an object of the user, such as the Secret of a Certificate. */
  private checkDerivedNames(object: ApiObject, taken: Map<string, Owned<Claim>>): void {
    for (const { kind, namespace, name } of derivedNamesOf(object)) {
      const claim = taken.get(key(kind, namespace, name));
      if (claim !== undefined) {
        this.report(object, `the ${title(kind)} '${name}' is one that ${claim.creator} for ${claim.owner.node.path}: give it another name`);
      }
    }
  }

  /** Reports unrelated pods that match a selector: the Service, the PodDisruptionBudget and the NetworkPolicy would apply to them. */
  private checkSelectors(object: ApiObject, selections: Owned<Selection>[]): void {
    const manifest = object.toJson();
    const labels = manifest && podTemplateOf(manifest)?.metadata?.labels;
    for (const { owner, labels: selector, isAdopted } of selections) {
      const isOurs = object.node.scopes.includes(owner);
      const isSelected = labels !== undefined && selects({ matchLabels: selector }, labels);
      if (!isOurs && isSelected && Chart.of(owner).namespace === manifest.metadata?.namespace) {
        const shown = Object.entries(selector).map(([label, value]) => `${label}=${value}`).join(', ');
        const hint = isAdopted ? 'adopt them in only one construct, or name more labels' : 'give them other labels';
        this.report(object, `its pods carry ${shown}, by which ${owner.node.path} selects its own: ${hint}`);
      }
    }
  }

  private report(construct: IConstruct, error: string): void {
    this.errors.set(construct, [...(this.errors.get(construct) ?? []), error]);
  }
}

function hasPods({ kind }: ApiObject): boolean {
  return ['Pod', 'Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet', 'ReplicationController', 'Rollout', 'Job', 'CronJob'].includes(kind);
}

/** Returns the final name and namespace. Renders the object only if a patch may have changed them. */
function identity(object: ApiObject): { readonly name: string; readonly namespace?: string } {
  // a CustomResourceDefinition is slow to render, and its name follows from its spec
  const metadata = isPatched(object) && object.kind !== 'CustomResourceDefinition' ? metadataOf(object) : undefined;
  // an object with `generateName` has no name
  return metadata?.name === undefined ? { name: object.name, namespace: object.metadata.namespace } : metadata;
}

function metadataOf(object: ApiObject): any {
  try {
    return object.toJson()?.metadata;
  } catch (error) {
    if (isEmitted(object)) {
      throw error;
    }
    // a lazy value of the user may need a later validation. If not, the error recurs when the object is written
    return undefined;
  }
}

function title(kind: string): string {
  return kind.slice(kind.lastIndexOf('/') + 1);
}

function key(kind: string, namespace: string | undefined, name: string): string {
  return `${kind} ${namespace ?? ''}/${name}`;
}

/** Charts with the same names are often meant for different clusters. They can't share a folder, which is applied as a whole. */
function hintForDuplicate(one: IConstruct, other: IConstruct): string {
  const forClusters = Chart.of(one) === Chart.of(other) ? '' : ', or, if the charts are for different clusters, create an app with its own outdir for each cluster';
  return `give one of them another name${forClusters}`;
}
