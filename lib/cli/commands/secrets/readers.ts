import { allPods, declaredSecrets, secretUses, stalePods } from '../../releases/rules';
import {
  KubeObject, ObjectSet, backedUpSecrets, containersOf, idOf, mapsIn, podSpecOf, targetsOfPod,
} from '../../../analysis/objects';
import { constructName } from '../../progress/diagnosis';

const WORKLOADS = ['Deployment', 'StatefulSet', 'DaemonSet', 'CronJob'];

/** The workloads of a namespace, as the readers of one Secret. */
export class Readers {
  constructor(private readonly name: string, private readonly live: ObjectSet) {}

  /** Returns the workloads that get a key. */
  public of(key: string): KubeObject[] {
    return this.live.ofType(...WORKLOADS).filter((workload) => {
      const uses = this.targetsOf(workload).filter(({ part }) => part === undefined || part === `key ${key}`);
      return uses.length > this.overridingContainers(workload, key).length;
    });
  }

  /** Returns the names of the workloads that declare a key, or can't start without it. */
  public needing(key: string): string[] {
    const declares = (workload: KubeObject): boolean => declaredSecrets([workload])
      .some(({ secret, keys }) => secret.metadata.name === this.name && keys.includes(key));
    const requires = (workload: KubeObject): boolean =>
      this.targetsOf(workload).some(({ part, optional }) => part === `key ${key}` && !optional);
    return [...new Set(this.live.ofType(...WORKLOADS).filter((one) => declares(one) || requires(one))
      .map(constructName))];
  }

  /** Returns the names of the workloads that get all keys as variables, but have a variable of this name. */
  public overriding(key: string): string[] {
    return this.live.ofType(...WORKLOADS).filter((one) => this.overridingContainers(one, key).length > 0)
      .map(constructName);
  }

  /** Whether a container gets a key as a variable. */
  public isVariable(key: string): boolean {
    const gets = ({ env, envFrom }: any): boolean =>
      mapsIn(envFrom).some(({ secretRef }) => secretRef?.name === this.name) || mapsIn(env)
        .some(({ valueFrom }) => valueFrom?.secretKeyRef?.name === this.name && valueFrom.secretKeyRef.key === key);
    return this.live.ofType(...WORKLOADS).some((one) => containersOf(podSpecOf(one)).some(gets));
  }

  /** Returns the names of the constructs whose backups are encrypted with a key. */
  public encryptingWith(key: string): string[] {
    const isPassphrase = ({ secret }: any): boolean => secret?.name === this.name
      && mapsIn(secret.items).some((item) => item.key === key && /(^|\/)passphrase$/.test(item.path));
    return [...new Set(this.live.ofType('CronJob').filter((job) => mapsIn(podSpecOf(job).volumes)
      .some(({ projected }) => mapsIn(projected?.sources).some(isPassphrase))).map(constructName))];
  }

  /**
   * Returns the running apps that need a restart for changed keys, or that still have older values of the other keys.
   * Jobs read the Secret at each run, and the library's servers reload it.
   */
  public toRestart(secret: KubeObject, changed: string[], keys: string[]): KubeObject[] {
    const uses = this.uses().filter((use) => !(use.isMounted && secret.type === 'kubernetes.io/tls'));
    const due = uses.filter((use) => (use.key === undefined ? changed.length > 0 : changed.includes(use.key))
      || ((use.key === undefined || keys.includes(use.key)) && stalePods(use, secret).length > 0));
    return [...new Map(due.map(({ workload }) => [idOf(workload), workload])).values()];
  }

  /** Returns the names of the pods that have started before the last change of a key. */
  public podsWithOldValue(secret: KubeObject, key: string): string[] {
    const uses = this.uses().filter((use) => use.key === undefined || use.key === key);
    return [...new Set(uses.flatMap((use) => stalePods({ ...use, key }, secret)).map(({ metadata }) => metadata.name))];
  }

  private overridingContainers(workload: KubeObject, key: string): unknown[] {
    return containersOf(podSpecOf(workload)).filter(({ env, envFrom }) =>
      mapsIn(envFrom).some(({ secretRef, prefix }) => secretRef?.name === this.name && !prefix)
      && mapsIn(env).some(({ name, valueFrom }) => name === key && valueFrom?.secretKeyRef?.name !== this.name));
  }

  private uses(): ReturnType<typeof secretUses> {
    return secretUses(this.live.all, this.live, allPods).filter(({ secret }) => secret.metadata.name === this.name);
  }

  private targetsOf(workload: KubeObject): ReturnType<typeof targetsOfPod> {
    return backedUpSecrets(workload).includes(this.name) ? []
      : targetsOfPod(podSpecOf(workload)).filter(({ type, name }) => type === 'Secret' && name === this.name);
  }
}
