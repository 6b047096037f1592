"""Detects replicas of quorum queues that haven't caught up.

A member with a new volume is ready, and votes, before it has copied its queues. If a second volume is replaced in that
time, only one member has the messages, and the queue confirms none until the copy is complete.
"""
import time
from typing import Dict, List, Optional, Sequence, Tuple

from .broker_state import Cluster, Queue
from .management import Management

# Each queue needs a request, and the longest queues take longest to copy.
MAX_QUEUES = 20
# While the members don't change, and no replica is behind.
PAUSE_SECONDS = 60


class ReplicaLag:
    def __init__(self) -> None:
        self.checked: object = None
        self.due = 0.0
        # of the last check
        self.error: Optional[str] = None
        # whether it has failed, or was the first after a change and has found a replica behind
        self.is_undecided = False
        # by virtual host and name, the commit index when a replica was first behind
        self.targets: Dict[Tuple[str, str], int] = {}

    def check(self, management: Management, cluster: Cluster, leaving: Sequence[str] = ()) -> Dict[str, str]:
        """Returns the nodes that lack entries which were committed at an earlier check, each with one such queue.

        The replicas of the members that are `leaving` don't have to catch up.
        """
        self.error, self.is_undecided = None, False
        if not all(node['running'] and not node['drained'] for name, node in cluster['nodes'].items() if name not in leaving):
            self.checked = None
            return {}
        queues = [queue for queue in cluster['queues'] or [] if queue['type'] == 'quorum' and len(queue['members']) > 1]
        state, now = (sorted(leaving), sorted((key(queue), sorted(queue['members'])) for queue in queues)), time.monotonic()
        has_changed = state != self.checked
        if has_changed or now >= self.due:
            self.checked, self.due = state, now + PAUSE_SECONDS
            queues.sort(key=lambda queue: (key(queue) not in self.targets, -(queue['messages'] or 0)))
        else:
            queues = [queue for queue in queues if key(queue) in self.targets]
        ignored = [node['node'] for name, node in cluster['nodes'].items() if name in leaving]
        try:
            found = self.compare({key(queue): management.get('queues', 'quorum', *key(queue), 'status') or []
                                  for queue in queues[:MAX_QUEUES]}, ignored)
        except (OSError, ValueError) as error:
            self.error = 'can\'t check the replicas of the quorum queues: %s' % error
            self.checked, self.is_undecided = None, True
            return {}
        self.is_undecided = has_changed and bool(self.targets)
        return found

    def compare(self, statuses: Dict[Tuple[str, str], List[dict]], ignored: Sequence[str] = ()) -> Dict[str, str]:
        earlier, self.targets, found = self.targets, {}, {}
        for (virtual_host, name), replicas in statuses.items():
            committed = max((index(replica, 'Commit Index') for replica in replicas), default=0)
            # a queue that was created again has a lower index
            target = min(earlier.get((virtual_host, name), committed), committed)
            for replica in replicas:
                if index(replica, 'Last Written', 'Snapshot Index') < target and replica['Node Name'] not in ignored:
                    self.targets[virtual_host, name] = target
                    if (virtual_host, name) in earlier:
                        found[replica['Node Name']] = '%s in %s' % (name, virtual_host)
        return found


def key(queue: Queue) -> Tuple[str, str]:
    return queue['vhost'], queue['name']


def index(replica: dict, *columns: str) -> int:
    """A replica that doesn't run has empty strings."""
    return max((replica[column] for column in columns if isinstance(replica.get(column), int)), default=0)
