import { ApiObject, Chart } from 'cdk8s';
import { Construct } from 'constructs';
import { AppSecret, IssuerOptions, emitCertificate, issuerRefOf } from '../../pod/config';
import { Check, Labels, checkScope, checkUnique, quote } from '../../core';
import { Tls } from './tls';

/** Props of a `TlsCertificate`. */
export interface TlsCertificateProps extends IssuerOptions {
  /** The host names: `shop.example.com`, `*.example.com`, or those of a Service. With Let's Encrypt, a wildcard needs a DNS-01 solver. */
  readonly dnsNames: string[];

  /** The name of cert-manager's issuer (`issuerRef`). */
  readonly issuer: string;

  /**
   * The name of the Certificate and of its Secret.
   *
   * @default - the construct's id
   */
  readonly name?: string;
}

/**
 * A Certificate of cert-manager, for several apps of one host, for the listener of a Gateway, or for pods that serve TLS:
 *
 *     const certificate = new TlsCertificate(chart, 'shop-tls', { issuer: 'letsencrypt', dnsNames: ['shop.example.com'] });
 *
 * @see https://cert-manager.io/docs/usage/certificate/
 */
export class TlsCertificate extends Construct {
  /** The Certificate. It is the default child. */
  public readonly certificate: ApiObject;
  /** The value for `tls` of Ingresses in the same namespace. */
  public readonly tls: Tls;
  /** The Secret with `tls.crt` and `tls.key`, to mount in pods. */
  public readonly secret: AppSecret;
  /** The same Secret including `ca.crt`, which only private issuers write. */
  public readonly secretWithCa: AppSecret;

  public constructor(scope: Construct, id: string, props: TlsCertificateProps) {
    super(checkScope(scope, id), id);
    const check = new Check(this);
    const { dnsNames, issuer, name = id, ...options } =
      check.constructProps(props, 'TlsCertificateProps', new.target !== TlsCertificate);
    const [, , issuerRef] = check.all(
      () => check.dnsLabel('name', name),
      () => checkDnsNames(check, dnsNames),
      () => issuerRefOf(check, '', issuer, options),
    );
    const labels = new Labels(this, { instance: name, component: 'certificate' });
    this.certificate = emitCertificate(this, name, labels, { dnsNames, issuerRef });
    this.node.defaultChild = this.certificate;
    this.tls = Tls._ofCertificate(name, (user, hosts) => this.checkUse(user, hosts, dnsNames));
    this.secret = AppSecret._generatedBy(this, name, ['tls.crt', 'tls.key']);
    this.secretWithCa = AppSecret._generatedBy(this, name, [...this.secret.keys, 'ca.crt']);
  }

  private checkUse(user: Construct, hosts: string[], dnsNames: string[]): void {
    const check = new Check(user);
    const [here, there] = [user, this].map((construct) => Chart.of(construct).namespace);
    check.that(here === there, `expose: tls is a certificate of the namespace ${quote(there)}, which an Ingress in ${quote(here)} can't read: create one in each namespace`);
    // a wildcard stands for exactly one label
    const missing = hosts.find((host) => !dnsNames.includes(host) && !dnsNames.includes(host.replace(/^[^.]+/, '*')));
    check.that(missing === undefined, `expose: the certificate ${this.node.path} isn't valid for ${quote(missing)}: add the host to its dnsNames`);
  }
}

function checkDnsNames(check: Check, names: string[]): void {
  check.list('dnsNames', names, (item, name) => typeof name === 'string' && !name.includes('.') ? check.dnsLabel(item, name) : check.host(item, name));
  check.that(names.length > 0, 'dnsNames is empty: list the host names, such as [\'shop.example.com\']');
  checkUnique(check, names, (name) => `dnsNames has ${quote(name)} twice: leave one of them out`);
}
