import { Construct } from 'constructs';
import { AppSecret } from '../pod/config';
import { Check, checkScope, checkUnique } from '../core';
import { ImagePullPolicy, Resources, resolveResources } from '../pod';
import { CREDENTIALS_JOB, GeneratedSecrets } from './generated-secrets';
import { MIN_TOOL_MEMORY, PYTHON, pythonOf } from './tools-image';

/** The form of a random value. */
export enum SecretFormat {
  /** Letters, digits, '-' and '_', with 6 bits for each character. */
  URL_SAFE = 'url-safe',
  /** Letters and digits. */
  ALPHANUMERIC = 'alphanumeric',
  /** Hexadecimal digits in lower case. `length: 64` is like `openssl rand -hex 32`. */
  HEX = 'hex',
  /** `length` bytes in base64, like `openssl rand -base64 32`. */
  BASE64 = 'base64',
  /** `length` bytes in URL-safe base64 with padding, such as a Fernet key or the cookie secret of OAuth2 Proxy. */
  BASE64_URL = 'base64-url',
  /** A UUID of version 4. */
  UUID = 'uuid',
}

/** Props of a `RandomSecret`. */
export interface RandomSecretProps {
  /** The keys of the Secret. Each gets its own random value. */
  readonly keys: string[];

  /**
   * The length of each value, from 16 to 1024: in characters, or for base64 in bytes. Some apps require exactly 16, or at
   * least 50 or 64 characters.
   *
   * @default 32
   */
  readonly length?: number;

  /**
   * The name of the Secret.
   *
   * @default - the construct's id
   */
  readonly name?: string;

  /**
   * The image of the Job that generates the Secret, with Python 3.9 or newer.
   *
   * @default - the official Python image
   */
  readonly image?: string;

  /**
   * When the kubelet pulls the image.
   *
   * @default ImagePullPolicy.IF_NOT_PRESENT
   */
  readonly imagePullPolicy?: ImagePullPolicy;

  /**
   * The requests and limits of the Job, which runs for a few seconds. At least 32 MiB of memory.
   *
   * @default - 50m CPU with a limit of 500m; 64 MiB memory
   */
  readonly resources?: Resources;

  /**
   * The alphabet or the encoding of the values. A change doesn't affect an existing Secret.
   *
   * @default SecretFormat.URL_SAFE
   */
  readonly format?: SecretFormat;
}

/** 96 bits, which can't be guessed. Keys for AES-128 must have exactly this length. */
const MIN_LENGTH = 16;
/** More than any app requires. */
const MAX_LENGTH = 1024;
/** For the suffix of `<name>-credentials-<digest>`. */
const RESERVED_FOR_JOB = 23;

/**
 * A Secret with random passwords or keys, which a Job generates once in the cluster. Applying again doesn't change it, and removing the construct
 * doesn't delete it. The Job never reads an existing Secret, so an additional key needs a new `RandomSecret`.
 *
 *     const session = new RandomSecret(chart, 'session', { keys: ['signing'] });
 *     new Worker(chart, 'signer', { image: 'ghcr.io/acme/signer:1.4.2', variables: { SIGNING_KEY: Variable.secret(session.secret, 'signing') } });
 */
export class RandomSecret extends Construct {
  /** The Secret, for use in variables, files and connections. */
  public readonly secret: AppSecret;

  public constructor(scope: Construct, id: string, given: RandomSecretProps) {
    super(checkScope(scope, id), id);
    const check = new Check(this);
    const { keys, length, format, name = id, image = pythonOf(this).image, imagePullPolicy, resources } =
      check.constructProps(given, 'RandomSecretProps', new.target !== RandomSecret);
    const [jobResources] = check.all(
      () => resolveResources(this, resources, CREDENTIALS_JOB, { minMemory: MIN_TOOL_MEMORY }),
      () => check.dnsLabel('name', name, RESERVED_FOR_JOB),
      () => checkKeys(check, keys),
      () => check.integer('length', length ?? MIN_LENGTH, MIN_LENGTH, MAX_LENGTH),
      () => check.oneOf('format', format, Object.values(SecretFormat)),
      () => check.that(format !== SecretFormat.UUID || length === undefined, 'length is set, but a UUID has 36 characters: leave it out'),
      () => check.image('image', image),
      () => check.oneOf('imagePullPolicy', imagePullPolicy, Object.values(ImagePullPolicy)),
    );
    new GeneratedSecrets(this, 'Job', {
      name,
      tools: { ...PYTHON, image },
      pod: { pull: { policy: imagePullPolicy } },
      secrets: [{ name, type: 'Opaque', passwords: keys, strings: {}, length, ...format !== SecretFormat.URL_SAFE && { format } }],
      resources: jobResources,
    });
    this.secret = AppSecret._generatedBy(this, name, keys);
  }
}

function checkKeys(check: Check, keys: string[]): void {
  check.given('keys', keys, 'list the keys to generate');
  check.list('keys', keys, (prop, key) => check.dataKey(prop, key));
  check.that(keys.length > 0, 'keys is empty: list the keys to generate');
  checkUnique(check, keys, (key) => `keys has '${key}' twice: leave one of them out`);
}
