import { Check, quote } from '../core';

/** The kind of a `RecoveryTarget`. */
export enum RecoveryTargetType {
  /** The end of the archive. */
  LATEST = 'latest',
  /** A point in time. */
  TIME = 'time',
  /** A transaction. */
  TRANSACTION = 'transaction',
  /** A named restore point. */
  RESTORE_POINT = 'restore-point',
  /** The end of a backup. */
  BACKUP_END = 'backup-end',
}

/** RFC 3339, and the format in which PostgreSQL prints a time. */
const TIME = /^([12]\d{3}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(\.\d{1,6})?(?:Z|([+-](?:0\d|1[0-4]))(?::([0-5]\d))?)$/;

/** The point at which a restore ends: point-in-time recovery (PITR). */
export class RecoveryTarget {
  /** The latest state in the store. */
  public static latest(): RecoveryTarget {
    return new RecoveryTarget(RecoveryTargetType.LATEST);
  }

  /** The state at a time, which needs an offset from UTC: `2026-11-24T03:46:12Z`, `2026-11-24 04:46:12.5+01`. */
  public static time(time: string): RecoveryTarget {
    return new RecoveryTarget(RecoveryTargetType.TIME, time);
  }

  /** The state after a transaction has committed: a transaction ID in PostgreSQL, a GTID in MySQL. */
  public static transaction(id: string): RecoveryTarget {
    return new RecoveryTarget(RecoveryTargetType.TRANSACTION, id);
  }

  /** The state at a named restore point, which `pg_create_restore_point()` has created. */
  public static restorePoint(name: string): RecoveryTarget {
    return new RecoveryTarget(RecoveryTargetType.RESTORE_POINT, name);
  }

  /** The state at the end of `restoreFrom.backup`, or of the newest usable backup. It needs no later WAL. Only for PostgreSQL. */
  public static backupEnd(): RecoveryTarget {
    return new RecoveryTarget(RecoveryTargetType.BACKUP_END, 'immediate');
  }

  private constructor(
    /** The kind of the target. */
    public readonly type: RecoveryTargetType,
    private readonly value?: string,
  ) {}

  /**
   * Checks the value, and returns it as engines receive it.
   *
   * @internal
   */
  public _resolve(check: Check, prop: string): string | undefined {
    if (this.type === RecoveryTargetType.LATEST) {
      return undefined;
    }
    check.string(prop, this.value);
    const value = this.value!;
    check.that(value.trim() !== '' && !/\p{Cc}/u.test(value), `${prop} must be one line that isn't empty, got ${quote(value)}: name the ${this.type}`);
    const resolved = this.type === RecoveryTargetType.TIME ? inUtc(value) : value;
    check.that(resolved !== undefined, `${prop} must be a valid time with an offset from UTC, got ${quote(value)}: use one such as '2026-11-24T03:46:12Z'`);
    return resolved;
  }
}

function inUtc(text: string): string | undefined {
  const [, date, time, fraction = '', hours = '+00', minutes = '00'] = TIME.exec(text) ?? [];
  const local = `${date}T${time}`;
  // Date turns 30 February into a day of March
  const isValid = new Date(`${local}Z`).toJSON()?.startsWith(local);
  return isValid ? new Date(`${local}${hours}:${minutes}`).toISOString().replace('.000', fraction) : undefined;
}
