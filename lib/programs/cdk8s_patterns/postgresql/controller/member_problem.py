"""Describes why a responding member is unhealthy, from the status that its Patroni reports."""
from .cluster_state import Seen, responding


def describe(name: str, seen: Seen) -> str:
    member = responding(seen['members'])[name]
    if member['empty'] and seen['damaged']:
        return '%s has no data, and can\'t copy %s (%s): if its files are damaged, delete its pod' % (name, seen['leader'], seen['damaged'])
    if member['empty']:
        return name + ' has no data yet: see its log for the progress'
    if member['role'] == 'replica' and member['state'] != 'streaming':
        if not seen['leader']:
            return '%s isn\'t the primary yet (%s): see its log' % (name, member['state'])
        if seen['sql_error']:
            return '%s doesn\'t stream from the primary, and the controller can\'t query %s (%s): if its files are damaged, delete its pod' % (
                name, seen['leader'], seen['sql_error'])
        way_out = ', and if it can\'t catch up, run patronictl reinit' if member['state'] == 'running' else ''
        return '%s doesn\'t stream from the primary (%s): see its log%s' % (name, member['state'], way_out)
    if member['state'] not in ('streaming', 'running'):
        return '%s holds the leader lock, but its server isn\'t running (%s): see its log' % (name, member['state'])
    return name + ' is running but not ready: it lags behind, or its readiness probe is blocked'
