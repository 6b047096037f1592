import type { Construct } from 'constructs';
import { Check, ProfileFact, copyOf, quote } from '../../core';
import { Peer } from '../../pod/network';
import type { AwsAlbOptions, GkeIngressOptions, IngressControllerOptions, TraefikOptions } from './controller-options';
import { AlbDialect, VPC_RANGES } from './dialects/aws';
import type { IngressDialect } from './dialects/dialect';
import { GKE_CLASSES, GKE_INGRESS, googlePeer } from './dialects/gke';
import { NGINX } from './dialects/nginx';
import { OPENSHIFT_ROUTER } from './dialects/openshift';
import { STANDARD_INGRESS } from './dialects/standard';
import { TraefikDialect } from './dialects/traefik';

/** The predecessor of `ingressClassName`. */
export const CLASS_ANNOTATION = 'kubernetes.io/ingress.class';

/** The dialects of well-known classes. */
const DIALECTS = new Map<string, IngressDialect>([
  ['traefik', new TraefikDialect()], ['nginx', NGINX], ['webapprouting.kubernetes.azure.com', NGINX], ['alb', new AlbDialect()],
  ['openshift-default', OPENSHIFT_ROUTER], ...GKE_CLASSES.map((name): [string, IngressDialect] => [name, GKE_INGRESS]),
]);

/** What a factory knows about the installation. */
interface Installation {
  /** Whether the factory had no arguments, so that the cluster profile may know better. */
  readonly isDefault?: boolean;
  /** Whether the dialect is derived from the name of the class. */
  readonly isInferred?: boolean;
  readonly check?: (check: Check) => void;
}

/** An ingress controller: its IngressClass (`ingressClassName`), the source of its requests, and the annotations that it understands. */
export class IngressController {
  /**
   * Traefik, as its chart installs it: by default in the namespace `traefik`, or where the cluster profile has it.
   *
   * @see https://doc.traefik.io/traefik/reference/install-configuration/providers/kubernetes/kubernetes-ingress/
   */
  public static traefik(inNamespace?: string, options?: TraefikOptions): IngressController {
    const given = copyOf(options);
    const isDefault = inNamespace === undefined && isEmpty(given);
    return new IngressController(given?.ingressClass ?? 'traefik', podsOf('traefik', inNamespace), new TraefikDialect(given), { isDefault });
  }

  /**
   * ingress-nginx, as its chart installs it: by default in the namespace `ingress-nginx`, or where the cluster profile has it. The project was
   * retired in March 2026 and gets no more security fixes: use another controller or a Gateway for new clusters.
   *
   * @see https://kubernetes.io/blog/2025/11/11/ingress-nginx-retirement/
   */
  public static nginx(inNamespace?: string, options?: IngressControllerOptions): IngressController {
    const given = copyOf(options);
    return new IngressController(given?.ingressClass ?? 'nginx', podsOf('ingress-nginx', inNamespace), NGINX, {
      isDefault: inNamespace === undefined && isEmpty(given),
      check: (check) => check.optionalProps('expose: controller', given, 'IngressControllerOptions'),
    });
  }

  /** An Application Load Balancer, by the AWS Load Balancer Controller or EKS Auto Mode, with the class `alb` and `target-type: ip`. */
  public static awsAlb(options: AwsAlbOptions = {}): IngressController {
    const given = copyOf(options);
    return new IngressController(given?.ingressClass ?? 'alb', Peer.cidrs(given?.cidrs ?? VPC_RANGES), new AlbDialect(given), { isDefault: isEmpty(given) });
  }

  /** The load balancers of GKE, with the class `gce`, a `BackendConfig` and a `FrontendConfig`. */
  public static gke(options: GkeIngressOptions = {}): IngressController {
    const given = copyOf(options);
    return new IngressController(given?.ingressClass ?? 'gce', googlePeer(given?.proxySubnet), GKE_INGRESS, {
      check: (check) => {
        const { ingressClass = 'gce', proxySubnet } = check.props('expose: controller', given, 'GkeIngressOptions');
        check.oneOf('expose: controller.ingressClass', ingressClass, GKE_CLASSES);
        check.that(ingressClass === 'gce' || proxySubnet !== undefined, `expose: the class ${ingressClass} connects from a proxy-only subnet: set proxySubnet`);
      },
    });
  }

