import type { ApiObject } from 'cdk8s';
import type { Construct } from 'constructs';
import { Check, Labels, quote } from '../../core';
import { NetworkPolicy, Peer, hasPublicAddresses } from '../../pod/network';
import { AppProtocol } from '../../pod';
import type { ResolvedService } from './service';

/** The backend of an exposure. */
export interface Exposed {
  readonly name: string;
  readonly labels: Labels;
  readonly service: ResolvedService;
  readonly serviceObject: ApiObject;
  readonly networkPolicy: NetworkPolicy;
  /** Whether it is a database, a broker or a store that accepts passwords without TLS. */
  readonly isUnencrypted?: boolean;
}

/** The first objects of an exposure, by their purpose. */
export interface ExposedObjects {
  readonly ingress?: ApiObject;
  readonly route?: ApiObject;
  readonly loadBalancer?: ApiObject;
}

/** Whether an Ingress or an HTTPRoute can forward to a port. */
export function isHttp(appProtocol: string | undefined): boolean {
  return Object.values(AppProtocol).some((one) => one === appProtocol) && appProtocol !== AppProtocol.TCP;
}

/** Warns if a server without TLS is open to clients on the internet. `clients` is undefined if a gateway decides. */
export function warnOfPlainText(check: Check, { name, isUnencrypted }: Exposed, clients?: Peer): void {
  check.should(!isUnencrypted || (clients !== undefined && !hasPublicAddresses(clients)), 'unencrypted-exposure',
    `it ${clients ? 'opens' : 'can open'} '${name}' to public addresses, and the server doesn't require TLS, so `
    + 'passwords and data can cross the internet in plain text: set tls of its engine'
    + (clients ? ', or allow only private addresses' : ''));
}

export function checkExposedAnnotations(check: Check, annotations: { [key: string]: string }): void {
  check.map('expose: annotations', annotations);
  for (const [key, value] of Object.entries(annotations)) {
    check.qualifiedName('expose: an annotation\'s name', key);
    check.string(`expose: the annotation ${key}`, value);
  }
}

/** The construct id of an exposure: its kind, followed by its name if that differs from the app's. */
export function exposureId(check: Check, scope: Construct, kind: string, name: string, app: Exposed): string {
  const id = name === app.name ? kind : `${kind}-${name}`;
  check.that(scope.node.tryFindChild(id) === undefined, `expose: a second ${kind} is called ${quote(name)}: give one of them another name`);
  return id;
}
