import type { ApiObject } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import { Construct } from 'constructs';
import { Check, exemptionAnnotations, intOrString, quote, sizeQuantity } from '../core';
import { Kube, NOT_DELETED, Names, emit } from '../core/manifest';
import { ConnectOptions, IConnectable, NetworkPolicy, OpenPort, ResolvedTarget } from '../pod/network';
import type { ContainerPort, PodTemplate } from '../pod';
import { AccessMode, fromSnapshot, snapshotSuffix } from '../pod/storage';
import { HIBERNATED, immutableFields } from '../analysis/objects';
import { AdoptedStatefulSet, adoptedAnnotation } from './adoption';
import { ClaimExpansion } from './claim-expansion';
import { Connector } from './connector';
import { emitDisruptionBudget } from './disruption-budget';
import { patchedExemptions, workloadExemptions } from './exemptions';
import { headlessName, memberHosts, memberNames } from './member-names';
import { ClaimRetention, MemberClaim, Retention } from './member-storage';
import { ProgramPodProps, emitAccount, createPodTemplate } from './program-pod';
import { restoreCheck } from './restore-check';

/** Whether the members of a StatefulSet are started and scaled down in parallel or in order. */
export enum PodManagementPolicy {
  /** All at once. */
  PARALLEL = 'Parallel',
  /** One at a time, each when the previous member is ready. The highest ordinal is removed first. */
  ORDERED_READY = 'OrderedReady',
}

/** The update strategy of the StatefulSet. */
export interface MemberUpdate {
  /** Whether the strategy is `OnDelete` instead of `RollingUpdate`. */
  readonly onDelete: boolean;
  /** Members with lower ordinals keep their version. */
  readonly partition?: number;
  readonly minReadySeconds?: number;
}

export interface StatefulWorkloadProps extends ProgramPodProps {
  readonly members: number;
  /** The volumes of every member. */
  readonly claims: MemberClaim[];
  readonly retention: Retention;
  /** Ports that members reach each other on. */
  readonly memberPorts: OpenPort[];
  /** `maxUnavailable` of the PodDisruptionBudget. Without it, none is created. */
  readonly disruptions?: number;
  /** Defaults to PARALLEL: after an outage, an ordered start deadlocks if the first member needs the others to become ready. */
  readonly podManagementPolicy?: PodManagementPolicy;
  readonly update: MemberUpdate;
  /** The existing StatefulSet to adopt. */
  readonly adopted?: AdoptedStatefulSet;
  /** The name of the backup whose VolumeSnapshots the claims are created from. */
  readonly restoreFrom?: string;
  /** Whether the members' own programs refuse to start empty during that restore. Otherwise an init container does. */
  readonly checksRestore?: boolean;
  /** Whether all members are stopped. Their claims are kept. */
  readonly isHibernated?: boolean;
}

const REVISIONS = 5;
const IMMUTABLE_FIELDS = immutableFields({ ...Kube.StatefulSet.GVK, metadata: { name: '' } });

/** The API server adds these to the template; without them, applying the same again would count as a change. */
const CLAIM_DEFAULTS = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', status: { phase: 'Pending' } };

/** The generated types spell `clusterIP` differently. */
const HEADLESS = { clusterIP: 'None' };

/**
 * A StatefulSet with its headless Service, ServiceAccount, PodDisruptionBudget and NetworkPolicy. Members have stable names, DNS records and volumes,
 * and can resolve each other before they are ready.
 */
export class StatefulWorkload extends Construct {
  public readonly statefulSet: ApiObject;
  /** The governing Service. It is headless, unless a Service with a cluster IP was adopted. */
  public readonly headlessService: ApiObject;
  /** Undefined if the pods use an existing ServiceAccount. */
  public readonly serviceAccount?: ApiObject;
  public readonly disruptionBudget?: ApiObject;
  public readonly networkPolicy: NetworkPolicy;
  public readonly pod: PodTemplate;
  /** Undefined unless a claim template has an `expansion`. The caller creates the controller for it. */
  public readonly expansion?: ClaimExpansion;

