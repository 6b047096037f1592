import type { k8s } from 'cdk8s-plus-28';
import type { Construct, IConstruct } from 'constructs';
import { Check, Defaults, checkScope, copyOf } from '../../core';
import { Fields, Kube, NOT_DELETED, emitShared } from '../../core/manifest';
import { AwsEbsOptions, awsEbs } from './aws-ebs';
import { AzureDiskOptions, azureDisk } from './azure-disk';
import { placeClass, recordUseOfClass } from './class-holder';
import { CLUSTER_STORAGE, ClaimNeeds, checkDefaultClass, installedDriver } from './cluster-storage';
import { GcePdOptions, gcePd } from './gce-pd';
import { Preset, ResolvedClass, sortParameters, resolvePreset } from './preset';

/**
 * The parameters of a class are immutable, and so is its name in claims. So a changed class has to be deleted and created again, which affects no
 * volume and no claim. These annotations let Argo CD and Flux do that for this object alone.
 *
 * @see https://argo-cd.readthedocs.io/en/stable/user-guide/sync-options/#force-sync
 * @see https://github.com/fluxcd/kustomize-controller/pull/787
 */
const RECREATE = {
  'argocd.argoproj.io/sync-options': 'Force=true,Replace=true,Prune=false,Delete=false', 'kustomize.toolkit.fluxcd.io/force': 'enabled',
};
/** The label that restricts `kubectl apply --force` to the classes. */
const REPLACEABLE = 'cdk8s-patterns/replaceable';

/**
 * The StorageClass of volumes. The presets create a class with encryption, volume expansion, `WaitForFirstConsumer` and the reclaim policy
 * `Retain`.
 *
 * @see https://kubernetes.io/docs/concepts/storage/storage-classes/
 */
export class StorageClass {
  /** Encrypted Amazon EBS volumes. Each volume belongs to one zone. */
  public static awsEbs(options: AwsEbsOptions = {}): StorageClass {
    return new StorageClass(awsEbs(copyOf(options)));
  }

  /** Google Cloud persistent disks or Hyperdisks, encrypted by Google Cloud. Zonal, or regional with `replicaZones`. */
  public static gcePd(options: GcePdOptions = {}): StorageClass {
    return new StorageClass(gcePd(copyOf(options)));
  }

  /** Azure managed disks, encrypted by Azure. Zone-redundant by default. */
  public static azureDisk(options: AzureDiskOptions = {}): StorageClass {
    return new StorageClass(azureDisk(copyOf(options)));
  }

  /** An existing StorageClass. */
  public static existing(name: string): StorageClass {
    return new StorageClass(undefined, false, name);
  }

  /** The class that the cluster marks as its default. */
  public static clusterDefault(): StorageClass {
    return new StorageClass(undefined, true);
  }

  /**
   * Returns the given class, or the default of the construct's scope. `prefix`: of the prop's name in error messages.
   *
   * @internal
   */
  public static _of(construct: IConstruct, prefix: string, given: StorageClass | undefined): StorageClass {
    const { storageClass } = Defaults.of(construct).resolve(prefix, { storageClass: given }, { storageClass: StorageClass.clusterDefault() }, 'storageClass');
    StorageClass._check(new Check(construct), `${prefix}storageClass`, storageClass);
    return storageClass;
  }

  /**
   * @internal
   */
  public static _check(check: Check, prop: string, value: unknown): void {
    check.instance(prop, value, StorageClass, 'a factory such as StorageClass.existing(\'fast\')');
  }

  private constructor(private readonly preset?: Preset<any>, private readonly isDefault = false, private readonly existingName?: string) {}

  /** The name that claims refer to; none for the cluster's default. */
  public get name(): string | undefined {
    return this.preset === undefined ? this.existingName : this.preset.options.name ?? this.preset.name(this.preset.options);
  }

  /**
   * Creates the StorageClass of a preset in this chart, instead of in the first chart that uses it. Call it before any construct uses the class.
   * Stages and previews can then come and go without it.
   */
  public createIn(chart: Construct): void {
    const check = new Check(checkScope(chart, 'StorageClass'));
    check.that(this.preset !== undefined, 'createIn: the storage class exists already: call it for a preset such as StorageClass.awsEbs()');
    placeClass(chart, resolvePreset(check, this.preset!).name);
    this._emit(chart);
  }

