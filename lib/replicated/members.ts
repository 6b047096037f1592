import type { Construct } from 'constructs';
import { WHEN_SCALED } from '../analysis/objects';
import { Configuration, withImports } from '../pod/config';
import { CONTENT, Check, Defaults, digest, sizeQuantity } from '../core';
import { Names } from '../core/manifest';
import { BuiltInEngine } from '../engines';
import type { SecretEntries } from '../pod/network';
import {
  ContainerOptions, HostSpread, Mount, ResolvedHelper, Volumes, checkCommand, checkProbes, defaultGroups, mountConfigurations, resolveHelpers,
} from '../pod';
import { ResolvedAccount, StatefulWorkload, disruptionsOf, readsReports } from '../workload';
import { accountWith, connectStores, storesOf } from './backup-config';
import { Cluster, deletesRemovedClaims, permissionsOf } from './cluster';
import { MemberFiles } from './member-files';

const TMP = '/tmp';
/** An annotation of the StatefulSet, so that a change restarts no pod. The controller and the members read it (approval.py). */
const CONFIRM_DATA_DELETION = 'cdk8s-patterns/confirm-data-deletion';
/** While the StatefulSet has it, empty members don't bootstrap (snapshot_restore.py). */
const RESTORES_SNAPSHOTS = 'cdk8s-patterns/restores-snapshots';
/** The preStop hook distinguishes its own pod from a replacement by it (peers.py). */
const POD_UID = { name: 'POD_UID', valueFrom: { fieldRef: { fieldPath: 'metadata.uid' } } };

/** The StatefulSet of a cluster, with the containers, files and volumes that its engine specifies. */
export class Members {
  public readonly workload: StatefulWorkload;
  /** The ServiceAccount and its permissions. */
  public readonly account: ResolvedAccount;
  /** The Secrets of the engine's `connections`, by the name of the connection. */
  public readonly connectionSecrets: Map<string, SecretEntries[]>;
  public readonly files?: MemberFiles;

  private readonly check: Check;
  private readonly configuration: Configuration;
  private readonly volumes: Volumes;
  private readonly mounts: Mount[];
  private readonly container: ContainerOptions;
  private readonly helpers: ResolvedHelper[];

  public constructor(private readonly scope: Construct, private readonly cluster: Cluster) {
    const { name, labels, spec, plain } = cluster;
    this.check = new Check(scope);
    this.reserveConfigMaps();
    const stores = storesOf(cluster, 'membersUseStore');
    const { engine } = cluster;
    const needsReports = engine instanceof BuiltInEngine && engine.membersReadReports;
    const permissions = [...permissionsOf(this.check, 'engine', spec.rights), ...needsReports ? [readsReports(name)] : []];
    this.account = accountWith(cluster, permissions, stores);
    this.configuration = new Configuration(scope, { name: `${name}-files`, labels }, spec, plain, 'engine.');
    this.volumes = new Volumes(scope, true);
    this.mounts = this.volumeMounts();
    this.container = this.serverContainer();
    this.helpers = this.helperContainers();
    this.checkVolumes();
    this.files = spec.folder && new MemberFiles(scope, this.check, cluster);
    this.workload = this.createWorkload();
    this.mountVolumes();
    connectStores(cluster, this.workload, stores);
    this.connectionSecrets = new Map(Object.entries(spec.connections ?? {})
      .map(([connection, target]) => [connection, this.workload.reach(target).facts?.secrets ?? []]));
  }

  private reserveConfigMaps(): void {
    const { scope, cluster: { engine: { product }, spec } } = this;
    for (const name of spec.reservedConfigMaps ?? []) {
      Names.of(scope).claim(scope, { kind: 'core/ConfigMap', name, creator: `${product} creates` });
    }
  }

  private volumeMounts(): Mount[] {
    const mounts: Mount[] = [];
    this.check.list('engine.volumes', this.cluster.spec.volumes ?? [], (item, given) => {
      const { name, path, volume } = this.check.props(item, given);
      this.check.given(`${item}.name`, name, 'name the volume');
      this.check.dnsLabel(`${item}.name`, name);
      mounts.push(this.volumes.mount(item, path, volume, name));
    });
    return mounts;
  }

  private serverContainer(): ContainerOptions {
    const { engine, plain, resources, security: { writableRoot }, spec: { image, command, args, ports, preStop, ...probes } } = this.cluster;
    checkCommand(this.check, plain, 'engine', command, args);
    checkProbes(this.check, plain, 'engine.', probes, ports);
    const { readiness, liveness, startup = liveness?._withDefaultTiming() } = probes;
    return {
      name: engine.product, image, command, args, ports, startup, readiness, liveness, resources, writableRoot,
      env: this.serverEnv(), preStop: preStop && { command: preStop },
    };
  }

