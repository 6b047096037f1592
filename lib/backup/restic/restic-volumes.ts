import { Duration } from 'cdk8s';
import type { ApiObject } from 'cdk8s';
import { Construct } from 'constructs';
import { POD_NAME_LABEL, podTemplateOf } from '../../analysis/objects';
import { sizeQuantity, tidy } from '../../core';
import { Kube, changeLate, emit } from '../../core/manifest';
import type { Permission } from '../../workload';
import { hookPermissions } from '../snapshot-job';
import type { BucketBackup } from '../volume-backup';
import { ResticPath, ResticPathProps } from './restic-path';
import { VolumeUsers, besidePods } from './volume-users';

type LabelSet = Record<string, string>;

export interface ResticVolumesProps extends Omit<ResticPathProps, 'backup' | 'image' | 'settings' | 'watchesPods'> {
  readonly backup: BucketBackup;
  /** Returns the workloads that mount the claims. */
  readonly users: () => ApiObject[];
  /** The labels of their pods. */
  readonly selector: LabelSet;
  /** The pod of each group, for a StatefulSet. */
  readonly members?: string[];
  /** Whether pods on all nodes can mount the claims. */
  readonly isShared?: boolean;
}

const [INSTANCE, POD_INDEX] = ['app.kubernetes.io/instance', 'apps.kubernetes.io/pod-index'];
const GROUP = 'BACKUP_GROUP';
const NODE = { name: 'NODE_NAME', valueFrom: { fieldRef: { apiVersion: 'v1', fieldPath: 'spec.nodeName' } } };
/** A finished pod keeps its scratch volume, so it remains only long enough to read its logs. */
const KEEP_WITH_SCRATCH = Duration.hours(12);

/**
 * The backups of volumes by restic, with their restore and their drill. `groups` has the claims of each pod. Only the
 * pods of this construct have the keys of the store, and reach it.
 */
export class ResticVolumes extends Construct {
  /** The CronJob of the first group. The others repeat it, with its patches. */
  public readonly cronJob: ApiObject;

  private readonly path: ResticPath;
  private readonly users: VolumeUsers;

  public constructor(scope: Construct, id: string, private readonly props: ResticVolumesProps) {
    super(scope, id);
    const { backup, groups, selector, members, isShared } = props;
    const pods = Object.entries(selector).map((pair) => pair.join('=')).join(',');
    const settings = (): object => ({ pods, hasMembers: members && true, isShared, hooks: backup.hooks });
    this.users = new VolumeUsers(scope, props.users, groups[0]);
    this.path = new ResticPath(this, 'Path', { ...props, image: backup.image, settings, watchesPods: true });
    this.cronJob = this.emitBackup();
    groups.forEach((_, group) => this.path.addOnDemand(group, group === 0 ? this.cronJob : this.emitCopy(group),
      (template) => this.afterMember(template, group)));
    if (backup.drillSchedule !== undefined) {
      this.emitDrill();
    }
  }

  private emitBackup(): ApiObject {
    const { groups, members, backup: { resources, hooks } } = this.props;
    const permissions: Permission[] = [
      { apiGroup: '', resource: 'persistentvolumeclaims', verbs: ['get'], names: groups.flat() },
      { apiGroup: '', resource: 'pods', verbs: ['list'] },
      ...hookPermissions(hooks, members).filter(({ resource }) => resource !== 'pods'),
    ];
    const env = [NODE, { name: GROUP, value: '0' }];
    const { job, pod } = this.path.addJob({ task: 'backup', program: 'volume_job', resources, env, permissions });
    groups[0].forEach((claimName, i) => pod.addVolume(
      { name: `volume-${i}`, persistentVolumeClaim: { claimName } }, { volume: `volume-${i}`, path: `/volumes/${i}` }));
    changeLate(job, (manifest) => {
      this.users.adapt(manifest);
      this.place(podTemplateOf(manifest), 0);
    });
    return job;
  }

  private emitCopy(group: number): ApiObject {
    const [name, claims] = [this.path.cronJobNames[group], this.props.groups[group]];
    return emit(this, `CronJob-${group}`, Kube.CronJob, {
      metadata: { name, labels: this.path.labelsOf('backup').all },
      props: {},
      afterPatches: () => {
        const manifest = structuredClone(this.cronJob.toJson());
        const template = podTemplateOf(manifest)!;
        claims.forEach((claimName, i) => Object.assign(
          template.spec.volumes!.find((one) => one.name === `volume-${i}`)!.persistentVolumeClaim!, { claimName }));
        template.spec.containers.flatMap(({ env = [] }) => env).filter((one) => one.name === GROUP)
          .forEach((variable) => variable.value = String(group));
        this.place(template, group);
        return { ...manifest, metadata: { ...manifest.metadata, name } };
      },
    });
  }

  private emitDrill(): void {
    const { groups, backup: { drillResources: resources, scratchSize, scratchClassName } } = this.props;
    const policy = groups.length === 1 ? {} : { completionMode: 'Indexed', completions: groups.length, parallelism: 1 };
    const run = { keepForSeconds: KEEP_WITH_SCRATCH.toSeconds(), policy };
    const { job, pod, labels } = this.path.addJob({ task: 'drill', program: 'volume_drill', resources, run });
    const spec = {
      accessModes: ['ReadWriteOnce'], volumeMode: 'Filesystem', storageClassName: scratchClassName,
      resources: { requests: { storage: sizeQuantity(scratchSize) } },
    };
    const ephemeral = { volumeClaimTemplate: { metadata: { labels: labels.selector }, spec } };
    pod.addVolume({ name: 'scratch', ephemeral }, { volume: 'scratch', path: '/scratch' });
    changeLate(job, (manifest) => this.users.adapt(manifest));
  }

  /** The pod has the labels that it follows, so it also starts while no other pod has the volume. */
  private place(template: any, group: number): void {
    const { name, selector, members, isShared } = this.props;
    if (isShared) {
      return;
    }
    // an adopted StatefulSet may give its pods another instance
    const isOwn = (selector[INSTANCE] ?? name) === name;
    const labels = members ? { [INSTANCE]: name, [POD_INDEX]: String(group) } : selector;
    template.metadata = tidy({ ...template.metadata, labels: { ...template.metadata.labels, ...labels } }, true);
    template.spec = besidePods(template.spec, members && !isOwn ? { [POD_NAME_LABEL]: members[group] } : labels);
  }

  /** The first pod of a new claim chooses its node or zone, which has to follow the spread of the members. */
  private afterMember(template: any, group: number): any {
    const member = this.props.members?.[group];
    return member ? { ...template, spec: besidePods(template.spec, { [POD_NAME_LABEL]: member }) } : template;
  }
}
