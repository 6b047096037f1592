import { Duration, Size } from 'cdk8s';
import type { ApiObject } from 'cdk8s';
import { Construct } from 'constructs';
import { BackupJobSpec, SnapshotJob, longestInterval, memberTargets } from '../backup';
import { Configuration } from '../pod/config';
import { Check, Labels, sizeQuantity } from '../core';
import { BuiltInEngine, backupJobAliases } from '../engines';
import { NetworkPolicy, Peer } from '../pod/network';
import { capacityOf } from '../pod/storage';
import { ContainerKind, PodTemplate, ResolvedResources, Volumes, defaultGroups, mountConfigurations, resolveHelpers, resolveResources } from '../pod';
import { Account, JobWorkload, MIN_TOOL_MEMORY, ToolPod } from '../workload';
import { accountWith, connectStores, emitBackupConfig, hasBackupPod, isSuspended, reportsStatus, statusName } from './backup-config';
import { emitBackupPod } from './backup-pod';
import { Cluster, toolPodOptions } from './cluster';

interface BackupJobProps {
  /** The CronJob is called `<cluster>-<suffix>`, which may have 52 characters. */
  readonly suffix: string;
  readonly schedule: string;
  /** The variable BACKUP_TYPE. The drill has none. */
  readonly type?: string;
}

const PROGRAMS = '/etc/backup-job';
const SCRATCH = '/scratch';
const CONTAINER: ContainerKind = { kind: 'tools', cpu: '100m', cpuLimit: '2', memory: Size.mebibytes(256) };
/** A backup may fail because of a failover. A drill isn't retried, because its failure is a result. */
const BACKUP_RETRIES = 2;
const HISTORY = { successfulJobsHistoryLimit: 1, failedJobsHistoryLimit: 1 };
/** A finished pod keeps its scratch volume, so it remains only long enough to read its logs. */
const KEEP_WITH_SCRATCH = Duration.hours(12);

/** Creates the configuration and the CronJobs of a cluster with `backup` or `restoreFrom`. Returns the CronJobs by their suffix. */
export function emitBackups(parent: Construct, cluster: Cluster, ofMembers: NetworkPolicy): { [suffix: string]: ApiObject } {
  const { backup, restoreFrom, spec } = cluster;
  if (backup === undefined && restoreFrom === undefined) {
    return {};
  }
  const scope = new Construct(parent, 'Backups');
  emitBackupConfig(scope, cluster);
  const jobs = [
    { suffix: 'backup', type: 'full', schedule: backup?.schedule },
    { suffix: 'backup-diff', type: 'differential', schedule: backup?.props.differentialSchedule },
    { suffix: 'backup-incr', type: 'incremental', schedule: backup?.props.incrementalSchedule },
    { suffix: 'drill', schedule: spec.backup!.drillJob && backup?.drillSchedule },
  ];
  return Object.fromEntries(jobs.flatMap(({ schedule, ...job }) =>
    schedule === undefined ? [] : [[job.suffix, new BackupJob(scope, cluster, ofMembers, { ...job, schedule }).cronJob]]));
}

/** Creates the CronJob of a database whose `backup` has a snapshot store. Returns it by its suffix. */
export function emitSnapshotBackup(scope: Construct, cluster: Cluster): { [suffix: string]: ApiObject } {
  const { name, members, metadata, imagePull, storage, snapshots: { backup } } = cluster;
  if (backup === undefined) {
    return {};
  }
  const props = { name, metadata, imagePull, scheduling: toolPodOptions(cluster).scheduling, ...memberTargets(name, members, [storage.claim.name]) };
  const hasStatus = cluster.restoreFrom !== undefined;
  const onDemand = cluster.spec.controller !== undefined;
  const schedule = { ...backup, suspend: backup.suspend || cluster.isHibernated };
  return { backup: new SnapshotJob(scope, 'Snapshots', { ...props, backup: schedule, hasStatus, onDemand }).cronJob };
}

/** Returns the size of the Jobs' scratch volumes and the prop that sets it, if the members' volumes can outgrow them. */
export function scratchLimit(cluster: Cluster): { size: string; prop: string } | undefined {
  const { backup, spec, storage } = cluster;
  const hasScratch = backup && (spec.backup!.backupJob?.scratch || (backup.drillSchedule && spec.backup!.drillJob?.scratch));
  if (!hasScratch || capacityOf(storage.claim).maximum.toKibibytes() <= scratchSize(cluster).toKibibytes()) {
    return undefined;
  }
  const prop = backup.props.scratchStorage?.size ? 'backup.scratchStorage.size' : 'storage.expansion.size';
  return { size: String(sizeQuantity(scratchSize(cluster)).value), prop };
}

function scratchSize({ backup, storage }: Cluster): Size {
  return backup!.props.scratchStorage?.size ?? capacityOf(storage.claim).declared;
}

/** The CronJob of one type of backup, or of the drill. */
class BackupJob extends Construct {
  public readonly cronJob: ApiObject;

  private readonly name: string;
  private readonly labels: Labels;
  private readonly spec: BackupJobSpec;
  /** The name of `spec` in error messages. */
  private readonly prop: string;

