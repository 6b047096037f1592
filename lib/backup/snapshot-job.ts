import { Duration } from 'cdk8s';
import type { ApiObject } from 'cdk8s';
import { Construct } from 'constructs';
import { entryPoints } from '../pod/config';
import { Labels } from '../core';
import { Kube, Names, emit } from '../core/manifest';
import { ImagePull, Metadata, Probe, Scheduling, Security, renderContainerSecurity, resolveSecurity } from '../pod';
import { SNAPSHOT_GROUP, snapshotSuffix } from '../pod/storage';
import { JobWorkload, Metrics, PYTHON, Permission, ProgramPodProps, RepeatProps, StatelessWorkload, ToolPod, memberNames } from '../workload';
import { BACKUP_METRICS, backupAlerts } from './alerts';
import { longestInterval } from './backup-schedule';
import type { Hooks, ResolvedSnapshotBackup } from './snapshot-backup';
import type { ResolvedSnapshotDrill } from './snapshot-drill';

/** The volumes of a backup. */
interface SnapshotTargets {
  /** The claims that are snapshotted together, each with the suffix of its snapshots. */
  readonly groups: { [claim: string]: string }[];
  /** The pods in which hooks may run. Undefined if their names aren't known. */
  readonly pods?: string[];
}

interface SnapshotJobProps extends SnapshotTargets {
  /** The name of the owner of the volumes. The names of the CronJob and of the backups start with it. */
  readonly name: string;
  readonly backup: ResolvedSnapshotBackup;
  readonly metadata?: Metadata;
  readonly imagePull?: ImagePull;
  readonly scheduling?: Scheduling;
  /** The props of the app that the drill and the metrics default to. */
  readonly app?: { readonly image?: string; readonly security?: Security; readonly metrics?: Metrics };
  /** Whether the owner has created the ConfigMap of the status. */
  readonly hasStatus?: boolean;
  /** Whether the owner's controller starts backups too. */
  readonly onDemand?: boolean;
}

const RETRIES = 2;
/** The time for `after` when the pod is evicted, or has reached its deadline. */
const TERMINATION_GRACE = Duration.minutes(2);
const HISTORY = { successfulJobsHistoryLimit: 1, failedJobsHistoryLimit: 1 };
/** A failed verification keeps its volumes, so it remains only long enough to read its logs. */
const KEEP_VERIFICATION = Duration.hours(12);
const EVENTS: Permission = { apiGroup: '', resource: 'events', verbs: ['create'] };

/** The CronJob `<name>-backup`, which takes VolumeSnapshots and deletes expired ones, with its status, its drill and its metrics. */
export class SnapshotJob extends Construct {
  public readonly cronJob: ApiObject;

  private readonly status: string;

  public constructor(scope: Construct, id: string, private readonly props: SnapshotJobProps) {
    super(scope, id);
    const { name, app, hasStatus, backup: { drill, metrics } } = props;
    this.status = `${name}-backup-status`;
    if (!hasStatus) {
      // without `data`, so that an apply keeps the results
      emit(this, 'Status', Kube.ConfigMap, { metadata: { name: this.status, labels: this.labelsOf('backup').all }, props: {}, fields: ['data'] });
    }
    this.cronJob = this.emitBackup(new Construct(this, 'backup'));
    if (drill !== undefined) {
      this.emitDrill(new Construct(this, 'drill'), drill);
      this.emitVerification(new Construct(this, 'verify'), drill);
    }
    if (metrics ?? app?.metrics) {
      this.emitExporter(new Construct(this, 'backup-metrics'));
    }
  }

