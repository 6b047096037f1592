"""Finds the deleted claims that only their pods still hold. The end of such a pod deletes its volume."""
import time
from typing import Dict, List

from ..hooks import Problem
from ..objects import find
from .state import Pod

CHECK_SECONDS = 60
MESSAGE = ('the claim data-{0} is Terminating, so its volume is deleted when {0} ends. To retain it: kubectl patch pv '
           '{1} -p \'{{"spec":{{"persistentVolumeReclaimPolicy":"Retain"}}}}\' (docs/how-to/storage.md). '
           'To give it up: kubectl --namespace {2} delete pod {0}')


class DeletedClaims:
    def __init__(self, namespace: str) -> None:
        self.namespace = namespace
        self.pods: Dict[str, Pod] = {}
        # by the UID of each such pod, the name of its PersistentVolume
        self.volumes: Dict[str, str] = {}
        self.due = 0.0
        self.errors: List[Problem] = []

    def observe(self, pods: Dict[str, Pod]) -> List[str]:
        """Returns the members with such a claim."""
        self.pods = {name: pod for name, pod in pods.items() if pod['node'] and not pod['leaving']}
        if time.monotonic() >= self.due:
            try:
                self.read()
            except OSError as error:
                self.errors = [Problem('ClaimsUnreadable', 'can\'t read the claims: %s' % error)]
        return self.members()

    def read(self) -> None:
        path = '/api/v1/namespaces/%s/persistentvolumeclaims/data-' % self.namespace
        claims = {pod['uid']: find(path + name) for name, pod in self.pods.items()}
        self.volumes = {uid: claim['spec'].get('volumeName') for uid, claim in claims.items()
                        if claim and 'deletionTimestamp' in claim['metadata']}
        self.due, self.errors = time.monotonic() + CHECK_SECONDS, []

    def members(self) -> List[str]:
        return [name for name, pod in sorted(self.pods.items()) if pod['uid'] in self.volumes]

    def confirm(self) -> None:
        """Raises OSError if a step was decided without knowing of a deletion."""
        known = self.members()
        self.read()
        if self.members() != known:
            raise OSError('a claim has just been deleted')

    def problems(self) -> List[Problem]:
        pods = [(name, self.pods[name]) for name in self.members()]
        return [
            Problem('ClaimTerminating', MESSAGE.format(name, self.volumes[pod['uid']], self.namespace), pod['outdated'])
            for name, pod in pods]
