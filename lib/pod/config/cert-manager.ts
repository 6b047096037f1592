import type { ApiObject } from 'cdk8s';
import type { Construct } from 'constructs';
import { Check, Labels, quote } from '../../core';
import { Names, emit } from '../../core/manifest';

/** The kind of an issuer of cert-manager (`issuerRef`). */
export interface IssuerOptions {
  /**
   * The kind of the issuer: `ClusterIssuer`, `Issuer` for one in the same namespace, or that of an external issuer.
   *
   * @default 'ClusterIssuer'
   */
  readonly issuerKind?: string;

  /**
   * The API group of an external issuer: `awspca.cert-manager.io`.
   *
   * @default 'cert-manager.io'
   */
  readonly issuerGroup?: string;
}

export const CERT_MANAGER = 'cert-manager creates';
const GROUP = 'cert-manager.io';

/** Checks an issuer, and returns its `issuerRef`. `prefix`: the start of the props' names in error messages. */
export function issuerRefOf(check: Check, prefix: string, name: string, options: IssuerOptions): object {
  const { issuerKind: kind = 'ClusterIssuer', issuerGroup: group = GROUP } = options;
  check.all(
    () => check.objectName(`${prefix}issuer`, name),
    () => check.objectName(`${prefix}issuerGroup`, group),
    () => group === GROUP
      ? check.oneOf(`${prefix}issuerKind`, kind, ['ClusterIssuer', 'Issuer'])
      : check.that(typeof kind === 'string' && /^[A-Z][A-Za-z0-9]*$/.test(kind),
          `${prefix}issuerKind must be a kind such as 'AWSPCAIssuer', got ${quote(kind)}`),
  );
  return { name, kind, group };
}

/** Creates a Certificate whose Secret has the same name. */
export function emitCertificate(scope: Construct, name: string, labels: Labels, spec: object): ApiObject {
  Names.of(scope).claim(scope, { kind: 'core/Secret', name, creator: CERT_MANAGER });
  return emit<{ spec: object }>(scope, 'Certificate', { GVK: { apiVersion: `${GROUP}/v1`, kind: 'Certificate' } }, {
    metadata: { name, labels: labels.all },
    props: { spec: { secretName: name, ...spec } },
  });
}
