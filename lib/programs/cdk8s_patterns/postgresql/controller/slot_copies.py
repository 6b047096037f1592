"""Copies new anchor slots to one replica at a time.

A server reads the file of a slot only when it starts. Patroni would restart all replicas at once for that, and none would confirm writes. So the
controller copies the file first, and then makes the slot permanent. Patroni copies whatever is still missing after PATIENCE_SECONDS or after a
restart of the controller. `seen['copied']` has the replicas that were tried, and is None outside of this period.
"""
from typing import Optional

from ...engine.hooks import Step
from ..patroni_state import is_strict
from ..psql import Sql
from .cluster_state import Seen, Want

# Includes the return of the last member of a rolling update.
PATIENCE_SECONDS = 180
READ = "select translate(encode(pg_read_binary_file('pg_replslot/' || :'anchor' || '/state'), 'base64'), E'\\n', '')"
WRITE = "copy (select :'state') to program :'program'"
# A server removes `.tmp` directories when it starts, and fails on any other incomplete slot. `mv` replaces no existing slot.
INSTALL = ('test -f standby.signal && cd pg_replslot && mkdir -p {0}.tmp && base64 -d > {0}.tmp/state && test -s {0}.tmp/state '
           '&& sync {0}.tmp/state {0}.tmp && mv -T {0}.tmp {0}')


def pending(want: Want, seen: Seen) -> dict[str, list[str]]:
    """Returns the new anchors that each replica still has to get."""
    copied = seen.get('copied')
    if copied is None:
        return {}
    declared = {slot['anchor'] for slot in want['logicalSlots']}
    new = declared.intersection(seen['logical'].get(seen['leader'] or '', {})).difference(seen['config'].get('slots', {}))
    missing = {name: sorted(new.difference(seen['logical'].get(name, {}))) for name in want['members'] if name not in copied}
    return {name: anchors for name, anchors in missing.items() if anchors}


def next_step(want: Want, seen: Seen) -> Optional[Step]:
    """A replica is restarted only while all others are ready, and confirm writes."""
    missing, replicas = pending(want, seen), set(want['members']) - {seen['leader']}
    ready = all(name in seen['logical'] and name in seen['pods'] and seen['pods'][name]['ready'] for name in replicas)
    if missing and ready and (not is_strict(seen['config']) or replicas <= set(seen['sync']['standbys'])):
        return 'copy_slots', {'member': min(missing), 'anchors': missing[min(missing)]}
    return None


def install(sql: Sql, member: str, anchors: list[str]) -> None:
    """The name of a slot has only letters, digits and underscores."""
    for anchor in anchors:
        sql(WRITE, {'STATE': sql(READ, {'ANCHOR': anchor}).strip(), 'PROGRAM': INSTALL.format(anchor)}, 'postgres', member)
