import { Chart } from 'cdk8s';
import type { Construct } from 'constructs';
import { Check, quote } from '../../core';
import { EmittedKind, Names, emitShared } from '../../core/manifest';
import { applyRequiredType } from './secret-type';

/** The scope of a SealedSecret. @see https://github.com/bitnami-labs/sealed-secrets#scopes */
export enum SealedFor {
  /** This name in this namespace (`--scope strict`). */
  NAME = 'strict',
  /** Any name in this namespace (`--scope namespace-wide`). */
  NAMESPACE = 'namespace-wide',
  /** Any name in any namespace (`--scope cluster-wide`). */
  CLUSTER = 'cluster-wide',
}

/** Props of a SealedSecret. */
export interface SealedSecretProps {
  /** The output of `kubeseal --raw` for each key. */
  readonly encryptedData: { [key: string]: string };

  /**
   * The scope that the values were sealed with. The controller decrypts them only in this scope.
   *
   * @default SealedFor.NAME
   */
  readonly sealedFor?: SealedFor;
}

/** The fields of the custom resource that the library sets. */
interface SealedSecretFields {
  readonly metadata?: unknown;
  readonly spec: {
    readonly encryptedData: { [key: string]: string };
    readonly template: { readonly type: string; readonly metadata: object };
  };
}

const KIND: EmittedKind<SealedSecretFields> = { GVK: { apiVersion: 'bitnami.com/v1alpha1', kind: 'SealedSecret' } };
const BASE64 = /^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/;
/** A sealed value has a length, a session key that is encrypted with RSA of 2,048 to 8,192 bits, and the ciphertext with its tag. */
const [MIN_KEY_BYTES, MAX_KEY_BYTES, LENGTH_BYTES, TAG_BYTES] = [256, 1024, 2, 16];

/** Creates a SealedSecret, whose Secret has the same name. `prop`: its name in error messages. */
export function emitSealedSecret(scope: Construct, prop: string, name: string, given: SealedSecretProps): void {
  const check = new Check(scope);
  const { encryptedData, sealedFor = SealedFor.NAME } = check.props(`${prop}: the sealed Secret's props`, given, 'SealedSecretProps');
  check.oneOf(`${prop}: sealedFor`, sealedFor, Object.values(SealedFor));
  const { namespace } = Chart.of(scope);
  check.that(namespace !== undefined || sealedFor === SealedFor.CLUSTER,
    `${prop}: '${name}' is sealed for a namespace, and the chart has none: give the chart the one that it was sealed for`);
  for (const [key, value] of Object.entries(encryptedData)) {
    check.that(isSealed(value), () => `${prop}: encryptedData.${key} isn't sealed, got ${quote(shorten(value))}: seal it by \`kubeseal --raw\`, or use AppSecret.existing()`);
  }
  const annotations = sealedFor === SealedFor.NAME ? undefined : { [`sealedsecrets.bitnami.com/${sealedFor}`]: 'true' };
  emitShared(scope, {
    id: `SealedSecret-${name}`, what: 'the sealed Secret', kind: KIND, name, annotations, fields: ['spec'],
    props: { spec: { encryptedData, template: { type: 'Opaque', metadata: { name, namespace, annotations } } } },
    onCreated: (object) => {
      Names.of(object).claim(object, { kind: 'core/Secret', name, creator: 'Sealed Secrets creates' });
      applyRequiredType(object);
    },
  });
}

function isSealed(value: unknown): boolean {
  if (typeof value !== 'string' || !BASE64.test(value)) {
    return false;
  }
  const bytes = Buffer.from(value, 'base64');
  const key = bytes.length > LENGTH_BYTES ? bytes.readUInt16BE(0) : 0;
  return key >= MIN_KEY_BYTES && key <= MAX_KEY_BYTES && bytes.length >= LENGTH_BYTES + key + TAG_BYTES;
}

/** A value that isn't sealed may be a secret, so errors show only its beginning. */
function shorten(value: unknown): unknown {
  return typeof value === 'string' ? `${value.slice(0, 2)}…` : value;
}
