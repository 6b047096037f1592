import { Check, quote } from '../../../core';
import { AppProtocol } from '../../../pod';
import type { Backend } from '../backend';
import { useReadinessGate } from '../cloud-rollout';
import type { AwsAlbOptions } from '../controller-options';
import { LOAD_BALANCER_CONTROLLER, LoadBalancerController } from '../load-balancer-controller';
import { PlainHttp } from '../plain-http';
import { groupOrder, joinGroup } from './alb-group';
import { GatewayDialect, IngressChanges, IngressDialect, IngressFeature, IngressRequest, checkUnverified, warnOfAffinity } from './dialect';

const PREFIX = 'alb.ingress.kubernetes.io';
const NAME = 'the AWS Load Balancer Controller';
/** The limit of an ALB's idle timeout. */
const MAX_IDLE_SECONDS = 4000;
const REDIRECT_ACTION = 'redirect-to-host';
const GROUP_IN_CLASS = 'set group.name in the IngressClassParams of the class';
/**
 * The annotations that EKS Auto Mode lacks, and the way out.
 *
 * @see https://docs.aws.amazon.com/eks/latest/userguide/auto-configure-alb.html
 */
const NOT_IN_AUTO_MODE: [key: string, hint: string, value?: string][] = [
  ['group.name', GROUP_IN_CLASS],
  ['waf-acl-id', 'use wafv2-acl-arn'],
  ['web-acl-id', 'use wafv2-acl-arn'],
  ['shield-advanced-protection', 'protect the load balancer in AWS Shield'],
  ['auth-type', 'authenticate in the app', 'oidc'],
];

/** The private ranges that a VPC can have. */
export const VPC_RANGES = ['10.0.0.0/8', '100.64.0.0/10', '172.16.0.0/12', '192.168.0.0/16'];

/** @see https://kubernetes-sigs.github.io/aws-load-balancer-controller/latest/guide/ingress/annotations/ */
export class AlbDialect implements IngressDialect {
  public readonly name = NAME;
  public readonly features: IngressFeature[] = ['timeout', 'redirectFrom', 'backendTls', 'plainHttp: redirect', 'plainHttp: deny', 'plainHttp: allow'];

  /** Without options, the controller is only known by its class, and the scheme is left to it. */
  public constructor(private readonly options?: AwsAlbOptions) {}

  public check(check: Check): void {
    const { internal = false, group } = check.optionalProps('expose: controller', this.options, 'AwsAlbOptions');
    check.all(() => check.boolean('expose: controller.internal', internal), () => group === undefined || check.dnsLabel('expose: controller.group', group));
  }

  public apply(request: IngressRequest): IngressChanges {
    const { backend, annotations, verification } = request;
    checkUnverified(backend.check, NAME, verification);
    if (this.options !== undefined) {
      addLoadBalancer(request, this.options);
    }
    addTargetGroup(request);
    addListeners(request);
    addTimeout(request);
    const isGrouped = annotations.all[`${PREFIX}/group.name`] !== undefined;
    const isAutoMode = LOAD_BALANCER_CONTROLLER.of(backend.scope) === LoadBalancerController.AWS_AUTO_MODE;
    if (isAutoMode) {
      checkAutoMode(request);
    }
    const hint = isAutoMode ? GROUP_IN_CLASS : 'set group in IngressController.awsAlb()';
    return { ...redirect(request), ownLoadBalancer: isGrouped ? undefined : hint };
  }
}

function checkAutoMode({ backend: { check }, annotations: { all } }: IngressRequest): void {
  for (const [key, hint, value] of NOT_IN_AUTO_MODE) {
    const given = all[`${PREFIX}/${key}`];
    if (given !== undefined && given === (value ?? given)) {
      throw check.error(`expose: EKS Auto Mode doesn't support the annotation ${PREFIX}/${key}, got ${quote(given)}: ${hint}`);
    }
  }
}

