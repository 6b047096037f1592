import type { Construct } from 'constructs';
import {
  BACKUP_EXAMPLE, RESERVED_FOR_SNAPSHOT_JOBS, ResolvedVolumeBackup, resolveVolumeBackup, totalOf, warnDuringRestore,
  withBackupDefaults,
} from '../backup';
import { Attempt, Check, attempt, quote } from '../core';
import { Health, ResolvedHealth, ResolvedPort } from '../pod';
import { AccessMode, capacityOf, checkSnapshotSource, warnOfMissingBackup } from '../pod/storage';
import {
  Metrics, PodManagementPolicy, checkAdoptedClaims, checkAdoptedPods, checkAppMetrics, checkMaxUnavailable, checkQuorumInZones, checkRetention,
  checkServicePorts, checkSomeRemain, checkVerticalScaling, dataMetrics, toServicePort, tolerated, warnOfMissingMetrics,
} from '../workload';
import type { Program } from './program';
import type { StatefulAppProps } from './stateful-app-props';
import { ResolvedUpdate, UpdateStrategy } from './update-strategy';

/** The props that only a `StatefulApp` has, with all defaults applied. */
interface ResolvedStatefulApp {
  readonly health: ResolvedHealth;
  readonly update: ResolvedUpdate;
  readonly backup?: ResolvedVolumeBackup;
  readonly backupMetrics?: Metrics;
  /** The name of the backup. */
  readonly restoreFrom?: string;
}

/** The names of all members are checked for conflicts at every synthesis. */
export const MAX_MEMBERS = 1000;

/** Checks all props, and reports the errors of independent props together. `ports` are those of the main container. */
export function checkStatefulApp(app: Construct, props: StatefulAppProps, program: Program, ports: Attempt<ResolvedPort[]>): ResolvedStatefulApp {
  const check = new Check(app);
  const allPorts = () => [...ports.get(), ...program.helperPorts];
  const clientPorts = () => allPorts().filter(({ internal }) => !internal);
  const [, health, update, backup, restoreFrom] = check.all(
    () => program.validate(),
    () => resolveHealth(check, props, program, ports),
    () => resolveUpdate(check, props),
    () => resolveBackup(app, props, program),
    () => checkSnapshotSource(check, props.restoreFrom, props.adopt !== undefined),
    () => checkMembers(check, props, program),
    () => check.oneOf('podManagementPolicy', props.podManagementPolicy, Object.values(PodManagementPolicy)),
    () => checkRetention(check, '', props),
    () => checkServicePorts(check, clientPorts().map((port) => toServicePort(port, false))),
    () => checkAdoption(check, props, program, clientPorts().length > 0),
    () => checkVerticalScaling(check, props),
    () => checkAppMetrics(check, props.metrics, allPorts),
  );
  check.each(Object.entries({ backup, restoreFrom }), ([prop, value]) => check.that(value === undefined || program.claims.length > 0,
    `${prop} applies to volumes of Volume.perPod(), and the app has none: add one, or leave ${prop} out`));
  warnDuringRestore(check, restoreFrom);
  if (program.claims.length === 0) {
    return { health, update };
  }
  const backupMetrics = dataMetrics(app, backup?.metrics ?? props.metrics);
  if (backup === undefined) {
    warnOfMissingBackup(app, `its volumes have no backup: add ${BACKUP_EXAMPLE} here or in PatternDefaults`);
  }
  warnOfMissingMetrics(app, backupMetrics, 'in backup');
  return { health, update, backup, backupMetrics, restoreFrom };
}

function resolveBackup(app: Construct, { backup: own, members, adopt }: StatefulAppProps, program: Program): ResolvedVolumeBackup | undefined {
  const check = new Check(app);
  const backup = own === undefined && attempt(() => program.claims).ifValid?.length === 0 ? undefined : withBackupDefaults(app, own);
  return backup === undefined ? undefined : resolveVolumeBackup(app, backup, program.plain, () => {
    checkMemberCount(check, members);
    // for the CronJob of the last member
    check.dnsLabel('name', program.name, RESERVED_FOR_SNAPSHOT_JOBS + (members > 1 ? `-${members - 1}`.length : 0));
    const modes = checkAdoptedPods(check, adopt)?.claims?.map((claim) => claim?.accessMode) ?? [];
    const size = totalOf(program.claims.map((claim) => capacityOf(claim).declared));
    return { name: program.name, size, allowSecondPod: !modes.includes(AccessMode.READ_WRITE_ONCE_POD) };
  });
}

