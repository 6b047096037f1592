import { Duration, Size } from 'cdk8s';
import type { ApiObject } from 'cdk8s';
import type { Construct } from 'constructs';
import type { Exemption, Labels } from '../core';
import { sizeQuantity } from '../core';
import { ContainerOptions, ContainerPort, HelperOptions, HostSpread, PodOptions, PodTemplate } from '../pod';
import type { ResolvedAccount } from './account';
import { callsApiServer } from './exemptions';
import type { TakenAddresses } from './proxy-choice';
import { Permission, emitRights, emitServiceAccount } from './service-account';

/** The default size of `/tmp`. A pod that writes more is evicted. */
export const TMP_SIZE = Size.mebibytes(64);

/** The pod settings that all kinds of workloads have in common. */
export interface ProgramPodProps {
  readonly name: string;
  readonly labels: Labels;
  readonly container: ContainerOptions;
  readonly user: number;
  readonly terminationGrace: Duration;
  /** For a single pod: how long it tolerates a lost node before it is evicted. */
  readonly lostNodeTimeout?: Duration;
  /** The pod anti-affinity, unless props or defaults set it. Defaults to PREFERRED. */
  readonly hostSpread?: HostSpread;
  /** The RBAC permissions, for the library's own programs. */
  readonly permissions?: Permission[];
  /** The ServiceAccount, for the user's programs. */
  readonly account?: ResolvedAccount;
  /** Scheduling, image pull, DNS and group settings. */
  readonly pod?: PodOptions;
  /** Init containers and sidecars. */
  readonly helpers?: HelperOptions[];
  /** Whether the caller mounts its own volume at /tmp. */
  readonly ownTmp?: boolean;
  readonly exemptions?: Exemption[];
  readonly podAnnotations?: { [key: string]: string };
  /** Whether the selector is that of an existing workload. */
  readonly isAdopted?: boolean;
  /** Set for the user's programs that aren't jobs. */
  readonly longRunning?: TakenAddresses;
  /** The ports whose numbers are props. NetworkPolicies also refer to them by name. */
  readonly changeablePorts?: ContainerPort[];
}

/** Creates the pod template. `scope` is the public construct. With `spreadPerRevision`, topology spread ignores the pods of other revisions. */
export function createPodTemplate(scope: Construct, props: ProgramPodProps, spreadPerRevision: boolean): PodTemplate {
  const account = accountOf(props);
  const pod = new PodTemplate(scope, {
    labels: props.labels,
    serviceAccountName: account.existingName ?? props.name,
    mountToken: account.callsApiServer || account.mountToken === true,
    user: props.user,
    terminationGrace: props.terminationGrace,
    hostSpread: props.hostSpread ?? HostSpread.PREFERRED,
    spreadPerRevision,
    options: props.pod,
    annotations: props.podAnnotations,
    identityLabels: account.podLabels,
    lostNodeTimeout: props.lostNodeTimeout,
  });
  pod.addContainer(props.container);
  props.helpers?.forEach((helper) => pod.addHelper(helper));
  if (!props.ownTmp && [props.container, ...props.helpers ?? []].some(({ asBuilt }) => asBuilt === undefined)) {
    pod.addVolume({ name: 'tmp', emptyDir: { sizeLimit: sizeQuantity(TMP_SIZE) } }, { volume: 'tmp', path: '/tmp', onlyIfRestricted: true });
  }
  return pod;
}

/** Creates the RBAC objects of the pods, and their ServiceAccount unless they use an existing one. */
export function emitAccount(scope: Construct, props: ProgramPodProps): ApiObject | undefined {
  const { existingName, permissions, annotations } = accountOf(props);
  if (existingName === undefined) {
    return emitServiceAccount(scope, props.name, props.labels, permissions, annotations);
  }
  emitRights(scope, props.name, props.labels, permissions, existingName);
  return undefined;
}

function accountOf({ account, permissions = [] }: ProgramPodProps): ResolvedAccount {
  return account ?? { permissions, annotations: {}, callsApiServer: callsApiServer(permissions) };
}
