import { KEY_CHANGES, SECRETS_MANAGER, keyChangesAfter } from '../releases/rules';
import type { KubeObject } from '../../analysis/objects';
import { InputError } from '../terminal';
import type { Session } from './session';

const PREVIOUS = '-previous-values';
/** The annotation of the previous values with the keys that didn't exist, as JSON. */
const ADDED_KEYS = 'cdk8s-patterns/added-keys';
/** Their annotation with the keys of the last change, as JSON. In the format of 3082c263, these are all keys. */
const LAST_KEYS = 'cdk8s-patterns/last-keys';
/** Kubernetes uses these keys only in a Secret of their type. */
const TYPES = new Map([
  ['.dockerconfigjson', 'kubernetes.io/dockerconfigjson'],
  ['tls.crt,tls.key', 'kubernetes.io/tls'],
]);

/** New values by their keys. A key without one is removed. */
export type Changes = Map<string, Buffer | undefined>;

/** Returns the values of a Secret. */
export function valuesOf(secret: KubeObject | undefined): Map<string, Buffer> {
  return new Map(Object.entries<string>(secret?.data ?? {}).map(([key, value]) => [key, Buffer.from(value, 'base64')]));
}

/** Returns the reference to a Secret. */
export function secretCalled(name: string, namespace: string): KubeObject {
  return { apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace } };
}

/**
 * One Secret in the cluster. Values go through the standard input of kubectl. Until the programs run with a change,
 * a second Secret has the previous values.
 */
export class SecretStore {
  public static async open(session: Session, name: string): Promise<SecretStore> {
    const [{ cluster, namespace }, names] = [session, [name, name + PREVIOUS]];
    const found = await cluster.find(names.map((one) => secretCalled(one, namespace)), namespace);
    const [secret, previous] = names.map((one) => found.find(({ metadata }) => metadata.name === one));
    return new SecretStore(session, name, secret, previous?.metadata.annotations?.[ADDED_KEYS] ? previous : undefined);
  }

  private constructor(
    private readonly session: Session, public readonly name: string, public secret: KubeObject | undefined,
    private previous: KubeObject | undefined,
  ) {}

  /** The changes that bring back the values with which the programs last ran. */
  public get undoing(): Changes {
    const added: string[] = JSON.parse(this.previous?.metadata.annotations?.[ADDED_KEYS] ?? '[]');
    return new Map([...added.map((key): [string, undefined] => [key, undefined]), ...valuesOf(this.previous)]);
  }

  /** The keys of the last change that the programs aren't known to run with. */
  public get lastKeys(): string[] {
    return JSON.parse(this.previous?.metadata.annotations?.[LAST_KEYS] ?? 'null') ?? [...this.undoing.keys()];
  }

  /** Returns those of the changes that have an effect. */
  public effective(changes: Changes): Changes {
    const values = valuesOf(this.secret);
    return new Map([...changes].filter(([key, value]) => value ? !values.get(key)?.equals(value) : values.has(key)));
  }

  /** Keeps the present values of keys. An earlier change that hasn't come into effect keeps its older ones. */
  public async remember(keys: string[], isInEffect: (key: string) => boolean): Promise<void> {
    const values = valuesOf(this.secret);
    const earlier = [...this.undoing].filter(([key]) => !isInEffect(key));
    const undoing: Changes = new Map([...keys.map((key) => [key, values.get(key)] as const), ...earlier]);
    const added = [...undoing].filter(([, value]) => !value).map(([key]) => key);
    const { apiVersion, kind, metadata } = this.secret!;
    const base = this.previous ?? secretCalled(this.name + PREVIOUS, this.session.namespace);
    const ownerReferences = [{ apiVersion, kind, name: metadata.name, uid: metadata.uid! }];
    this.previous = await this.save({ ...base, metadata: { ...base.metadata, ownerReferences }, data: {} }, undoing,
      { [ADDED_KEYS]: JSON.stringify(added), [LAST_KEYS]: JSON.stringify(keys) });
  }

  public async forget(): Promise<void> {
    const { kubectl, namespace } = this.session;
    if (this.previous !== undefined) {
      await kubectl.run(['delete', 'secret', this.name + PREVIOUS, `--namespace=${namespace}`, '--ignore-not-found']);
    }
  }

  /** Creates the Secret, or changes it unless it has changed since it was read. */
  public async write(changes: Changes): Promise<void> {
    const keys = [...changes.keys()];
    const base = this.secret
      ?? { ...secretCalled(this.name, this.session.namespace), type: TYPES.get(keys.sort().join()) };
    this.secret = await this.save(base, changes, { [KEY_CHANGES]: keyChangesAfter(this.secret, keys) });
  }

  private async save(base: KubeObject, changes: Changes, annotations: object): Promise<KubeObject> {
    const values = [...new Map([...valuesOf(base), ...changes])];
    const { managedFields: _, ...metadata } = base.metadata;
    const object = {
      ...base,
      metadata: { ...metadata, annotations: { ...metadata.annotations, ...annotations } },
      data: Object.fromEntries(values.map(([key, value]) => [key, value?.toString('base64')])),
    };
    const verb = base.metadata.resourceVersion === undefined ? 'create' : 'replace';
    const args = [verb, '--filename=-', `--field-manager=${SECRETS_MANAGER}`, '--output=json', '--show-managed-fields'];
    return JSON.parse(await this.session.kubectl.run(args, { input: JSON.stringify(object) }).catch((error) => {
      throw /\((Conflict|AlreadyExists)\)/.test(error.message)
        ? new InputError(`another command has changed the Secret ${this.name} meanwhile: repeat yours`) : error;
    }));
  }
}
