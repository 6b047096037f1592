import type { Size } from 'cdk8s';
import type { ClientAccount, ClusterFacts, Parameters } from '..';
import { Check, digest, pickBy } from '../../core';
import { AT_STARTUP, bytesOf } from './parameters';

/** The choices of the engine's props, with all defaults applied. */
export interface Settings {
  readonly isCache: boolean;
  readonly hasTls: boolean;
  readonly failoverSeconds: number;
  readonly parameters: Parameters;
}

/** The share of the memory limit for data. A fork for a rewrite or a full sync can double it. */
const MAXMEMORY = 0.45;
/** With more, even a fork under few writes, or a replica that loads a full sync, is OOM-killed. */
const LARGEST_MAXMEMORY = 0.75;
/** How long a primary without a replica accepts writes. It must end before Sentinel promotes a replica. */
const MAX_LAG_SECONDS = 3;
/** The server's defaults for the growth at which it rewrites the append-only file. */
const REWRITE = { 'auto-aof-rewrite-percentage': '100', 'auto-aof-rewrite-min-size': '64mb' };
const MEBIBYTE = 2 ** 20;

/** Returns a size in bytes. */
export const bytes = (size: Size): number => size.toKibibytes() * 1024;
const shown = (amount: number): string => `${Math.ceil(amount / MEBIBYTE)} MiB`;

/** Returns all parameters. At a limit of 1 GiB, the backlog and the hard limit for replicas have the server's default sizes. */
export function parametersOf({ memory }: ClusterFacts, { isCache, parameters }: Settings): Parameters {
  const share = (factor: number) => Math.max(MEBIBYTE, Math.floor(bytes(memory) * factor));
  const { 'client-output-buffer-limit': buffers = '', maxmemory, ...others } = parameters;
  return {
    'maxmemory': String(maxmemory === undefined ? share(MAXMEMORY) : bytesOf(maxmemory)),
    'maxmemory-policy': isCache ? 'allkeys-lru' : 'noeviction',
    'repl-backlog-size': String(share(1 / 100)),
    // of two limits for a class, the later one applies. A soft limit would end each long full sync, although its buffer fits
    'client-output-buffer-limit': `replica ${share(1 / 4)} 0 0 ${buffers}`.trim(),
    // the server ends the session of a lost client after twice this time, and then gives it no more jobs
    'tcp-keepalive': '15',
    ...!isCache && { appendfsync: 'everysec' },
    ...Object.fromEntries(Object.entries(others).sort()),
  };
}

/** Checks that `maxmemory` fits a member's memory and volume. */
export function checkSizes(check: Check, cluster: ClusterFacts, settings: Settings): void {
  const parameters = parametersOf(cluster, settings);
  const [maxmemory, backlog] = [parameters.maxmemory, parameters['repl-backlog-size']].map(bytesOf);
  const largest = bytes(cluster.memory) * LARGEST_MAXMEMORY;
  check.that(maxmemory <= largest, `parameters: maxmemory must be at most ${shown(largest)}, three quarters of `
    + `resources.memory, got '${settings.parameters.maxmemory}': lower it, or raise resources.memory`);
  check.that(backlog * 2 <= maxmemory, `parameters: repl-backlog-size (${shown(backlog)}) counts towards maxmemory `
    + `(${shown(maxmemory)}), and must be at most half of it: lower it, or raise maxmemory`);
  const { declared } = cluster._capacity;
  check.that(!cluster.hasClaims || bytes(declared) >= 2 * maxmemory,
    `storage.size must be at least ${shown(2 * maxmemory)}, twice maxmemory, got ${declared.asString()}: `
    + 'a rewrite or a full sync needs room for a second copy, so raise it, or lower resources.memory. '
    + 'For existing volumes, raise storage.expansion.size');
  if (cluster.hasClaims && !settings.isCache) {
    checkRoomForRewrite(check, declared, parameters);
  }
}

/** A rewrite needs room for the grown file, for the new base, and for the writes meanwhile. */
function checkRoomForRewrite(check: Check, volume: Size, parameters: Parameters): void {
  const { 'auto-aof-rewrite-percentage': percentage, 'auto-aof-rewrite-min-size': minimum } = { ...REWRITE, ...parameters };
  if (percentage === '0') {
    check.warn('valkey-volume-too-small', 'parameters: auto-aof-rewrite-percentage is \'0\', so the append-only file grows '
      + 'until the volume is full, and writes fail: leave it out');
    return;
  }
  const maxmemory = bytesOf(parameters.maxmemory);
  const grown = Math.max(maxmemory * (1 + Number(percentage) / 100), bytesOf(minimum));
  const needed = grown + 2 * maxmemory;
  check.should(bytes(volume) >= needed, 'valkey-volume-too-small',
    `storage.size should be at least ${shown(needed)}, got ${volume.asString()}: with a maxmemory of ${shown(maxmemory)}, `
    + `the append-only file grows to ${shown(grown)}, and its rewrite needs room for a copy of the data and the writes `
    + 'meanwhile, or writes fail. Raise it, or lower resources.memory. For existing volumes, raise storage.expansion.size');
}

/** Returns the content of `config.json`, which the sidecar reads while it runs. */
export function memberConfig(cluster: ClusterFacts, settings: Settings, systemSecret: string) {
  const { isCache, hasTls, failoverSeconds } = settings;
  const parameters = parametersOf(cluster, settings);
  const config = {
    name: cluster.name,
    memory: bytes(cluster.memory),
    persistent: !isCache,
    tls: hasTls,
    failoverAfterMs: failoverSeconds * 1000,
    maxLagSeconds: isCache ? 0 : Math.min(MAX_LAG_SECONDS, failoverSeconds - 1),
    parameters: pickBy(parameters, (name) => !AT_STARTUP.includes(name)),
    startupParameters: pickBy(parameters, (name) => AT_STARTUP.includes(name)),
    systemSecret,
    accounts: cluster.accounts.map((one) =>
      ({ name: one.username, secretName: one.secret.name, database: one.databaseNumber, rules: rulesOf(one) })),
  };
  return { revision: digest(config), ...config };
}

/** Returns the ACL of an account. Clients of job queues need `CLIENT LIST`, Sentinel-aware clients `ROLE`. */
function rulesOf({ keyPrefixes, readOnly }: ClientAccount): string {
  return [
    ...(keyPrefixes ?? ['']).flatMap((prefix) => [`~${prefix}*`, `&${prefix}*`]),
    '+@all -@admin +client|list +role',
    ...readOnly ? ['-@write -publish -spublish'] : [],
    // these commands name no key
    ...readOnly || keyPrefixes ? ['-flushall -flushdb -swapdb -script|flush -script|kill -function'] : [],
  ].join(' ');
}
