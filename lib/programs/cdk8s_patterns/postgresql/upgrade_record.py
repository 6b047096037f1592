"""The record of a major upgrade, which the members write and the controller reads.

It is an annotation beside Patroni's bootstrap marker, so one request changes both. upgrade/upgrade_steps.py describes the phases.
"""
import json
from typing import Optional, TypedDict

from .patroni_state import parse_history

ANNOTATION = 'cdk8s-patterns/upgrade'
# The phases in which no Patroni runs, and those in which the bootstrap marker names the new data.
OFFLINE = ('stopping', 'converting', 'proving')
UPGRADED = ('upgraded', 'done')
# The reasons that a member reports (member_report.py): its check has passed or failed, or it holds Patroni back.
CHECKED, REFUSED, RUNNING = 'UpgradeChecked', 'UpgradeRefused', 'UpgradeRunning'


class Record(TypedDict, total=False):
    phase: str
    # the new major version
    major: int
    # the primary and the replicas, the generation of the StatefulSet, and Patroni's timeline when the attempt began
    primary: str
    replicas: list[str]
    generation: int
    timeline: int
    # the replicas that have done their part of this phase
    finished: list[str]
    # the system identifiers
    old: str
    new: str
    # the position of the old primary's shutdown checkpoint
    checkpoint: str
    # of the bundle (catalog_bundle.py)
    digest: str
    # why the attempt has returned to the old version
    reason: Optional[str]
    # what the user has to do after it is done
    warning: str


def timeline_of(annotations: dict) -> int:
    return max((line[0] for line in parse_history(annotations)), default=0) + 1


def parse(annotations: dict) -> Record:
    """A promotion ends an attempt, also one by pods that know nothing of it: the old data may have new writes then."""
    record: Record = json.loads(annotations.get(ANNOTATION) or '{"phase": ""}')
    if record['phase'] in OFFLINE and record['timeline'] != timeline_of(annotations):
        return {**record, 'phase': 'returned', 'reason': 'a member was promoted meanwhile'}
    return record
