"""Decides whether a database whose members are all empty is bootstrapped again. A pure function, for all engines.

If the claims are deleted and the bootstrap marker isn't, the members wait for a primary indefinitely. The marker is deleted only with complete
information: every declared member responds and is empty, no other claim can have data, and the claims are newer than the marker. An older claim
without data may have the wrong volume mounted.
"""
from typing import Dict, Iterable, Optional

from ..hooks import Step
from .state import Marker, Want

# The location of such backups (backup-monitor.ts). Members check an object store themselves, and can't see snapshots.
SNAPSHOTS = 'volume snapshots'


def removed_claims(want: Want, claims: Dict[str, str]) -> Optional[str]:
    """Returns why empty members wait for the claims of members that aren't declared, or None."""
    others = ', '.join(sorted(set(claims) - {'data-' + name for name in want['members']}))
    message = 'no member has data, but claims of removed members may have (%s): scale up again, or delete them'
    return message % others if others else None


def rebootstrap(want: Want, marker: Marker, claims: Dict[str, str], empty: Iterable[str] = ()) -> Step:
    """Returns the step 'bootstrap', or the reason to wait. `claims` has the creation time of each claim.

    `empty` are the members that report no data. If the bootstrap has never finished, that also clears the claims of removed members.
    """
    cleared = [] if marker['finished'] else ['data-' + name for name in empty]
    declared = ['data-' + name for name in want['members']]
    others = removed_claims(want, {name: created for name, created in claims.items() if name not in cleared})
    if others:
        return 'wait', others
    old = ', '.join(name for name in declared if name not in claims or claims[name] <= marker['made'])
    if marker['finished'] and old:
        return 'wait', ('no member has data, although %s existed at the bootstrap: the wrong volume may be mounted. '
                        'To start empty, delete the ConfigMap %s' % (old, marker['name']))
    if marker['finished'] and want.get('backupStatus', {}).get('location') == SNAPSHOTS:
        return 'wait', ('no member has data, and the database has volume snapshots as backups: restore one by restoreFrom. '
                        'To start empty, delete the ConfigMap %s' % marker['name'])
    return 'bootstrap', marker['version']