  private emitBackup(scope: Construct): ApiObject {
    const { groups, backup: { schedule, snapshotClass, hooks, retentionDays, retentionCount, deadlineSeconds } } = this.props;
    const tool = this.tool(scope, 'volume_snapshots', { groups, snapshotClass, hooks, retentionDays, retentionCount, deadlineSeconds });
    const workload = new JobWorkload(scope, 'Workload', {
      ...this.toolPod(scope, tool, 'volume_snapshots.py', this.backupPermissions()),
      run: { deadlineSeconds, retries: RETRIES },
      repeat: this.repeat(schedule),
    });
    tool.mountIn(workload.pod);
    if (this.props.onDemand) {
      workload.addOnDemand();
    }
    return workload.job;
  }

  private emitDrill(scope: Construct, { schedule, storageClassName }: ResolvedSnapshotDrill): void {
    const { name, backup: { deadlineSeconds } } = this.props;
    Names.of(this).claim(this, { kind: 'batch/Job', name: `${name}-verify`, creator: 'a Job creates' });
    const maximumAgeSeconds = this.maximumAge(this.props.backup.schedule);
    const tool = this.tool(scope, 'snapshot_drill', { storageClass: storageClassName, maximumAgeSeconds });
    const { pod } = new JobWorkload(scope, 'Workload', {
      ...this.toolPod(scope, tool, 'snapshot_drill.py', [
        { apiGroup: SNAPSHOT_GROUP, resource: 'volumesnapshots', verbs: ['list'] },
        { apiGroup: 'batch', resource: 'cronjobs', verbs: ['get'], names: [`${name}-verify`] },
        // server-side apply creates the Job, so `create` can be limited to its name
        { apiGroup: 'batch', resource: 'jobs', verbs: ['get', 'create', 'patch', 'delete'], names: [`${name}-verify`] },
        this.statusPermission('patch'),
        EVENTS,
      ]),
      run: { deadlineSeconds, retries: 0 },
      repeat: this.repeat(schedule),
    });
    tool.mountIn(pod);
  }

  /** The template of the drill's Jobs. As a suspended CronJob, it is subject to patches, linters and admission policies. */
  private emitVerification(scope: Construct, drill: ResolvedSnapshotDrill): void {
    const { app, backup: { deadlineSeconds } } = this.props;
    const { command, resources, schedule, image = app!.image!, security = app?.security } = drill;
    const { job } = new JobWorkload(scope, 'Workload', {
      ...this.podOf(scope, { image, command, resources }, security),
      run: { deadlineSeconds, retries: 0, keepForSeconds: KEEP_VERIFICATION.toSeconds() },
      repeat: { ...this.repeat(schedule), suspend: true },
    });
    // otherwise Argo CD may show the whole Application as suspended
    job.metadata.addAnnotation('argocd.argoproj.io/ignore-healthcheck', 'true');
  }

  private emitExporter(scope: Construct): void {
    const { app, backup: { schedule, drill, metrics } } = this.props;
    const exporter = this.tool(scope, 'snapshot_exporter', { port: BACKUP_METRICS.port, tasks: drill ? ['backup', 'drill'] : ['backup'] });
    const tool = this.toolPod(scope, exporter, 'snapshot_exporter.py', [this.statusPermission('get', 'patch')]);
    const ports = [BACKUP_METRICS];
    const container = { ...tool.container, ports, readiness: Probe.http('/metrics'), liveness: Probe.tcp() };
    const { pod, networkPolicy } = new StatelessWorkload(scope, 'Workload', { ...tool, container, replicas: 1, singleton: true });
    exporter.mountIn(pod);
    const ages = { backup: this.maximumAge(schedule), drill: drill && this.maximumAge(drill.schedule) };
    const alerts = backupAlerts(scope, tool.name, ages, Duration.seconds(ages.backup));
    const target = { name: tool.name, labels: tool.labels, ports, networkPolicy };
    if (metrics === undefined) {
      app!.metrics!._emitFor(scope, target, alerts);
    } else {
      metrics._emitForMembers(scope, target, { port: BACKUP_METRICS.name, alerts });
    }
  }

