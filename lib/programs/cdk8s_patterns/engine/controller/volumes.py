"""Sets the declared VolumeAttributesClass on the claims of the members, and reports those that lack the declared size or class.

The claim template of a StatefulSet is immutable, but Kubernetes can modify a volume while it is in use.
"""
import time
from typing import Dict, Iterator, List, Optional

from ...common import kube_api
from ...common.log_once import LogOnce
from ...common.quantities import amount
from ..hooks import Problem
from ..objects import find
from .state import Pod, Want

# While a claim differs from its template, or can't be read.
RECHECK_SECONDS = 15
UNREADABLE = 'ClaimsUnreadable'


class Volumes:
    """Checks one claim in each loop, so that volumes change one at a time and a rejection blocks nothing else."""

    def __init__(self, namespace: str) -> None:
        self.namespace = namespace
        self.log = LogOnce()
        self.loops = 0
        # by member, why its VolumeAttributesClass can't be set
        self.rejections: Dict[str, Problem] = {}
        self.compared: object = None
        self.differences: List[Problem] = []
        self.recheck_at = float('inf')

    def problems(self, want: Want, statefulset: dict, pods: Dict[str, Pod]) -> List[Problem]:
        """The template is immutable, and a claim is replaced only with its pod, so an idle cluster needs no request."""
        templates = statefulset.get('spec', {}).get('volumeClaimTemplates', [])
        template = next((one for one in templates if one['metadata']['name'] == 'data'), None)
        state = template, {name: (pods[name]['uid'], pods[name]['ready']) for name in want['members'] if name in pods}
        if template is None or (state == self.compared and time.monotonic() < self.recheck_at):
            return self.differences
        self.compared, self.recheck_at = state, time.monotonic() + RECHECK_SECONDS
        try:
            claims = [find(self.path(member)) for member in state[1]]
        except OSError as error:
            known = [one for one in self.differences if one.reason != UNREADABLE]
            self.differences = [*known, Problem(UNREADABLE, 'can\'t read the claims: %s' % error)]
            return self.differences
        self.differences = list(differences(template['spec'], [claim for claim in claims if claim]))
        if not self.differences:
            self.recheck_at = float('inf')
        return self.differences

    def path(self, member: str) -> str:
        return '/api/v1/namespaces/%s/persistentvolumeclaims/data-%s' % (self.namespace, member)

    def reconcile(self, want: Want) -> None:
        declared, members = want.get('volumeAttributes'), want['members']
        if declared is None:
            return
        member = members[self.loops % len(members)]
        self.loops += 1
        try:
            self.report(member, self.change(member, declared))
            self.rejections.pop(member, None)
        except OSError as error:
            self.report(member, 'isn\'t changed to %s: %s' % (declared, error))
            self.rejections[member] = Problem('VolumeDiffers', 'the volume of %s isn\'t changed to %s: %s' % (member, declared, error))

    def change(self, member: str, declared: str) -> str:
        """Patches the claim of a member if necessary, and describes its state."""
        path = self.path(member)
        claim = kube_api.call('GET', path)
        if claim['spec'].get('volumeAttributesClassName') != declared:
            claim = kube_api.call('PATCH', path, {'spec': {'volumeAttributesClassName': declared}}, kube_api.MERGE_PATCH)
        if claim['spec'].get('volumeAttributesClassName') != declared:
            return 'can\'t be changed to %s: this cluster has no VolumeAttributesClass support' % declared
        status = claim.get('status') or {}
        if status.get('currentVolumeAttributesClassName') == declared:
            return 'has the attributes of %s' % declared
        return 'is being changed to %s: %s' % (declared, (status.get('modifyVolumeStatus') or {}).get('status') or 'Pending')

    def report(self, member: str, state: str) -> None:
        self.log('the volume of %s %s' % (member, state), member)


def differences(declared: dict, claims: List[dict]) -> Iterator[Problem]:
    """`declared` is the `spec` of the claim template. Without a class, it accepts any: the cluster's default can change."""
    size, storage_class = declared['resources']['requests']['storage'], declared.get('storageClassName')
    groups: Dict[tuple, List[str]] = {}
    for claim in claims:
        found = claim['spec'].get('storageClassName')
        if storage_class and found != storage_class:
            difference: Optional[tuple] = ('the StorageClass %s is declared, but not that of' % storage_class, 'replace one member after the other')
        else:
            difference = missing_capacity(claim, size)
        if difference:
            groups.setdefault(difference, []).append(claim['metadata']['name'])
    for (what, solution), names in groups.items():
        yield Problem('VolumeDiffers', '%s %s: %s (docs/how-to/storage.md)' % (what, ', '.join(names), solution))


def missing_capacity(claim: dict, size: str) -> Optional[tuple]:
    """A claim that isn't bound has no capacity yet, and gets at least its request."""
    requested = claim['spec']['resources']['requests']['storage']
    capacity = ((claim.get('status') or {}).get('capacity') or {}).get('storage', requested)
    if amount(capacity) >= amount(size):
        return None
    return 'the size %s is declared, but there is only %s in' % (size, capacity), (
        'the expansion is requested, see the Events of each claim' if amount(requested) >= amount(size)
        else 'expand each claim, or replace one member after the other')
