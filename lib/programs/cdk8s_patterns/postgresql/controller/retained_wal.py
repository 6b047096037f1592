"""Reports the WAL that the primary retains for absent members. Each member limits it by itself (wal_limit.py)."""
from typing import Iterator

from ...engine.hooks import Problem
from .cluster_state import Seen, Want
from .dynamic_config import slot_name

# In MiB: the limit, or -1, and the WAL of each unused slot.
RETAINED = """
    select json_build_object('limit', (select setting::int from pg_settings where name = 'max_slot_wal_keep_size'),
        'slots', coalesce(json_object_agg(slot_name, div(case when pg_is_in_recovery() then pg_last_wal_replay_lsn()
          else pg_current_wal_lsn() end - restart_lsn, 1048576)), '{}'))
      from pg_replication_slots where slot_type = 'physical' and not active and restart_lsn is not null"""
# A restart of a member causes no warning: Patroni keeps 128 MiB anyway.
REPORTED_MEBIBYTES = 128


def problems(want: Want, seen: Seen) -> Iterator[Problem]:
    retained = seen['retained']
    if not retained:
        return
    for name in sorted({*want['members'], *seen['pods']}):
        mebibytes = retained['slots'].get(slot_name(name), 0)
        if mebibytes >= REPORTED_MEBIBYTES:
            # a power of two, because each new message is a new Event
            least = 1 << (mebibytes.bit_length() - 1)
            text = 'the members retain at least %d MiB of WAL for %s' % (least, name)
            yield Problem('WalRetained', '%s: %s' % (text, outlook(name, retained['limit'])))


def outlook(name: str, limit: int) -> str:
    if limit < 0:
        return 'start it, or remove the setting max_slot_wal_keep_size = -1, before their volumes are full'
    return 'beyond %d MiB (max_slot_wal_keep_size) it is removed, and %s is copied again' % (limit, name)
