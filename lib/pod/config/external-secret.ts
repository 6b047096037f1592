import { Duration } from 'cdk8s';
import type { Construct } from 'constructs';
import { Check } from '../../core';
import { EmittedKind, Names, emitShared } from '../../core/manifest';
import { acceptDerivedKeys } from './derived-keys';
import { applyRequiredType } from './secret-type';

/** A value in a secret store (`remoteRef`). */
export interface RemoteKey {
  /** Its key in the store: a path, a name or an ARN. */
  readonly key: string;

  /**
   * The property to extract, if the value is a JSON object or a map.
   *
   * @default - the whole value
   */
  readonly property?: string;

  /**
   * Its version.
   *
   * @default - the latest
   */
  readonly version?: string;
}

/** Props of an ExternalSecret. */
export interface ExternalSecretProps {
  /** The name of the SecretStore in the same namespace, or of the ClusterSecretStore. */
  readonly store: string;

  /** The keys of the Secret, each with its source in the store. */
  readonly keys: { [key: string]: RemoteKey };

  /**
   * Whether `store` is a ClusterSecretStore.
   *
   * @default false
   */
  readonly clusterStore?: boolean;

  /**
   * The time between two reads of the store (`refreshInterval`): 10 seconds or more.
   *
   * @default Duration.hours(1)
   */
  readonly refresh?: Duration;
}

/** The fields of the custom resource that the library sets. @see https://external-secrets.io/latest/api/externalsecret/ */
interface ExternalSecretFields {
  readonly metadata?: unknown;
  readonly spec: {
    readonly refreshInterval: string;
    readonly secretStoreRef: { readonly kind: string; readonly name: string };
    readonly target: { readonly name: string; readonly creationPolicy: string; readonly deletionPolicy: string };
    readonly data: { readonly secretKey: string; readonly remoteRef: RemoteKey }[];
  };
}

const KIND: EmittedKind<ExternalSecretFields> = { GVK: { apiVersion: 'external-secrets.io/v1', kind: 'ExternalSecret' } };
/** The defaults of the API server: without them every apply would count as a change. */
const REMOTE_DEFAULTS = { conversionStrategy: 'Default', decodingStrategy: 'None', metadataPolicy: 'None' };
const MIN_REFRESH_SECONDS = 10;

/** Creates an ExternalSecret, whose Secret has the same name. `prop`: its name in error messages. */
export function emitExternalSecret(scope: Construct, prop: string, name: string, given: ExternalSecretProps): void {
  const check = new Check(scope);
  const { store, keys, clusterStore = false, refresh = Duration.hours(1) } = check.props(`${prop}: the external Secret's props`, given, 'ExternalSecretProps');
  check.given(`${prop}: store`, store, 'name the SecretStore');
  check.objectName(`${prop}: store`, store);
  check.boolean(`${prop}: clusterStore`, clusterStore);
  const seconds = check.seconds(`${prop}: refresh`, refresh);
  check.integer(`${prop}: refresh in seconds`, seconds, MIN_REFRESH_SECONDS);
  const data = Object.entries(keys).map(([secretKey, remote]) => ({ secretKey, remoteRef: remoteRef(check, `${prop}: keys.${secretKey}`, remote) }));
  emitShared(scope, {
    id: `ExternalSecret-${name}`, what: 'the external Secret', kind: KIND, name, fields: ['spec'],
    props: {
      spec: {
        refreshInterval: goDuration(seconds),
        secretStoreRef: { kind: clusterStore ? 'ClusterSecretStore' : 'SecretStore', name: store },
        // the Secret remains if the value is deleted from the store
        target: { name, creationPolicy: 'Owner', deletionPolicy: 'Retain' },
        data,
      },
    },
    onCreated: (object) => {
      Names.of(object).claim(object, { kind: 'core/Secret', name, creator: 'External Secrets creates' });
      applyRequiredType(object);
      acceptDerivedKeys(object);
    },
  });
}

function remoteRef(check: Check, prop: string, given: RemoteKey): RemoteKey {
  const { key, property, version } = check.props(prop, given);
  for (const [part, text] of Object.entries({ key, property, version })) {
    if (part === 'key' || text !== undefined) {
      check.given(`${prop}.${part}`, text, 'use its name in the secret store');
      check.string(`${prop}.${part}`, text);
      check.that(text!.trim() !== '', `${prop}.${part} is empty: use its name in the secret store`);
    }
  }
  return { ...REMOTE_DEFAULTS, key, property, version };
}

/** A duration in the canonical format of Go: `1h0m0s`. */
function goDuration(seconds: number): string {
  const [hours, minutes] = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60];
  return `${hours > 0 ? `${hours}h` : ''}${seconds >= 60 ? `${minutes}m` : ''}${seconds % 60}s`;
}
