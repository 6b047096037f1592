import type { Construct } from 'constructs';
import { Slot } from '../core';
import { AppSecret, FileSource } from '../pod/config';
import { Authority, CA_CERTIFICATE, VERIFICATION } from '../pod/network';

/** The keys of a Secret with a certificate, its private key, and the CA certificate. */
export const CERTIFICATE_KEYS = ['tls.crt', 'tls.key', CA_CERTIFICATE];
/** Where the pods of a cluster have its CAs. Also in authority.py. */
export const AUTHORITY_FOLDER = '/etc/authority';
/** Where PostgreSQL's members and pooler have the generated certificate. Their programs have the path too. */
export const GENERATED_FOLDER = '/etc/generated-tls';

/** The generated certificate that the engine of a construct has requested. */
export const GENERATED_CERTIFICATE = new Slot<GeneratedCertificate>('generated-certificate');

/** The two Secrets that the controller of a cluster creates (certificates.py). */
export class GeneratedCertificate {
  /** The certificate, with its key. */
  public readonly secret: AppSecret;
  /** What clients need. It has no key, so other namespaces may read it. */
  public readonly authority: Authority;

  /** `declared`: the Secret of another certificate that the members present, whose CA clients need too. */
  public constructor(private readonly scope: Construct, cluster: string, public readonly declared?: string) {
    this.secret = AppSecret._generatedBy(scope, `${cluster}-generated-tls`, CERTIFICATE_KEYS);
    const key = declared === undefined ? CA_CERTIFICATE : `with-${declared}.crt`;
    this.authority = { secret: `${cluster}-generated-ca`, key };
    GENERATED_CERTIFICATE.set(scope, this);
  }

  /** The Secret with the CAs. A pod that mounts all of these keys starts when it has that of `declared`. */
  public get authoritySecret(): AppSecret {
    const { secret, key } = this.authority;
    return AppSecret._generatedBy(this.scope, secret, [...new Set([CA_CERTIFICATE, key, VERIFICATION])]);
  }

  /** The mount by which the cluster's own programs verify the members. */
  public get authorityFiles(): { [path: string]: FileSource } {
    return { [AUTHORITY_FOLDER]: FileSource.secretFolder(this.authoritySecret) };
  }
}
