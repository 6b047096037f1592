import { quote } from '../../../core';
import { isHostName } from './external-target';
import { HTTPS_PORT, HTTP_PORT, ServiceConnectionProps, ServiceKind, httpUrl } from './service-connection';

/** A bucket of an S3-compatible object store. The Secret has the keys `access-key-id` and `secret-access-key`, or `keys` maps them. */
export interface S3ConnectionProps extends ServiceConnectionProps {
  /** The bucket: the entry `bucket`. */
  readonly bucket: string;

  /**
   * The region: the entry `region`.
   *
   * @default - none
   */
  readonly region?: string;

  /**
   * Whether to use HTTPS.
   *
   * @default true
   */
  readonly tls?: boolean;

  /**
   * Whether the bucket is part of the path instead of the host name: the entry `path-style`. Most stores other than Amazon S3 require it.
   *
   * @default false
   */
  readonly pathStyle?: boolean;
}

const WHAT = 'Connection.s3()';
const BUCKET = /^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/;
const REGION = /^[a-zA-Z0-9][a-zA-Z0-9-]*$/;

export const S3: ServiceKind<S3ConnectionProps> = {
  what: WHAT,
  type: 's3',
  struct: 'S3ConnectionProps',
  describe: (check, { host, bucket, region, tls = true, pathStyle = false }) => {
    check.given(`${WHAT}: bucket`, bucket, 'name the bucket');
    check.that(typeof bucket === 'string' && BUCKET.test(bucket), `${WHAT}: bucket must be the name of a bucket (3 to 63 lower-case letters, digits, '-' and '.'), got ${quote(bucket)}`);
    if (region !== undefined) {
      check.that(typeof region === 'string' && REGION.test(region), `${WHAT}: region must be a word such as 'eu-central-1', got ${quote(region)}`);
    }
    check.boolean(`${WHAT}: tls`, tls);
    check.boolean(`${WHAT}: pathStyle`, pathStyle);
    return {
      port: tls ? HTTPS_PORT : HTTP_PORT,
      missingTls: tls ? undefined : 'tls: true',
      aliases: pathStyle ? [] : virtualHosts(bucket, host),
      entries: ({ host, port }) => ({ 'bucket': bucket, 'region': region, 'path-style': String(pathStyle), 'uri': httpUrl(tls, host, port) }),
    };
  },
};

/** Clients put the bucket before the host. For us-east-1, botocore uses the global host by default. */
function virtualHosts(bucket: string, host: string): string[] {
  const hosts = host === 's3.us-east-1.amazonaws.com' ? [host, 's3.amazonaws.com'] : [host];
  return hosts.map((one) => `${bucket}.${one}`).filter(isHostName);
}