function resolveHealth(check: Check, { health }: StatefulAppProps, program: Program, ports: Attempt<ResolvedPort[]>): ResolvedHealth {
  check.given('health', health, 'set probes such as Health.http(\'/readyz\', \'/healthz\')');
  check.instance('health', health, Health, 'a factory such as Health.http(\'/readyz\', \'/healthz\')');
  return health._resolve(check, program.plain, program.probedPorts(ports.get()));
}

function resolveUpdate(check: Check, props: StatefulAppProps): ResolvedUpdate {
  const { members, podManagementPolicy, updateStrategy = UpdateStrategy.rolling() } = props;
  check.instance('updateStrategy', updateStrategy, UpdateStrategy, 'UpdateStrategy.rolling() or UpdateStrategy.onDelete()');
  checkMemberCount(check, members);
  return updateStrategy._resolve(check, members, podManagementPolicy === PodManagementPolicy.ORDERED_READY);
}

function checkMemberCount(check: Check, members: number): void {
  check.given('members', members, 'set the number of pods');
  check.integer('members', members, 1, MAX_MEMBERS);
}

function checkMembers(check: Check, { members, quorum = false, maxUnavailable = 1 }: StatefulAppProps, program: Program): void {
  check.all(() => checkMemberCount(check, members), () => check.boolean('quorum', quorum), () => checkMaxUnavailable(check, maxUnavailable));
  checkSomeRemain(check, 'members', members, maxUnavailable);
  check.that(program.exclusiveVolume === undefined || members === 1,
    `${program.exclusiveVolume} can be mounted on only one node at a time, but there are ${members} members: make it shared, or use Volume.perPod(), which gives each member its own volume`);
  if (quorum) {
    check.that(members % 2 === 1, `members must be odd with a quorum, got ${members}: an even number tolerates no additional failure, so use ${members - 1} or ${members + 1}`);
    check.that(members === 1 || maxUnavailable <= tolerated(members),
      `maxUnavailable must leave a majority of the ${members} members, so at most ${tolerated(members)}, got ${maxUnavailable}: lower it`);
    if (program.zones !== undefined) {
      checkQuorumInZones(check, members, program.zones);
    }
  }
}

/** Checks the settings of an adopted StatefulSet. */
function checkAdoption(check: Check, props: StatefulAppProps, program: Program, hasClientPorts: boolean): void {
  const adopt = checkAdoptedPods(check, props.adopt);
  if (adopt === undefined) {
    return;
  }
  const { headlessService, hasAddress = false, service = hasAddress ? headlessService : program.name, claims } = adopt;
  check.given('adopt.headlessService', headlessService, 'name its spec.serviceName');
  check.dnsLabel('adopt.headlessService', headlessService);
  check.boolean('adopt.hasAddress', hasAddress);
  check.dnsLabel('adopt.service', service);
  check.that(!hasClientPorts || hasAddress || service !== headlessService,
    `adopt.service must be another name than headlessService (${quote(headlessService)}), which has no cluster IP: name the Service that clients use`);
  check.that(!hasAddress || service === headlessService,
    `adopt.service must be headlessService (${quote(headlessService)}), which has a cluster IP, got ${quote(service)}: leave it out`);
  check.given('podManagementPolicy', props.podManagementPolicy,
    'it can\'t be changed, so set the value of the existing StatefulSet: Kubernetes\' own default is PodManagementPolicy.ORDERED_READY');
  check.that(!hasAddress || program.claims.every(({ expansion }) => expansion?.maxSize === undefined),
    'expansion.maxSize needs the DNS names of the members, and adopt.hasAddress is true: use only expansion.size');
  checkAdoptedClaims(check, claims, program.claims.map(({ name }) => name));
}
