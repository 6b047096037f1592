import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { Check, Defaults, Exemption } from '../core';
import { Mesh, SERVICE_MESH } from '../network';
import { containersOf } from '../objects';
import { withPasswdFile } from './passwd-file';
import { checkPodLimits } from './pod-limits';
import { userExemptions } from './security';
import { USER_IDS, UserIds } from './user-ids';

const ASSIGNED = 'assigned by the platform';

/** Adapts the pod template of a construct to its cluster profile: user IDs, the service mesh, and limits. */
export class PodAdapter {
  private readonly check: Check;
  private readonly mesh?: Mesh;
  /** The IDs that are left to the platform. */
  private readonly assigned: ('user' | 'group')[];

  /** `userName`: the name that the user of the containers needs in `/etc/passwd`. */
  public constructor(private readonly scope: Construct, private readonly userName?: string) {
    this.check = new Check(scope);
    this.mesh = SERVICE_MESH.of(scope)?._resolved;
    this.assigned = USER_IDS.of(scope) === UserIds.ASSIGNED ? this.unstatedIds() : [];
    this.assigned.forEach((id) => USER_IDS.note(scope, `security.${id}`, ASSIGNED));
    Object.entries(this.mesh?.sidecar?.annotations ?? {}).forEach(([key, value]) => SERVICE_MESH.note(scope, `annotation ${key}`, value));
  }

  /** The linter exemptions for the IDs of the pod. */
  public userExemptions(user: number, group: number): Exemption[] {
    return this.assigned.length === 0 ? userExemptions(user, group) : userExemptions(0).map((one) => ({ ...one, reason: `the user is ${ASSIGNED}` }));
  }

  public adapt({ metadata, spec }: k8s.PodTemplateSpec): k8s.PodTemplateSpec {
    checkPodLimits(this.scope, spec!);
    this.checkMeshPorts(spec!);
    const ofMesh = this.mesh?.sidecar?.annotations;
    return { metadata: ofMesh ? { ...metadata, annotations: { ...ofMesh, ...metadata?.annotations } } : metadata, spec: this.withoutIds(spec!) };
  }

  /** An ID from props or defaults is kept: the pods may have the permission for it. */
  private unstatedIds(): ('user' | 'group')[] {
    const origins = Defaults.originsOf(this.scope).filter(({ from, fact }) => from !== 'library' && fact === undefined);
    const [user, group] = [/^security\.user$/, /^security\.(group|fsGroup)$/].map((name) => origins.find(({ prop }) => name.test(prop)));
    const stated = user ?? group;
    if (stated !== undefined) {
      this.check.warn(`${stated.prop} is ${stated.value}, but the platform assigns IDs (userIds), and rejects pods with others: leave it out, or permit the ID for the ServiceAccount`);
    }
    return user !== undefined ? [] : group !== undefined ? ['user'] : ['user', 'group'];
  }

  private withoutIds(pod: k8s.PodSpec): k8s.PodSpec {
    if (this.assigned.length === 0) {
      return pod;
    }
    const groups = this.assigned.includes('group') && { runAsGroup: undefined, fsGroup: undefined };
    const adapted = { ...pod, securityContext: { ...pod.securityContext, runAsUser: undefined, ...groups } };
    return this.userName === undefined ? adapted : withPasswdFile(adapted, this.userName);
  }

  private checkMeshPorts(pod: k8s.PodSpec): void {
    const taken = this.mesh?.reservedPorts.find((port) => containersOf(pod).some(({ ports = [] }: k8s.Container) =>
      ports.some(({ containerPort, protocol }) => containerPort === port && protocol === 'TCP')));
    this.check.that(taken === undefined, `port ${taken} is used by the proxy of the serviceMesh: use another port`);
  }
}
