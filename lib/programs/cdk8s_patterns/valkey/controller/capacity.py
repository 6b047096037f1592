"""Reports members whose volume or memory is too small for the data. Pure functions."""
from typing import Optional

from ...engine.controller import state
from ...engine.hooks import Problem
from ..member_status import Status

# Of the memory limit: above the largest `maxmemory` (config.ts).
FITTING_SHARE = 0.8
# In the last warning of a server that has ended (run.sh).
NO_SPACE = 'No space left on device'


def shown(amount: int) -> str:
    return '%d MiB' % (amount // 2**20)


def volume_of(member: Status) -> str:
    free = member['free_bytes']
    return 'data-' + member['name'] + ('' if free is None else ', which has %s free' % shown(free))


def has_ended_without_space(pod: Optional[state.Pod]) -> bool:
    return pod is not None and not pod['ready'] and NO_SPACE in (pod['last_exit'] or '')


def volume_problems(member: Status, pod: Optional[state.Pod]) -> list[Problem]:
    if member['write_fails'] or has_ended_without_space(pod):
        message = '%s can\'t write to its volume %s: if it is full, set storage.expansion'
    elif member['rewrite_fails']:
        message = ('%s can\'t rewrite its append-only file, which grows until it fills the volume %s: '
                   'if a copy of the data doesn\'t fit there, set storage.expansion')
    else:
        return []
    return [Problem('VolumeNotWritable', message % (member['name'], volume_of(member)))]


def memory_problems(primary: Optional[Status], limit: int, persistent: bool) -> list[Problem]:
    """A smaller pod would be OOM-killed while it loads the data. A cache evicts keys as soon as it has the new `maxmemory`."""
    if primary is None or primary['memory_limit'] <= limit or primary['used_bytes'] <= FITTING_SHARE * limit:
        return []
    message = 'the data of %s doesn\'t fit into pods with %s of memory: ' % (primary['name'], shown(limit))
    if persistent:
        return [Problem('SettingRejected', message + 'delete keys, or raise resources.memory', holds_rollout=True)]
    return [Problem('DataExceedsMemory', message + 'they are created when enough keys are evicted', holds_rollout=True)]
