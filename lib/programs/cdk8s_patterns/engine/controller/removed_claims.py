"""Finds and deletes the claims of removed members, for `storage.whenScaled: DELETE`. order.py decides when.

The StatefulSet's own policy would delete a claim with its pod, even if no remaining member has its data.
"""
from typing import Dict, List, Optional

from ...common import kube_api
from ..hooks import Problem
from ..objects import find
from .pods import Pods
from .state import Want

WHEN_SCALED = 'cdk8s-patterns/when-scaled'
# The most members that the StatefulSet has had under this policy. Claims beyond them were retained on purpose.
COVERED = 'when-scaled-members'


class RemovedClaims:
    def __init__(self, pods: Pods) -> None:
        self.pods = pods
        self.problems: List[Problem] = []
        # the generation of the StatefulSet in which none was left, so that an idle cluster needs no request
        self.clean_generation: Optional[int] = None

    def observe(self, want: Want) -> Dict[str, str]:
        """Returns the UID of the claim of each removed member. An outdated controller finds none."""
        self.problems = []
        statefulset, declared = self.pods.statefulset, len(want['members'])
        covered = self.covered_members()
        if not covered or statefulset['spec']['replicas'] != declared:
            return {}
        if statefulset['metadata']['generation'] == self.clean_generation:
            return {}
        members = [claim.partition('-')[2] for claim in want['claims'][declared:covered]]
        try:
            claims = {member: find(self.path(member)) for member in members}
        except OSError as error:
            self.problems = [Problem('ClaimsUnreadable', 'can\'t read the claims of removed members: %s' % error)]
            return {}
        found = {member: claim['metadata']['uid'] for member, claim in claims.items()
                 if claim and 'deletionTimestamp' not in claim['metadata']}
        if not found:
            self.clean_generation = statefulset['status'].get('observedGeneration')
        return found

    def covered_members(self) -> int:
        """Records and returns the number of members whose claims the policy applies to."""
        statefulset, recorded = self.pods.statefulset, self.pods.reported(COVERED) or ''
        covered = 0
        if self.pods.annotation(WHEN_SCALED) == 'Delete':
            running = statefulset.get('status', {}).get('replicas', 0)
            covered = max(int(recorded) if recorded.isdecimal() else 0, statefulset['spec']['replicas'], running)
        try:
            self.pods.report(COVERED, str(covered) if covered else None)
        except OSError as error:
            self.problems = [Problem('ClaimsUnreadable', 'can\'t record the members for storage.whenScaled: %s' % error)]
        return covered

    def delete(self, member: str, uid: str) -> None:
        """The members may have taken long to respond, so the declaration is checked again."""
        observed = self.pods.statefulset['metadata']
        if self.pods.get_statefulset(observed['name'])['metadata']['generation'] == observed['generation']:
            kube_api.call('DELETE', self.path(member), {'preconditions': {'uid': uid}})

    def path(self, member: str) -> str:
        return '%s/persistentvolumeclaims/data-%s' % (self.pods.core, member)
