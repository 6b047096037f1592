"""Keeps the declared logical replication slots on every member.

Each declared slot has an anchor: a permanent slot of Patroni, which copies its file to the replicas and advances it there. With PostgreSQL 16,
the anchor is the declared slot itself.

From PostgreSQL 17 on, the declared slot is a failover slot that the server synchronises, so that `synchronized_standby_slots` keeps its consumer
behind the replicas. But a replica can only start to synchronise a slot whose catalog rows it still retains, so the slot of an idle consumer would
never reach a new or rewound replica. A separate anchor that trails the slot retains these rows. If a replica is promoted before it has
synchronised the slot, the slot is copied from the anchor: the consumer may get changes twice, and misses none.

`seen['logical']` has the slots of each member that could be queried.
"""
from typing import Iterator, Optional

from ...engine.hooks import Problem, Step
from ..psql import Sql
from . import slot_copies
from .cluster_state import Seen, Want

# The anchor is advanced in steps of one WAL segment, because that decodes the WAL again.
ANCHOR_LAG = 16 << 20

SLOTS = """
    select coalesce(json_object_agg(slot_name, json_build_object(
        'database', database, 'plugin', plugin, 'active', active, 'failover', to_json(s) -> 'failover', 'synced', to_json(s) -> 'synced',
        'lost', wal_status = 'lost' or conflicting, 'restart', restart_lsn - '0/0', 'confirmed', confirmed_flush_lsn - '0/0')), '{}')
      from pg_replication_slots s where slot_type = 'logical' and not temporary"""
PUBLICATION = r"""
    select format(case when :'all_tables' then 'create publication %1$I for all tables'
        else 'create publication %1$I; alter publication %1$I owner to %2$s' end, :'publication', datdba::regrole)
      from pg_database where datname = current_database() and not exists (select from pg_publication where pubname = :'publication') \gexec
    select puballtables from pg_publication where pubname = :'publication'
"""
ACTIONS = {
    'create': "select pg_create_logical_replication_slot(:'anchor', :'plugin')",
    'adopt': "select pg_copy_logical_replication_slot(:'name', :'anchor')",
    'replace anchor': "select pg_drop_replication_slot(:'anchor'), pg_copy_logical_replication_slot(:'name', :'anchor')",
    'restore': "select pg_copy_logical_replication_slot(:'anchor', :'name')",
    'enable failover': '\\connect -reuse-previous=on replication=database\nALTER_REPLICATION_SLOT :"name" (FAILOVER true)',
    'advance': "select pg_replication_slot_advance(:'anchor', restart_lsn) from pg_replication_slots where slot_name = :'name'",
    'resynchronize': "select pg_drop_replication_slot(:'name') where pg_is_in_recovery()",
}
NEW_ANCHOR = ('create', 'adopt')


def next_step(want: Want, seen: Seen, can_commit: bool = True) -> Optional[Step]:
    """Skips slots whose last action failed recently, so that they block nothing else. Only a creation commits, for the publication."""
    for member, name, action in actions(want, seen):
        postponed = name in seen['slot_errors'] or (action == 'create' and not can_commit) or (action == 'advance' and name in seen['advanced'])
        if action and not postponed:
            return 'maintain_slot', {'member': member, 'slot': name, 'action': action}
    return slot_copies.next_step(want, seen)


def actions(want: Want, seen: Seen) -> Iterator[tuple]:
    primary = seen['logical'].get(seen['leader'] or '')
    if primary is None or seen['wal_level'] != 'logical':
        return
    for declared in want['logicalSlots']:
        if declared['database'] in seen['databases']:
            yield seen['leader'], declared['name'], action_on_primary(declared, primary)
    # an old primary keeps its original of a failover slot, which stops the synchronisation of all slots
    for member, slots in sorted(seen['logical'].items()):
        for name, slot in sorted(slots.items()):
            if member != seen['leader'] and primary.get(name, {}).get('failover') and slot['failover'] and not slot['synced']:
                yield member, name, 'resynchronize' if want['synchronizesSlots'] and not slot['active'] else None


