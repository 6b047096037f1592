import type { k8s } from 'cdk8s-plus-28';
import type { Check } from '../../../core';
import type { Annotations } from '../annotations';
import type { Backend } from '../backend';
import type { Verification } from '../backend-tls';
import type { Routing } from '../http-routing';
import type { HttpPath } from '../ingress-path-type';
import type { PlainHttp } from '../plain-http';
import type { TlsSource } from '../tls';

/** The options of an Ingress, with all defaults applied. */
export interface IngressRequest extends Routing {
  readonly backend: Backend;
  readonly ingressClass: string;
  readonly tls: TlsSource;
  readonly plainHttp?: PlainHttp;
  readonly maxBodyKibibytes?: number;
  /** The annotations of the Ingress, to which the dialect adds. */
  readonly annotations: Annotations;
}

/** The differences from a standard Ingress. */
export interface IngressChanges {
  readonly path?: HttpPath;
  /** Set if the controller compares a prefix by characters: the annotations for a match of exactly these paths. */
  readonly exactAnnotations?: (paths: string[]) => { [key: string]: string };
  /** Replaces `spec.tls`. */
  readonly tls?: k8s.IngressTls[];
  /** The backend for the hosts of `redirectFrom`, in the same Ingress. */
  readonly redirectBackend?: k8s.IngressBackend;
  /** A second Ingress for the hosts of `redirectFrom`. */
  readonly redirectIngress?: { readonly annotations: { [key: string]: string }; readonly path?: HttpPath };
  /** The way out if each Ingress gets a load balancer of its own, so that two can't share a host. */
  readonly ownLoadBalancer?: string;
  /** The way out if the controller admits a host in only one namespace. */
  readonly ownNamespace?: string;
}

/** The options that a controller may lack. */
export type IngressFeature = 'timeout' | 'redirectFrom' | 'stripPrefix' | 'backendTls' | 'maxBodySize' | `plainHttp: ${PlainHttp}`;

/** Translates the options of an Ingress to the annotations and custom resources of one controller. */
export interface IngressDialect {
  /** The controller's name in messages. */
  readonly name: string;
  /** Other options are rejected. */
  readonly features: IngressFeature[];
  /** Whether the controller reads `kubernetes.io/ingress.class`, and ignores `ingressClassName`. */
  readonly hasClassAnnotation?: boolean;
  /** The annotations that make a path a regular expression, if the controller needs one. */
  readonly regexAnnotations?: string[];
  /** Checks the options of the controller. */
  check?(check: Check): void;
  apply(request: IngressRequest): IngressChanges;
}

export type RouteKind = 'HTTPRoute' | 'GRPCRoute' | 'TLSRoute' | 'TCPRoute' | 'UDPRoute';

/** The options of a route that depend on the gateway. */
export interface RouteRequest {
  readonly kind: RouteKind;
  readonly backend: Backend;
  readonly timeoutSeconds?: number;
  readonly verification?: Verification;
  /** Whether the user has named the source of the traffic. */
  readonly hasPeer?: boolean;
}

/** Creates the policies that one implementation of the Gateway API needs. */
export interface GatewayDialect {
  /** The implementation's name in messages. */
  readonly name: string;
  /** Defaults to all kinds. */
  readonly kinds?: RouteKind[];
  /** Whether a policy has the timeout, and the route must not. */
  readonly hasTimeoutPolicy?: boolean;
  apply(request: RouteRequest): void;
}

/** Cloud load balancers encrypt connections to the pods, and accept any certificate. */
export function checkUnverified(check: Check, controller: string, verification: Verification | undefined): void {
  check.that(!verification?.isVerified, `expose: ${controller} doesn't verify the certificates of pods: use BackendTls.unverified(), or leave backendTls out`);
}

/** Warns of session affinity that the dialect can't translate. */
export function warnOfAffinity({ check, stickySeconds }: Backend, controller: string): void {
  if (stickySeconds !== undefined) {
    check.warn('session-affinity-ignored',
      `expose: service.sessionAffinityTimeout has no effect on requests from ${controller}, which connects to the pods directly: configure sticky sessions there`);
  }
}
