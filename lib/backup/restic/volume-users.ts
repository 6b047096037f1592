import type { ApiObject } from 'cdk8s';
import type { Construct } from 'constructs';
import { FileOwner, asOwner, ownersIn, podSpecOf, podTemplateOf, volumeOfClaim } from '../../analysis/objects';
import { addExemptions, rejectNow, tidy } from '../../core';
import { HOST, HostSpread, asBuiltExemptions, spreadExemptions, unlessEmpty, userExemptions } from '../../pod';

/** A container that mounts the claims. */
interface User {
  readonly owner: FileOwner;
  /** The `spec` of its pod. */
  readonly pod: any;
  readonly workload: string;
}

/** The workloads that mount a set of claims, from which the pods of their backups take the user and the nodes. */
export class VolumeUsers {
  public constructor(
    private readonly scope: Construct, private readonly workloads: () => ApiObject[], private readonly claims: string[],
  ) {}

  /** Changes the manifest of a CronJob. A restricted pod can't set owners, so it has to be the owner. */
  public adapt(manifest: any): void {
    const [template, manifests] = [podTemplateOf(manifest)!, this.workloads().map((object) => object.toJson())];
    const user = this.ownerOfFiles(manifests);
    if (user === undefined) {
      return;
    }
    const { owner, pod, pod: { nodeSelector, affinity } } = user;
    const tolerations = [template.spec, ...manifests.map(podSpecOf)]
      .flatMap((spec) => spec.tolerations ?? []).map((one: object) => JSON.stringify(one));
    template.spec = tidy({
      ...asOwner(template.spec, owner, pod),
      nodeSelector,
      affinity: affinity?.nodeAffinity && { nodeAffinity: affinity.nodeAffinity },
      topologySpreadConstraints: undefined,
      tolerations: unlessEmpty([...new Set(tolerations)].map((one) => JSON.parse(one))),
    }, true);
    const annotations = addExemptions(manifest.metadata.annotations, [
      ...owner.runAsUser === 0 ? asBuiltExemptions('the files of the app may have any owner')
        : userExemptions(owner.runAsUser ?? 0, owner.runAsGroup),
      ...spreadExemptions({ hostSpread: HostSpread.NONE }),
    ]);
    manifest.metadata = tidy({ ...manifest.metadata, annotations }, true);
  }

  private ownerOfFiles(manifests: any[]): User | undefined {
    const usersIn = (readers: boolean): User[] => manifests.flatMap((manifest) => {
      const pod = podSpecOf(manifest);
      const volumes = this.claims.flatMap((claim) => volumeOfClaim(manifest, pod, claim) ?? []);
      return ownersIn(pod, volumes, readers).map((owner) => ({ owner, pod, workload: manifest.metadata.name }));
    });
    const writers = usersIn(false);
    const first = writers.find(({ owner }) => owner.runAsUser === 0) ?? writers[0] ?? usersIn(true)[0];
    const other = writers.find(({ owner }) => ![0, owner.runAsUser].includes(first.owner.runAsUser));
    if (first === undefined) {
      rejectNow(this.scope, 'no app or job mounts the folder with Volume.claim(), so none would wait for its restore: '
        + 'mount it, or use BackupStore.snapshots()');
    } else if (other !== undefined) {
      rejectNow(this.scope, `${first.workload} writes to the volume as the user ${first.owner.runAsUser}, and `
        + `${other.workload} as ${other.owner.runAsUser}, but a restricted pod restores the files of only one owner: `
        + 'give them the same security.user, mount it read-only in one, or use BackupStore.snapshots()');
    }
    return first;
  }
}

/** Returns the `spec` of a pod that runs on the node of the pods with these labels. */
export function besidePods(pod: any, matchLabels: Record<string, string>): any {
  const term = { topologyKey: HOST, labelSelector: { matchLabels } };
  const podAffinity = { ...pod.affinity?.podAffinity, requiredDuringSchedulingIgnoredDuringExecution: [term] };
  return tidy({ ...pod, affinity: { ...pod.affinity, podAffinity } }, true);
}
