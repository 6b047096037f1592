import { Chart } from 'cdk8s';
import { Construct } from 'constructs';
import { SECRET_VOLUME } from '../../analysis/objects';
import { Defaults, digest, warn } from '../../core';
import { ConditionalScope, isInTree } from '../../core/manifest';
import { volumeName } from '../../pod';
import { JobWorkload, Metrics, pythonOf } from '../../workload';
import { ClusterBackup, resolveBackupWithoutVolume } from '../cluster-backup';
import { ResticPath } from './restic-path';
import { endpointProblem, smallResticResources } from './restic-pod';

const ID = 'cdk8s-patterns-secrets';
/** With `-secrets-backup`, it fits the name of a CronJob. */
const NAME = /^[a-z]([a-z0-9-]{0,34}[a-z0-9])?$/;

/**
 * Adds a Secret that the user creates to the backup of its chart, if `PatternDefaults` has one with a passphrase. The
 * Secrets of that store can't be restored from it.
 */
export function backUpSecret(user: Construct, name: string): void {
  const [backup, chart] = [Defaults.valueFor<ClusterBackup>(user, 'backup'), Chart.of(user)];
  if (backup?.passphrase === undefined || chart.namespace === undefined
    || [backup.passphrase.name, ...backup.store._secretNames].includes(name)) {
    return;
  }
  const scope = chart.node.tryFindChild(ID) as SecretBackupScope | undefined ?? new SecretBackupScope(chart);
  scope.users.push(user);
  const found = scope.node.tryFindChild('Backup') as SecretBackup | undefined;
  (found ?? new SecretBackup(scope, 'Backup', backup, Defaults.valueFor<Metrics>(user, 'metrics'))).add(name);
}

/** Is rendered as long as a construct that declares a Secret is in the tree. */
class SecretBackupScope extends ConditionalScope {
  public constructor(chart: Chart, public readonly users: Construct[] = []) {
    super(chart, ID, () => users.some(isInTree));
  }
}

/** The CronJob `<chart>-secrets-backup`. It mounts the Secrets, so that nothing needs a permission to read any. */
class SecretBackup extends Construct {
  private readonly names = new Set<string>();
  private readonly workload?: JobWorkload;

  public constructor(scope: Construct, id: string, given: ClusterBackup, metrics?: Metrics) {
    super(scope, id);
    const { path } = Chart.of(this).node;
    const prefix = path.toLowerCase().replaceAll('/', '-');
    const name = `${NAME.test(prefix) ? prefix : digest(path)}-secrets`;
    // each backup restores the previous one
    const backup = resolveBackupWithoutVolume(this, name, { ...given, drill: { enabled: false } });
    const problem = endpointProblem(backup.access.location);
    if (problem !== undefined) {
      warn(this, 'missing-backup', `the declared Secrets have no backup, because ${problem}: use BackupStore.s3()`);
      return;
    }
    const settings = (): object => ({ secrets: [...this.names].sort() });
    const restic = new ResticPath(this, 'Path', {
      name, backup, metrics, settings, image: pythonOf(this).image, groups: [['secrets']],
      metadata: { partOf: NAME.test(prefix) ? undefined : name },
    });
    this.workload = restic.addJob({ task: 'backup', program: 'secret_job', resources: smallResticResources(this) });
    restic.addOnDemand(0, this.workload.job);
  }

  public add(name: string): void {
    if (!this.names.has(name)) {
      this.names.add(name);
      const [volume, secret] =
        [volumeName(SECRET_VOLUME, name), { secretName: name, optional: true, defaultMode: 0o440 }];
      this.workload?.pod.addVolume({ name: volume, secret }, { volume, path: `/secrets/${name}`, readOnly: true });
    }
  }
}
