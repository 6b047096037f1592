import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { AppSecret } from '../pod/config';
import { Check, quote } from '../core';
import { Connection } from '../pod/network';
import { Account, ResolvedAccount, stsHosts } from '../workload';
import type { BackupLocation } from './backup-facts';
import { BackupStore } from './backup-store';
import { StoreAddress } from './store-address';
import type { ObjectStoreProps } from './store-props';

/** The mount path of the configuration and the keys, in all pods that use a store. */
export const BACKUP_PATH = '/etc/backup';

/** Everything that a pod needs to use one path of an object store. */
export interface StoreAccess {
  readonly location: BackupLocation;
  /** The keys, the CA and the passphrase, for the volume at BACKUP_PATH. */
  readonly sources: k8s.VolumeProjection[];
  /** The targets of egress rules. */
  readonly connections: Connection[];
  readonly identity?: ResolvedAccount;
}

interface StorePath {
  readonly store: BackupStore;
  readonly path: string;
  readonly passphrase?: AppSecret;
}

const KEYS: { [type: string]: string[] } = { s3: ['access-key-id', 'secret-access-key'], gcs: ['key.json'], azure: ['account-key'] };
const IDENTITY_ANNOTATIONS: { [type: string]: string } = {
  s3: 'eks.amazonaws.com/role-arn',
  gcs: 'iam.gke.io/gcp-service-account',
  azure: 'azure.workload.identity/client-id',
};
/** The token services of Azure's national clouds, by the domain of their storage. */
const AZURE_LOGINS = Object.entries({
  '.core.chinacloudapi.cn': 'login.chinacloudapi.cn',
  '.core.usgovcloudapi.net': 'login.microsoftonline.us',
});
/** Needs no quoting in URLs, INI files and commands. */
const PATH = /^\w[\w.-]*(\/\w[\w.-]*)*$/;
/** Prefix and path together leave half of the 1024 bytes of an object's key to the engine. */
const LONGEST_PATH = 255;

/** Checks a store and a path in it. `folder`: the subfolder of BACKUP_PATH for its Secrets. */
export function resolveAccess(scope: Construct, prop: string, { store, path, passphrase }: StorePath, folder: string): StoreAccess {
  const check = new Check(scope);
  const at = `${prop}.store`;
  check.given(at, store, 'use one such as BackupStore.s3()');
  check.instance(at, store, BackupStore, 'a factory such as BackupStore.s3()');
  const { props, props: { prefix, credentials, ca, caConfigMap }, address } = store._objectStore(check, at);
  const [identity, connection, ...sources] = check.all(
    () => identityOf(check, at, props, address),
    () => connectionTo(check, at, props, address),
    () => project(scope, `${at}.credentials`, credentials, KEYS[address.type], folder),
    () => project(scope, `${at}.ca`, ca, ['ca.crt'], folder),
    () => projectCa(check, at, props, address, folder),
    () => project(scope, `${prop}.passphrase`, passphrase, ['passphrase'], folder),
  );
  check.all(() => checkPath(check, `${prop}.path`, path), () => prefix === undefined || checkPath(check, `${at}.prefix`, prefix));
  const mounted = `${BACKUP_PATH}/${folder}`;
  return {
    identity,
    sources: sources.flat(),
    connections: [connection, ...tokenHosts(address, identity).map((host) => Connection.external({ host, ports: [443] }))],
    location: {
      ...address,
      path: prefix === undefined ? path : `${prefix}/${path}`,
      credentialsFolder: credentials && mounted,
      caFile: (ca ?? caConfigMap) && `${mounted}/ca.crt`,
      passphraseFile: passphrase && `${mounted}/passphrase`,
    },
  };
}

/** Whether two locations are the same, or one contains the other. */
export function overlap(...locations: [BackupLocation, BackupLocation]): boolean {
  const [a, b] = locations.map(({ host, port, bucket, path }) => `${host}:${port}/${bucket}/${path}/`);
  return a.startsWith(b) || b.startsWith(a);
}

function checkPath(check: Check, prop: string, path: string): void {
  check.that(typeof path === 'string' && path.length <= LONGEST_PATH && PATH.test(path), () =>
    `${prop} must be names of letters, digits, '-', '_' and '.' with '/' between them, at most ${LONGEST_PATH} characters, got ${quote(path)}: use one such as 'shop/orders'`);
}