def action_on_primary(declared: dict, slots: dict) -> Optional[str]:
    slot, anchor = slots.get(declared['name']), slots.get(declared['anchor'])
    if slot and not defect(declared, slot) and anchor and anchor['lost']:
        return 'replace anchor'
    if defect(declared, slot) or defect(declared, anchor):
        return None
    if anchor is None:
        return 'adopt' if slot else 'create'
    if slot is None:
        return 'restore'
    if declared['name'] != declared['anchor'] and not slot['failover']:
        return 'enable failover'
    return 'advance' if (slot['restart'] or 0) - (anchor['confirmed'] or 0) >= ANCHOR_LAG else None


def defect(declared: dict, slot: Optional[dict]) -> Optional[str]:
    if slot and (slot['database'], slot['plugin']) != (declared['database'], declared['plugin']):
        return 'exists with the database %s and the plugin %s, which can\'t be changed' % (slot['database'], slot['plugin'])
    return 'is invalidated, so its consumer needs a new snapshot' if slot and slot['lost'] else None


def execute(sql: Sql, want: Want, member: str, slot: str, action: str) -> None:
    declared: dict = next((one for one in want['logicalSlots'] if one['name'] == slot), {'name': slot, 'database': 'postgres'})
    text = ACTIONS[action]
    if action == 'create':
        create_publication(sql, declared)
    if action == 'enable failover':
        # the command waits for a connected consumer, which reconnects afterwards
        text = "select pg_terminate_backend(active_pid, 1000) from pg_replication_slots where slot_name = :'name';\n" + text
    sql(text, {key.upper(): declared.get(key, '') for key in ('name', 'anchor', 'plugin')}, declared['database'], member)


def create_publication(sql: Sql, declared: dict) -> None:
    if 'publication' not in declared:
        return
    name, all_tables = declared['publication'], declared['allTables']
    found = sql(PUBLICATION, {'PUBLICATION': name, 'ALL_TABLES': str(all_tables)}, declared['database']).strip() == 't'
    if found != all_tables:
        raise OSError('allTables of the existing publication %s can\'t be changed: set it to %s' % (name, str(found).lower()))


def permanent_slots(want: Want, seen: Seen) -> dict:
    """Returns Patroni's `slots`: only anchors that exist, because Patroni would create a missing one before its publication."""
    if any(action in NEW_ANCHOR and name not in seen['slot_errors'] for _, name, action in actions(want, seen)):
        return {}  # new anchors are added together, because each addition restarts the replicas
    if slot_copies.pending(want, seen):
        return {}
    primary = seen['logical'].get(seen['leader'] or '', {})
    return {slot['anchor']: {'type': 'logical', 'database': slot['database'], 'plugin': slot['plugin']}
            for slot in want['logicalSlots'] if slot['anchor'] in primary and not defect(slot, primary[slot['anchor']])}


def problems(want: Want, seen: Seen) -> Iterator[Problem]:
    for name, error in sorted(seen['slot_errors'].items()):
        yield Problem('SlotFailed', 'can\'t maintain the slot %s: %s' % (name, error))
    primary = seen['logical'].get(seen['leader'] or '')
    if primary is None:
        return
    for declared in want['logicalSlots']:
        name, anchor = declared['name'], declared['anchor']
        reason = defect(declared, primary.get(name) or primary.get(anchor))
        lacking = sorted(member for member, slots in seen['logical'].items() if anchor not in slots or slots[anchor]['lost'])
        if reason:
            yield Problem('SlotFailed', 'the slot %s %s: declare a slot with another name, and drop this one' % (name, reason))
        elif lacking and anchor in primary:
            yield Problem('SlotNotReplicated', 'a failover would lose the slot %s until it is copied to %s' % (name, ', '.join(lacking)),
                          holds_rollout=True)
    permanent = {*seen['config'].get('slots', {}), *(slot[key] for slot in want['logicalSlots'] for key in ('name', 'anchor'))}
    stale = ['%s on %s' % (name, member) for member, slots in sorted(seen['logical'].items()) for name, slot in sorted(slots.items())
             if name not in permanent and not slot['active'] and not slot['synced'] and (member != seen['leader'] or name.endswith('_anchor'))]
    if stale:
        yield Problem('SlotUnused', 'unused slots retain WAL (%s): drop them on these members' % ', '.join(stale))