  /** The router of OpenShift, with the class `openshift-default`. OpenShift creates a Route for the Ingress. */
  public static openShift(ingressClass = 'openshift-default'): IngressController {
    return new IngressController(ingressClass, Peer.namespaces({ 'policy-group.network.openshift.io/ingress': '' }), OPENSHIFT_ROUTER, {});
  }

  /**
   * Any other controller: the name of its IngressClass, and the source of its requests. For a cloud load balancer, use `Peer.cidrs()`.
   *
   * The default classes of the controllers above, such as `alb` and `gce`, get the annotations of these controllers.
   */
  public static of(ingressClass: string, peer: Peer): IngressController {
    return new IngressController(ingressClass, peer, DIALECTS.get(ingressClass) ?? STANDARD_INGRESS, { isInferred: true });
  }

  /**
   * Returns the checked controller of an Ingress: the given one, or that of the cluster profile.
   *
   * @internal
   */
  public static _resolve(scope: Construct, given: IngressController | undefined): IngressController {
    const check = new Check(scope);
    const stated = INGRESS_CONTROLLER.of(scope);
    const controller = given === undefined ? stated : given;
    check.given('expose: controller', controller, 'use a factory such as IngressController.traefik(), or set ingressController in the ClusterProfile');
    INGRESS_CONTROLLER.check(check, 'expose: controller', controller!);
    return controller!.installation.isDefault && stated?._dialect.name === controller!._dialect.name ? stated : controller!;
  }

  private constructor(
    /** The name of the IngressClass. */
    public readonly ingressClass: string,
    /** The source of the controller's requests. */
    public readonly peer: Peer,
    /**
     * @internal
     */
    public readonly _dialect: IngressDialect,
    private readonly installation: Installation,
  ) {}

  /**
   * @internal
   */
  public _check(check: Check): void {
    this.installation.check?.(check);
    this._dialect.check?.(check);
    check.objectName('expose: the ingress class', this.ingressClass);
    check.instance('expose: the controller\'s peer', this.peer, Peer, 'Peer.pods() or Peer.cidrs()');
    this.peer._check(check, 'expose: the controller');
  }

  /**
   * The fields by which an Ingress selects this controller.
   *
   * @internal
   */
  public get _classFields(): { readonly ingressClassName?: string; readonly annotations: { [key: string]: string } } {
    return this._dialect.hasClassAnnotation
      ? { annotations: { [CLASS_ANNOTATION]: this.ingressClass } }
      : { ingressClassName: this.ingressClass, annotations: {} };
  }

  /**
   * Rejects a regular expression that the controller would treat as a plain path.
   *
   * @internal
   */
  public _checkRegex(check: Check, path: string, annotations: { [key: string]: string }): void {
    const known = this.installation.isInferred ? undefined : this._dialect.regexAnnotations;
    check.that(known === undefined || known.some((annotation) => annotations[annotation] !== undefined && annotations[annotation] !== 'false'),
      `expose: path is a regular expression to ${this.ingressClass} only with the annotation ${known?.[0]}, got ${quote(path)} without it: add the annotation`);
  }
}

export const INGRESS_CONTROLLER = new ProfileFact<IngressController | undefined>('ingressController', undefined, (check, prop, controller) => {
  check.instance(prop, controller, IngressController, 'a factory such as IngressController.traefik()');
  controller._check(check);
});

function podsOf(chart: string, namespace = chart): Peer {
  return Peer.pods({ 'app.kubernetes.io/name': chart }, namespace);
}

/** Bindings for other languages pass an empty struct for omitted options. */
function isEmpty(options: object | undefined): boolean {
  return Object.values(options ?? {}).every((value) => value === undefined);
}