  private serverEnv(): ContainerOptions['env'] {
    const { configuration: { env }, cluster: { spec: { folder } } } = this;
    const needsUid = Object.keys(withImports(folder?.files ?? {})).some((file) => /^(engine.member.)?peers.py$/.test(file))
      && !env.some(({ name }) => name === POD_UID.name);
    return needsUid ? [...env, POD_UID] : env;
  }

  private helperContainers(): ResolvedHelper[] {
    const { scope, container: { image, env = [], ports: sharedPorts }, configuration: { files }, cluster: { name, labels, spec, plain } } = this;
    const mounts = this.volumes.mounts.bind(this.volumes);
    return resolveHelpers('engine.', spec, { scope, name, labels, image, env, files, mounts, sharedPorts }, plain);
  }

  private checkVolumes(): void {
    this.volumes.checkLimits(this.cluster.resources);
    this.check.that(this.volumes.claims.length === 0, 'engine.volumes has a Volume.perPod(), and the only claim of a member is at dataPath: use Volume.scratch()');
    this.check.that(this.volumes.exclusiveVolume === undefined || this.cluster.members === 1,
      `${this.volumes.exclusiveVolume} can be mounted on only one node at a time, and there is more than one member: make it shared`);
  }

  private createWorkload(): StatefulWorkload {
    const { scope, account, container, cluster: { name, engine, labels, members, spec, storage, scheduling, imagePull, metadata } } = this;
    const { user, terminationGrace, exemptions } = spec;
    const workload = new StatefulWorkload(scope, 'Workload', {
      name, labels, members, account, container, user, terminationGrace, exemptions,
      helpers: this.helpers.map(({ options }) => options),
      ownTmp: this.mounts.some(({ path }) => path === TMP),
      claims: storage.isEphemeral ? [] : [{ ...storage.claim, path: spec.dataPath }],
      retention: deletesRemovedClaims(this.cluster) ? { whenDeleted: storage.retention.whenDeleted } : storage.retention,
      isHibernated: this.cluster.isHibernated,
      restoreFrom: this.cluster.snapshots.restoreFrom,
      checksRestore: engine instanceof BuiltInEngine,
      hostSpread: HostSpread.REQUIRED,
      pod: {
        scheduling, pull: imagePull, userName: spec.userName, outsideMesh: spec.outsideMesh, supplementalGroups: this.supplementalGroups(),
        security: engine instanceof BuiltInEngine ? { sysctls: engine.sysctls } : undefined,
      },
      podAnnotations: metadata.podAnnotations,
      memberPorts: spec.ports.filter(({ betweenMembers }) => betweenMembers),
      // one eviction at a time keeps the quorum
      disruptions: disruptionsOf(scope, members, undefined),
      // a controller knows the roles of the members, so it runs the rolling update instead of the StatefulSet
      update: { onDelete: spec.controller !== undefined },
    });
    if (this.cluster.confirmDataDeletion) {
      workload.statefulSet.metadata.addAnnotation(CONFIRM_DATA_DELETION, 'true');
    }
    if (this.cluster.snapshots.restoreFrom !== undefined) {
      workload.statefulSet.metadata.addAnnotation(RESTORES_SNAPSHOTS, this.cluster.snapshots.restoreFrom);
    }
    if (deletesRemovedClaims(this.cluster)) {
      workload.statefulSet.metadata.addAnnotation(WHEN_SCALED, 'Delete');
    }
    return workload;
  }

  private supplementalGroups(): number[] {
    const { scope, cluster: { security: { supplementalGroups } } } = this;
    // records the prop for explain()
    Defaults.of(scope).resolve<object>('security.', { supplementalGroups }, {});
    return supplementalGroups ?? defaultGroups(scope);
  }

  private mountVolumes(): void {
    const { workload: { pod }, cluster: { storage, spec: { folder, restartFor, dataPath } } } = this;
    if (storage.isEphemeral) {
      const { name, size } = storage.claim;
      pod.addVolume({ name, emptyDir: { sizeLimit: sizeQuantity(size) } }, { volume: name, path: dataPath });
    }
    this.volumes.addTo(pod);
    this.mounts.forEach((mount) => pod.addMount(mount));
    const configurations = mountConfigurations(pod, [this.configuration], this.helpers.map(({ configuration }) => configuration));
    if (folder !== undefined) {
      pod.addVolume(this.files!.volume, { volume: folder.name, path: folder.path, readOnly: true });
    }
    const files = this.files?.restartFor;
    if (files !== undefined || restartFor !== undefined || configurations.some(({ configMap }) => configMap !== undefined)) {
      pod.addAnnotations(() => ({ [CONTENT]: digest([files, restartFor, ...configurations.map((configuration) => configuration.digest())]) }));
    }
  }
}
