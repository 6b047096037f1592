"""Detects a distributed recovery that hangs, so that the member restarts and joins again.

It restarts the server, because STOP GROUP_REPLICATION can hang as well.
"""
from typing import Callable, Optional

from ..member_status import Status

# Longer than the pause between two attempts to connect to a donor.
STALLED_SECONDS = 90
# One transaction, such as an ALTER TABLE, can take hours to arrive or to apply. A worker that waits for the rest of one isn't busy.
BUSY_THREADS = """
select (select count(*) from performance_schema.replication_applier_status_by_worker join performance_schema.threads using (thread_id)
        where applying_transaction <> '' and coalesce(lower(processlist_state), '') not regexp '^waiting for (an event|preceding)')
     + (select count(*) from performance_schema.replication_connection_status
        where channel_name = 'group_replication_recovery' and service_state = 'ON')"""


class StalledRecovery:
    def __init__(self, query: Callable[[str], str]) -> None:
        self.query = query
        self.executed: Optional[str] = None
        self.since = 0.0

    def needs_restart(self, mine: Status, now: float) -> bool:
        """Whether the member has been recovering without any work for too long, and the group has a quorum without it."""
        executed = mine['executed'] if mine['state'] == 'RECOVERING' else None
        if executed is None or executed != self.executed or int(self.query(BUSY_THREADS)) > 0:
            self.executed, self.since = executed, now
        online = list(mine['group'].values()).count('ONLINE')
        return now - self.since > STALLED_SECONDS and online * 2 > len(mine['group'])
