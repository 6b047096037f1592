"""Expands the claims of a StatefulSet, whose claim templates are immutable.

The declaration is an annotation of the StatefulSet, so a change restarts no member. Nothing here needs a running server:
the usage is from a sidecar (volume_usage.py).
"""
import concurrent.futures
import contextlib
import json
import time
from typing import Any, Callable, Dict, Iterable, List, NamedTuple, Optional, Tuple

from ..common import http_client, kube_api, logger, reports
from ..common.lists import abridged
from ..common.watches import Watches
from ..daemon.apply_status import Failure
from ..daemon.status_report import StatusReport
from .expansion_plan import GROWN_AT, Claim, Limits, Usage, claim_of, limits_of, next_size, obstacle, quantity, scratch_problem

ANNOTATION = 'cdk8s-patterns/expansion'
# For a claim that is as declared, and after a rejection. A new claim has the size of its template for that long.
RECHECK_SECONDS = 15
# The most claims that one loop reads, and the most members that it polls at the same time.
MAX_READS, MAX_POLLS = 20, 50
# A member that doesn't respond is left out for a while, because its timeout delays the controller's other steps.
TIMEOUT_SECONDS, RETRY_SECONDS = 2, 8
# Longer than the replacement of a pod.
SILENT_SECONDS = 180
# The statuses by which admission and validation reject a request.
REJECTED = (403, 422)
NOT_FOUND = 404


class Problem(NamedTuple):
    # of the Event
    reason: str
    message: str


class Volume(NamedTuple):
    template: str
    member: str

    @property
    def name(self) -> str:
        return '%s-%s' % self


