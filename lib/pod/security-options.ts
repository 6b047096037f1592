import type { k8s } from 'cdk8s-plus-28';
import { Check, MAX_INT32, checkReason, checkUnique, quote } from '../core';

/** A Linux capability that the restricted Pod Security Standard allows. */
export enum Capability {
  /** Executables with this file capability, such as Caddy, don't start without it. Other containers don't need it for ports below 1024. */
  NET_BIND_SERVICE = 'NET_BIND_SERVICE',
}

/** The `securityContext`: user, groups, and write access to the image. Without `asBuilt`, pods meet the restricted Pod Security Standard. */
export interface Security {
  /**
   * The reason why the image runs as it was built, as with `docker run`: as its own user, which may be root, with a
   * writable root file system, its own `/tmp`, and the default capabilities. The pod then meets only the baseline Pod
   * Security Standard, and the default limits are 1 GiB of memory and 2 GiB of disk. Only for apps and jobs.
   *
   * @default - the container is restricted
   * @see https://kubernetes.io/docs/concepts/security/pod-security-standards/#baseline
   */
  readonly asBuilt?: string;

  /**
   * The numeric user ID that the container runs as (`runAsUser`).
   *
   * @default - 10001, except for databases and brokers, whose image has a user; 26 for a `CloudNativePgDatabase`
   */
  readonly user?: number;

  /**
   * The numeric group ID that the container runs as (`runAsGroup`). It also owns the volumes (`fsGroup`). Apps and
   * jobs can have the root group 0, to which many images give their files.
   *
   * @default - the same as `user`
   */
  readonly group?: number;

  /**
   * Additional numeric group IDs, such as the owner of the files on a shared volume.
   *
   * @default - none
   */
  readonly supplementalGroups?: number[];

  /**
   * The reason why the container must write to its own image, for linters and auditors. It makes the root file system writable
   * (`readOnlyRootFilesystem: false`). Volumes at the paths that the container writes to are better.
   *
   * @default - the root file system is read-only
   */
  readonly writableRoot?: string;

  /**
   * Linux capabilities of the main container (`capabilities.add`). Only for apps and jobs.
   *
   * @default - none
   */
  readonly capabilities?: Capability[];

  /**
   * The numeric group ID that owns the volumes. Only for apps and jobs.
   *
   * @default - the same as `group`
   */
  readonly fsGroup?: number;

  /**
   * Safe kernel parameters of the pod: `{ 'net.ipv4.tcp_keepalive_time': '60' }`. Only for apps and jobs.
   *
   * @default - none
   */
  readonly sysctls?: { [name: string]: string };

  /**
   * A seccomp profile on the nodes for the main container (`localhostProfile`): `profiles/chrome.json`. Only for apps and jobs.
   *
   * @default - the default profile of the container runtime
   */
  readonly seccompProfile?: string;

  /**
   * Whether the pod has the user IDs of its node. With `false`, it gets a user namespace. Only for apps and jobs.
   *
   * @default true
   */
  readonly hostUsers?: boolean;

  /**
   * Whether the containers get an `/etc/passwd` that gives their user the name `app`, for ssh, git, Java and `whoami`.
   * It hides that of the image. With assigned user IDs, the image needs `sh`. Only for apps and jobs.
   *
   * @default - true for user 10001, which images don't know
   */
  readonly passwdFile?: boolean;
}

/** The props of `Security` that depend on the container, so that neither `PatternDefaults` nor databases have them. */
export const PROGRAM_SECURITY = ['asBuilt', 'capabilities', 'fsGroup', 'sysctls', 'seccompProfile', 'hostUsers', 'passwdFile'] as const;

/** @see https://kubernetes.io/docs/concepts/security/pod-security-standards/#baseline */
const SAFE_SYSCTLS = [
  'kernel.shm_rmid_forced', 'net.ipv4.ip_local_port_range', 'net.ipv4.ip_local_reserved_ports', 'net.ipv4.ip_unprivileged_port_start',
  'net.ipv4.ping_group_range', 'net.ipv4.tcp_fin_timeout', 'net.ipv4.tcp_keepalive_intvl', 'net.ipv4.tcp_keepalive_probes',
  'net.ipv4.tcp_keepalive_time', 'net.ipv4.tcp_rmem', 'net.ipv4.tcp_syncookies', 'net.ipv4.tcp_wmem',
];

/** The solution for user 0. */
export const AS_ROOT = 'the restricted Pod Security Standard forbids root, so use a user of the image, with volumes '
  + 'for the folders that it writes to, or give an app or a job asBuilt with a reason';

/** Returns the solution for group 0. */
export function rootGroup(field: string): string {
  return `only the security of an app or a job takes the root group, so set it there, or patch the securityContext of the pod with { ${field} }`;
}

