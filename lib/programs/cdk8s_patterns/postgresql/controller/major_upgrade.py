"""Reports a major upgrade, which the members run, and keeps the rolling update from disturbing it. Pure functions.

A controller without `upgradeFrom` needs them too: it takes over when the change is reverted.
"""
from typing import Iterator, Optional

from ...engine.controller.state import Pod
from ...engine.hooks import Problem, Step
from ..upgrade_record import ANNOTATION, CHECKED, OFFLINE, REFUSED, RUNNING, UPGRADED, Record
from .cluster_state import Seen, Want


def reports(pod: Pod, *reasons: str) -> bool:
    return (pod.get('reported') or '').startswith(reasons)


def is_downgrade(want: Want, record: Record) -> bool:
    return record['phase'] in UPGRADED and record['major'] > want['major']


def is_kept(want: Want, record: Record, pod: Pod) -> bool:
    """Whether the replacement of a pod may lack the programs that its volume needs."""
    is_reverted = record['phase'] in OFFLINE and 'upgradeFrom' not in want
    return reports(pod, RUNNING) or is_reverted or is_downgrade(want, record)


def is_pending(want: Want, seen: Seen) -> bool:
    return 'upgradeFrom' in want and seen['major'] != want['major']


def problems(want: Want, seen: Seen) -> Iterator[Problem]:
    record, pods = seen['upgrade'], seen['pods']
    actual = record['major'] if is_downgrade(want, record) else seen['major']
    is_involved = 'upgradeFrom' in want or record['phase'] or any(reports(pod, CHECKED, REFUSED) for pod in pods.values())
    if is_involved and actual and actual not in (want['major'], want.get('upgradeFrom')):
        prop = 'version' if actual > want['major'] else 'version or upgradeFrom'
        yield Problem(REFUSED, 'the data is of PostgreSQL %d: set %s to it' % (actual, prop), True)
    for text in sorted({str(pod['reported']) for pod in pods.values() if reports(pod, REFUSED) and not pod['outdated']}):
        yield Problem(REFUSED, text.partition(': ')[2])
    if 'upgradeFrom' in want and record['phase'] == 'returned' and record['generation'] == seen['statefulset']['generation']:
        retry = 'kubectl --namespace %s annotate configmap %s-config %s-' % (seen['statefulset']['namespace'], want['name'], ANNOTATION)
        yield Problem('UpgradeFailed', 'the upgrade has returned to the old version: %s; to try again: %s' % (record['reason'], retry))
    if 'upgradeFrom' in want and record.get('warning') and record['major'] == want['major']:
        yield Problem('UpgradeWarning', 'the upgrade is complete, with a warning that ends when you remove upgradeFrom: ' + record['warning'])


def progress(want: Want, seen: Seen) -> Optional[Step]:
    """Returns a wait with the phase, until the primary runs the declared version and has its statistics."""
    phase = seen['upgrade']['phase']
    if phase in OFFLINE:
        return 'wait', 'major upgrade: clients wait while %s is %s' % (seen['upgrade']['primary'], phase)
    if seen['leader'] and is_pending(want, seen):
        return 'wait', 'major upgrade: PostgreSQL %d still serves' % want['upgradeFrom']
    if seen['leader'] and 'upgradeFrom' in want and phase == 'upgraded':
        return 'wait', 'major upgrade: PostgreSQL %d serves, and ANALYZE runs' % want['major']
    return None


def await_check(want: Want, seen: Seen) -> Optional[Step]:
    """No further pod is replaced until the new ones have passed the check, so a failure doesn't reach the primary."""
    if not is_pending(want, seen):
        return None
    if seen['major'] is None:
        return 'wait', 'major upgrade: can\'t query the primary: %s' % seen['sql_error']
    unchecked = sorted(name for name, pod in seen['pods'].items() if pod['ready'] and not pod['outdated'] and not reports(pod, CHECKED))
    return ('wait', 'major upgrade: %s hasn\'t passed the check yet' % unchecked[0]) if unchecked else None
