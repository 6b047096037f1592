import type { Construct } from 'constructs';
import type { Check } from '../../core';
import { AppSecret, useSecret } from '../../pod/config';

/** The CA that signed the certificate of the pods. */
interface CaReference {
  readonly kind: 'Secret' | 'ConfigMap';
  readonly name: string;
}

/** The arguments of a factory of `BackendTls`. */
export interface Verification {
  readonly isVerified: boolean;
  readonly serverName?: string;
  readonly ca?: CaReference;
  /** Creates the ExternalSecret or SealedSecret of the CA. */
  readonly emit?: (scope: Construct) => void;
}

/** How an ingress controller or a gateway verifies the certificate of pods whose port has TLS (`BackendTLSPolicy`, re-encryption). */
export class BackendTls {
  /**
   * With the CA in the key `ca.crt` of a Secret. `serverName`: a DNS name in the certificate of the pods.
   *
   * OpenShift's router reads the CA from the key `tls.crt`, and doesn't check the name.
   */
  public static fromSecret(secretName: string, serverName: string): BackendTls {
    return new BackendTls({ isVerified: true, serverName, ca: { kind: 'Secret', name: secretName } });
  }

  /** Like `fromSecret`. For `AppSecret.external()` or `sealedValues()`, it also creates the ExternalSecret or SealedSecret. */
  public static fromAppSecret(secret: AppSecret, serverName: string): BackendTls {
    const emit = (scope: Construct): void => useSecret(scope, 'expose: backendTls', secret);
    return new BackendTls({ isVerified: true, serverName, ca: { kind: 'Secret', name: secret?.name }, emit });
  }

  /** With the CA in the key `ca.crt` of a ConfigMap, which all gateways with `BackendTLSPolicy` support. */
  public static fromConfigMap(name: string, serverName: string): BackendTls {
    return new BackendTls({ isVerified: true, serverName, ca: { kind: 'ConfigMap', name } });
  }

  /** With the public CAs that the controller trusts (`wellKnownCACertificates`). */
  public static publicCa(serverName: string): BackendTls {
    return new BackendTls({ isVerified: true, serverName });
  }

  /** Encrypts the connection, and accepts any certificate (`insecureSkipVerify`). */
  public static unverified(): BackendTls {
    return new BackendTls({ isVerified: false });
  }

  private constructor(private readonly verification: Verification) {}

  /**
   * @internal
   */
  public _resolve(check: Check): Verification {
    const { isVerified, serverName, ca } = this.verification;
    check.all(
      () => isVerified && check.objectName('expose: backendTls: serverName', serverName!),
      () => ca && check.objectName(`expose: backendTls: the ${ca.kind}`, ca.name),
    );
    return this.verification;
  }
}
