// Objects that try the rules of ci/previews.yaml. They are only sent as dry runs.
const object = (apiVersion: string, kind: string, spec: object, annotations?: object) =>
  ({ apiVersion, kind, metadata: { name: 'trial', annotations }, spec });

const backend = { service: { name: 'web', port: { number: 80 } } };
const rule = (host?: string, path = '/') => ({ host, http: { paths: [{ path, pathType: 'Prefix', backend }] } });
const ingress = (spec: object, annotations?: object) => object('networking.k8s.io/v1', 'Ingress', spec, annotations);
const route = (hostnames?: string[], kind = 'HTTPRoute') => object('gateway.networking.k8s.io/v1', kind, { hostnames });
const middleware = (spec: object) => object('traefik.io/v1alpha1', 'Middleware', spec);
const service = (spec: object, annotations?: object) =>
  object('v1', 'Service', { ports: [{ port: 80 }], ...spec }, annotations);
const claim = (spec: object) => object('v1', 'PersistentVolumeClaim',
  { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } }, ...spec });
const pod = (spec: object) => object('v1', 'Pod', {
  containers: [{
    name: 'trial',
    image: 'registry.example.com/trial:1',
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
  }],
  securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } },
  ...spec,
});

/** Returns each object with a part of the message that refuses it. */
export function forbiddenIn(preview: string, priorityClassName: string): [object, string][] {
  const [own, foreign] = [`${preview}.example.com`, 'shop.example.com'];
  const routes = [
    ...[foreign, '*.example.com', `${preview}0.example.com`, undefined]
      .map((host) => ingress({ rules: [rule(own), rule(host)] })),
    ingress({ defaultBackend: backend }),
    ingress({ rules: [rule(own)], tls: [{ hosts: [foreign] }] }),
    ingress({ rules: [rule(own, '/(a|b)')] }),
    route([own, foreign]), route([]), route(), route([foreign], 'GRPCRoute'),
  ];
  const services = [
    { externalIPs: ['192.0.2.1'] }, { type: 'NodePort' }, { type: 'LoadBalancer' },
    { type: 'ExternalName', externalName: foreign },
  ].map((spec) => service(spec));
  return [
    ...routes.map((one): [object, string] => [one, 'host name']),
    ...services.map((one): [object, string] => [one, 'type ClusterIP']),
    [ingress({ rules: [rule(own)] }, { 'alb.ingress.kubernetes.io/group.name': 'shop' }), 'annotation alb'],
    [service({}, { 'external-dns.alpha.kubernetes.io/hostname': foreign }), 'annotation external-dns'],
    [middleware({ forwardAuth: { address: `https://${foreign}` } }), 'this Middleware'],
    [claim({ volumeName: 'trial' }), 'choose a volume'],
    [claim({ selector: { matchLabels: { app: 'trial' } } }), 'choose a volume'],
    [pod({ priorityClassName }), 'priority'],
    [pod({ volumes: [{ name: 'trial', csi: { driver: 'trial.example.com' } }] }), 'through claims'],
  ];
}

/** Returns their counterparts that are admitted. */
export function ordinaryIn(preview: string): object[] {
  return [
    ingress({ rules: [rule(`api-${preview}.example.com`)] }), route([`*.${preview}.example.com`]),
    service({}), middleware({ compress: {} }), claim({}), pod({}),
  ];
}
