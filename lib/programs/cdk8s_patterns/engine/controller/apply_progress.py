"""Decides whether a cluster has reached its declaration (apply_status.py). Pure functions.

Only problems of the declaration count. An overdue backup or a table without a key must not fail a release.
"""
from typing import List, Optional, Sequence, Tuple

from ...common import reports
from ...daemon.apply_status import FAILURE_SECONDS, Failure
from ..hooks import ENDS_BY_ITSELF, Engine, Problem
from . import import_record
from .order import decide
from .state import Seen, Want

# For steps that are retried: long enough for several attempts.
RETRIED_SECONDS = 60
# The reasons of the problems that fail an apply, each with the time that it has to last.
FAILING = {
    'BootstrapSettingChanged': FAILURE_SECONDS,
    'ImageIncomplete': FAILURE_SECONDS,
    'RestoreSourceChanged': FAILURE_SECONDS,
    'SettingOverridden': FAILURE_SECONDS,
    'SettingRejected': FAILURE_SECONDS,
    'SlotFailed': RETRIED_SECONDS,
    'UpgradeFailed': FAILURE_SECONDS,
    # reports of outdated pods don't count for it (major_upgrade.py), so none has to be withdrawn
    'UpgradeRefused': 0,
}

# Whether it is done, and why it won't be.
Progress = Tuple[bool, List[Failure]]


def of_members(engine: Engine, want: Want, seen: Seen, problems: Sequence[Problem], provision_error: Optional[str]) -> Progress:
    failures = [Failure(one.reason, one.message, FAILING[one.reason]) for one in problems if one.reason in FAILING]
    holding = [one for one in problems if one.holds_rollout]
    # no client needs the deletion of a claim, which may wait for a confirmation
    step, reason = decide(engine, want, {**seen, 'deletable_claims': {}}, holding, provision_error)
    # with another reason to wait, that may be the cause
    if provision_error and reason == provision_error and not provision_error.endswith(ENDS_BY_ITSELF):
        failures.append(Failure('ProvisioningFailed', provision_error, RETRIED_SECONDS))
    if failures or want['unfit'] or step not in ('wait', 'done'):
        return False, failures
    return engine.is_apply_done(want, seen, reason), []


def of_import(want: Want, seen: Seen) -> Progress:
    """An import is as declared when it is ready for the cut-over, and with `cutOver` when that has finished."""
    found = reports.of(seen['statefulset'])
    if import_record.changes(bool(want.get('imported')), found):
        return False, []
    if not want.get('imported'):
        return True, []
    phase = found.get(import_record.PHASE)
    if phase == 'blocked':
        return False, [Failure('ImportBlocked', found.get(import_record.STATUS, ''), RETRIED_SECONDS)]
    return phase == 'done' or (phase == 'ready' and not want.get('cutOver')), []
