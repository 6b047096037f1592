"""Deletes removed definitions as soon as no messages are lost by that.

Quorum queues reject `if-empty` and `if-unused`, and streams ignore them. The message count is up to five seconds old, but the publish counter isn't.
So a queue is deleted when its statistics have shown it empty and unused for a while. A message that is published after the last check is lost.
"""
import json
import time
from typing import Any, Dict, List, Optional, Set, Tuple

from .broker_state import Removal
from .management import Management
from .provisioning import is_same_binding

IDLE_SECONDS = 15
# A definition that was never found can still appear: a request of the previous controller may be in progress.
ABSENT_SECONDS = 60
STATISTICS = {'columns': 'type,messages,consumers,message_stats'}
COMPONENTS = {'upstream': 'federation-upstream', 'shovel': 'shovel'}
NAMES = {'columns': 'name', 'disable_stats': 'true'}


class Removals:
    """Remembers which definitions are deleted, and since when queues are idle."""

    def __init__(self) -> None:
        self.gone: Set[str] = set()
        self.absent_since: Dict[str, float] = {}
        # the descriptions of the definitions that this process has deleted
        self.deleted: Set[str] = set()
        self.idle: Dict[str, Tuple[dict, float]] = {}

    def observe(self, management: Management, removed: List[dict], members: List[Optional[Management]]) -> List[Removal]:
        """Returns for each definition that may still exist the paths to delete, and the reason to keep it or None.

        `members` has the API of each member of the cluster, or None if it isn't running.
        """
        found: List[Removal] = []
        for removal in removed:
            key = json.dumps(removal)
            if key in self.gone:
                continue  # if a client creates it again, it is kept
            state = find(management, removal)
            if state is None and is_absent(members, removal):
                self.note_absence(key, removal)
                continue
            self.absent_since.pop(key, None)
            if state is None:
                doubt = '%s may still exist, because the members don\'t agree that it is deleted' % describe(removal)
                found.append({'what': describe(removal), 'delete': [], 'held': doubt})
                continue
            seconds = self.seconds(key, state, time.monotonic()) if removal['kind'] == 'queue' else 0
            held = blocker(removal, state, seconds)
            found.append({'what': describe(removal), 'delete': deletion(removal, state),
                          'held': held and '%s is not deleted yet, because it %s' % (describe(removal), held)})
        return found

    def note_absence(self, key: str, removal: dict) -> None:
        since = self.absent_since.setdefault(key, time.monotonic())
        if describe(removal) in self.deleted or time.monotonic() - since >= ABSENT_SECONDS:
            self.gone.add(key)

    def seconds(self, key: str, statistics: dict, now: float) -> float:
        """Returns for how long the statistics of a queue haven't changed."""
        before, since = self.idle.get(key, (None, now))
        self.idle[key] = (statistics, since if before == statistics else now)
        return now - self.idle[key][1]


def is_absent(members: List[Optional[Management]], removal: dict) -> bool:
    """Whether a majority runs, and none of them has it. Each reads its own copy of the metadata, which can be old."""
    running = list(filter(None, members))
    try:
        return 2 * len(running) > len(members) and all(find(member, removal) is None for member in running)
    except (OSError, ValueError):
        return False


def find(management: Management, removal: dict) -> Any:
    """Returns the state of a definition, or None if it doesn't exist."""
    kind, virtual_host, name = removal['kind'], removal.get('virtualHost'), removal.get('name')
    if kind == 'queue':
        return management.get('queues', virtual_host, name, STATISTICS)
    if kind == 'exchange':
        state = management.get('exchanges', virtual_host, name, NAMES)
        return state and management.get('exchanges', virtual_host, name, 'bindings', 'source')
    if kind == 'binding':
        bound = management.get('bindings', virtual_host, 'e', removal['source'], removal['to'], removal['destination']) or []
        return next((binding for binding in bound if is_same_binding(removal, binding)), None)
    if kind == 'policy':
        return management.get('policies', virtual_host, name)
    if kind in COMPONENTS:
        return management.get('parameters', COMPONENTS[kind], virtual_host, name)
    if kind == 'virtual host':
        return None if management.get('vhosts', name, NAMES) is None else management.get('queues', name, NAMES)
    return management.get('users', name)


def blocker(removal: dict, found: Any, idle_seconds: float) -> Optional[str]:
    """Returns the reason why a definition can't be deleted yet, or None."""
    if removal['kind'] == 'queue':
        return queue_blocker(found, idle_seconds)
    if removal['kind'] == 'exchange' and found:
        return 'is bound to %s: remove that binding' % found[0]['destination']
    if removal['kind'] == 'virtual host' and found:
        return 'has the queue %s: remove it first' % found[0]['name']
    return None


def queue_blocker(statistics: dict, idle_seconds: float) -> Optional[str]:
    if 'messages' not in statistics:
        return 'reports no message count'
    if statistics['messages'] > 0:
        return 'has %s' % counted(statistics['messages'], 'message')
    if statistics.get('consumers', 0) > 0:
        return 'has %s' % counted(statistics['consumers'], 'consumer')
    return None if idle_seconds >= IDLE_SECONDS else 'was used less than %d seconds ago' % IDLE_SECONDS


def deletion(removal: dict, found: Any) -> List[list]:
    """The paths to delete, in this order."""
    kind, virtual_host, name = removal['kind'], removal.get('virtualHost'), removal.get('name')
    if kind == 'queue':
        # the server checks these conditions atomically where it supports them
        flags = [] if found['type'] == 'quorum' else [{'if-empty': 'true', 'if-unused': 'true'}]
        return [['queues', virtual_host, name, *flags], ['policies', virtual_host, 'queue %s' % name]]
    if kind == 'exchange':
        return [['exchanges', virtual_host, name, {'if-unused': 'true'}], ['policies', virtual_host, 'exchange %s' % name]]
    if kind == 'binding':
        return [['bindings', virtual_host, 'e', removal['source'], removal['to'], removal['destination'], found['properties_key']]]
    if kind == 'policy':
        return [['policies', virtual_host, name]]
    if kind in COMPONENTS:
        return [['parameters', COMPONENTS[kind], virtual_host, name]]
    return [['vhosts' if kind == 'virtual host' else 'users', name]]


def describe(removal: dict) -> str:
    name = removal['name'] if 'name' in removal else 'from %s to %s' % (removal['source'], removal['destination'])
    return 'the %s %s%s' % (removal['kind'], name, ' in %s' % removal['virtualHost'] if 'virtualHost' in removal else '')


def counted(number: int, what: str) -> str:
    return '%d %s%s' % (number, what, '' if number == 1 else 's')