function addLoadBalancer(request: IngressRequest, { cidrs, internal, group }: AwsAlbOptions): void {
  const { backend, annotations } = request;
  if (cidrs === undefined) {
    backend.check.warn('alb-subnets-unknown',
      'expose: the subnets of the ALB are unknown, so all private addresses may connect to the exposed port, including other pods: '
      + 'set cidrs in IngressController.awsAlb()');
  }
  if (internal === undefined) {
    annotations.addDefault(`${PREFIX}/scheme`, 'internet-facing');
  } else {
    annotations.addFor('controller.internal', `${PREFIX}/scheme`, internal ? 'internal' : 'internet-facing');
  }
  if (group !== undefined) {
    annotations.addFor('controller.group', `${PREFIX}/group.name`, group);
    annotations.addDefault(`${PREFIX}/group.order`, String(groupOrder(request)));
    joinGroup(request, group, internal ?? false);
  }
}

function addTargetGroup({ backend, annotations }: IngressRequest): void {
  const add = (key: string, value: string | undefined) => annotations.addDefault(`${PREFIX}/${key}`, value);
  // the default, `instance`, needs node ports
  add('target-type', 'ip');
  add('backend-protocol', backend.hasTls ? 'HTTPS' : undefined);
  add('backend-protocol-version', protocolVersion(backend));
  if (annotations.all[`${PREFIX}/target-type`] !== 'ip') {
    return;
  }
  adaptRollout(backend);
  if (!annotations.has(...['healthcheck-path', 'healthcheck-port', 'success-codes'].map((key) => `${PREFIX}/${key}`))) {
    const { path, port, protocol, codes } = healthCheck(backend, annotations.all[`${PREFIX}/backend-protocol-version`]);
    add('healthcheck-path', path);
    add('healthcheck-port', port);
    add('healthcheck-protocol', annotations.has(`${PREFIX}/backend-protocol`) && port === undefined ? undefined : protocol);
    add('success-codes', codes);
  }
  const attributes = `${PREFIX}/target-group-attributes`;
  if (!annotations.all[attributes]?.includes('stickiness.')) {
    annotations.addItems(attributes, stickiness(backend)?.map(({ key, value }) => `${key}=${value}`) ?? []);
  }
}

function adaptRollout(backend: Backend): void {
  backend.useDraining('aws');
  useReadinessGate(backend.scope);
}

function addListeners({ backend: { check, isH2c }, annotations, tls, plainHttp }: IngressRequest): void {
  const [listenPorts, sslRedirect] = [`${PREFIX}/listen-ports`, `${PREFIX}/ssl-redirect`];
  const hasCertificate = annotations.has(`${PREFIX}/certificate-arn`);
  if (tls === 'none') {
    if (isH2c && !hasCertificate) {
      throw check.error(
        'expose: an ALB forwards gRPC and HTTP/2 only from an HTTPS listener, got Tls.none(): use Tls.fromController()');
    }
    return;
  }
  if (tls !== 'controller') {
    throw check.error(
      'expose: an ALB ignores the TLS Secret, and needs a certificate for the host in AWS Certificate Manager: use Tls.fromController()');
  }
  if (plainHttp === undefined && (hasCertificate || annotations.has(listenPorts, sslRedirect))) {
    return;
  }
  annotations.addFor('plainHttp', listenPorts, JSON.stringify([...plainHttp === PlainHttp.DENY ? [] : [{ HTTP: 80 }], { HTTPS: 443 }]));
  if (plainHttp === undefined || plainHttp === PlainHttp.REDIRECT) {
    annotations.addFor('plainHttp', sslRedirect, '443');
  }
}

function addTimeout({ backend: { check }, annotations, timeoutSeconds }: IngressRequest): void {
  const [key, attribute] = [`${PREFIX}/load-balancer-attributes`, 'idle_timeout.timeout_seconds'];
  if (timeoutSeconds !== undefined) {
    check.integer('expose: the timeout of an ALB in seconds', timeoutSeconds, 1, MAX_IDLE_SECONDS);
    check.that(!annotations.all[key]?.includes(attribute), `expose: timeout sets ${attribute}, which the annotation ${key} has as well: leave one of them out`);
    annotations.addItems(key, [`${attribute}=${timeoutSeconds}`]);
  }
}

