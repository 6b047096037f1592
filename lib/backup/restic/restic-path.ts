import { Chart, Duration } from 'cdk8s';
import type { ApiObject } from 'cdk8s';
import { Construct } from 'constructs';
import { Labels, digest, tidy } from '../../core';
import { IGNORE_HEALTH, Kube, emit } from '../../core/manifest';
import { ContainerOptions, ImagePull, Metadata, ResolvedResources, Scheduling, resolveSecurity } from '../../pod';
import { entryPoints } from '../../pod/config';
import {
  JobWorkload, Metrics, PYTHON, Permission, RunProps, ToolPod, controllerWorkload, onDemandName,
} from '../../workload';
import { BACKUP_METRICS, MaximumAges, backupAlerts } from '../alerts';
import { longestInterval } from '../backup-schedule';
import type { ResolvedBackup } from '../cluster-backup';
import { accountFor, connectRestic, installRestic, smallResticResources } from './restic-pod';

export interface ResticPathProps {
  /** The name of what is backed up. The names of all objects start with it. */
  readonly name: string;
  readonly backup: ResolvedBackup;
  /** The Python image. */
  readonly image: string;
  /** The names of the repositories that each pod backs up. */
  readonly groups: string[][];
  /** Returns further fields of `config.json`. */
  readonly settings: () => object;
  /** Whether the controller looks at the pods of an app. */
  readonly watchesPods?: boolean;
  readonly metrics?: Metrics;
  readonly metadata?: Metadata;
  readonly imagePull?: ImagePull;
  readonly scheduling?: Scheduling;
}

/** A CronJob of the path. */
export interface ResticJobProps extends Pick<ContainerOptions, 'env' | 'resources'> {
  readonly task: 'backup' | 'drill';
  /** The entry point. */
  readonly program: string;
  readonly permissions?: Permission[];
  readonly run?: Partial<RunProps>;
}

const RETRIES = 2;
/** The time for restic to remove its lock, and for the hook `after`. */
const TERMINATION_GRACE = Duration.minutes(2);
const HISTORY = { successfulJobsHistoryLimit: 1, failedJobsHistoryLimit: 1 };
/** Keeps a ReplicaSet from adopting other pods with the labels of the backup. */
const ON_DEMAND = 'cdk8s-patterns/on-demand';
/** A ReplicaSet doesn't update its pod, so the controller compares this annotation. */
const TEMPLATE = 'cdk8s-patterns/template';

/**
 * A backup path with repositories of restic: its configuration, its status, and the controller `<name>-backups`, which
 * holds its lease, exports its metrics, and starts restores and first backups.
 */
export class ResticPath extends Construct {
  /** The name of the CronJob of each group. */
  public readonly cronJobNames: string[];

  private readonly ages: MaximumAges;

  public constructor(scope: Construct, id: string, private readonly props: ResticPathProps) {
    super(scope, id);
    const { name, groups, backup: { schedule, drillSchedule, deadlineSeconds } } = props;
    this.cronJobNames = groups.map((_, group) => `${name}-backup${group === 0 ? '' : `-${group}`}`);
    const ageOf = (cron: string): number => longestInterval(cron) + deadlineSeconds;
    this.ages = { backup: ageOf(schedule), drill: drillSchedule === undefined ? undefined : ageOf(drillSchedule) };
    this.emitConfigMaps();
    this.emitController(new Construct(this, 'Controller'));
  }

  /** Creates the CronJob `<name>-<task>`. */
  public addJob({ task, program, resources, env, permissions = [], run }: ResticJobProps): JobWorkload {
    const { name, imagePull: pull, scheduling, backup } = this.props;
    const { access, timeZone, suspend, deadlineSeconds, [task === 'drill' ? 'drillSchedule' : 'schedule']: cron } =
      backup;
    const [scope, isDrill] = [new Construct(this, task), task === 'drill'];
    const tool = this.tool(scope, `${name}-${task}`, task, program);
    const { user, ...groups } = resolveSecurity(scope, 'security', undefined, PYTHON.user);
    const workload = new JobWorkload(scope, 'Workload', {
      name: tool.props.name, labels: tool.props.labels, user,
      account: accountFor(access, [this.statusPermission(...isDrill ? [] : ['get'], 'patch'), ...permissions]),
      pod: { pull, scheduling, ...groups },
      terminationGrace: TERMINATION_GRACE,
      container: { ...tool.container(`${program}.py`), name: task, env, resources },
      helpers: [installRestic(resources)],
      // the failure of a drill is a result
      run: { deadlineSeconds, retries: isDrill ? 0 : RETRIES, ...run },
      // a missed run starts late instead of being skipped
      repeat: {
        schedule: cron!, timeZone, suspend, startingDeadlineSeconds: longestInterval(cron!),
        concurrencyPolicy: 'Forbid', ...HISTORY,
      },
    });
    tool.mountIn(workload.pod);
    connectRestic(workload, `${name}-backup-config`, access);
    if (!isDrill) {
      workload.job.metadata.addAnnotation('cdk8s-patterns/lists-backups', 'true');
    }
    return workload;
  }