class VolumeExpansion:
    def __init__(self, namespace: str, name: str, config: dict, status: StatusReport, watches: Watches) -> None:
        """`config` has whether the members are `replicas`, and with a sidecar their `domain` and its `port`, and the `scratch` of Jobs."""
        self.namespace, self.name, self.config, self.status = namespace, name, config, status
        self.watches = watches
        self.statefulset: dict = {}
        self.limits: Dict[str, Limits] = {}
        self.claims: Dict[Volume, Optional[Claim]] = {}
        self.read_at: Dict[Volume, float] = {}
        self.failures: Dict[Volume, str] = {}
        self.usage: Dict[Volume, Usage] = {}
        # since when a member hasn't responded, and the time of the next attempt
        self.silent: Dict[str, Tuple[float, float]] = {}

    def reconcile(self) -> List[Problem]:
        """Requests the expansions that are due, and returns what isn't as declared."""
        path = '/apis/apps/v1/namespaces/%s/statefulsets/%s' % (self.namespace, self.name)
        self.statefulset = self.watches.watched(path, lambda: reports.read(self.namespace, self.name))
        declared = json.loads((self.statefulset['metadata'].get('annotations') or {}).get(ANNOTATION, '{}'))
        limits = {template: limits_of(one) for template, one in declared.items()}
        if limits != self.limits:
            self.limits, self.read_at = limits, {}
        members = ['%s-%d' % (self.name, ordinal) for ordinal in range(self.statefulset['spec']['replicas'])]
        volumes = [Volume(template, member) for template in limits for member in members]
        self.claims = {volume: self.claims.get(volume) for volume in volumes}
        self.measure(members if 'port' in self.config else [])
        for volume in sorted(filter(self.is_due, volumes), key=lambda one: self.read_at.get(one, -1))[:MAX_READS]:
            self.expand(volume)
        return grouped((self.problem(volume), volume.name) for volume in volumes)

    def progress(self) -> Tuple[bool, List[Failure]]:
        """Returns whether all claims have the declared size, and why they won't. Automatic growth is no part of an apply."""
        small = [volume for volume, claim in self.claims.items() if claim is None or claim.capacity < self.limits[volume.template].size]
        infeasible = [volume for volume, claim in self.claims.items() if claim and claim.is_infeasible]
        rejected = grouped((self.problem(volume), volume.name) for volume in small if volume in self.failures or volume in infeasible)
        return not small, [Failure(problem.reason, problem.message) for problem in rejected]

    def measure(self, members: List[str]) -> None:
        now, self.usage = time.monotonic(), {}
        self.silent = {name: times for name, times in self.silent.items() if name in members}
        due = [name for name in members if now >= self.silent.get(name, (now, now))[1]]
        for name, found in zip(due, concurrently(self.usage_of, due)):
            since, _ = self.silent.pop(name, (now, now))
            if found is None:
                self.silent[name] = since, now + RETRY_SECONDS
            self.usage.update(found or {})

    def usage_of(self, member: str) -> Optional[Dict[Volume, Usage]]:
        url = 'http://%s.%s:%d/' % (member, self.config['domain'], self.config['port'])
        try:
            found = http_client.request('GET', url, timeout=TIMEOUT_SECONDS)
            return {Volume(template, member): Usage(int(one['total']), int(one['total']) - int(one['available']))
                    for template, one in found.items()}
        except (OSError, AttributeError, KeyError, TypeError, ValueError):
            return None

    def is_due(self, volume: Volume) -> bool:
        if volume not in self.read_at or time.monotonic() >= self.read_at[volume] + RECHECK_SECONDS:
            return True
        claim = self.claims[volume]
        is_changing = claim is None or claim.capacity < claim.requested or self.next_size(volume) is not None
        return is_changing and volume not in self.failures

    def next_size(self, volume: Volume) -> Optional[int]:
        """Replicas hold the same data, so a new member needs the size of the others before it copies them."""
        claim, others = self.claims[volume], self.claims.values() if self.config['replicas'] else []
        largest = max((other.capacity for other in others if other), default=0)
        return claim and next_size(claim, self.limits[volume.template], self.usage.get(volume), largest)

    def expand(self, volume: Volume) -> None:
        """Reads a claim, and requests its expansion if necessary. A failure blocks no other claim."""
        path = '/api/v1/namespaces/%s/persistentvolumeclaims/%s-%s' % (self.namespace, volume.template, volume.member)
        self.read_at[volume] = time.monotonic()
        self.failures.pop(volume, None)
        try:
            found = self.watches.watched(path, lambda: kube_api.call('GET', path))
            claim = self.claims[volume] = claim_of(found, time.time())
            size = self.next_size(volume)
            if claim is None or size is None or not self.watches.are_current():
                return
            # Kubernetes would accept a request that is lower than one that a user has made meanwhile
            metadata: dict = {'resourceVersion': claim.version}
            if size > max(claim.requested, self.limits[volume.template].size):
                metadata['annotations'] = {GROWN_AT: ' '.join('%d' % one for one in (*claim.grown_at, time.time()))}
            patch = {'metadata': metadata, 'spec': {'resources': {'requests': {'storage': quantity(size)}}}}
            self.claims[volume] = claim_of(kube_api.call('PATCH', path, patch, kube_api.MERGE_PATCH), time.time())
        except OSError as error:
            self.failed(volume, error)
            return
        message = 'requested the expansion of %s from %s to %s' % (volume.name, quantity(claim.capacity), quantity(size))
        logger.info(message)
        with contextlib.suppress(OSError):
            self.status.event(self.statefulset, 'Normal', 'VolumeExpansionRequested', message)

    def failed(self, volume: Volume, error: OSError) -> None:
        code = getattr(error, 'code', None)
        if code == NOT_FOUND:
            self.claims[volume] = None
            return
        self.failures[volume] = str(error) or repr(error)
        if code not in REJECTED:
            self.read_at[volume] -= RECHECK_SECONDS

    def problem(self, volume: Volume) -> Optional[tuple]:
        """Returns the reason of an Event and its message, with %s for the claims."""
        claim, limits = self.claims[volume], self.limits[volume.template]
        if volume in self.failures:
            # the same message for all claims
            failure = self.failures[volume].replace(' "%s"' % volume.name, '').replace('%', '%%')
            return 'VolumeNotExpanded', 'can\'t expand %s: ' + failure
        found = claim and obstacle(claim, limits, self.usage.get(volume))
        since, _ = self.silent.get(volume.member, (time.monotonic(), 0))
        if claim and not found and limits.maximum and time.monotonic() - since >= SILENT_SECONDS:
            return 'VolumeUsageUnknown', 'no automatic expansion of %s: the sidecar volume-usage doesn\'t respond'
        if claim and not found and 'scratch' in self.config:
            return scratch_problem(claim, self.usage.get(volume), self.config['scratch'])
        return found


def concurrently(function: Callable[[str], Any], members: List[str]) -> list:
    with concurrent.futures.ThreadPoolExecutor(MAX_POLLS) as pool:
        return list(pool.map(function, members))


def grouped(problems: Iterable[Tuple[Optional[tuple], str]]) -> List[Problem]:
    """Joins the claims that have the same problem."""
    groups: Dict[tuple, List[str]] = {}
    for problem, name in problems:
        if problem:
            groups.setdefault(problem, []).append(name)
    return [Problem(reason, message % abridged(names)) for (reason, message), names in groups.items()]
