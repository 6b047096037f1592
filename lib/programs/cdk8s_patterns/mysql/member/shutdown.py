"""The shutdown record: the transactions that a member had when it stopped.

It lets the others restart the group without this member (healing.py), also after a scale-down.

A record is valid only while its member is down, so it is written after the server
has stopped, and removed before the server starts. A flag is written to the volume first, so that only a member that may have a record needs
the API server to start. That includes an empty member, whose lost volume may have had the flag.
"""
import contextlib
import os
from typing import NamedTuple, Optional

from ...common import kube_api, logger
from ...common.retries import retry
from ...engine.member import signals
from .. import group, gtids
from ..bootstrap_marker import FINAL_PREFIX, RECORD_PREFIX, Marker

# Flag for the other programs in the pod: this member is stopping, and must not join again.
BEGUN = '/run/mysqld/ending'
# Flag for process 1: kill and restart the server.
RESTART_REQUESTED = '/run/mysqld/again'
RECORDED = '/data/ended'
LEAVE_SECONDS, TRIES, PAUSE_SECONDS = 10, 5, 1


class Record(NamedTuple):
    gtid_set: str
    # whether no other member was left in the group
    is_last: bool


def begin() -> None:
    with open(BEGUN, 'w'):
        pass


def begun() -> bool:
    return os.path.exists(BEGUN)


def request_restart() -> None:
    with open(RESTART_REQUESTED, 'w'):
        pass


def restart_requested() -> bool:
    return os.path.exists(RESTART_REQUESTED)


def prepare_record() -> Optional[Record]:
    """Called at SIGTERM, whatever became of the preStop hook."""
    begin()
    mine = group.query_status()
    is_last = mine is not None and group.is_primary(mine) and len(mine['group']) == 1
    gtid_set = leave()
    return Record(gtid_set, is_last) if gtid_set else None


def leave() -> Optional[str]:
    """Leaves the group. Returns the member's final GTID set, or None if it may still change."""
    try:
        group.leave(LEAVE_SECONDS)
        mine = group.query_status()
    except OSError as error:
        logger.warning('cannot write the shutdown record: %s' % error)
        return None
    if mine is None or mine['state'] != 'OFFLINE' or not mine['read_only'] or mine['partial_clone']:
        return None
    return gtids.union(mine['executed'], mine['received']) or None


def write_record(name: str, gtid_set: str, is_last: bool = False) -> None:
    """Writes the shutdown record. If the API server stays unavailable, there is none, and the other members wait for this one."""
    with open(RECORDED, 'w') as file:
        os.fsync(file.fileno())
    folder = os.open(os.path.dirname(RECORDED), os.O_RDONLY)
    os.fsync(folder)
    os.close(folder)
    if is_last:
        # only once: if the request was applied, a repetition could overwrite the claim of a restart
        with contextlib.suppress(OSError):
            marker_of(name).change({RECORD_PREFIX + name: gtid_set, 'restarts': FINAL_PREFIX + gtid_set})
            return
    try:
        retry(lambda: marker_of(name).change({RECORD_PREFIX + name: gtid_set}), attempts=TRIES, seconds=PAUSE_SECONDS)
    except OSError as error:
        logger.warning('cannot write the shutdown record: %s' % error)


def remove_record(name: str, data: str) -> None:
    """Removes the shutdown record before the server starts. Waits for the API server if there may be a record."""
    if begun():
        os.remove(BEGUN)  # the kubelet has restarted the container in the same pod
    if os.path.isdir(data) and not os.path.exists(RECORDED):
        return
    marker = marker_of(name)
    logger.info('removing the shutdown record from the ConfigMap %s, if there is one' % marker.name)
    retry(lambda: marker.change({RECORD_PREFIX + name: None}) if marker.object() else None,
          seconds=PAUSE_SECONDS, pause=signals.pause)
    if os.path.exists(RECORDED):
        os.remove(RECORDED)


def marker_of(name: str) -> Marker:
    return Marker(kube_api.read('namespace'), name.rsplit('-', 1)[0])
