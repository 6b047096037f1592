"""Decides when a change of the number of members takes effect. Pure functions.

Each agent reads the declared number at another time, or not at all in a partition. So the fence and the elections
follow the number that the primary has recorded, until a majority of those members confirms that it is still the primary.
"""
from ..member_status import Status, newest_view
from .start_rule import Group


def reached(primary: Status, declared: int) -> int:
    """During a scale-up, the fence counts only the members that have joined, because others may be Pending."""
    return min(declared, len(primary['replicas']) + 1)


def is_counted(me: Status, primary: Status, declared: int) -> bool:
    """Whether the fence of the primary allows for this replica. Otherwise both could accept writes."""
    is_known = me['name'] in primary['replicas'] and primary['members'] >= reached(primary, declared)
    return primary['members'] > 1 and (me['counted'] or is_known)


def has_old_majority(group: Group, current_replicas: int) -> bool:
    """It counts replication links, which outlast the Services of removed members. A cache has no fence."""
    return not group.persistent or current_replicas >= group.me['members'] // 2


def has_new_majority(group: Group, declared: list[str]) -> bool:
    remaining = [one for one in group.responding if one['name'] in declared]
    return newest_view(group.responding) == group.me['view'] and len(remaining) > len(declared) // 2
