/** Options of an ingress controller. */
export interface IngressControllerOptions {
  /**
   * The name of the IngressClass (`ingressClassName`).
   *
   * @default - the class of the controller's default installation
   */
  readonly ingressClass?: string;
}

/** Options of `IngressController.traefik()`. */
export interface TraefikOptions extends IngressControllerOptions {
  /**
   * The entry point with TLS (`router.entrypoints`).
   *
   * @default 'websecure'
   */
  readonly httpsEntryPoint?: string;

  /**
   * Whether Traefik runs with `providers.kubernetesCRD.safeNaming`, which changes the names by which an Ingress refers to a Middleware.
   *
   * @default false
   */
  readonly safeNaming?: boolean;
}

/** Options of `IngressController.awsAlb()`. */
export interface AwsAlbOptions extends IngressControllerOptions {
  /**
   * The CIDR blocks of the load balancer's subnets, which the NetworkPolicy allows.
   *
   * @default - all private IPv4 addresses, with a warning
   */
  readonly cidrs?: string[];

  /**
   * Whether the `scheme` is `internal`, and not `internet-facing`.
   *
   * @default false
   */
  readonly internal?: boolean;

  /**
   * The IngressGroup (`group.name`). Its Ingresses share one load balancer, which several apps of one host need.
   *
   * @default - one load balancer for each Ingress
   */
  readonly group?: string;
}

/** Options of `IngressController.gke()`. */
export interface GkeIngressOptions extends IngressControllerOptions {
  /**
   * The CIDR block of the proxy-only subnet, from which the classes `gce-internal` and `gce-regional-external` connect.
   *
   * @default - only the addresses of global load balancers are allowed
   */
  readonly proxySubnet?: string;
}
