import type { Construct } from 'constructs';
import { Defaults, isRequired } from '../../core';

/** Whether data without a backup causes a warning. It does if `PatternDefaults` has a backup that it can't use. */
export function needsBackup(scope: Construct): boolean {
  return isRequired(scope, 'missing-backup') || Defaults.valueFor<object>(scope, 'backup') !== undefined;
}
