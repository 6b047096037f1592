"""Keeps empty members from bootstrapping while a restore from volume snapshots is declared.

If the StatefulSet is applied before the restored claims, as Flux does, it creates empty claims with their names.
"""
from typing import Optional

from . import peers

# Of the StatefulSet, so that its removal restarts no pod (members.ts).
ANNOTATION = 'cdk8s-patterns/restores-snapshots'


def reason_to_wait(me: str) -> Optional[str]:
    """Raises OSError."""
    statefulset = peers.find_statefulset(me)
    if statefulset is None:  # its pods outlive it, for a moment or as orphans
        return 'no empty database starts while its StatefulSet is missing: apply it again'
    backup = statefulset.get('metadata', {}).get('annotations', {}).get(ANNOTATION)
    return backup and ('no empty database starts while restoreFrom names %s: if the claims lack a dataSource, delete '
                       'them and the StatefulSet, and apply the claims first' % backup)
