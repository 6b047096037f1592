import { Duration } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { AppSecret, checkMode, useSecret } from './config';
import { Check } from '../core';

/** Options of `Volume.configMap()`. */
export interface ConfigMapVolumeOptions {
  /**
   * The mode of the files in octal (`defaultMode`), such as `0o555` for scripts.
   *
   * @default - mode 0644
   */
  readonly mode?: number;

  /**
   * Whether the pod starts with an empty directory if the ConfigMap doesn't exist.
   *
   * @default false
   */
  readonly optional?: boolean;
}

/** Options of `Volume.csi()`. */
export interface CsiVolumeOptions {
  /**
   * The settings of the driver: `{ secretProviderClass: 'vault' }`.
   *
   * @default - none
   */
  readonly volumeAttributes?: { [name: string]: string };

  /**
   * The credentials of the driver (`nodePublishSecretRef`).
   *
   * @default - none
   */
  readonly nodePublishSecret?: AppSecret;

  /**
   * Whether the volume is read-only, as drivers for secrets and certificates require.
   *
   * @default true
   */
  readonly readOnly?: boolean;
}

type Source = Omit<k8s.Volume, 'name'>;

/** The shortest lifetime of a token that the API server accepts. */
const MIN_TOKEN_SECONDS = 600;

export function configMapSource(check: Check, prop: string, name: string, options: ConfigMapVolumeOptions): Source {
  const { mode, optional = false } = check.props(`${prop}: options`, options, 'ConfigMapVolumeOptions');
  check.objectName(`${prop}: the ConfigMap's name`, name);
  checkMode(check, `${prop}: mode`, mode);
  check.boolean(`${prop}: optional`, optional);
  return { configMap: { name, defaultMode: mode, optional: optional || undefined } };
}

export function csiSource(workload: Construct, prop: string, driver: string, options: CsiVolumeOptions): Source {
  const check = new Check(workload);
  const { volumeAttributes = {}, nodePublishSecret, readOnly = true } = check.props(`${prop}: options`, options, 'CsiVolumeOptions');
  check.objectName(`${prop}: the driver`, driver);
  check.boolean(`${prop}: readOnly`, readOnly);
  check.map(`${prop}: volumeAttributes`, volumeAttributes);
  for (const [name, value] of Object.entries(volumeAttributes)) {
    check.qualifiedName(`${prop}: volumeAttributes: a name`, name);
    check.string(`${prop}: volumeAttributes: ${name}`, value);
  }
  if (nodePublishSecret !== undefined) {
    useSecret(workload, `${prop}: nodePublishSecret`, nodePublishSecret);
  }
  const attributes = Object.keys(volumeAttributes).length > 0 ? volumeAttributes : undefined;
  return { csi: { driver, readOnly, volumeAttributes: attributes, nodePublishSecretRef: nodePublishSecret && { name: nodePublishSecret.name } } };
}

export function tokenSource(check: Check, prop: string, audience: string, expiration = Duration.hours(1)): Source {
  check.string(`${prop}: the audience`, audience);
  check.that(audience.trim() !== '', `${prop}: the audience is empty: name the service that accepts the token, or use Account.withToken()`);
  const expirationSeconds = check.secondsFrom(`${prop}: the expiration`, expiration, MIN_TOKEN_SECONDS);
  return { projected: { sources: [{ serviceAccountToken: { path: 'token', audience, expirationSeconds } }] } };
}

/** The generated types spell `downwardAPI` differently. */
export const DOWNWARD_API: object = {
  downwardAPI: {
    items: ['annotations', 'labels', 'name', 'namespace', 'uid'].map((path) => ({ path, fieldRef: { apiVersion: 'v1', fieldPath: `metadata.${path}` } })),
  },
};
