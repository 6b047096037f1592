import type { ObjectMeta } from './kube-object';

/** The fields that Kubernetes has besides those that are named here. */
interface OtherFields {
  [field: string]: any;
}

/** An environment variable of a container. */
export interface EnvVar {
  name: string;
  value?: string;
  valueFrom?: OtherFields;
}

export interface VolumeMount extends OtherFields {
  name: string;
  mountPath: string;
  readOnly?: boolean;
  subPath?: string;
}

export interface ContainerPort extends OtherFields {
  containerPort: number;
  name?: string;
  protocol?: string;
}

/** A container, an init container or a sidecar. */
export interface Container extends OtherFields {
  name: string;
  image: string;
  command?: string[];
  args?: string[];
  env?: EnvVar[];
  ports?: ContainerPort[];
  volumeMounts?: VolumeMount[];
  /** `Always` makes an init container a sidecar. */
  restartPolicy?: string;
}

/** Its other field is the source, such as `configMap`. */
export interface PodVolume extends OtherFields {
  name: string;
  persistentVolumeClaim?: { readonly claimName: string; readonly readOnly?: boolean };
}

export interface PodSpec extends OtherFields {
  containers: Container[];
  initContainers?: Container[];
  volumes?: PodVolume[];
  nodeName?: string;
  serviceAccountName?: string;
  terminationGracePeriodSeconds?: number;
}

/** A Pod, or the template from which a workload creates them. */
export interface PodTemplate {
  metadata?: Partial<ObjectMeta>;
  spec: PodSpec;
}
