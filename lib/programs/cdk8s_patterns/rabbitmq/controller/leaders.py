"""Detects quorum queues that elect no leader although all members run, as when the volumes of their voters are lost.

The list of queues shows them as running, with their last leader. Only a health check of the server detects them.
"""
import time
from typing import Dict, List, Optional, Sequence

from ...engine.hooks import Problem
from .broker_state import Node, Queue, Seen
from .management import Management

CHECK = ('health', 'checks', 'quorum-queues-without-elected-leaders', 'all-vhosts')
# The server waits five seconds for a leader.
TIMEOUT_SECONDS = 10
PAUSE_SECONDS = 10
# An election takes less.
REPORT_SECONDS = 20


class Leaders:
    def __init__(self) -> None:
        self.checked_at: Optional[float] = None
        self.missing_since: Optional[float] = None
        self.are_missing = False
        # of the last check
        self.error: Optional[str] = None

    def has_paused(self) -> bool:
        return self.checked_at is None or time.monotonic() - self.checked_at >= PAUSE_SECONDS

    def needs_check(self) -> bool:
        return (self.missing_since is not None or self.error is not None) and self.has_paused()

    def check(self, queues: List[Queue], nodes: Dict[str, Node], hosts: Dict[str, str],
              removed: Sequence[str] = ()) -> None:
        """Takes a list of queues that is new. A member knows only the leaders of queues of which it has a replica.

        A `removed` member is only marked as drained, and still votes.
        """
        replicas = [queue['members'] for queue in queues if queue['type'] == 'quorum']
        complete = [name for name in sorted(nodes) if name in hosts and all(name in one for one in replicas)]
        # a member that was forgotten can still be a voter of a queue, and votes when it has joined again
        all_run = set(hosts) <= set(nodes) and all(
            node['running'] and (name in removed or not node['drained']) for name, node in nodes.items())
        if not (replicas and complete and all_run):
            self.checked_at, self.missing_since, self.are_missing, self.error = None, None, False, None
        elif self.has_paused():
            is_missing, now = self.lacks_leader(hosts[complete[0]]), time.monotonic()
            since = now if self.missing_since is None else self.missing_since
            self.checked_at, self.missing_since = now, since if is_missing else None
            self.are_missing = is_missing and now - since >= REPORT_SECONDS

    def lacks_leader(self, host: str) -> bool:
        self.error = None
        try:
            Management(host).call('GET', CHECK, timeout=TIMEOUT_SECONDS)
        except OSError as error:
            if getattr(error, 'code', None) == 503:
                return True
            self.error = 'can\'t check the leaders of the quorum queues: %s' % error
        return False


def leader_problems(seen: Seen) -> List[Problem]:
    if not seen['lacks_leader']:
        return []
    message = ('a quorum queue has no leader, although all members run. If the volumes with its messages are lost, '
               'delete it with rabbitmqctl delete_queue. This names it: kubectl exec -n %s %s-0 -- '
               'rabbitmq-diagnostics check_for_quorum_queues_without_an_elected_leader --across-all-vhosts \'.*\'')
    return [Problem('QueueWithoutLeader', message % (seen['statefulset']['namespace'], seen['statefulset']['name']))]
