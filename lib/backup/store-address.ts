import { isIP } from 'net';
import { Check, quote } from '../core';
import { awsDomain } from '../workload';
import type { BackupLocation } from './backup-facts';
import { AzureStoreProps, BackupStoreType, S3StoreProps } from './store-props';

export type StoreAddress = Omit<BackupLocation, 'path' | 'credentialsFolder' | 'caFile' | 'passphraseFile'>;
type Props = Partial<S3StoreProps & AzureStoreProps>;

const NAMES = {
  bucket: [/^[a-z0-9][a-z0-9._-]{1,61}[a-z0-9]$/, '3 to 63 lower-case letters, digits, \'-\', \'_\' and \'.\'', 'acme-backups'],
  region: [/^[a-zA-Z0-9][a-zA-Z0-9-]{0,62}$/, 'letters, digits and \'-\'', 'us-east-1'],
  container: [/^[a-z0-9][a-z0-9-]{1,61}[a-z0-9]$/, '3 to 63 lower-case letters, digits and \'-\'', 'backups'],
  storageAccount: [/^[a-z0-9]{3,24}$/, '3 to 24 lower-case letters and digits', 'acmebackups'],
} as const;
const ENDPOINT = /^(https?):\/\/(?:([a-z0-9.-]+)|\[([0-9a-f:]+)\])(?::(\d+))?\/?$/;

/** Checks the names and the endpoint of an object store, and applies the defaults of its cloud. */
export function addressOf(check: Check, prop: string, type: BackupStoreType, props: Props): StoreAddress {
  const names = (...fields: (keyof typeof NAMES)[]) => check.each(fields, (field) => {
    const [value, [pattern, rule, example]] = [props[field], NAMES[field]];
    check.that(typeof value === 'string' && pattern.test(value), () => `${prop}.${field} must have ${rule}, got ${quote(value)}: use a name such as '${example}'`);
    return value!;
  });
  const endpoint = (defaultHost: string) => parseEndpoint(check, `${prop}.endpoint`, props.endpoint ?? `https://${defaultHost}`);
  if (type === BackupStoreType.GCS) {
    return { type, bucket: names('bucket')[0], pathStyle: true, ...endpoint('storage.googleapis.com') };
  }
  if (type === BackupStoreType.AZURE) {
    const [storageAccount, bucket] = names('storageAccount', 'container');
    return { type, bucket, storageAccount, pathStyle: true, ...endpoint(`${storageAccount}.blob.core.windows.net`) };
  }
  const [bucket, region] = names('bucket', 'region');
  // a wildcard certificate doesn't match a bucket with dots
  const { pathStyle = props.endpoint !== undefined || bucket.includes('.') } = props;
  check.boolean(`${prop}.pathStyle`, pathStyle);
  const address = endpoint(`s3.${awsDomain(region)}`);
  check.that(pathStyle || isIP(address.host) === 0, `${prop}.pathStyle is false, and the endpoint ${address.endpoint} has no host name to add the bucket to: leave it out`);
  return { type, bucket, region, pathStyle, ...address };
}

function parseEndpoint(check: Check, prop: string, url: string): Pick<StoreAddress, 'endpoint' | 'host' | 'port' | 'tls'> {
  check.string(prop, url);
  check.that(!url.includes('@'), `${prop} must not contain a user or a password: use credentials`);
  const match = ENDPOINT.exec(url);
  check.that(match !== null, `${prop} must be a URL in lower case without a path, got ${quote(url)}: use one such as 'https://minio.example.com:9000'`);
  const [, scheme, name, ipv6, given] = match!;
  const tls = scheme === 'https';
  const port = Number(given ?? (tls ? 443 : 80));
  check.port(`the port of ${prop}`, port);
  return { endpoint: url.replace(/\/$/, ''), host: name ?? ipv6, port, tls };
}
