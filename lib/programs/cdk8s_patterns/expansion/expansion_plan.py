"""Decides the size of a claim, and describes what keeps it from that size. Pure functions.

A size follows from the claim, the declaration and the used bytes alone, so a restart or an old reading repeats no step.
"""
import math
from typing import Any, Dict, NamedTuple, Optional, Tuple

from ..common.quantities import amount

GIB = 1 << 30
# A claim grows by half when 70 % of it are used: clouds allow only a few expansions a day, and RabbitMQ blocks at 80 %.
# Their product is above 1, so even a full file system starts no second expansion before it has grown itself.
# Each further expansion within a day has the next factor, because EBS refuses the fifth.
THRESHOLD, FACTORS, DAY = 0.7, (1.5, 2, 3, 4), 86400
# The annotation of a claim with the times of its recent automatic expansions.
GROWN_AT = 'cdk8s-patterns/grown-at'
# A file system that is so many times larger than its claim belongs to the node or to a file server.
SHARED_FACTOR = 2
# The share of a file system from which it is reported if its claim doesn't grow.
NEARLY_FULL = 0.9
# @see https://kubernetes.io/docs/concepts/storage/persistent-volumes/#expanding-persistent-volumes-claims
CONDITIONS = ('ControllerResizeError', 'NodeResizeError', 'FileSystemResizePending')


class Limits(NamedTuple):
    """The declaration for a claim template, in bytes. Without `maximum`, claims grow only to `size`."""

    size: int
    maximum: Optional[int]


class Usage(NamedTuple):
    """A file system, in bytes."""

    total: int
    used: int


class Claim(NamedTuple):
    """A bound claim that isn't being deleted."""

    version: str
    requested: int
    capacity: int
    # the message of the CSI driver or the kubelet about an unfinished expansion
    condition: Optional[str] = None
    # whether the driver's last attempt has failed, and whether it has refused this request for good
    has_error: bool = False
    is_infeasible: bool = False
    grown_at: Tuple[int, ...] = ()

    @property
    def size(self) -> int:
        """A driver may round up."""
        return max(self.requested, self.capacity)


def limits_of(declared: Dict[str, str]) -> Limits:
    return Limits(bytes_of(declared['size']), bytes_of(declared['maxSize']) if 'maxSize' in declared else None)


def claim_of(found: Dict[str, Any], now: float) -> Optional[Claim]:
    """Returns None for a claim that Kubernetes can't expand yet, or any more."""
    status = found.get('status') or {}
    if status.get('phase') != 'Bound' or 'deletionTimestamp' in found['metadata']:
        return None
    conditions = {one['type']: one.get('message') or one['type'] for one in status.get('conditions') or []}
    requested = found['spec']['resources']['requests']['storage']
    attempted = (status.get('allocatedResources') or {}).get('storage', requested)
    result = (status.get('allocatedResourceStatuses') or {}).get('storage')
    times = (found['metadata'].get('annotations') or {}).get(GROWN_AT, '').split()
    return Claim(found['metadata']['resourceVersion'], bytes_of(requested),
                 bytes_of((status.get('capacity') or {}).get('storage', requested)),
                 next((conditions[kind] for kind in CONDITIONS if kind in conditions), None),
                 has_error=CONDITIONS[0] in conditions,
                 is_infeasible=result == 'ControllerResizeInfeasible' and bytes_of(attempted) == bytes_of(requested),
                 grown_at=tuple(int(one) for one in times if one.isdecimal() and int(one) > now - DAY))


def next_size(claim: Claim, limits: Limits, usage: Optional[Usage], largest: int) -> Optional[int]:
    """Returns the size to request, or None. `largest` is the capacity of the largest claim with the same data, or 0."""
    if is_withdrawn(claim, limits):
        # Kubernetes accepts a lower request from 1.34 on, if it is above the capacity
        instead = next_size(Claim(claim.version, claim.capacity, claim.capacity), limits, usage, largest)
        return None if instead == claim.requested else instead
    factor = FACTORS[min(len(claim.grown_at), len(FACTORS) - 1)]
    automatic = math.ceil(claim.size * factor / GIB) * GIB if is_filling(claim, usage) else 0
    wanted = max(limits.size, min(max(automatic, largest), limits.maximum or 0))
    return wanted if wanted > claim.size else None


def is_withdrawn(claim: Claim, limits: Limits) -> bool:
    """Whether a failed request no longer counts. An error can be temporary, so it counts only for a size that isn't declared."""
    is_undeclared = claim.requested > (limits.maximum or limits.size)
    return claim.capacity < claim.requested and (claim.is_infeasible or (claim.has_error and is_undeclared))


def is_filling(claim: Claim, usage: Optional[Usage]) -> bool:
    return usage is not None and is_measurable(claim, usage) and usage.used >= THRESHOLD * claim.size


def is_measurable(claim: Claim, usage: Usage) -> bool:
    """Some file systems report no size."""
    return 0 < usage.total <= SHARED_FACTOR * claim.size


def obstacle(claim: Claim, limits: Limits, usage: Optional[Usage]) -> Optional[tuple]:
    """Returns the reason of an Event and its message, with %s for the claims, for a claim that needs no request."""
    if claim.capacity < claim.requested:
        detail = (claim.condition or 'waiting for the CSI driver').replace('%', '%%')
        if claim.has_error or claim.is_infeasible:
            advice = 'if the size is too large, lower expansion.size and maxSize to a size above %s' % quantity(claim.capacity)
            return 'VolumeNotExpanded', 'can\'t expand %%s to %s (%s): %s' % (quantity(claim.requested), advice, detail)
        return 'VolumeExpanding', 'expanding %%s to %s: %s' % (quantity(claim.requested), detail)
    if usage is None or limits.maximum is None:
        return None
    if not is_measurable(claim, usage):
        return 'VolumeUsageUnknown', 'no automatic expansion of %s: the file system doesn\'t have the size of the claim'
    if is_filling(claim, usage) and claim.size >= limits.maximum:
        advice = 'expansion.maxSize is %s: raise it, or delete data' % quantity(limits.maximum)
        return 'VolumeAtMaximum', 'over 70 %% of %s is used, and ' + advice
    if usage.used >= NEARLY_FULL * usage.total and usage.total < THRESHOLD * claim.size:
        return 'VolumeNotExpanded', 'the file system of %s is nearly full, and smaller than the claim: restart the pod'
    return None


def scratch_problem(claim: Claim, usage: Optional[Usage], scratch: Dict[str, str]) -> Optional[tuple]:
    """Like `obstacle`, for data that outgrows the volumes of backups and drills. `scratch` has their `size`, and the `prop` that sets it."""
    size = bytes_of(scratch['size'])
    if usage is None or not is_measurable(claim, usage) or claim.capacity <= size or usage.used < THRESHOLD * size:
        return None
    advice = 'raise %s to %s' % (scratch['prop'], quantity(claim.capacity))
    return 'ScratchVolumeTooSmall', 'the data of %%s is outgrowing the %s that backups and drills have for a copy: %s' % (scratch['size'], advice)


def bytes_of(text: str) -> int:
    return math.ceil(amount(text))


def quantity(size: int) -> str:
    """Returns bytes with the largest binary unit that gives an integer, as the API server stores them."""
    for power, unit in ((5, 'Pi'), (4, 'Ti'), (3, 'Gi'), (2, 'Mi'), (1, 'Ki')):
        if size % 1024 ** power == 0:
            return '%d%s' % (size // 1024 ** power, unit)
    return str(size)
