import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { Check } from '../../core';
import { ISSUERS, Names, emitShared } from '../../core/manifest';
import { AppSecret, CERT_MANAGER, useTypedSecret } from '../../pod/config';

const CLUSTER_ISSUER = 'cert-manager.io/cluster-issuer';
/** Makes cert-manager answer an ACME challenge through the Ingress itself. */
export const EDIT_IN_PLACE = 'acme.cert-manager.io/http01-edit-in-place';

export type TlsSource = 'secret' | 'issuer' | 'controller' | 'none';
type HostCheck = (scope: Construct, hosts: string[]) => void;

/** The fields of an Ingress that configure TLS. */
interface TlsFields {
  readonly tls?: k8s.IngressTls[];
  readonly annotations: { [key: string]: string };
}

/** The source of the TLS certificate of an Ingress or a route. */
export class Tls {
  /** A Secret of type `kubernetes.io/tls` in the same namespace. */
  public static fromSecret(secretName: string): Tls {
    return new Tls('secret', secretName);
  }

  /** Like `fromSecret`. For `AppSecret.external()` or `sealedValues()`, it also creates the ExternalSecret or SealedSecret, with that type. */
  public static fromAppSecret(secret: AppSecret): Tls {
    return new Tls('secret', undefined, undefined, { secret });
  }

  /** cert-manager requests the certificate from this ClusterIssuer, and renews it. Several apps of one host share a `TlsCertificate`. */
  public static certManager(clusterIssuer: string): Tls {
    return new Tls('issuer', clusterIssuer);
  }

  /** The default certificate of the ingress controller, such as a wildcard certificate. On AWS one from ACM, on GKE a ManagedCertificate. */
  public static fromController(): Tls {
    return new Tls('controller');
  }

  /** No certificate: plain HTTP, or TLS that is terminated outside the cluster. */
  public static none(): Tls {
    return new Tls('none');
  }

  /**
   * The Secret of a `TlsCertificate`.
   *
   * @internal
   */
  public static _ofCertificate(secretName: string, checkHosts: HostCheck): Tls {
    return new Tls('secret', secretName, checkHosts);
  }

  private constructor(
    private readonly kind: TlsSource, private readonly name?: string, private readonly checkHosts?: HostCheck,
    private readonly declared?: { readonly secret: AppSecret },
  ) {}

  /**
   * @internal
   */
  public get _source(): TlsSource {
    return this.kind;
  }

  /**
   * Checks the source, and returns the TLS fields of the Ingress with this name.
   *
   * @internal
   */
  public _resolve(scope: Construct, name: string, hosts: string[]): TlsFields {
    const check = new Check(scope);
    this.checkHosts?.(scope, hosts);
    switch (this.kind) {
      case 'none':
        return { annotations: {} };
      case 'controller':
        return { tls: [{ hosts }], annotations: {} };
      case 'secret': {
        const prop = 'expose: the TLS Secret';
        if (this.declared !== undefined) {
          useTypedSecret(scope, 'expose: tls', this.declared.secret, 'kubernetes.io/tls');
          return { tls: [{ hosts, secretName: this.declared.secret.name }], annotations: {} };
        }
        check.objectName(prop, this.name!);
        // apps with the same host may share a Secret that cert-manager creates for one of them
        Names.of(scope).refer(scope, { kind: 'core/Secret', name: this.name!, prop, except: CERT_MANAGER });
        return { tls: [{ hosts, secretName: this.name }], annotations: {} };
      }
      case 'issuer': {
        const secretName = `${name}-tls`;
        check.objectName('expose: the cluster issuer', this.name!);
        for (const kind of ['core/Secret', 'cert-manager.io/Certificate']) {
          Names.of(scope).claim(scope, { kind, name: secretName, creator: CERT_MANAGER });
        }
        return { tls: [{ hosts, secretName }], annotations: { [CLUSTER_ISSUER]: this.name! } };
      }
    }
  }

  /**
   * Returns the Secret for the listener of a host. For an issuer, it creates the Certificate `<name>-tls`, because
   * cert-manager reads the annotations of a ListenerSet only with additional settings.
   *
   * @internal
   */
  public _secretFor(scope: Construct, name: string, host: string): string {
    if (this.kind !== 'issuer') {
      return this._resolve(scope, name, [host]).tls![0].secretName!;
    }
    new Check(scope).objectName('expose: the cluster issuer', this.name!);
    const [secretName, issuerRef] = [`${name}-tls`, { name: this.name, kind: 'ClusterIssuer', group: 'cert-manager.io' }];
    emitShared<{ spec: object }>(scope, {
      id: `Certificate-${name}`, what: 'expose: the issuer of the Certificate', name: secretName, fields: ['spec'],
      kind: { GVK: { apiVersion: 'cert-manager.io/v1', kind: 'Certificate' } },
      props: { spec: { secretName, dnsNames: [host], issuerRef } },
      onCreated: (object) => Names.of(object).claim(object, { kind: 'core/Secret', name: secretName, creator: CERT_MANAGER }),
    });
    return secretName;
  }

  /**
   * Warns of annotations of cert-manager that contradict this source. They are rendered, and take precedence.
   *
   * @internal
   */
  public _checkAnnotations(check: Check, annotations: { [key: string]: string }): void {
    const issuer = ISSUERS.find((annotation) => annotations[annotation] !== undefined);
    const isOwn = this.kind === 'issuer' && issuer === CLUSTER_ISSUER && annotations[issuer] === this.name;
    if (issuer !== undefined && this.kind !== 'secret' && !isOwn) {
      throw check.error(
        `expose: the annotation ${issuer} contradicts tls, got '${annotations[issuer]}': use Tls.certManager(), or Tls.fromSecret() with the Secret that cert-manager creates`);
    }
  }
}