  /**
   * The value in an `Explanation`.
   *
   * @internal
   */
  public get _displayName(): string {
    return this.name ?? 'the cluster\'s default';
  }

  /**
   * The CSI driver, which is known only for presets.
   *
   * @internal
   */
  public _driverIn(scope: Construct): string | undefined {
    return this.preset && installedDriver(scope, 'storage class', [this.preset.driver, this.preset.alternative ?? []].flat());
  }

  /**
   * Checks the class, and creates it once for the app. Returns the `storageClassName` of claims, undefined for the cluster's default.
   *
   * @internal
   */
  public _emit(scope: Construct, needs: ClaimNeeds = {}): string | undefined {
    const check = new Check(scope);
    if (this.isDefault) {
      const fallback = needs.isBound || needs.isShared ? undefined : fallbackClass(scope);
      if (fallback !== undefined) {
        return fallback._emit(scope, needs);
      }
      checkDefaultClass(scope, needs);
      return undefined;
    }
    const resolved = this.preset && resolvePreset(check, this.preset);
    const name = resolved === undefined ? this.existingName : resolved.name;
    check.objectName('storage class: name', name!);
    if (resolved !== undefined) {
      recordUseOfClass(scope, resolved.name);
      emitShared(scope, {
        // a StatefulApp can have volumes of several classes
        id: scope.node.tryFindChild('StorageClass') === undefined ? 'StorageClass' : `StorageClass-${name}`,
        what: 'storage class',
        kind: Kube.StorageClass,
        name: resolved.name,
        props: render({ ...resolved, driver: this._driverIn(scope)! }),
        fields: ['provisioner', 'parameters', 'reclaimPolicy', 'allowVolumeExpansion', 'volumeBindingMode', 'allowedTopologies'],
        annotations: { ...NOT_DELETED, ...RECREATE },
        onCreated: (object) => object.metadata.addLabel(REPLACEABLE, 'true'),
      });
    }
    return name;
  }

  /**
   * Like `_emit`, for temporary volumes. Without a default class in the cluster, they get a copy of the preset in `PatternDefaults` that deletes
   * its disks. `prop`: the name of the class in error messages.
   *
   * @internal
   */
  public _emitTemporary(scope: Construct, prop: string): string | undefined {
    if (!this.isDefault || CLUSTER_STORAGE.of(scope).hasDefaultClass !== false) {
      return this._emit(scope);
    }
    const { storageClass = fallbackClass(scope) } = Defaults.of(scope).each<{ storageClass?: StorageClass }>('storageClass');
    const [check, preset] = [new Check(scope), storageClass?.preset];
    check.that(preset !== undefined, `${prop} is missing, and the cluster has no default StorageClass: name a class with the reclaim policy Delete`);
    const name = `${resolvePreset(check, preset!).name}-temporary`;
    CLUSTER_STORAGE.note(scope, prop, name);
    return new StorageClass({ ...preset!, options: { ...preset!.options, name, retain: false } })._emit(scope);
  }
}

/** Returns the class for a cluster with the EBS driver and no default class, as EKS is. */
function fallbackClass(scope: Construct): StorageClass | undefined {
  const { hasDefaultClass = true, drivers = [] } = CLUSTER_STORAGE.of(scope);
  if (hasDefaultClass || !drivers.some((driver) => driver.startsWith('ebs.csi.'))) {
    return undefined;
  }
  Defaults.noteChoice(scope, 'the default StorageClass', 'awsEbs');
  return StorageClass.awsEbs();
}

function render({ driver, parameters, reclaimPolicy, zones, zoneKey }: ResolvedClass): Fields<k8s.KubeStorageClassProps> {
  return {
    provisioner: driver,
    parameters: sortParameters(parameters),
    reclaimPolicy,
    allowVolumeExpansion: true,
    volumeBindingMode: 'WaitForFirstConsumer',
    allowedTopologies: zones && [{ matchLabelExpressions: [{ key: zoneKey!, values: zones }] }],
  };
}
