import type { IConstruct } from 'constructs';
import { isInTree } from '../../../core/manifest';
import { IngressPathType } from '../ingress-path-type';
import { PlainHttp } from '../plain-http';
import { Slot } from '../../../core';
import type { IngressRequest } from './dialect';

/** `group.order` ranges from the negative of this to it. */
const MAX_ORDER = 1000;

/** An Ingress of a group, with its settings of the shared load balancer. An undefined setting fits any other. */
interface Member {
  readonly scope: IConstruct;
  readonly group: string;
  readonly request: IngressRequest;
  readonly settings: { [prop: string]: unknown };
}

const MEMBERS = new Slot<Member[]>('alb-groups');

/** The first rule that matches applies. So deeper and exact paths come first, and wildcard hosts last. */
export function groupOrder({ host, path, pathType }: IngressRequest): number {
  const specificity = 2 * path.split('/').filter(Boolean).length + Number(pathType === IngressPathType.EXACT);
  return (host.startsWith('*') ? MAX_ORDER : 0) - Math.min(specificity, MAX_ORDER - 1);
}

/** Rejects settings that contradict another Ingress of the group: the controller would stop updating all of them, or apply one to all. */
export function joinGroup(request: IngressRequest, group: string, internal: boolean): void {
  const { backend: { scope, check }, tls, plainHttp = PlainHttp.REDIRECT, timeoutSeconds } = request;
  const redirects = tls !== 'none' && plainHttp === PlainHttp.REDIRECT;
  const settings = { internal, timeout: timeoutSeconds, plainHttp: plainHttp === PlainHttp.DENY ? undefined : redirects };
  const members = MEMBERS.get(scope.node.root) ?? [];
  for (const other of members.filter((member) => member.group === group && isInTree(member.scope))) {
    check.each(Object.entries(settings), ([prop, value]) => check.that(value === undefined || (other.settings[prop] ?? value) === value,
      `expose: ${prop} applies to the whole load balancer of the group '${group}', and differs from that of ${other.scope.node.path}: use the same, or another group`));
    warnOfShadowedPaths(request, other.request);
    warnOfShadowedPaths(other.request, request);
  }
  MEMBERS.set(scope.node.root, [...members, { scope, group, request, settings }]);
}

/** All paths of an Ingress have one place in the order of its group, which fits only `path`. */
function warnOfShadowedPaths(first: IngressRequest, second: IngressRequest): void {
  const orderOf = ({ annotations }: IngressRequest) => Number(annotations.all['alb.ingress.kubernetes.io/group.order']);
  if (first.host !== second.host || first.pathType !== IngressPathType.PREFIX || orderOf(first) > orderOf(second)) {
    return;
  }
  const path = second.paths.find((one) => first.paths.some((prefix) => one.startsWith(prefix.replace(/\/?$/, '/'))));
  second.backend.check.should(path === undefined, 'path-shadowed',
    `expose: the ALB may send requests for ${path} to ${first.backend.scope.node.path}, because its group.order isn't higher: `
    + 'use Expose.several() instead of additionalPaths, or change that annotation');
}
