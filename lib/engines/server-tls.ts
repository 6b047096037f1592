import { Chart } from 'cdk8s';
import type { Construct } from 'constructs';
import { AppSecret, FileSource, IssuerOptions, PlainText, issuerRefOf } from '../pod/config';
import { Check, Slot, copyOf } from '../core';
import { mountedCaFile } from '../pod/network';
import { CERTIFICATE_KEYS as KEYS, GENERATED_CERTIFICATE, GeneratedCertificate } from './generated-certificate';

/** Also in renewal.py. */
const FOLDER = '/etc/member-tls';

/** The certificate that cert-manager issues for a cluster. */
export interface RequestedCertificate {
  /** The name of the Certificate and of its Secret. */
  readonly name: string;
  readonly issuerRef: object;
}

/** The certificate that the engine of a construct has requested. */
export const REQUESTED_CERTIFICATE = new Slot<RequestedCertificate>('requested-certificate');

/** The TLS certificates that members present to clients and, if the engine supports it, to each other. */
export class ServerTls {
  /** The path of the certificate in the members of the library's engines. */
  public static readonly CERTIFICATE = `${FOLDER}/tls.crt`;
  /** The path of the private key, which only the members can read. */
  public static readonly KEY = `${FOLDER}/tls.key`;
  /** The path of the CA certificate. */
  public static readonly AUTHORITY = `${FOLDER}/ca.crt`;

  /**
   * A certificate that the controller generates in the cluster, with a CA of its own. Neither expires. The bindings of
   * clients get the CA as `ca.crt`, and the path of that file as `ca-file`. PostgreSQL has it without `tls` too, but
   * then also accepts clients without TLS.
   */
  public static generated(): ServerTls {
    return new ServerTls('generated');
  }

  /** Self-signed certificates, which each member creates and keeps on its volume. Traffic is encrypted, but clients can't verify the server. */
  public static selfSigned(): ServerTls {
    return new ServerTls('selfSigned');
  }

  /**
   * The certificate in a Secret, as cert-manager creates it: `AppSecret.existing('orders-tls', ['tls.crt', 'tls.key', 'ca.crt'])`. It must have the
   * DNS names of the Services, and clients verify it with the same `ca.crt`. A renewed certificate is loaded within a few minutes, without a restart.
   *
   * @see https://cert-manager.io/docs/usage/certificate/
   */
  public static fromSecret(secret: AppSecret): ServerTls {
    return new ServerTls('fromSecret', secret);
  }

  /**
   * A certificate from an issuer of cert-manager, for the names of all Services and members. The bindings of clients get
   * its CA as `ca.crt`, and the path of that file as `ca-file`. The issuer must be a private CA, not an ACME server.
   *
   * @see https://cert-manager.io/docs/configuration/ca/
   */
  public static certManager(issuer: string, options?: IssuerOptions): ServerTls {
    return new ServerTls('certManager', undefined, undefined, { name: issuer, options: copyOf(options) });
  }

  private constructor(
    private readonly factory: 'generated' | 'selfSigned' | 'fromSecret' | 'certManager',
    /** The Secret, unless the certificates are self-signed. `generated()` and `certManager()` have it after `cluster.resolveTls()`. */
    public readonly secret?: AppSecret,
    /** The path of the CA certificate in the pods of clients. Only `generated()` and `certManager()` have it, after `cluster.resolveTls()`. */
    public readonly clientCaFile?: string,
    private readonly issuer?: { readonly name: string; readonly options?: IssuerOptions },
  ) {}

  /** The mount of the Secret, for `EngineSpec.files`. Empty for self-signed certificates. */
  public get files(): { [path: string]: FileSource } {
    if (this.secret === undefined && (this._isGenerated || this.issuer !== undefined)) {
      throw new Error(`ServerTls.${this.factory}() has no files until it belongs to a cluster: use cluster.resolveTls(tls).files`);
    }
    return this.secret === undefined ? {} : { [FOLDER]: FileSource.secretFolder(this.secret) };
  }

  /**
   * @internal
   */
  public get _isGenerated(): boolean {
    return this.factory === 'generated';
  }

  /**
   * The name of the Secret, unless the controller generates it.
   *
   * @internal
   */
  public get _declared(): string | undefined {
    return this._isGenerated ? undefined : this.secret?.name;
  }

  /**
   * Returns the certificates of the cluster with this name. If they have to be issued, it records the request in `scope`.
   *
   * @internal
   */
  public _forCluster(scope: Construct, cluster: string): ServerTls {
    if (this._isGenerated) {
      const { secret, authority } = GENERATED_CERTIFICATE.get(scope) ?? new GeneratedCertificate(scope, cluster);
      return new ServerTls('generated', secret, mountedCaFile(authority.secret));
    }
    if (this.issuer === undefined) {
      return this;
    }
    const [check, name] = [new Check(scope), `${cluster}-server-tls`];
    const options = check.optionalProps('tls: options', this.issuer.options, 'IssuerOptions');
    REQUESTED_CERTIFICATE.set(scope, { name, issuerRef: issuerRefOf(check, 'tls: ', this.issuer.name, options) });
    check.that(Chart.of(scope).namespace !== undefined,
      'tls is ServerTls.certManager(), and the DNS names in a certificate need the namespace: set namespace of the chart');
    return new ServerTls('certManager', AppSecret._generatedBy(scope, name, KEYS), mountedCaFile(name));
  }

  /**
   * Checks that members can use it. `product`: the name of a server that can't create self-signed certificates.
   *
   * @internal
   */
  public _check(check: Check, prop: string, product?: string): void {
    const isSelfSigned = this.factory === 'selfSigned';
    check.that(product === undefined || !isSelfSigned,
      `${prop} is ServerTls.selfSigned(), and ${product} can't create certificates: use ServerTls.generated(), certManager() or fromSecret(), or leave it out`);
    if (!isSelfSigned) {
      check.instance(`${prop}: the Secret`, this.secret, AppSecret, 'AppSecret.existing(\'orders-tls\', [\'tls.crt\', \'tls.key\', \'ca.crt\'])');
      KEYS.forEach((key) => this.secret!._checkKey(check, prop, key));
    }
  }
}

/** Checks the optional prop `tls` of an engine. `product`: the name of a server that can't create self-signed certificates. */
export function checkServerTls(check: Check, tls: ServerTls | undefined, product?: string): void {
  if (tls !== undefined) {
    check.instance('tls', tls, ServerTls, 'ServerTls.generated() or ServerTls.fromSecret()');
    tls._check(check, 'tls', product);
  }
}

/** Returns the name of the Secret that `ServerTls.files` has added to the files of members, unless it never expires. */
export function certificateSecretOf(
  scope: Construct, files: { [path: string]: FileSource }, plain: PlainText,
): string | undefined {
  const content = files[FOLDER]?._read(scope, 'tls', plain);
  const name = content && 'secret' in content ? content.secret?.name : undefined;
  return name === GENERATED_CERTIFICATE.get(scope)?.secret.name ? undefined : name;
}
