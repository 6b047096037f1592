import type { Construct } from 'constructs';
import { Defaults, isProduction, warn, warnNow } from '../../core';

/**
 * Reports data without a backup. It is an error in production, and where `PatternDefaults` has a backup that the data
 * can't use. Without a stage it is only printed, and development and staging need no backups.
 */
export function warnOfMissingBackup(scope: Construct, message: string, report: typeof warnNow = warn): void {
  const isRequired = isProduction(scope) || Defaults.valueFor<object>(scope, 'backup') !== undefined;
  if (isRequired || Defaults.valueFor<string>(scope, 'stage') === undefined) {
    report(scope, 'missing-backup', message, !isRequired);
  }
}