/** Checks a user or group ID. `ifRoot`: the solution for 0, unless 0 is allowed. */
export function checkId(check: Check, prop: string, id: number, ifRoot?: string): void {
  if (id === 0 && ifRoot === undefined) {
    return;
  }
  check.that(id !== 0, `${prop} must be a whole number from 1 to ${MAX_INT32}, got 0: ${ifRoot}`);
  check.user(prop, id);
}

/** Checks the props in `PROGRAM_SECURITY`. */
export function checkProgramSecurity(check: Check, prop: string, security: Security): void {
  const { capabilities = [], fsGroup, sysctls = {}, seccompProfile, hostUsers = true, passwdFile = true } = security;
  check.all(
    () => checkReason(check, `${prop}.asBuilt`, security.asBuilt),
    () => check.that(security.asBuilt === undefined || security.passwdFile !== true || security.user !== undefined,
      `${prop}.passwdFile needs a user ID, which asBuilt leaves to the image: set ${prop}.user, or leave it out`),
    () => checkCapabilities(check, `${prop}.capabilities`, capabilities),
    () => fsGroup === undefined || checkId(check, `${prop}.fsGroup`, fsGroup),
    () => checkSysctls(check, `${prop}.sysctls`, sysctls),
    () => check.that(seccompProfile === undefined || (typeof seccompProfile === 'string' && /^\w[\w.-]*(\/\w[\w.-]*)*$/.test(seccompProfile)),
      () => `${prop}.seccompProfile must be a path in the kubelet's seccomp directory, got ${quote(seccompProfile)}: use one such as 'profiles/chrome.json'`),
    () => check.boolean(`${prop}.hostUsers`, hostUsers),
    () => check.boolean(`${prop}.passwdFile`, passwdFile),
  );
}

/** Rejects the props in `PROGRAM_SECURITY`. */
export function rejectProgramSecurity(check: Check, prop: string, security: Security): void {
  check.each(PROGRAM_SECURITY, (field) =>
    check.that(security[field] === undefined, () => `${prop}.${field} is only for apps and jobs, got ${quote(security[field])}: leave it out`));
}

function checkCapabilities(check: Check, prop: string, capabilities: Capability[]): void {
  check.list(prop, capabilities, (item, name) => check.that(Object.values(Capability).includes(name),
    () => `${item} must be NET_BIND_SERVICE, as the restricted Pod Security Standard allows no other, got ${quote(name)}: use a patch for it`));
  checkUnique(check, capabilities, (name) => `${prop} has ${name} twice: leave one of them out`);
}

function checkSysctls(check: Check, prop: string, sysctls: { [name: string]: string }): void {
  check.map(prop, sysctls);
  for (const [name, value] of Object.entries(sysctls)) {
    check.that(SAFE_SYSCTLS.includes(name), `${prop} must be safe sysctls, as kubelets reject others, got ${quote(name)}: use some of ${SAFE_SYSCTLS.join(', ')}`);
    check.that(typeof value === 'string' && /^\d+([ ,-]\d+)*$/.test(value), `${prop}: ${name} must be numbers in a string such as '600', got ${quote(value)}`);
  }
}

/** The additions to the `securityContext` of a container. The default capabilities of `asBuilt` include every `Capability`. */
export function renderContainerSecurity({ capabilities = [], seccompProfile, asBuilt, user, group }: Security): k8s.SecurityContext {
  return {
    ...asBuilt !== undefined && { runAsUser: user, runAsGroup: group },
    ...asBuilt === undefined && capabilities.length > 0 && { capabilities: { drop: ['ALL'], add: capabilities } },
    ...seccompProfile !== undefined && { seccompProfile: { type: 'Localhost', localhostProfile: seccompProfile } },
  };
}

/** Adds `fsGroup` and `sysctls` to the `securityContext` of a pod. */
export function withProgramSecurity(defaults: k8s.PodSecurityContext, { user, fsGroup, sysctls = {} }: Security = {}): k8s.PodSecurityContext {
  // root can write to every volume, and fsGroup would change the owners and modes that its entry point has set
  const context = user === 0 && fsGroup === undefined ? { ...defaults, fsGroup, fsGroupChangePolicy: undefined } : defaults;
  const given = Object.keys(sysctls).sort().map((name) => ({ name, value: sysctls[name] }));
  if (fsGroup === undefined && given.length === 0) {
    return context;
  }
  const all = [...context.sysctls?.filter(({ name }) => !(name in sysctls)) ?? [], ...given];
  return { ...context, fsGroup: fsGroup ?? context.fsGroup, sysctls: all.length > 0 ? all : undefined };
}
