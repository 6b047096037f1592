import { ApiObject, Size } from 'cdk8s';
import type { Construct } from 'constructs';
import { EXPANSION, USAGE_SIDECAR } from '../analysis/objects';
import { Labels, sizeQuantity } from '../core';
import { ContainerKind, PodClaim, PodTemplate, resolveResources } from '../pod';
import { entryPoints, referenceTo, sharedPrograms, withImports } from '../pod/config';
import { NetworkPolicy, Peer } from '../pod/network';
import { checkExpandable } from '../pod/storage';
import { memberNames } from './member-names';
import type { Permission } from './service-account';
import { serviceHost } from './service-port';
import { pythonOf } from './tools-image';

/** The StatefulSet whose claims are expanded. */
interface ExpandedMembers {
  readonly name: string;
  readonly members: number;
  readonly labels: Labels;
  readonly headlessService: string;
  readonly networkPolicy: NetworkPolicy;
}

const PROGRAMS = '/etc/volume-usage';
const VOLUMES = '/volumes';
/** Below the ephemeral ports, and outside of the range that Prometheus exporters use. */
const PORT = { name: USAGE_SIDECAR, port: 18479 };
const SIDECAR: ContainerKind = { kind: 'tools', cpu: '10m', cpuLimit: '500m', memory: Size.mebibytes(32) };

/** The `expansion` of the claim templates of a StatefulSet, which volume_expansion.py carries out. */
export class ClaimExpansion {
  /** Returns undefined if no claim template has an `expansion`. */
  public static of(claims: PodClaim[], target: ExpandedMembers): ClaimExpansion | undefined {
    const expanded = claims.filter(({ expansion }) => expansion !== undefined).sort((a, b) => a.name < b.name ? -1 : 1);
    return expanded.length > 0 ? new ClaimExpansion(expanded, target) : undefined;
  }

  /** The claim templates that grow automatically. */
  private readonly measured: PodClaim[];

  private constructor(private readonly claims: PodClaim[], public readonly target: ExpandedMembers) {
    this.measured = claims.filter(({ expansion }) => expansion!.maxSize !== undefined);
  }

  /** The rules that a controller needs for the claims. */
  public get permissions(): Permission[] {
    const members = memberNames(this.target.name, this.target.members);
    const names = this.claims.flatMap(({ name }) => members.map((member) => `${name}-${member}`));
    return [{ apiGroup: '', resource: 'persistentvolumeclaims', verbs: ['get', 'patch'], names }];
  }

  /** The rules for the controller of an engine, which watches instead of polling while it is idle. */
  public get permissionsWithWatch(): Permission[] {
    return [
      { apiGroup: 'apps', resource: 'statefulsets', verbs: ['watch'], names: [this.target.name] },
      ...this.permissions.map((rule) => ({ ...rule, verbs: [...rule.verbs, 'watch'] })),
    ];
  }

  /** Annotates the StatefulSet with the sizes, and adds the sidecar if a volume grows automatically. */
  public addTo(scope: Construct, statefulSet: ApiObject, pod: PodTemplate): void {
    if (this.claims.some(({ storageClassName = 'local-path' }) => storageClassName === 'local-path')) {
      checkExpandable(scope);
    }
    const text = (size?: Size) => size && sizeQuantity(size).value;
    const sizes = this.claims.map(({ name, expansion }) =>
      [name, { size: text(expansion!.size), maxSize: text(expansion!.maxSize) }]);
    statefulSet.metadata.addAnnotation(EXPANSION, JSON.stringify(Object.fromEntries(sizes)));
    if (this.measured.length > 0) {
      this.addSidecar(scope, pod);
    }
  }

  /** Returns the configuration of the program. `replicas`: whether all members have the same data. */
  public config(scope: Construct, replicas: boolean): object {
    const sidecar = { domain: serviceHost(scope, this.target.headlessService), port: PORT.port };
    return { replicas, ...this.measured.length > 0 && sidecar };
  }

  /** Opens the port of the sidecar to a controller, whose pods have these `labels` and this `networkPolicy`. */
  public allowTraffic(labels: Labels, networkPolicy: NetworkPolicy): void {
    if (this.measured.length > 0) {
      networkPolicy.allowTo(Peer.pods(this.target.labels.selector), [PORT.port]);
      this.target.networkPolicy.allowFrom(Peer.pods(labels.selector), [PORT.port]);
    }
  }

  /** The sidecar has its own image, so that it works beside any server. */
  private addSidecar(scope: Construct, pod: PodTemplate): void {
    // not the ConfigMaps of whole subpackages, whose other modules would restart the app too
    const configMap = referenceTo(sharedPrograms(scope, 'volumes', 'usage', withImports(entryPoints('expansion', 'volume_usage'))));
    pod.addVolume({ name: USAGE_SIDECAR, projected: { sources: [{ configMap }] } });
    pod.addHelper({
      name: USAGE_SIDECAR,
      role: 'sidecar',
      sharesAll: false,
      image: pythonOf(scope).image,
      command: ['python3', `${PROGRAMS}/volume_usage.py`, VOLUMES, String(PORT.port)],
      ports: [{ ...PORT, servicePort: PORT.port, protocol: 'TCP', internal: true }],
      resources: resolveResources(scope, undefined, SIDECAR, { prop: `${USAGE_SIDECAR}.resources` }),
      mounts: [
        { volume: USAGE_SIDECAR, path: PROGRAMS, readOnly: true },
        ...this.measured.map(({ name }) => ({ volume: name, path: `${VOLUMES}/${name}`, readOnly: true })),
      ],
    });
  }
}
