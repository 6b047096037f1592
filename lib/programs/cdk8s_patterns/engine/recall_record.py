"""The report by which the controller records that it has scaled its StatefulSet up (controller/recall.py)."""
from typing import Optional, Tuple

from ..common import reports

# The declared members, the raised replicas, and the digest of the apply.
RECALLED = 'recalled'
# The number of members when all were last healthy, and the highest number since. Claims beyond that have outdated data, which only a user may start.
COUNTED = 'counted-members'


def counts(metadata: dict) -> Tuple[int, int]:
    """Until all members have been healthy once, they are the first number that a controller has seen, and 0."""
    finished, _, most = reports.of(metadata).get(COUNTED, '').partition('/')
    return (int(finished), int(most)) if finished.isdecimal() and most.isdecimal() else (0, 0)


def record(statefulset: dict, members: int, replicas: int) -> str:
    return '%d/%d/%s' % (members, replicas, reports.of(statefulset['metadata']).get(reports.DECLARED))


def recalled(statefulset: Optional[dict]) -> range:
    """Returns the ordinals of the recalled members. Another apply or `kubectl scale` makes the record void."""
    value = reports.of((statefulset or {}).get('metadata', {})).get(RECALLED, '')
    members = value.partition('/')[0]
    if not (statefulset and members.isdecimal()):
        return range(0)
    replicas = statefulset['spec']['replicas']
    return range(int(members), replicas) if value == record(statefulset, int(members), replicas) else range(0)
