"""Keeps the last primary from starting with an old copy of its volume, while another member may have the later writes.

Patroni promotes the last primary without votes, and rewinds the others. A primary publishes the position up to which
it has flushed its WAL, so a volume without that position is a copy. The check precedes Patroni, because a crash
recovery writes WAL, after which the copy can seem to be ahead. The others meanwhile elect a primary by the usual rules.
"""
import os
import sys
from pathlib import Path
from typing import Optional

from ...common.retries import retry
from ...engine.member import peers, signals
from ..patroni_state import Store, announced, is_empty, last_primary, parse_config, parse_member
from . import member_report, neighbours
from .control_file import checkpoint, system_identifier

REASON = 'VolumeOutdated'
ACCEPTED = '/tmp/accept-old-volume'
PAGE_BYTES = 8192
# `xlp_pageaddr` in the header of a page. A recycled segment has the addresses of its previous use.
PAGE_ADDRESS = slice(8, 16)

# The end of each other member's WAL: 0 without data, and None while it is unknown.
Positions = dict[str, Optional[int]]


def has_wal(folder: str, position: int) -> bool:
    """Whether the data has reached the page of WAL in which `position` lies."""
    segments = Path(folder, 'pg_wal').glob('[0-9A-F]' * 24)
    return position <= checkpoint(folder) or any(contains(segment, position) for segment in segments)


def contains(segment: Path, position: int) -> bool:
    size = segment.stat().st_size or 1
    # after a switch of the segment, its remaining pages have no headers
    page = position - size if position % size == 0 else (position - 1) // PAGE_BYTES * PAGE_BYTES
    if segment.name[8:] != '%08X%08X' % (page >> 32, page % 2 ** 32 // size):
        return False
    with segment.open('rb') as file:
        file.seek(page % size)
        return int.from_bytes(file.read(PAGE_BYTES)[PAGE_ADDRESS], sys.byteorder) == page


def is_outdated(store: Store, me: str, folder: str) -> bool:
    # before the other reads, so that a successor's position is never taken for this member's
    published = int(store.annotations('leader').get('optime') or 0)
    if has_wal(folder, published):
        return False
    config = store.annotations('config')
    # until a promotion is complete, the position is that of the previous primary. A standby cluster keeps no WAL
    if announced(config) or parse_config(config).get('standby_cluster'):
        return False
    return (store.sync()['leader'] or last_primary(config)) == me


def position_at(address: Optional[str]) -> Optional[int]:
    status = neighbours.status(address) if address else None
    if status is None:
        return None
    return 0 if is_empty(status) else parse_member(status)['position']


def other_positions(store: Store, me: str) -> Positions:
    declared = ('%s-%d' % (store.cluster, number) for number in range(peers.declared_members(me) or 0))
    addresses = peers.see(me).addresses
    return {name: position_at(addresses.get(name)) for name in sorted({*declared, *store.sync()['standbys']} - {me})}


def advice(store: Store, folder: str, now: Positions, before: Positions) -> Optional[str]:
    """Returns how to keep the later writes, or None if no member has any, as after a revert of all volumes."""
    known = {name: end for name, end in now.items() if end is not None and end == before.get(name)}
    if len(known) < len(now):
        return 'start %s, and let them elect a primary' % ' and '.join(now)
    if all(has_wal(folder, end) for end in known.values()):
        return None
    best = max(known, key=known.__getitem__)
    return ('wait for the election, or if none follows, run kubectl --namespace %s exec %s -- '
            'patronictl failover %s --candidate %s --force' % (store.namespace, best, store.cluster, best))


def hold(store: Store, me: str, folder: str) -> None:
    """Returns when this member may start."""
    before: Positions = {}
    while (system_identifier(folder) and not os.path.exists(ACCEPTED)
           and retry(lambda: is_outdated(store, me, folder), pause=signals.pause)):
        now = retry(lambda: other_positions(store, me), pause=signals.pause)
        how = advice(store, folder, now, before)
        if how is None:
            break
        member_report.report(REASON, (
            '%s, the last primary, has an old copy of its volume: to keep the later writes, %s; to delete them from '
            'all members, run kubectl --namespace %s exec %s -- touch %s' % (me, how, store.namespace, me, ACCEPTED)))
        before = now
        signals.pause(member_report.RETRY_SECONDS)
    while before and not member_report.report(None):
        signals.pause(member_report.RETRY_SECONDS)