function redirect({ redirectFrom, annotations, host }: IngressRequest): IngressChanges {
  if (redirectFrom.length === 0) {
    return {};
  }
  annotations.addFor('redirectFrom', `${PREFIX}/actions.${REDIRECT_ACTION}`, JSON.stringify({ type: 'redirect', redirectConfig: { host, statusCode: 'HTTP_301' } }));
  return { redirectBackend: { service: { name: REDIRECT_ACTION, port: { name: 'use-annotation' } } } };
}

function protocolVersion({ appProtocol, isH2c }: Backend): string | undefined {
  return appProtocol === AppProtocol.GRPC ? 'GRPC' : isH2c ? 'HTTP2' : undefined;
}

/** The readiness probe, with the status codes that the kubelet accepts. If an ALB can't repeat it, any response but a server error is healthy. */
function healthCheck(backend: Backend, version: string | undefined): { path?: string; port?: string; protocol?: string; codes: string } {
  const isGrpc = version === 'GRPC';
  // a health check has the protocol version of its target group, and HTTP probes have HTTP/1.1
  const health = backend.useHealthCheck(isGrpc ? ['GRPC'] : version === 'HTTP2' ? [] : ['HTTP', 'HTTPS']);
  if (health === undefined) {
    return { codes: isGrpc ? '0-99' : '200-499' };
  }
  const port = health.isServingPort ? undefined : String(health.port);
  return isGrpc ? { path: '/grpc.health.v1.Health/Check', port, codes: '0' } : { path: health.path, port, protocol: health.protocol, codes: '200-399' };
}

function stickiness({ stickySeconds }: Backend): { key: string; value: string }[] | undefined {
  return stickySeconds === undefined
    ? undefined
    : [{ key: 'stickiness.enabled', value: 'true' }, { key: 'stickiness.lb_cookie.duration_seconds', value: String(stickySeconds) }];
}

/** @see https://kubernetes-sigs.github.io/aws-load-balancer-controller/latest/guide/gateway/targetgroupconfig/ */
export const AWS_GATEWAY: GatewayDialect = {
  name: NAME,
  apply: ({ kind, backend, timeoutSeconds, verification, hasPeer }) => {
    checkUnverified(backend.check, NAME, verification);
    backend.check.that(timeoutSeconds === undefined,
      `expose: ${NAME} has no timeout for a route: leave timeout out, and set idle_timeout.timeout_seconds in the LoadBalancerConfiguration of the Gateway`);
    if (kind === 'UDPRoute' && !hasPeer) {
      backend.check.warn('load-balancer-source-addresses',
        'expose: an NLB keeps the addresses of UDP clients, but the NetworkPolicy allows only its subnets: '
        + 'set peer to the clients');
    }
    const isHttp = kind === 'HTTPRoute' || kind === 'GRPCRoute';
    if (!isHttp) {
      warnOfAffinity(backend, NAME);
    }
    adaptRollout(backend);
    const defaultConfiguration = { targetType: 'ip', ...isHttp ? httpTargetGroup(backend, kind === 'GRPCRoute' ? 'GRPC' : protocolVersion(backend)) : {} };
    backend.configure({
      reader: 'gateway.k8s.aws',
      values: defaultConfiguration,
      // deprecated, but only the newest controllers serve v1
      apply: () => backend.emit('gateway.k8s.aws/v1beta1', 'TargetGroupConfiguration', backend.service, {
        targetReference: { group: '', kind: 'Service', name: backend.service }, defaultConfiguration,
      }),
    });
  },
};

function httpTargetGroup(backend: Backend, version: string | undefined): object {
  const { path, port, protocol, codes } = healthCheck(backend, version);
  return {
    protocol: backend.hasTls ? 'HTTPS' : 'HTTP',
    protocolVersion: version,
    healthCheckConfig: { healthCheckPath: path, healthCheckPort: port, healthCheckProtocol: protocol, matcher: { [version === 'GRPC' ? 'grpcCode' : 'httpCode']: codes } },
    targetGroupAttributes: stickiness(backend),
  };
}
