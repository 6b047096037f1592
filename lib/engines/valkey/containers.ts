import { Duration, Size } from 'cdk8s';
import { ClusterFacts, EngineSpec } from '..';
import { HelperContainer, Probe, Volume } from '../../pod';
import type { Right, ToolsImage } from '../../workload';
import { bytes } from './config';

export const CONFIG_PATH = '/etc/valkey';
export const SERVER = { name: 'valkey', port: 6379, betweenMembers: true };
export const SENTINEL = { name: 'sentinel', port: 26379, betweenMembers: true };
/** Read-only HTTP: the status, the probes and the metrics. */
export const AGENT = { name: 'agent', port: 9121, betweenMembers: true, forController: true };

/** For a switchover, and for the server to flush its append-only file. */
const TERMINATION_GRACE = Duration.minutes(2);
/** For the sockets, and the configuration files, into which the server and Sentinel write passwords. */
const RUN_SIZE = Size.mebibytes(4);
/** A busy node takes seconds to start an exec probe. */
const EXEC_TIMEOUT = Duration.seconds(10);
/** A frozen process ignores SIGTERM. */
const AT_ONCE = Duration.seconds(1);

const script = (file: string, ...args: string[]): string[] => ['sh', `${CONFIG_PATH}/${file}`, ...args];
/** It passes while a process waits for the sidecar, or loads its data. */
const alive = (process: string, period: number, failureThreshold: number, terminationGrace?: Duration): Probe =>
  Probe.exec(script('alive.sh', process), { period: Duration.seconds(period), timeout: EXEC_TIMEOUT, failureThreshold, terminationGrace });

/** Returns the server, Sentinel, and the agent that configures both. A single member has them too, so scaling restarts nothing. */
export function containers({ memory }: ClusterFacts, { image, interpreter = [] }: ToolsImage) {
  const agent: HelperContainer = {
    name: AGENT.name, image, sharesAll: true,
    command: [...interpreter, `${CONFIG_PATH}/agent.py`],
    env: { VALKEY_MEMORY_LIMIT: String(bytes(memory)) },
    resources: { memory: Size.mebibytes(96), memoryRequest: Size.mebibytes(32) },
    liveness: Probe.http('/live', { port: AGENT.port, timeout: Duration.seconds(5), failureThreshold: 6, terminationGrace: AT_ONCE }),
  };
  const sentinel: HelperContainer = {
    name: SENTINEL.name,
    command: script('run.sh', 'sentinel'),
    // a throttled Sentinel suspends failovers for 30 seconds (TILT)
    resources: { memory: Size.mebibytes(48), memoryRequest: Size.mebibytes(16), cpuLimit: '1' },
    liveness: alive('sentinel', 30, 2, AT_ONCE),
  };
  return {
    command: script('run.sh', 'server'),
    sidecars: [agent, sentinel],
    volumes: [{ name: 'run', path: '/run/valkey', volume: Volume.memory(RUN_SIZE) }],
    dataPath: '/data',
    ports: [SERVER, SENTINEL, AGENT],
    startup: alive('server', 1, 300),
    liveness: alive('server', 30, 3),
    readiness: Probe.http('/ready', { port: AGENT.port, period: Duration.seconds(2), timeout: Duration.seconds(2), failureThreshold: 3 }),
    preStop: script('stop.sh'),
    terminationGrace: TERMINATION_GRACE,
  } satisfies Partial<EngineSpec>;
}

/** Returns the permissions of the agent. They don't depend on the number of members: a removed member still needs them. */
export function rights({ name, possibleMemberNames, accounts, hasClaims }: ClusterFacts, systemSecret: string): Right[] {
  const claims = possibleMemberNames.map((one) => `data-${one}`);
  return [
    { resource: 'pods', verbs: ['list', 'watch'] },
    // the role label
    { resource: 'pods', verbs: ['patch'], names: possibleMemberNames },
    // the addresses of the members, without DNS
    { resource: 'services', verbs: ['get', 'watch'], names: possibleMemberNames },
    // ACLs aren't replicated, so each member applies the passwords itself
    { resource: 'secrets', verbs: ['get', 'watch'], names: [systemSecret, ...accounts.map(({ secret }) => secret.name)] },
    // the number of members
    { apiGroup: 'apps', resource: 'statefulsets', verbs: ['get', 'watch'], names: [name] },
    // an empty member doesn't bootstrap beside the claim of a removed one
    ...hasClaims ? [{ resource: 'persistentvolumeclaims', verbs: ['get'], names: claims }] : [],
  ];
}
