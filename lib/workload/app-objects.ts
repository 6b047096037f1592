import { ApiObject, Chart } from 'cdk8s';
import type { IConstruct } from 'constructs';
import { Slot } from '../core';
import { WarningReview, isEmitted } from '../core/manifest';
import { GeneratedSecret, GeneratedSecrets } from './generated-secrets';

const OBJECTS = new Slot<AppObjects>('app-objects');

/** The kinds whose controller creates a Secret. */
const SECRET_SOURCES = ['ExternalSecret', 'SealedSecret'];

/** An object of the app, or a Secret that one of its Jobs generates. */
export type Source = ApiObject | GeneratedSecret;

/** Finds the objects of an app by the names that pods refer to, whichever construct has created them. */
export class AppObjects {
  /** Call it before the synthesis. */
  public static of(scope: IConstruct): AppObjects {
    return OBJECTS.ensure(scope.node.root, () => new AppObjects(scope.node.root));
  }

  private index?: Map<string, Source>;
  /** Until the first synthesis, constructs are still being added. */
  private isComplete = false;

  private constructor(private readonly root: IConstruct) {
    const renew = (): string[] => {
      [this.index, this.isComplete] = [undefined, true];
      return [];
    };
    // the review renders all objects, before any other validation
    WarningReview.beforeEachStep(root, renew);
    root.node.addValidation({ validate: renew });
  }

  /** Returns the search for one namespace. A `Secret` can also be the ExternalSecret or SealedSecret that creates it. */
  public in(namespace: string | undefined): (kind: string, name: string) => Source | undefined {
    const index = this.index ?? new Map(this.root.node.findAll().flatMap(entriesOf));
    this.index = this.isComplete ? index : undefined;
    return (kind, name) => index.get(keyOf(kind, namespace, name));
  }
}

function keyOf(kind: string, namespace: string | undefined, name: string): string {
  return `${kind} ${namespace ?? ''}/${name}`;
}

function entriesOf(construct: IConstruct): [string, Source][] {
  if (construct instanceof GeneratedSecrets) {
    return construct.secrets.map((secret) => [keyOf('Secret', Chart.of(construct).namespace, secret.name), secret]);
  }
  if (!ApiObject.isApiObject(construct)) {
    return [];
  }
  const { kind, name, metadata: { namespace } } = construct as ApiObject;
  const target = kind === 'ExternalSecret' && !isEmitted(construct) ? construct.toJson()?.spec?.target?.name : undefined;
  return [[keyOf(SECRET_SOURCES.includes(kind) ? 'Secret' : kind, namespace, target ?? name), construct]];
}
