import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { Check, Defaults, Exemption, warnNow } from '../core';
import { Mesh, SERVICE_MESH } from './network';
import { containersOf } from '../analysis/objects';
import { runsAsBuilt } from './as-built';
import { NODE_AUTOSCALER, NodeAutoscaler } from './node-autoscaler';
import { withPasswdFile } from './passwd-file';
import { checkPodLimits } from './pod-limits';
import { Scheduling } from './scheduling';
import { userExemptions } from './security';
import { HostSpread } from './spread';
import { USER_IDS, UserIds } from './user-ids';

const ASSIGNED = 'assigned by the platform';
const OTHER_ID = 'the platform assigns IDs (userIds), and rejects pods with others: leave it out, or permit the ID for the ServiceAccount';

/** The requirements of a pod's programs that matter only on some clusters. */
export interface PodNeeds {
  /** The name that an assigned user ID needs in `/etc/passwd`. */
  readonly userName?: string;
  /** Whether the programs don't work behind the proxy of a service mesh. */
  readonly outsideMesh?: boolean;
}

/** Adapts the pod template of a construct to its cluster profile: user IDs, the service mesh, spread and limits. */
export class PodAdapter {
  private readonly check: Check;
  /** The mesh that the pod is in. */
  private readonly mesh?: Mesh;
  private readonly meshMetadata: Mesh['optOut'];
  /** The IDs that are left to the platform. */
  private readonly assigned: ('user' | 'group')[];

  public constructor(private readonly scope: Construct, private readonly needs: PodNeeds = {}) {
    this.check = new Check(scope);
    const mesh = SERVICE_MESH.of(scope)?._resolved;
    if (mesh !== undefined && needs.outsideMesh) {
      this.check.warn('outside-service-mesh',
        'its members don\'t work behind the proxy of the serviceMesh, so they opt out of it, and get no mutual TLS: use the TLS of the engine');
      this.meshMetadata = mesh.optOut;
    } else {
      this.mesh = mesh;
      this.meshMetadata = { annotations: mesh?.sidecar?.annotations };
    }
    this.assigned = USER_IDS.of(scope) === UserIds.ASSIGNED ? this.unstatedIds() : [];
    this.assigned.forEach((id) => USER_IDS.note(scope, `security.${id}`, ASSIGNED));
    if (mesh !== undefined) {
      const { labels, annotations } = this.meshMetadata;
      Object.entries({ ...labels, ...annotations }).forEach(([key, value]) => SERVICE_MESH.note(scope, key, value));
    }
  }

  /** Drops the library's preference for separate nodes if it would add nodes. `given`: the props. */
  public hostSpread(resolved: HostSpread, given: Scheduling): HostSpread {
    if (resolved !== HostSpread.PREFERRED || NODE_AUTOSCALER.of(this.scope) !== NodeAutoscaler.KARPENTER
      || (given.hostSpread ?? Defaults.of(this.scope).scopeOf('scheduling', 'hostSpread')) !== undefined) {
      return resolved;
    }
    NODE_AUTOSCALER.note(this.scope, 'scheduling.hostSpread', HostSpread.NONE);
    return HostSpread.NONE;
  }

  /** The linter exemptions for the IDs of the pod. */
  public userExemptions(user: number, group: number): Exemption[] {
    return this.assigned.length === 0 ? userExemptions(user, group) : userExemptions(0).map((one) => ({ ...one, reason: `the user is ${ASSIGNED}` }));
  }

  public adapt({ metadata, spec }: k8s.PodTemplateSpec): k8s.PodTemplateSpec {
    checkPodLimits(this.scope, spec!);
    this.checkMeshPorts(spec!);
    containersOf(spec).forEach((container) => this.warnOfContainer(container));
    const withMesh = (field: 'labels' | 'annotations') =>
      this.meshMetadata[field] ? { ...this.meshMetadata[field], ...metadata?.[field] } : metadata?.[field];
    return { metadata: { labels: withMesh('labels'), annotations: withMesh('annotations') }, spec: this.withoutIds(spec!) };
  }

  /** An ID from props or defaults is kept: the pods may have the permission for it. */
  private unstatedIds(): ('user' | 'group')[] {
    const origins = Defaults.originsOf(this.scope).filter(({ from, fact }) => from !== 'library' && fact === undefined);
    const [user, group] = [/^security\.user$/, /^security\.(group|fsGroup)$/].map((name) => origins.find(({ prop }) => name.test(prop)));
    const stated = user ?? group;
    if (stated !== undefined) {
      this.check.warn('user-id-not-assigned', `${stated.prop} is ${stated.value}, but ${OTHER_ID}`);
    }
    return user !== undefined ? [] : group !== undefined ? ['user'] : ['user', 'group'];
  }

  private withoutIds(pod: k8s.PodSpec): k8s.PodSpec {
    if (this.assigned.length === 0) {
      return pod;
    }
    const groups = this.assigned.includes('group') && { runAsGroup: undefined, fsGroup: undefined };
    const adapted = { ...pod, securityContext: { ...pod.securityContext, runAsUser: undefined, ...groups } };
    return this.needs.userName === undefined ? adapted : withPasswdFile(adapted, this.needs.userName);
  }

  private warnOfContainer(container: k8s.Container): void {
    const { name, securityContext, readinessProbe } = container;
    if (this.assigned.length > 0 && runsAsBuilt(container)) {
      warnNow(this.scope, 'user-id-not-assigned',
        `the container '${name}' has asBuilt, but the platform replaces the user of its image (userIds): `
        + 'permit any ID for the ServiceAccount, as the SCC anyuid does, or leave it out');
    } else if (this.assigned.length > 0 && securityContext?.runAsUser !== undefined) {
      warnNow(this.scope, 'user-id-not-assigned',
        `the user of the container '${name}' is ${securityContext.runAsUser}, but ${OTHER_ID}`);
    }
    if (this.mesh?.answersTcpProbes && readinessProbe?.tcpSocket !== undefined) {
      warnNow(this.scope, 'tcp-probe-in-service-mesh',
        `the TCP readiness probe of '${name}' always succeeds, because the proxy of the serviceMesh accepts the connection: use an HTTP or exec probe`);
    }
  }

  private checkMeshPorts(pod: k8s.PodSpec): void {
    const taken = this.mesh?.reservedPorts.find((port) => containersOf(pod).some(({ ports = [] }: k8s.Container) =>
      ports.some(({ containerPort, protocol }) => containerPort === port && protocol === 'TCP')));
    this.check.that(taken === undefined, `port ${taken} is used by the proxy of the serviceMesh: use another port`);
  }
}
