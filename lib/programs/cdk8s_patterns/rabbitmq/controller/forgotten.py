"""Replaces the volume of a member that was forgotten while it was down, when that member is added again.

Such a member waits for a cluster that no longer knows it. The command to forget it is given only if the others have its data, so the UID of its
claim is stored with that command. Any other volume of a member that doesn't join is kept.
"""
from typing import Dict, Iterable, List, Optional

from ...common import kube_api
from ...engine.hooks import Step
from ...engine.objects import find
from .broker_state import Seen, Want

# With the name of a member, a key of the global parameter "orders".
PREFIX = 'claim of '


def claim_uids(namespace: str, names: Iterable[str]) -> Dict[str, str]:
    claims = {name: find('/api/v1/namespaces/%s/persistentvolumeclaims/data-%s' % (namespace, name)) for name in names}
    return {name: claim['metadata']['uid'] for name, claim in claims.items() if claim}


def records(commands: Dict[str, str], seen: Seen) -> Dict[str, str]:
    """Returns the records to store with these commands. A record ends when its member runs in the cluster."""
    ended = [PREFIX + name for name, node in seen['nodes'].items() if node['running']]
    kept = {key: uid for key, uid in (seen['orders'] or {}).items() if key.startswith(PREFIX) and key not in ended}
    added = {PREFIX + name: uid for name, uid in seen['claim_uids'].items() if 'forget ' + name in commands.values()}
    return {**kept, **added}


def outdated(seen: Seen) -> List[str]:
    """Returns the members that don't join, and have the claim with which they were forgotten."""
    recorded = seen['orders'] or {}
    return [name for name, uid in seen['claim_uids'].items() if name in seen['outsiders'] and recorded.get(PREFIX + name) == uid]


def next_step(want: Want, seen: Seen) -> Optional[Step]:
    name = next((name for name in outdated(seen) if name in want['members']), None)
    return ('replace_volume', {'member': name, 'claim': seen['claim_uids'][name], 'pod': seen['pods'][name]['uid']}) if name else None


def replace_volume(namespace: str, member: str, claim: str, pod: str) -> None:
    """Deletes the claim and the pod with these UIDs. The StatefulSet recreates both."""
    core = '/api/v1/namespaces/' + namespace
    kube_api.call('DELETE', '%s/persistentvolumeclaims/data-%s' % (core, member), {'preconditions': {'uid': claim}})
    kube_api.call('DELETE', '%s/pods/%s' % (core, member), {'preconditions': {'uid': pod}})