function project(scope: Construct, prop: string, secret: AppSecret | undefined, keys: string[], folder: string): k8s.VolumeProjection[] {
  if (secret === undefined) {
    return [];
  }
  const check = new Check(scope);
  check.instance(prop, secret, AppSecret, `AppSecret.existing('backups', ['${keys.join('\', \'')}'])`);
  secret._emit(scope, prop);
  check.that(keys.every((key) => secret.keys.includes(key)), `${prop} needs ${keys.join(' and ')}, and the Secret '${secret.name}' has ${secret.keys.join(', ')}: add the missing key`);
  // optional, so that a missing Secret fails the backups, and doesn't keep a member from starting
  return [{ secret: { name: secret.name, items: keys.map((key) => ({ key, path: `${folder}/${key}` })), optional: true } }];
}

function projectCa(
  check: Check, prop: string, { ca, caConfigMap: name }: ObjectStoreProps, { tls, endpoint }: StoreAddress, folder: string,
): k8s.VolumeProjection[] {
  if (name === undefined) {
    return [];
  }
  check.objectName(`${prop}.caConfigMap`, name);
  check.that(ca === undefined, `${prop} has ca and caConfigMap, and uses one CA file: leave one of them out`);
  check.that(tls, `${prop}.caConfigMap is given, and the endpoint ${endpoint} has no TLS: use https, or leave it out`);
  return [{ configMap: { name, items: [{ key: 'ca.crt', path: `${folder}/ca.crt` }], optional: true } }];
}

function identityOf(
  check: Check, prop: string, { account, credentials }: ObjectStoreProps, { type }: StoreAddress,
): ResolvedAccount | undefined {
  check.that((account === undefined) !== (credentials === undefined),
    `${prop} needs either credentials or an account, got ${account === undefined ? 'neither' : 'both'}: give one of them`);
  if (account === undefined) {
    return undefined;
  }
  check.instance(`${prop}.account`, account, Account, 'a factory such as Account.aws()');
  const identity = account._resolve(check, `${prop}.account`);
  check.that(identity.existingName === undefined && identity.permissions.length === 0,
    `${prop}.account must be only a cloud identity, got an existing ServiceAccount or rights: use one such as Account.aws(), without rights`);
  const types = storeTypesOf(identity);
  if (types.length > 0 && !types.includes(type)) {
    throw check.error(
      `${prop}.account is an identity for BackupStore.${types[0]}(), and gives no access to `
      + `BackupStore.${type}(): use an identity of the store's cloud, or credentials`);
  }
  return identity;
}

/** Returns the types of the stores in the clouds of an identity. EKS Pod Identity has an agent, and no annotation. */
function storeTypesOf({ annotations, agents }: ResolvedAccount): string[] {
  const types = Object.keys(IDENTITY_ANNOTATIONS).filter((type) => IDENTITY_ANNOTATIONS[type] in annotations);
  return types.length === 0 && agents !== undefined ? ['s3'] : types;
}

function connectionTo(check: Check, prop: string, { cidrs, pods, podPort, ca }: ObjectStoreProps, address: StoreAddress): Connection {
  check.that(cidrs === undefined || pods === undefined, `${prop}: cidrs and pods contradict each other: use pods inside the cluster, and cidrs outside`);
  check.that(podPort === undefined || pods !== undefined, `${prop}.podPort requires pods: leave it out, or give pods`);
  check.that(ca === undefined || address.tls, `${prop}.ca is given, and the endpoint ${address.endpoint} has no TLS: use https, or leave it out`);
  const host = address.pathStyle ? address.host : `${address.bucket}.${address.host}`;
  const ports = [podPort ?? address.port];
  check.port(`${prop}.podPort`, ports[0]);
  return pods === undefined ? Connection.external({ host, ports, cidrs }) : Connection.pods({ host, ports, pods });
}

/** Returns the hosts at which pods exchange a key or the token of their identity for access to the store. */
function tokenHosts({ type, region, host }: StoreAddress, identity?: ResolvedAccount): string[] {
  if (identity === undefined) {
    return type === 'gcs' ? ['oauth2.googleapis.com'] : [];
  }
  if (identity.agents !== undefined || type === 'gcs') {
    return [];
  }
  if (type === 's3') {
    return stsHosts(region!);
  }
  return [AZURE_LOGINS.find(([domain]) => host.endsWith(domain))?.[1] ?? 'login.microsoftonline.com'];
}
