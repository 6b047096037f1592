"""Detects full syncs that start again and again. A replica reports only that its link is down, so the primary's counters decide."""
from typing import Optional

from ...engine.controller import state
from ...engine.hooks import Problem
from ..member_status import PRIMARY, Status
from . import capacity


class SyncLoop:
    def __init__(self) -> None:
        # the primary before the first of the current syncs, and the pods that have needed one since
        self.before: Optional[Status] = None
        self.pods: set[str] = set()

    def check(self, primary: Optional[Status], members: dict[str, Status], pods: dict[str, state.Pod], persistent: bool) -> list[Problem]:
        if primary is None:
            return []
        behind = [one for name, one in members.items() if one['state'] != PRIMARY and name not in primary['replicas']]
        if not behind or self.before is None or not is_same_server(self.before, primary):
            self.before, self.pods = primary, set()
        self.pods.update(pods[one['name']]['uid'] for one in behind if one['name'] in pods)
        # one repetition can have a passing cause, such as a restart
        if primary['full_syncs'] - self.before['full_syncs'] <= len(self.pods) + 1:
            return []
        overflows = primary['buffer_overflows'] > self.before['buffer_overflows']
        return [Problem('FullSyncRepeated', describe(one, primary, overflows, persistent)) for one in behind]


def is_same_server(before: Status, primary: Status) -> bool:
    return before['name'] == primary['name'] and before['full_syncs'] <= primary['full_syncs']


def describe(replica: Status, primary: Status, overflows: bool, persistent: bool) -> str:
    message = 'the full sync of %s starts again and again' % replica['name']
    if overflows:
        return message + (', because the writes during a sync exceed the client-output-buffer-limit of %s for replicas: '
                          'write less until it has finished, or raise this parameter or resources.memory' % primary['name'])
    volume = ', and whether a copy of the data fits on its volume ' + capacity.volume_of(replica) if persistent else ''
    return message + ': check its log and its memory limit' + volume
