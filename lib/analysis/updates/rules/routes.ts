import { KubeObject, ROUTES, differences, differs, displayName, mapsIn, typeOf } from '../../objects';
import { Finding, finding, kubectl } from '../finding';
import type { Change, Update } from '../update';

const ANY_HOST = '*';

interface Route {
  readonly object: KubeObject;
  readonly host: string;
  readonly path: string;
  readonly isExact: boolean;
}

/** Changes of Ingresses, Gateways and their routes. */
export function* routes({ before, after, changes, removed }: Update): Iterable<Finding> {
  const [old, next] = [before, after].map((objects) => objects.ofType('Ingress', ...ROUTES).flatMap(routesOf));
  for (const route of old) {
    const [{ object, host, path }, successors] = [route, next.filter((other) => serves(other, route))];
    if (successors.length === 0) {
      yield finding('route-removed', object, `${host}${path} is no longer routed`, { solution: 'keep the route, or a redirect, until no client uses it' });
    } else if (successors.every((other) => other.object.kind !== object.kind)) {
      yield finding('address-changed', object, `${host} moves to the ${displayName(successors[0].object)}, which may have another address`,
        { severity: 'warning', solution: 'keep both until the DNS records have changed' });
    }
  }
  yield* removed.filter((object) => typeOf(object) === 'Gateway').map((gateway) =>
    finding('address-changed', gateway, 'it leaves the manifests, and pruning releases its address', { solution: 'keep it until DNS points to the new address' }));
  for (const change of changes.filter(({ fields }) => fields.length > 0)) {
    yield* controller(change);
    yield* attachments(change);
  }
}

function routesOf(object: KubeObject): Route[] {
  const { rules, hostnames = [ANY_HOST], defaultBackend } = object.spec;
  const route = (host: unknown, path: unknown, type?: string) => ({ object, host: String(host ?? ANY_HOST), path: String(path ?? '/'), isExact: type === 'Exact' });
  if (object.kind === 'Ingress') {
    const paths = mapsIn(rules).flatMap(({ host, http }) => mapsIn(http?.paths ?? [{}]).map(({ path, pathType }) => route(host, path, pathType)));
    return paths.length === 0 && defaultBackend ? [route(ANY_HOST, '/')] : paths;
  }
  const matches = mapsIn(rules ?? [{}]).flatMap((rule) => mapsIn(rule.matches ?? [{}]));
  return [hostnames].flat().flatMap((host) => matches.map(({ path }) => route(host, path?.value, path?.type)));
}

/** The catch-all route of another object is no replacement. */
function serves(route: Route, { object, host, path, isExact }: Route): boolean {
  const isWildcard = route.host.startsWith('*.') || (route.host === ANY_HOST && route.object.metadata.name === object.metadata.name);
  return (route.host === host || (isWildcard && host.endsWith(route.host.slice(1))))
    && (route.isExact ? isExact && route.path === path : `${path}/`.startsWith(route.path.replace(/\/?$/, '/')));
}

function* controller({ type, before, after }: Change): Iterable<Finding> {
  const [old, next] = [before, after].map(({ spec, metadata }): string[] => ROUTES.includes(type)
    ? mapsIn(spec.parentRefs).map(({ name }) => name)
    : [spec.gatewayClassName ?? spec.ingressClassName ?? metadata.annotations?.['kubernetes.io/ingress.class'] ?? []].flat());
  if (['Gateway', 'Ingress', ...ROUTES].includes(type) && (old.some((name) => !next.includes(name)) || (old.length === 0 && next.length > 0))) {
    const [from, to] = [old, next].map((names) => names.join(', ') || 'the default');
    yield finding('address-changed', after, `it moves from ${from} to ${to}, while clients use the previous address until DNS expires`, {
      severity: old.length > 0 && next.length > 0 ? 'error' : 'warning',
      solution: 'serve both with a second object until the DNS records have changed',
      commands: [kubectl('get', after, '-o', 'wide')],
    });
  }
}

function* attachments({ type, before, after }: Change): Iterable<Finding> {
  const detaches = (what: string) =>
    finding('route-removed', after, `${what}, which can detach routes`, { severity: 'warning', solution: 'check that it still allows the routes of all namespaces' });
  for (const old of type === 'Gateway' ? mapsIn(before.spec.listeners) : []) {
    const candidates = mapsIn(after.spec.listeners).filter(({ port, hostname }) => port === old.port && `${old.hostname}`.endsWith(`${hostname ?? ''}`.replace(/^\*/, '')));
    const next = candidates.find(({ name }) => name === old.name) ?? candidates[0];
    const [from, to] = [old, next].map((listener) => listener?.allowedRoutes?.namespaces?.from ?? 'Same');
    if (!next) {
      yield finding('port-closed', after, `the listener for ${old.hostname ?? ANY_HOST}:${old.port} is removed`, { solution: 'keep it until no client uses it' });
    } else if (next.name !== old.name || (to !== 'All' && (from !== to || differs(old, next, 'allowedRoutes.namespaces.selector')))) {
      yield detaches(`the name or allowedRoutes of the listener ${old.name} changes`);
    }
  }
  const loses = (side: string) =>
    mapsIn(before.spec[side]).some((old) => mapsIn(after.spec[side]).every((next) => differences(old, next).length > 0));
  yield* type === 'ReferenceGrant' && ['from', 'to'].some(loses) ? [detaches('a grant is removed')] : [];
  if (type === 'Ingress' && before.spec.tls && !after.spec.tls) {
    yield finding('port-closed', after, 'tls is removed, so HTTPS clients no longer get its certificate', { severity: 'warning', solution: 'keep tls, unless a load balancer terminates it' });
  }
}
