"""Skips the query of the primary while nothing happens: each new connection costs more CPU time than the rest of a loop."""
import time
from typing import Any, Callable, Optional

from ..patroni_state import Sync, is_healthy
from .cluster_state import Members, Want, are_all_synchronous

# The longest delay until the controller notices a dropped database, an archive error or a primary that rejects connections.
REUSE_SECONDS = 15


def steady_state(want: Want, leader: Optional[str], members: Members, sync: Sync) -> Optional[tuple]:
    """Identifies a state in which all members are healthy and confirm writes, so that no other receiver matters. Otherwise None."""
    confirm = want['members'] == [leader] or are_all_synchronous(want, leader, members, sync)
    # the users of an imported database need their privileges as soon as it exists
    if want.get('imported') or not confirm or set(members) != set(want['members']) or not all(map(is_healthy, members.values())):
        return None
    return want['digest'], leader, [member['timeline'] for member in members.values() if member]


class RecentAnswer:
    def __init__(self) -> None:
        self.state: Optional[tuple] = None
        self.answer: Any = None
        self.expiry = 0.0

    def get(self, state: Optional[tuple], query: Callable[[], Any]) -> Any:
        """Returns the answer of `query`, or the previous one if it was recent, successful and for the same state."""
        if state is None or state != self.state or time.monotonic() >= self.expiry or self.answer.get('sql_error'):
            self.answer = query()
            self.state, self.expiry = state, time.monotonic() + REUSE_SECONDS
        return self.answer

    def forget(self) -> None:
        self.state = None
