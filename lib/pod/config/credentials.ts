import type { Construct } from 'constructs';
import { Check } from '../../core';
import { Names } from '../../core/manifest';
import { AppSecret, useSecret } from './app-secret';
import { declareExisting } from './declared-secrets';
import { knownKeys } from './known-keys';

/** The source of a user name and a password. They are never part of the YAML. */
export class Credentials {
  /**
   * A random password that is generated once, inside the cluster. Another apply doesn't change it, and the Secret remains when the construct is
   * deleted.
   */
  public static generated(): Credentials {
    return new Credentials(true);
  }

  /** An existing Secret in the same namespace. The prop that takes the credentials lists the required keys. */
  public static fromSecret(name: string): Credentials {
    return new Credentials(false, name);
  }

  /** Like `fromSecret`. For `AppSecret.external()` or `sealedValues()`, it also creates the ExternalSecret or SealedSecret. */
  public static fromAppSecret(secret: AppSecret): Credentials {
    return new Credentials(false, secret?.name, { secret });
  }

  private constructor(
    private readonly isGenerated: boolean,
    /** The name of the Secret, unless it is generated. */
    public readonly secretName?: string,
    private readonly declared?: { readonly secret: AppSecret },
  ) {}

  /**
   * Checks the name, which must not be that of a generated Secret.
   *
   * @internal
   */
  public _check(scope: Construct, prop: string): void {
    if (this.declared !== undefined) {
      useSecret(scope, prop, this.declared.secret);
    } else if (!this.isGenerated) {
      const what = `${prop}: the Secret's name`;
      new Check(scope).objectName(what, this.secretName!);
      Names.of(scope).refer(scope, { kind: 'core/Secret', name: this.secretName!, prop: what });
    }
  }

  /**
   * Checks that an `AppSecret` has these keys, and records them for a Secret that is only named.
   *
   * @internal
   */
  public _checkKeys(scope: Construct, prop: string, keys: string[]): void {
    if (this.declared !== undefined) {
      useSecret(scope, prop, this.declared.secret, keys);
    } else if (!this.isGenerated) {
      keys.forEach((key) => knownKeys(scope, this.secretName!).add(key));
      declareExisting(scope, this.secretName!, keys);
    }
  }
}