  /** Creates the ReplicaSet that the controller scales for a group. It has the pod of the patched CronJob. */
  public addOnDemand(group: number, cronJob: ApiObject, adapt = (template: any): any => template): void {
    const labels = this.labelsOf('backup');
    const own = { [ON_DEMAND]: String(group) };
    emit(this, `OnDemand-${group}`, Kube.ReplicaSet, {
      metadata: { name: onDemandName(cronJob.name), labels: labels.all, annotations: IGNORE_HEALTH },
      // an apply or a self-heal of a declared number of pods would end a restore
      props: { spec: { selector: { matchLabels: { ...labels.selector, ...own } } } },
      afterPatches: (manifest) => {
        const { metadata: { annotations }, spec: { jobTemplate } } = cronJob.toJson();
        const { metadata, spec } = adapt(jobTemplate.spec.template);
        const containers = spec.containers
          .map((one: any) => one.name === 'backup' ? { ...one, args: ['first'] } : one);
        const template = {
          metadata: {
            labels: { ...metadata.labels, ...own },
            annotations: { ...metadata.annotations, [TEMPLATE]: digest({ metadata, spec }) },
          },
          spec: { ...spec, containers, restartPolicy: 'Always' },
        };
        const exemptions = Object.entries(annotations).filter(([key]) => /^(checkov|kube-score)\b/.test(key));
        return {
          ...manifest,
          metadata: tidy({
            ...manifest.metadata, annotations: { ...Object.fromEntries(exemptions), ...manifest.metadata.annotations },
          }, true),
          spec: tidy({ ...manifest.spec, template }, true),
        };
      },
    });
  }

  public labelsOf(component: string): Labels {
    const { name, metadata } = this.props;
    return new Labels(this, { instance: name, component, partOf: metadata?.partOf, extra: metadata?.labels });
  }

  /** They have fixed names, so that a new schedule or retention restarts nothing. */
  private emitConfigMaps(): void {
    const { name, groups, settings, backup: { facts, suspend } } = this.props;
    const config = (): object => ({
      name,
      hosts: [`${name}.${Chart.of(this).namespace}.svc`],
      backup: facts,
      suspended: suspend,
      maximumAgeSeconds: this.ages,
      metricsPort: BACKUP_METRICS.port,
      groups,
      replicaSets: this.cronJobNames.map(onDemandName),
      ...settings(),
    });
    const labels = this.labelsOf('backups').all;
    emit(this, 'Config', Kube.ConfigMap, {
      metadata: { name: `${name}-backup-config`, labels },
      props: () => ({ data: { 'config.json': `${JSON.stringify(config(), undefined, 2)}\n` } }),
      fields: ['data'],
    });
    // without `data`, so that an apply keeps the results
    emit(this, 'Status', Kube.ConfigMap, {
      metadata: { name: `${name}-backup-status`, labels }, props: {}, fields: ['data'],
    });
  }

  private emitController(scope: Construct): void {
    const { name, imagePull: pull, scheduling, metrics, watchesPods, backup: { access } } = this.props;
    const tool = this.tool(scope, `${name}-backups`, 'backups', 'controller');
    const [names, ports] = [this.cronJobNames.map(onDemandName), [BACKUP_METRICS]];
    const resources: ResolvedResources = smallResticResources(scope);
    const workload = controllerWorkload(scope, {
      tool,
      pod: { pull, scheduling },
      container: { ...tool.container('controller.py'), name: 'controller', resources, ports },
      account: accountFor(access, [
        this.statusPermission('get', 'watch', 'patch'),
        { apiGroup: '', resource: 'pods', verbs: ['list', ...watchesPods ? ['watch'] : []] },
        { apiGroup: 'apps', resource: 'replicasets', verbs: ['get'], names },
        { apiGroup: 'apps', resource: 'replicasets/scale', verbs: ['patch'], names },
      ]),
    });
    workload.pod.addHelper(installRestic(resources));
    connectRestic(workload, `${name}-backup-config`, access);
    const { name: own, labels } = tool.props;
    // a folder that only jobs mount gets its first backup on the schedule
    const alerts = backupAlerts(scope, own, this.ages, Duration.seconds(this.ages.backup!));
    metrics?._emitFor(scope, { name: own, labels, ports, networkPolicy: workload.networkPolicy }, alerts);
  }

  private tool(scope: Construct, name: string, component: string, module: string): ToolPod {
    return new ToolPod(scope, {
      name, labels: this.labelsOf(component), product: 'restic', process: 'backup',
      volume: 'programs', path: '/etc/backup-job',
      tools: { ...PYTHON, image: this.props.image }, files: entryPoints('backup/restic', module),
    });
  }

  private statusPermission(...verbs: string[]): Permission {
    return { apiGroup: '', resource: 'configmaps', verbs, names: [`${this.props.name}-backup-status`] };
  }
}
