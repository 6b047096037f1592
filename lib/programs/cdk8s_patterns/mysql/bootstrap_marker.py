"""The bootstrap marker: a ConfigMap that records, outside of the volumes, that a group was bootstrapped. Only one member can create it."""
import urllib.error
import uuid
from typing import Collection, Mapping, Optional

from ..common import kube_api
from ..common.watches import Watches
from ..engine.objects import find
from .member_status import Status

RECORD_PREFIX = 'ended-'
GIVEN_UP = 'given-up'
# Precedes the final GTID set of a group in `restarts`: the key that a claim overwrites and a primary removes in every
# format of the marker.
FINAL_PREFIX = 'after '
# The keys for `restoreFrom` as it was at the bootstrap, and for restored data until the controller has provisioned it.
SOURCE, UNPROVISIONED = 'restore-from', 'unprovisioned'
# An annotation with the marker's UID. A copy that a tool such as Velero has restored has this annotation, but another UID.
SEAL = 'cdk8s-patterns/uid'

# The data of the ConfigMap (healing.py), and changes of it, in which None removes a key.
MarkerData = dict[str, str]
Patch = Mapping[str, Optional[str]]


class Marker:
    def __init__(self, namespace: str, cluster: str) -> None:
        self.name = cluster + '-founded'
        self.path = '/api/v1/namespaces/%s/configmaps/%s' % (namespace, self.name)
        self.version: Optional[str] = None
        self.data: Optional[MarkerData] = None
        self.is_copy = False

    def object(self) -> Optional[dict]:
        return find(self.path)

    def watched_object(self, watches: Watches) -> Optional[dict]:
        return watches.watched(self.path, self.object)

    def read(self) -> Optional[MarkerData]:
        found = self.object()
        self.version = found['metadata']['resourceVersion'] if found else None
        self.data = found and found.get('data') or None
        metadata = found['metadata'] if found else {}
        self.is_copy = metadata.get('annotations', {}).get(SEAL) not in (None, metadata.get('uid'))
        return self.data

    def seal(self) -> None:
        """Records that the group has run with this object."""
        found = self.object()
        if found:
            kube_api.call('PATCH', self.path, {'metadata': {'annotations': {SEAL: found['metadata']['uid']}}}, kube_api.MERGE_PATCH)

    def create(self, founder: str, member: str, name: Optional[str] = None) -> Optional[MarkerData]:
        """Creates the marker and returns it. If another member was faster, returns that member's marker."""
        data = {'founder': founder, 'members': member, 'name': name or str(uuid.uuid4())}
        marker = {'apiVersion': 'v1', 'kind': 'ConfigMap', 'metadata': {'name': self.name}, 'data': data}
        # Unlike a POST, an apply has the name in its path, so a Role can restrict it. A new field manager conflicts
        # with the values of an existing marker.
        path = '%s?fieldManager=bootstrap-%s' % (self.path, uuid.uuid4())
        try:
            kube_api.call('PATCH', path, marker, 'application/apply-patch+yaml')
        except urllib.error.HTTPError as error:
            if error.code != 409:
                raise
        return self.read()

    def change(self, data: Patch, version: Optional[str] = None) -> None:
        metadata = {'metadata': {'resourceVersion': version}} if version else {}
        kube_api.call('PATCH', self.path, {'data': data, **metadata}, 'application/merge-patch+json')

    def claim(self, member: str, declared: Collection[str] = ()) -> bool:
        """Records which member restarts the group. Returns False if the marker has changed since it was read. A missing marker needs no claim."""
        try:
            if self.version:
                history = {'history': str(uuid.uuid4())} if 'accept-loss-of' in (self.data or {}) else {}
                removed = set((self.data or {}).get('accept-loss-of', '').split()) - set(declared)
                lost = {GIVEN_UP: ' '.join(sorted(removed | given_up(self.data)))} if removed else {}
                self.change({'restarts': member, **history, **lost}, self.version)
            return True
        except urllib.error.HTTPError as error:
            if error.code != 409:
                raise
            return False


def data_holders(marker: Optional[MarkerData]) -> set[str]:
    """Returns the members that may have had data."""
    return set((marker or {}).get('members', '').split())


def given_up(marker: Optional[MarkerData]) -> set[str]:
    """Returns the members that were scaled down when their loss was accepted. Their volumes may return."""
    return set((marker or {}).get(GIVEN_UP, '').split())


def shutdown_records(marker: Optional[MarkerData]) -> dict[str, str]:
    """Returns the GTID set of each member that has a shutdown record (shutdown.py)."""
    return {key[len(RECORD_PREFIX):]: gtid_set for key, gtid_set in (marker or {}).items() if key.startswith(RECORD_PREFIX)}


def final_set(marker: Optional[MarkerData]) -> str:
    """Returns all transactions of a group whose last member has stopped cleanly, until a member claims the restart. Otherwise it is empty."""
    return (marker or {}).get('restarts', '').partition(FINAL_PREFIX)[2]


def needed_patch(marker: MarkerData, status: Status, declared: Collection[str]) -> Optional[Patch]:
    """Returns the patch that the primary has to apply to the marker, or None.

    It adds members that are ONLINE, and removes those that are neither declared nor in the group. It also clears an accepted loss, the claim of a
    restart, and what it says about ONLINE members: their shutdown records, and that their data was given up.
    """
    before = data_holders(marker)
    online = {name for name, state in status['group'].items() if state == 'ONLINE'}
    now = sorted({name for name in before if name in declared} | online)
    changed: dict[str, Optional[str]] = {} if now == sorted(before) else {'members': ' '.join(now)}
    if given_up(marker) & online:
        changed[GIVEN_UP] = ' '.join(sorted(given_up(marker) - online)) or None
    obsolete = ['accept-loss-of', 'restarts', *(RECORD_PREFIX + name for name in sorted(online))]
    return {**changed, **{key: None for key in obsolete if key in marker}} or None
