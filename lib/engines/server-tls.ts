import { AppSecret, FileSource } from '../pod/config';
import { Check } from '../core';

/** The keys of the Secret: the certificate, its private key, and the CA certificate. */
const KEYS = ['tls.crt', 'tls.key', 'ca.crt'];

/** Also in renewal.py. */
const FOLDER = '/etc/member-tls';

/** The TLS certificates that members present to clients and, if the engine supports it, to each other. */
export class ServerTls {
  /** The path of the certificate in the members of the library's engines. */
  public static readonly CERTIFICATE = `${FOLDER}/tls.crt`;
  /** The path of the private key, which only the members can read. */
  public static readonly KEY = `${FOLDER}/tls.key`;
  /** The path of the CA certificate. */
  public static readonly AUTHORITY = `${FOLDER}/ca.crt`;

  /** Self-signed certificates, which each member creates and keeps on its volume. Traffic is encrypted, but clients can't verify the server. */
  public static selfSigned(): ServerTls {
    return new ServerTls(true);
  }

  /**
   * Self-signed certificates.
   *
   * @deprecated use `selfSigned`
   */
  public static selfMade(): ServerTls {
    return ServerTls.selfSigned();
  }

  /**
   * The certificate in a Secret, as cert-manager creates it: `AppSecret.existing('orders-tls', ['tls.crt', 'tls.key', 'ca.crt'])`. It must have the
   * DNS names of the Services, and clients verify it with the same `ca.crt`. A renewed certificate is loaded within a few minutes, without a restart.
   *
   * @see https://cert-manager.io/docs/usage/certificate/
   */
  public static fromSecret(secret: AppSecret): ServerTls {
    return new ServerTls(false, secret);
  }

  private constructor(
    private readonly isSelfSigned: boolean,
    /** The Secret, unless the certificates are self-signed. */
    public readonly secret?: AppSecret,
  ) {}

  /** The mount of the Secret, for `EngineSpec.files`. Empty for self-signed certificates. */
  public get files(): { [path: string]: FileSource } {
    return this.secret === undefined ? {} : { [FOLDER]: FileSource.secretFolder(this.secret) };
  }

  /**
   * Checks that members can use it. `product`: the name of a server that can't create self-signed certificates.
   *
   * @internal
   */
  public _check(check: Check, prop: string, product?: string): void {
    check.that(product === undefined || !this.isSelfSigned,
      `${prop} is ServerTls.selfSigned(), and ${product} can't create certificates: use ServerTls.fromSecret(), or leave it out`);
    if (!this.isSelfSigned) {
      check.instance(`${prop}: the Secret`, this.secret, AppSecret, 'AppSecret.existing(\'orders-tls\', [\'tls.crt\', \'tls.key\', \'ca.crt\'])');
      KEYS.forEach((key) => this.secret!._checkKey(check, prop, key));
    }
  }
}

/** Checks the optional prop `tls` of an engine. `product`: the name of a server that can't create self-signed certificates. */
export function checkServerTls(check: Check, tls: ServerTls | undefined, product?: string): void {
  if (tls !== undefined) {
    check.instance('tls', tls, ServerTls, `${product === undefined ? 'ServerTls.selfSigned() or ' : ''}ServerTls.fromSecret()`);
    tls._check(check, 'tls', product);
  }
}