  /** The pod names of the members: `<name>-0`, … */
  public readonly memberNames: string[];

  private readonly check: Check;
  private readonly connector: Connector;

  public constructor(scope: Construct, id: string, private readonly props: StatefulWorkloadProps) {
    super(scope, id);
    const { name, labels, members, claims } = props;
    this.check = new Check(scope);
    this.memberNames = memberNames(name, members);
    Names.of(this).select(this, labels.selector, props.adopted !== undefined);
    for (const [ordinal, member] of this.memberNames.entries()) {
      Names.of(this).claim(this, { kind: 'core/Pod', name: member, creator: 'the StatefulSet creates' });
      claims.forEach((claim) => this.declareClaim(claim, ordinal));
    }

    // topology spread counts the pods of all revisions: an updated member stays with its volume
    this.pod = createPodTemplate(scope, props, false);
    claims.forEach(({ name: volume, path }) => this.pod.addClaim(volume, path));
    if (props.restoreFrom !== undefined && !props.checksRestore) {
      this.pod.addHelper(restoreCheck(scope, claims.map((claim) => claim.name), props.container));
    }
    this.serviceAccount = emitAccount(this, props);
    this.headlessService = this.emitHeadlessService();
    this.statefulSet = emit(this, 'Resource', Kube.StatefulSet, {
      metadata: {
        name,
        labels: labels.all,
        annotations: {
          ...this.exemptions(),
          ...adoptedAnnotation(props.adopted !== undefined, ...IMMUTABLE_FIELDS),
          ...props.isHibernated && { [HIBERNATED]: String(members) },
        },
      },
      props: () => ({ spec: this.spec() }),
      exemptions: patchedExemptions,
    });
    if (props.disruptions !== undefined) {
      this.disruptionBudget = emitDisruptionBudget(this, name, labels, props.disruptions);
    }
    this.connector = new Connector(scope, this, this.pod, props);
    this.networkPolicy = this.connector.networkPolicy;
    this.networkPolicy._allowInternal(props.memberPorts);
    const { networkPolicy, governing: headlessService } = this;
    this.expansion = ClaimExpansion.of(claims, { name, members, labels, headlessService, networkPolicy });
    if (this.expansion) {
      this.expansion.addTo(scope, this.statefulSet, this.pod);
      this.exempt();
    }
  }

  /** The DNS name of one member, through the headless Service. */
  public member(ordinal: number): string {
    this.check.integer('a member\'s ordinal', ordinal, 0, this.props.members - 1);
    this.check.that(!this.hasAddress, () => `its members have no DNS names, as ${quote(this.governing)} is not headless: connect to the Service`);
    return memberHosts(this, this.props.name, this.props.members, this.governing)[ordinal];
  }

  /** Allows traffic to a target and mounts its binding. */
  public connectTo(target: IConnectable, options?: ConnectOptions): void {
    this.connector.connectTo(target, options);
    this.exempt();
  }

  /** Allows traffic to a target, without a binding. */
  public reach(target: IConnectable): ResolvedTarget {
    return this.connector.reach(target);
  }

  /** Updates the linter exemptions. Call it after each change of the pod template. */
  public exempt(): void {
    Object.entries(this.exemptions()).forEach(([key, value]) => this.statefulSet.metadata.addAnnotation(key, value));
  }

  private exemptions(): { [key: string]: string } {
    return exemptionAnnotations(workloadExemptions(this.pod, this.props));
  }

  private get governing(): string {
    return this.props.adopted?.headlessService ?? headlessName(this.props.name);
  }

  private get hasAddress(): boolean {
    return this.props.adopted?.hasAddress === true;
  }

