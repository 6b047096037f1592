"""Keeps and reports the claims of removed members that were there before this cluster began.

A user can force a bootstrap beside them, and a stored cluster may have begun without a permit. Before the
controller provisions a new cluster, it stores the UIDs of such claims in it.
"""
from typing import Dict, Optional

from ...engine.objects import find
from ...engine.recall_record import counts
from ...engine.scale_down import ordinal
from ...engine.scheduling import has_volume
from .broker_state import Cluster, OtherClaim, Seen, Want

# With the name of a member, a key of the global parameter "orders".
PREFIX = 'earlier claim of '


def observe(namespace: str, want: Want, cluster: Cluster, is_new: bool) -> Dict[str, OtherClaim]:
    """Returns the claims outside of the cluster: all while it is new, and then the recorded ones."""
    if cluster['orders'] is None:
        return {}
    path = '/api/v1/namespaces/%s/persistentvolumeclaims/data-' % namespace
    names = [claim.partition('-')[2] for claim in want['claims']]
    claims = {name: find(path + name) for name in names
              if name not in cluster['nodes'] and (is_new or PREFIX + name in cluster['orders'])}
    found = {name: claim['metadata'] for name, claim in claims.items() if claim and has_volume(claim)}
    first = find(path + names[0]) if found and is_new else None
    began = first['metadata']['creationTimestamp'] if first else ''
    return {name: OtherClaim(uid=one['uid'], is_older=one['creationTimestamp'] < began) for name, one in found.items()
            if is_new or cluster['orders'][PREFIX + name] == one['uid']}


def records(seen: Seen) -> Dict[str, str]:
    """The other claims of a first apply are neither older than the first member's, nor counted as healthy before."""
    _, most = counts(seen['statefulset'])
    return {PREFIX + name: claim['uid'] for name, claim in seen['other_claims'].items()
            if claim['is_older'] or ordinal(name) < most or PREFIX + name in (seen['orders'] or {})}


def is_unrecorded(name: str, seen: Seen) -> bool:
    return PREFIX + name in records(seen) and PREFIX + name not in (seen['orders'] or {})


def reason_to_wait(seen: Seen) -> Optional[str]:
    claims = ['data-' + name for name in sorted(seen['other_claims'])
              if PREFIX + name in records(seen) and name not in seen['pods']]
    if not claims:
        return None
    return ('the broker has started empty, and claims of removed members may have its earlier messages: scale up again '
            'to get them, or give them up: kubectl --namespace %s delete pvc %s'
            % (seen['statefulset']['namespace'], ' '.join(claims)))