  /** The pods of `<name>-<id of the scope>`. */
  private podOf(scope: Construct, container: Omit<ProgramPodProps['container'], 'name'>, security?: Security, defaultUser?: number): ProgramPodProps {
    const { name, imagePull: pull, scheduling } = this.props;
    const { id } = scope.node;
    const { user, writableRoot, ...groups } = resolveSecurity(scope, 'security', security, defaultUser);
    const asBuilt = security?.asBuilt && { asBuilt: security.asBuilt, securityContext: renderContainerSecurity(security) };
    return {
      name: `${name}-${id}`,
      labels: this.labelsOf(id),
      user,
      pod: { pull, scheduling, ...groups },
      terminationGrace: TERMINATION_GRACE,
      container: { ...container, name: id, writableRoot, ...asBuilt },
    };
  }

  private toolPod(scope: Construct, tool: ToolPod, program: string, permissions: Permission[]): ProgramPodProps {
    const container = { ...tool.container(program, `${tool.path}/settings.json`), resources: this.props.backup.resources };
    const account = { permissions, annotations: {}, callsApiServer: true };
    return { ...this.podOf(scope, container, undefined, PYTHON.user), account };
  }

  private tool(scope: Construct, module: string, settings: object): ToolPod {
    const [{ name, backup: { image } }, { id }] = [this.props, scope.node];
    return new ToolPod(scope, {
      name: `${name}-${id}`, labels: this.labelsOf(id), product: 'snapshots', process: 'backup', tools: { ...PYTHON, image },
      files: { 'settings.json': `${JSON.stringify({ name, ...settings }, undefined, 2)}\n`, ...entryPoints('backup/snapshots', module) },
    });
  }

  private labelsOf(component: string): Labels {
    const { name, metadata } = this.props;
    return new Labels(this, { instance: name, component, partOf: metadata?.partOf, extra: metadata?.labels });
  }

  /** A missed run starts late instead of being skipped. */
  private repeat(schedule: string): RepeatProps {
    const { timeZone, suspend } = this.props.backup;
    return { schedule, timeZone, suspend, startingDeadlineSeconds: longestInterval(schedule), concurrencyPolicy: 'Forbid', ...HISTORY };
  }

  /** The seconds after which the last success of a task is overdue. */
  private maximumAge(schedule: string): number {
    return longestInterval(schedule) + this.props.backup.deadlineSeconds;
  }

  private statusPermission(...verbs: string[]): Permission {
    return { apiGroup: '', resource: 'configmaps', verbs, names: [this.status] };
  }

  private backupPermissions(): Permission[] {
    const { groups, pods, backup: { hooks } } = this.props;
    return [
      { apiGroup: SNAPSHOT_GROUP, resource: 'volumesnapshots', verbs: ['create', 'get', 'list', 'delete'] },
      { apiGroup: '', resource: 'persistentvolumeclaims', verbs: ['get'], names: groups.flatMap(Object.keys) },
      this.statusPermission('patch'),
      EVENTS,
      ...hookPermissions(hooks, pods),
    ];
  }
}

/** Returns the permissions with which a Job runs hooks in these pods, by default in all. */
export function hookPermissions(hooks: Hooks, pods?: string[]): Permission[] {
  return Object.keys(hooks).length === 0 ? [] : [
    { apiGroup: '', resource: 'pods', verbs: ['list'] },
    // a WebSocket starts with a GET request, for which newer API servers also require `create`
    { apiGroup: '', resource: 'pods/exec', verbs: ['get', 'create'], names: pods },
  ];
}

/** Returns the claims of a StatefulSet, in one group for each member. `volumes` are the names of its claim templates. */
export function memberTargets(name: string, members: number, volumes: string[]): SnapshotTargets {
  const pods = memberNames(name, members);
  const claimsOf = (pod: string, ordinal: number) => [...volumes].sort().map((volume) => [`${volume}-${pod}`, snapshotSuffix(volume, ordinal)]);
  return { pods, groups: pods.map((pod, ordinal) => Object.fromEntries(claimsOf(pod, ordinal))) };
}
