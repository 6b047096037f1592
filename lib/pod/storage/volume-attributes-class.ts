import type { Construct } from 'constructs';
import { Check, KUBERNETES_VERSION, copyOf, isAtLeast } from '../../core';
import { EmittedKind, emitShared } from '../../core/manifest';
import { AUTO_MODE_DRIVER, EBS_DRIVER, EbsSpeed, EbsVolumeType, checkSpeed } from './aws-ebs';
import { installedDriver } from './cluster-storage';
import { sortParameters } from './preset';

/** The attributes of an Amazon EBS volume that can be modified while it is in use. */
export interface AwsEbsAttributes {
  /**
   * The type of volume.
   *
   * @default EbsVolumeType.GP3
   */
  readonly volumeType?: EbsVolumeType;

  /**
   * I/O operations a second: 3,000 to 80,000 for gp3, 100 to 256,000 for io2, which needs it.
   *
   * @default - unchanged
   */
  readonly iops?: number;

  /**
   * MiB a second, 125 to 2,000, for gp3: at most a quarter of `iops`.
   *
   * @default - unchanged
   */
  readonly throughput?: number;
}

/** Declared here, because the generated classes are those of Kubernetes 1.28, which lacks this kind. */
interface VolumeAttributesClassFields {
  readonly metadata?: unknown;
  readonly driverName: string;
  readonly parameters: { [key: string]: string };
}

const KIND: EmittedKind<VolumeAttributesClassFields> = { GVK: { apiVersion: 'storage.k8s.io/v1', kind: 'VolumeAttributesClass' } };
const WHAT = 'volume attributes class';
const STABLE_SINCE = '1.34';

/**
 * A VolumeAttributesClass: changes the IOPS and throughput of volumes while they are in use. The CSI driver must support it.
 *
 * @see https://kubernetes.io/docs/concepts/storage/volume-attributes-classes/
 */
export class VolumeAttributesClass {
  /**
   * For Amazon EBS, which allows up to four modifications of a volume in 24 hours.
   *
   * @see https://github.com/kubernetes-sigs/aws-ebs-csi-driver/blob/master/docs/modify-volume.md
   */
  public static awsEbs(attributes: AwsEbsAttributes): VolumeAttributesClass {
    return new VolumeAttributesClass(copyOf(attributes));
  }

  /** An existing VolumeAttributesClass, of any driver. */
  public static existing(name: string): VolumeAttributesClass {
    return new VolumeAttributesClass(undefined, true, name);
  }

  private constructor(private readonly attributes?: AwsEbsAttributes, private readonly exists = false, private readonly existingName?: string) {}

  /**
   * Checks the class, creates it once for the app, and returns its name. `driver`: the CSI driver of the volumes, if it is known.
   *
   * @internal
   */
  public _emit(scope: Construct, driver?: string): string {
    const check = new Check(scope);
    check.that(isAtLeast(scope, STABLE_SINCE), `${WHAT}: it needs Kubernetes ${STABLE_SINCE}, and the kubernetesVersion is ${KUBERNETES_VERSION.of(scope)}: leave volumeAttributes out`);
    if (this.exists) {
      check.objectName(`${WHAT}: name`, this.existingName!);
      return this.existingName!;
    }
    return this.emit(scope, check, driver);
  }

  private emit(scope: Construct, check: Check, driver: string | undefined): string {
    const attributes = check.props(WHAT, this.attributes!, 'AwsEbsAttributes');
    checkSpeed(check, WHAT, attributes);
    const parameters = parametersOf(attributes);
    check.that(Object.keys(parameters).length > 1, `${WHAT}: neither iops nor throughput is given: name one, or leave volumeAttributes out`);
    const driverName = installedDriver(scope, WHAT, [EBS_DRIVER, AUTO_MODE_DRIVER]);
    check.that(driver === undefined || driver === driverName, `${WHAT}: it is for volumes of ${driverName}, and the storage class is of ${driver}: use one of that driver`);
    const name = nameOf(parameters);
    emitShared(scope, { what: WHAT, kind: KIND, name, props: { driverName, parameters: sortParameters(parameters) }, fields: ['driverName', 'parameters'] });
    return name;
  }
}

function parametersOf({ volumeType = EbsVolumeType.GP3, iops, throughput }: EbsSpeed): { [key: string]: string } {
  const given = Object.entries({ iops, throughput }).flatMap(([key, value]) => value === undefined ? [] : [[key, String(value)]]);
  return { type: volumeType, ...Object.fromEntries(given) };
}

function nameOf({ type, ...speed }: { [key: string]: string }): string {
  return ['ebs', type, ...Object.entries(speed).flat()].join('-');
}
