import type { Construct } from 'constructs';
import type { AppSecret } from '../pod/config';
import { Check, quote } from '../core';
import type { RestoreFacts } from './backup-facts';
import type { BackupStore } from './backup-store';
import { RecoveryTarget, RecoveryTargetType } from './recovery-target';
import { StoreAccess, resolveAccess } from './store-access';

/** The backups that a new database or broker is restored from. */
export interface RestoreSource {
  /** The store. Read access is enough. */
  readonly store: BackupStore;

  /** The `backup.path` of the cluster that wrote the backups: `<namespace>/<name>`, unless it was set. For snapshots, the backup's name. */
  readonly path: string;

  /**
   * The Secret with the key `passphrase` that the backups were encrypted with.
   *
   * @default - the backups aren't encrypted
   */
  readonly passphrase?: AppSecret;

  /**
   * The point at which the recovery ends.
   *
   * @default RecoveryTarget.latest()
   */
  readonly target?: RecoveryTarget;

  /**
   * The name of the backup from which the recovery starts, as `cdk8s-patterns backups` lists it. A database then replays
   * its archive up to `target`.
   *
   * @default - the newest usable backup before `target`
   */
  readonly backup?: string;

  /**
   * Whether this is a standby cluster for disaster recovery: it is read-only, and keeps replaying the archive. Set it to false to promote the
   * cluster.
   *
   * @default false
   */
  readonly standby?: boolean;
}

export interface ResolvedRestore {
  readonly access: StoreAccess;
  readonly facts: RestoreFacts;
}

/** Needs no quoting in URLs and commands. */
const BACKUP_NAME = /^\w[\w.:-]{0,127}$/;

/** Checks the prop `restoreFrom`, and applies the defaults. */
export function resolveRestore(scope: Construct, given: RestoreSource): ResolvedRestore {
  const check = new Check(scope);
  const source = check.props('restoreFrom', given);
  const { target = RecoveryTarget.latest(), standby = false, backup } = source;
  const [access, value] = check.all(
    () => resolveAccess(scope, 'restoreFrom', source, 'source'),
    () => {
      check.instance('restoreFrom.target', target, RecoveryTarget, 'a factory such as RecoveryTarget.time()');
      return target._resolve(check, 'restoreFrom.target');
    },
    () => check.boolean('restoreFrom.standby', standby),
    () => check.that(backup === undefined || (typeof backup === 'string' && BACKUP_NAME.test(backup)), () =>
      `restoreFrom.backup must be at most 128 letters, digits, '-', '_', '.' and ':', got ${quote(backup)}: `
      + 'use a name that `cdk8s-patterns backups` lists'),
  );
  check.that(!standby || target.type === RecoveryTargetType.LATEST,
    `restoreFrom.target is a ${target.type}, and a standby never ends its recovery: leave out target or standby`);
  return { access, facts: { location: access.location, targetType: target.type, target: value, backup, standby } };
}