  public constructor(scope: Construct, private readonly cluster: Cluster, ofMembers: NetworkPolicy, private readonly props: BackupJobProps) {
    super(scope, props.suffix);
    const { engine: { product }, metadata: { partOf, labels: extra } } = cluster;
    const field = props.type === undefined ? 'drillJob' : 'backupJob';
    this.spec = cluster.spec.backup![field]!;
    this.prop = `engine.backup.${field}`;
    this.name = `${cluster.name}-${props.suffix}`;
    this.labels = new Labels(this, { instance: cluster.name, component: props.suffix, product, partOf, extra });
    const workload = this.createWorkload();
    this.mountPrograms(workload.pod);
    this.mountScratch(workload.pod);
    connectStores(cluster, workload, [cluster.backup!.access]);
    this.allowTraffic(workload.networkPolicy, ofMembers);
    if (props.type === 'full' && hasBackupPod(cluster)) {
      emitBackupPod(workload, workload.job, this.labels, statusName(cluster));
    } else if (props.type === 'full' && cluster.spec.controller !== undefined) {
      workload.addOnDemand();
    }
    this.cronJob = workload.job;
    // the command `backups` has the programs of the built-in engines itself
    if (props.type === 'full' && cluster.spec.backup!.listing && !(cluster.engine instanceof BuiltInEngine)) {
      this.cronJob.metadata.addAnnotation('cdk8s-patterns/lists-backups', 'true');
    }
  }

  private createWorkload(): JobWorkload {
    const { name, labels, cluster, props: { type, schedule } } = this;
    const { command, image = cluster.tools.image, user = cluster.tools.user, rights = [], scratch } = this.spec;
    const { access, timeZone, deadlineSeconds } = cluster.backup!;
    const isDrill = type === undefined;
    const { permissions } = Account.withRights(rights)._resolve(new Check(this), this.prop);
    const configuration = new Configuration(this, { name: `${name}-files`, labels }, this.spec, cluster.plain, `${this.prop}.`);
    const { env, files } = configuration;
    const volumes = new Volumes(this, false);
    const helpers = resolveHelpers(`${this.prop}.`, this.spec, { scope: this, name, labels, image, env, files, mounts: volumes.mounts.bind(volumes) }, cluster.plain);
    const workload = new JobWorkload(this, 'Workload', {
      name, labels, user,
      account: accountWith(cluster, [...permissions, reportsStatus(cluster)], [access]),
      pod: { ...toolPodOptions(cluster), userName: cluster.spec.userName, supplementalGroups: defaultGroups(this) },
      terminationGrace: Duration.seconds(30),
      container: {
        name: isDrill ? 'drill' : 'backup',
        image,
        command,
        env: [...env, ...isDrill ? [] : [{ name: 'BACKUP_TYPE', value: type }]],
        resources: this.resources(),
      },
      helpers: helpers.map(({ options }) => options),
      run: { deadlineSeconds, retries: isDrill ? 0 : BACKUP_RETRIES, keepForSeconds: scratch ? KEEP_WITH_SCRATCH.toSeconds() : undefined },
      // a missed run starts late instead of being skipped
      repeat: { schedule, timeZone, startingDeadlineSeconds: longestInterval(schedule), concurrencyPolicy: 'Forbid', suspend: isSuspended(cluster), ...HISTORY },
    });
    volumes.addTo(workload.pod);
    mountConfigurations(workload.pod, [configuration], helpers.map((helper) => helper.configuration));
    return workload;
  }

  private resources(): ResolvedResources {
    const { drill, resources } = this.cluster.backup!.props;
    const [prop, value] = this.props.type === undefined ? ['backup.drill.resources', drill?.resources] : ['backup.resources', resources];
    const given = new Check(this).optionalProps(prop, value);
    // PatternDefaults sizes tools for small programs, so the memory that the engine needs takes precedence
    const { memory = given.size === undefined ? this.spec.memory ?? CONTAINER.memory : undefined } = given;
    const options = { prop, minMemory: MIN_TOOL_MEMORY, neededMemory: this.cluster.tools.memory };
    return resolveResources(this, { ...given, memory }, CONTAINER, options);
  }

  private mountPrograms(pod: PodTemplate): void {
    const { name, labels, cluster: { engine } } = this;
    const files = { ...engine instanceof BuiltInEngine ? {} : backupJobAliases(), ...this.spec.programs };
    new ToolPod(this, { name, labels, files, product: engine.product, process: 'backup', volume: 'programs', path: PROGRAMS }).mountIn(pod);
  }

  private mountScratch(pod: PodTemplate): void {
    const { scratchClassName: storageClassName } = this.cluster.backup!;
    if (this.spec.scratch) {
      const storage = sizeQuantity(scratchSize(this.cluster));
      const spec = { accessModes: ['ReadWriteOnce'], volumeMode: 'Filesystem', storageClassName, resources: { requests: { storage } } };
      const volumeClaimTemplate = { metadata: { labels: this.labels.selector }, spec };
      pod.addVolume({ name: 'scratch', ephemeral: { volumeClaimTemplate } }, { volume: 'scratch', path: SCRATCH });
    }
  }

  private allowTraffic(own: NetworkPolicy, ofMembers: NetworkPolicy): void {
    const ports = this.cluster.spec.ports.filter(({ name }) => this.spec.ports?.includes(name)).map(({ port }) => port);
    if (ports.length > 0) {
      own.allowTo(Peer.pods(this.cluster.labels.selector), ports);
      ofMembers.allowFrom(Peer.pods(this.labels.selector), ports);
    }
  }
}
