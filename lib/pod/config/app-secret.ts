import { Chart } from 'cdk8s';
import type { Construct } from 'constructs';
import { Check, copyOf, isPlain, closest, quote } from '../../core';
import { Names } from '../../core/manifest';
import { declareExisting } from './declared-secrets';
import { ExternalSecretProps, emitExternalSecret } from './external-secret';
import { knownKeys } from './known-keys';
import { SealedSecretProps, emitSealedSecret } from './sealed-secret';
import { KEYS_OF_TYPE, SecretType, requireType } from './secret-type';

/** With more keys, an error names only the one that the user may have meant. */
const MAX_LISTED_KEYS = 8;

/** Creates the ExternalSecret or SealedSecret in the construct that uses the Secret. */
type Emit = (scope: Construct, prop: string) => void;

/** A reference to a Secret: its name and its keys. Its plain-text values are never part of the YAML. */
export class AppSecret {
  /**
   * An existing Secret in the app's namespace. `keys`: the keys that the app uses, so that a typo fails at synthesis. If a key is missing in the
   * cluster, the plan of `deploy` names it.
   */
  public static existing(name: string, keys: string[]): AppSecret {
    return new AppSecret(name, copyOf(keys));
  }

  /**
   * A Secret that the External Secrets Operator syncs from a secret store such as Vault. Creates an ExternalSecret in each namespace that uses it.
   *
   *     AppSecret.external('mail', { store: 'vault', keys: { password: { key: 'prod/mail', property: 'password' } } })
   *
   * @see https://external-secrets.io
   */
  public static external(name: string, props: ExternalSecretProps): AppSecret {
    const given = copyOf(props);
    return new AppSecret(name, keysOf(given?.keys), undefined, (scope, prop) => emitExternalSecret(scope, prop, name, given));
  }

  /**
   * A Secret whose encrypted values are part of the YAML. Creates a SealedSecret in each namespace that uses it.
   *
   * @see https://github.com/bitnami-labs/sealed-secrets
   */
  public static sealedValues(name: string, props: SealedSecretProps): AppSecret {
    const given = copyOf(props);
    return new AppSecret(name, keysOf(given?.encryptedData), undefined, (scope, prop) => emitSealedSecret(scope, prop, name, given));
  }

  /**
   * A Secret that a construct of the library generates.
   *
   * @internal
   */
  public static _generatedBy(owner: Construct, name: string, keys: string[]): AppSecret {
    return new AppSecret(name, keys, owner);
  }

  private constructor(
    /** The name of the Secret. */
    public readonly name: string,
    /** The keys that the app may use. */
    public readonly keys: string[],
    private readonly owner?: Construct,
    private readonly emit?: Emit,
  ) {}

  /**
   * Checks that the pods of a construct can use the Secret, and creates its ExternalSecret or SealedSecret.
   *
   * @internal
   */
  public _emit(scope: Construct, prop: string): void {
    const check = new Check(scope);
    this.check(check, prop);
    this.keys.forEach((key) => knownKeys(scope, this.name).add(key));
    if (this.emit !== undefined) {
      this.emit(scope, prop);
      return;
    }
    if (this.owner === undefined) {
      declareExisting(scope, this.name, this.keys);
      Names.of(scope).refer(scope, { kind: 'core/Secret', name: this.name, prop: `${prop}: the Secret's name` });
      return;
    }
    const [here, there] = [scope, this.owner].map((construct) => Chart.of(construct).namespace);
    check.that(here === there, `${prop} uses a Secret of the namespace ${quote(there)}, which pods in ${quote(here)} can't read: create the Secret in the namespace of the pods`);
  }

  /**
   * @internal
   */
  public _checkKey(check: Check, prop: string, key: string): void {
    this.check(check, prop);
    check.that(this.keys.includes(key), () => {
      const meant = this.keys.length > MAX_LISTED_KEYS && typeof key === 'string' ? closest(this.keys, key) : undefined;
      return `${prop} refers to the key ${quote(key)} of the Secret '${this.name}', which `
        + (meant === undefined ? `has ${this.keys.join(', ')}: use one of these` : `lacks it: use '${meant}', or declare it`);
    });
  }

  private check(check: Check, prop: string): void {
    check.objectName(`${prop}: the Secret's name`, this.name);
    check.list(`${prop}: the keys of ${quote(this.name)}`, this.keys, (item, key) => check.dataKey(item, key));
    check.that(this.keys.length > 0, `${prop}: no key of the Secret ${quote(this.name)} is declared: list the keys that the app uses`);
  }
}

/** Checks a Secret that the pods of a construct use, and creates its ExternalSecret or SealedSecret. `keys`: those that it must have. */
export function useSecret(scope: Construct, prop: string, secret: AppSecret, keys: string[] = []): void {
  new Check(scope).instance(`${prop}: the Secret`, secret, AppSecret, 'AppSecret.existing(\'api\', [\'api-key\'])');
  secret._emit(scope, prop);
  const missing = keys.filter((key) => !secret.keys.includes(key));
  new Check(scope).that(missing.length === 0, `${prop}: the Secret '${secret.name}' lacks ${missing.join(' and ')}: add to its keys what is missing`);
}

/** Like `useSecret`, for a use that requires a type. The ExternalSecret or SealedSecret then creates a Secret of that type. */
export function useTypedSecret(scope: Construct, prop: string, secret: AppSecret, type: SecretType): void {
  useSecret(scope, prop, secret, KEYS_OF_TYPE[type]);
  requireType(scope, secret.name, type);
}

/** An invalid map has no keys here, and is rejected when the Secret is used. */
function keysOf(map: unknown): string[] {
  return isPlain(map) ? Object.keys(map) : [];
}