  /** The StatefulSet uses existing claims of the right names. Restored claims precede it, because its template can name only one snapshot. */
  private declareClaim(claim: MemberClaim, ordinal: number): void {
    const { labels, restoreFrom } = this.props;
    const name = `${claim.name}-${this.memberNames[ordinal]}`;
    if (restoreFrom === undefined) {
      Names.of(this).claim(this, { kind: 'core/PersistentVolumeClaim', name, creator: 'the StatefulSet creates' });
      return;
    }
    // a claim can't be smaller than its snapshot
    const { spec } = this.claimTemplate({ ...claim, size: claim.expansion?.size ?? claim.size });
    emit(this, `Claim-${name}`, Kube.PersistentVolumeClaim, {
      metadata: { name, labels: labels.all, annotations: NOT_DELETED },
      props: { spec: { ...spec, dataSource: fromSnapshot(`${restoreFrom}${snapshotSuffix(claim.name, ordinal)}`) } },
    });
  }

  private emitHeadlessService(): ApiObject {
    const { labels, container, adopted, helpers = [] } = this.props;
    const ports: ContainerPort[] = [container, ...helpers].flatMap((one) => one.ports ?? []);
    return emit(this, 'HeadlessService', Kube.Service, {
      metadata: { name: this.governing, labels: labels.all, annotations: adoptedAnnotation(adopted !== undefined, 'spec.clusterIP') },
      props: {
        spec: {
          type: 'ClusterIP',
          // members find each other before any of them is ready
          ...(this.hasAddress ? {} : { ...HEADLESS, publishNotReadyAddresses: true }),
          ipFamilyPolicy: 'PreferDualStack',
          selector: labels.selector,
          ports: ports.length > 0 ? ports.map(({ name, port, protocol = 'TCP' }) =>
            ({ name, port, targetPort: intOrString(adopted === undefined ? name : port), protocol })) : undefined,
        },
      },
    });
  }

  private spec(): k8s.StatefulSetSpec {
    const { labels, members, retention, podManagementPolicy = PodManagementPolicy.PARALLEL, update, adopted } = this.props;
    const { isHibernated } = this.props;
    // sorted, so that the order of the props doesn't matter: Kubernetes rejects any change of the templates
    const claims = [...this.props.claims].sort((a, b) => a.name < b.name ? -1 : 1);
    const order = adopted?.claims?.map(({ name }) => name) ?? claims.map(({ name }) => name);
    return {
      replicas: isHibernated ? 0 : members,
      serviceName: this.governing,
      podManagementPolicy,
      minReadySeconds: update.minReadySeconds,
      revisionHistoryLimit: REVISIONS,
      updateStrategy: update.onDelete ? { type: 'OnDelete' } : {
        type: 'RollingUpdate', rollingUpdate: update.partition === undefined ? undefined : { partition: update.partition },
      },
      persistentVolumeClaimRetentionPolicy: {
        whenDeleted: retention.whenDeleted ?? ClaimRetention.RETAIN,
        // for Kubernetes, hibernation is a scale-down
        whenScaled: isHibernated ? ClaimRetention.RETAIN : retention.whenScaled ?? ClaimRetention.RETAIN,
      },
      selector: { matchLabels: labels.selector },
      template: this.pod.render(),
      volumeClaimTemplates: claims.length > 0 ? order.map((name) => this.claimTemplate(claims.find((claim) => claim.name === name)!)) : undefined,
    };
  }

  private claimTemplate({ name, size, storageClassName }: MemberClaim): k8s.KubePersistentVolumeClaimProps {
    const { labels, adopted } = this.props;
    const kept = adopted?.claims?.find((claim) => claim.name === name);
    const unlessEmpty = (map: { [key: string]: string } = {}) => Object.keys(map).length > 0 ? map : undefined;
    return {
      ...CLAIM_DEFAULTS,
      metadata: { name, labels: adopted === undefined ? labels.selector : unlessEmpty(kept?.labels), annotations: unlessEmpty(kept?.annotations) },
      spec: {
        accessModes: [kept?.accessMode ?? AccessMode.READ_WRITE_ONCE],
        volumeMode: 'Filesystem',
        storageClassName,
        resources: { requests: { storage: sizeQuantity(size) } },
      },
    };
  }
}
