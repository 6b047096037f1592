"""Distinguishes declared settings from those that users added by hand.

Tags, permissions and limits have no owner in RabbitMQ. Like the last-applied annotation of kubectl, a global parameter records which of them were
declared. The controller removes a setting only if it is in this record and no longer declared.
"""
from typing import Callable, Dict, Iterable, List

from .management import Management

RECORD = ('global-parameters', 'cdk8s-patterns-applied')


class Ownership:
    """The recorded names by topic, such as 'tags of shop'."""

    def __init__(self, management: Management, initial: Callable[[], Dict[str, List[str]]]) -> None:
        self.management = management
        stored = management.get(*RECORD)
        self.record: Dict[str, List[str]] = dict(stored['value']) if stored else initial()
        if not stored:
            self.save(self.record)

    def claim(self, topic: str, declared: Iterable[str]) -> List[str]:
        """Records the names before they are applied, so that an interruption loses none. Returns the names that are no longer declared."""
        recorded = set(self.record.get(topic, []))
        self.settle(topic, recorded | set(declared))
        return sorted(recorded - set(declared))

    def settle(self, topic: str, declared: Iterable[str]) -> None:
        """Records exactly these names, after the others were removed."""
        record = {key: names for key, names in {**self.record, topic: sorted(declared)}.items() if names}
        if record != self.record:
            self.save(record)

    def save(self, record: Dict[str, List[str]]) -> None:
        self.management.put(RECORD, {'name': RECORD[1], 'value': record})
        self.record = record


def apply_limits(management: Management, ownership: Ownership, resource: str, name: str, limits: Dict[str, int]) -> None:
    """Sets the declared limits of a user or virtual host, and clears those that were removed from the props."""
    topic = '%s of %s' % (resource, name)
    for limit in ownership.claim(topic, limits):
        management.delete(resource, name, limit)
    for limit, value in limits.items():
        management.put((resource, name, limit), {'value': value})
    ownership.settle(topic, limits)
