"""Patroni's `pre_promote`: records a promotion before its first commit. Patroni has chosen the member already.

Patroni writes the same records only in its next loop. If the new primary failed before that, the old primary could be
promoted without the new writes: alone, because the sync state names it, or with a vote, because Patroni compares
positions and doesn't know the new timeline.

If this hook fails, Patroni releases the leader lock, and doesn't promote.
"""
import json
import time
from pathlib import Path

from ...common import logger
from ...common.retries import retry
from ...engine.member import peers
from ..patroni_state import LAST_PRIMARY, PROMOTING, Store, Sync, parse_config, parse_history, parse_sync, positions
from . import neighbours

# After a failure, Patroni keeps this member out of the elections for 20 s.
ATTEMPTS = 10
RETRY_SECONDS = 0.5
# A replay that makes no progress for this long has reached the end of the WAL.
REPLAY_SECONDS = 0.5
# The size limit of annotations must never prevent a promotion.
MAX_HISTORY_LINES = 500


class Refusal(Exception):
    """The reason why this member must not be promoted."""


def newest_timeline(data: str) -> int:
    """A promotion takes the timeline after the newest history file."""
    return max((int(file.stem, 16) for file in Path(data, 'pg_wal').glob('????????.history')), default=1)


def record(me: str, data: str) -> None:
    """Makes one attempt. Raises OSError or Refusal."""
    store = neighbours.store(me)
    config = store.metadata('config')
    if 'annotations' not in config:
        # Patroni recreates a deleted ConfigMap in its next loop
        raise OSError('the configuration is missing')
    sync = store.metadata('sync')
    check_restarted_voters(me, parse_sync(sync.get('annotations', {})))
    if peers.declared_members(me) == 0:
        # it could stop between the record and the promotion, and Patroni would wait for a timeline that no member has
        raise Refusal('all members are stopping')
    # after the other reads: the records of a later holder make the writes fail
    if store.annotations('leader').get('leader') != me:
        raise Refusal('it has lost the leader lock')
    if parse_config(config['annotations']).get('synchronous_mode', 'off') != 'off':
        record_primary(store, me, sync)
    record_timeline(store, me, newest_timeline(data), config)


def record_primary(store: Store, me: str, metadata: dict) -> None:
    """The old primary becomes a voter, as in the `synchronous_standby_names` that Patroni has just set."""
    sync = parse_sync(metadata.get('annotations', {}))
    voters = sorted({sync['leader'] or me, *sync['standbys']} - {me})
    annotations = {'leader': me, 'quorum': str(sync['quorum'])}
    if voters:
        annotations['sync_standby'] = ','.join(voters)
    if metadata:
        store.patch_config_map('sync', annotations, resourceVersion=metadata['resourceVersion'])
    else:
        store.create_config_map('sync', annotations)


def record_timeline(store: Store, me: str, ending: int, metadata: dict) -> None:
    """Patroni's elections read only the timeline of the last line. It replaces a line without a time and a member."""
    earlier = [line for line in parse_history(metadata['annotations']) if line[0] < ending]
    history = json.dumps([*earlier[-MAX_HISTORY_LINES:], [ending, 0, PROMOTING]], separators=(',', ':'))
    store.patch_config_map('config', {'history': history, LAST_PRIMARY: me}, resourceVersion=metadata['resourceVersion'])


def check_restarted_voters(me: str, sync: Sync) -> None:
    """After a restart, a standby votes with the position that it has replayed, although it may have confirmed more."""
    if sync['leader'] in (None, me):
        return
    addresses = peers.see(me).addresses
    hosts = {name: addresses[name] for name in sync['standbys'] if name != me and addresses.get(name)}
    restarted = {name: hosts[name] for name, status in statuses(hosts).items() if has_only_replayed(status)}
    if not restarted:
        return
    ends = ends_of_replay({**restarted, me: 'localhost'})
    timeline, position = ends[me]
    ahead = [name for name in restarted if ends[name][0] == timeline and ends[name][1] > position]
    if ahead:
        raise Refusal('%s has replayed more WAL since the election' % ahead[0])


def has_only_replayed(status: dict) -> bool:
    received, replayed = positions(status)
    return replayed > received


def statuses(hosts: dict[str, str]) -> dict[str, dict]:
    return {name: neighbours.status(host) or {} for name, host in hosts.items()}


def ends_of_replay(hosts: dict[str, str]) -> dict[str, tuple]:
    """Returns the timeline and the position of each member, as soon as they no longer change."""
    before = None
    while True:
        now = {name: (status.get('timeline'), max(positions(status))) for name, status in statuses(hosts).items()}
        if now == before:
            return now
        before = now
        time.sleep(REPLAY_SECONDS)


def succeeds(me: str, data: str) -> bool:
    try:
        retry(lambda: record(me, data), attempts=ATTEMPTS, seconds=RETRY_SECONDS)
    except (OSError, Refusal) as error:
        logger.warning('%s isn\'t promoted: %s' % (me, error))
        return False
    return True
