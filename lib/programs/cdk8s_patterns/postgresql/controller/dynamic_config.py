"""Computes the patch for Patroni's dynamic configuration. Entries that a user added with `patronictl edit-config` are preserved."""
import copy
import re

from ...engine.controller.durability import can_shrink_quorum, can_strengthen
from ...engine.controller.order import unsettled
from ..patroni_state import is_healthy, is_strict
from . import logical_slots
from .cluster_state import Seen, Want
from .settings import wal_level

# The controller's key in the configuration, which has the same lifetime as the bootstrap marker.
CONTROLLER_KEY = 'cdk8s_patterns'
# The settings that define how many replicas confirm a write, and which of them can be promoted.
DURABILITY = ('synchronous_mode', 'synchronous_mode_strict', 'synchronous_node_count', 'maximum_lag_on_failover')
# Without this entry in `ignore_slots`, Patroni drops the logical slots that users create.
USER_SLOTS = {'type': 'logical'}
STANDBY_SLOTS = 'synchronized_standby_slots'


def shared_config(want: Want, seen: Seen) -> dict:
    """Returns the desired configuration, with None for entries to remove."""
    config = {**copy.deepcopy(want['config']), **durability_settings(want, seen)}
    if has_obsolete_member_slots(want, seen):
        config['member_slots_ttl'] = 0
    add_logical_settings(config, want, seen)
    add_backup_settings(config, want, seen)
    # controllers that kept no record managed all parameters
    previous = seen['config'].get(CONTROLLER_KEY, {}).get('managed') or {'parameters': parameters_of(seen['config']), 'slots': []}
    for name in previous['parameters']:
        parameters_of(config).setdefault(name, None)
    removed = set(previous['slots']) - {slot['anchor'] for slot in want['logicalSlots']}
    slots = {**dict.fromkeys(sorted(removed)), **logical_slots.permanent_slots(want, seen)}
    return {**config, 'slots': slots} if slots else config


def has_obsolete_member_slots(want: Want, seen: Seen) -> bool:
    """Slots of absent members are kept for a while, in case they return. When all declared members are healthy, no other member will."""
    complete = not unsettled(want, seen) and all(is_healthy(seen['members'].get(name)) for name in want['members'])
    known = {slot_name(name) for name in [*want['members'], *seen.get('recalled', [])]}
    of_members = re.compile(re.escape(slot_name(want['name'])) + r'_\d+')
    return complete and any(of_members.fullmatch(slot) and slot not in known for slot in seen['slots'])


def add_logical_settings(config: dict, want: Want, seen: Seen) -> None:
    parameters, current = parameters_of(config), parameters_of(seen['config'])
    # a server doesn't start with a lower level, or with fewer slots than it has; a member that can't be queried may have some
    if wal_level(seen['config']) == 'logical' != wal_level(config) and any(seen['logical'].get(name, True) for name in want['members']):
        manage(config, {name: current[name] for name in ('wal_level', 'max_replication_slots') if name in current})
    ignored = seen['config'].get('ignore_slots') or []
    if parameters.get('wal_level') == 'logical' and USER_SLOTS not in ignored:
        config['ignore_slots'] = [*ignored, USER_SLOTS]
    standbys = [name for name in want['members'] if name != seen['leader']]
    if want['synchronizesSlots'] and standbys:
        # consumers wait for every listed standby, so one that is down is left out, unless all are
        streaming = [name for name in standbys if name in seen['streaming']]
        manage(config, {STANDBY_SLOTS: ','.join(map(slot_name, streaming or standbys))})


def add_backup_settings(config: dict, want: Want, seen: Seen) -> None:
    if want.get('archives'):
        # each timeout takes a whole segment, which would fill the volume with 23 GiB a day while the store is down
        manage(config, {'archive_timeout': '1h' if (seen['archive'] or {}).get('error') else '60s'})
    if not want.get('standby') and seen['config'].get('standby_cluster', {}).get('create_replica_methods') == ['restore_standby']:
        config['standby_cluster'] = None  # the promotion


def manage(config: dict, parameters: dict) -> None:
    """Adds parameters, and records them for their later removal."""
    parameters_of(config).update(parameters)
    config[CONTROLLER_KEY]['managed']['parameters'] = list(parameters_of(config))


def parameters_of(config: dict) -> dict:
    return config.get('postgresql', {}).get('parameters', {})


def durability_settings(want: Want, seen: Seen) -> dict:
    """Returns the durability settings that are safe to apply now: a change waits for the standbys that it needs."""
    members, leader, sync = want['members'], seen['leader'], seen['sync']
    declared, held = ({key: config[key] for key in DURABILITY if key in config} for config in (want['config'], seen['config']))
    if leader not in members:
        return held
    counted = sync['standbys'] if sync['leader'] == leader else []
    if is_strict(declared) and not is_strict(held) and not can_strengthen(members, counted, declared['synchronous_node_count']):
        declared['synchronous_mode_strict'] = False
    if held.get('synchronous_node_count', 0) > declared['synchronous_node_count'] and not can_shrink_quorum(members, counted):
        declared['synchronous_node_count'] = held['synchronous_node_count']
    return declared


def difference(want: dict, have: dict) -> dict:
    """Returns the patch that makes every key of `want` as declared. None removes a key."""
    changes: dict = {}
    for key, value in want.items():
        if isinstance(value, dict):
            held = have[key] if isinstance(have.get(key), dict) else {}
            inner = difference(value, held)
            if inner:
                changes[key] = inner
        elif have.get(key) != value:
            changes[key] = value
    return changes


def slot_name(name: str) -> str:
    """Returns Patroni's name for the replication slot of a member."""
    return name.replace('-', '_')
