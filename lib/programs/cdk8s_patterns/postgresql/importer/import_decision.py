"""Chooses the next step of the import of one database. All state is in the two servers, so any step can be interrupted.

The data is copied into a staging database that rejects clients, and that gets the declared name in the last step. Only a staging database is
ever dropped, and each attempt has its own. A row in the source, the claim, decides between the two ends of an attempt: either it is sealed and
the staging database is opened, or the source accepts writes again. Steps change this row only if it is still as they have seen it.
"""
from typing import NamedTuple, Optional, TypedDict

# Writes aren't stopped while the copy is further behind, because the lag adds to the pause.
MAX_LAG_SECONDS = 5
# The source accepts writes again if the last changes haven't arrived by then.
CATCH_UP_SECONDS = 60
WAY_BACK = 'run the commands of "Cancel, or return to the source" (docs/how-to/postgresql-import.md)'
LEFT_OPEN = 'the source accepts writes again, and so does the imported database'


class Claim(TypedDict):
    attempt: str
    # the namespace, cluster and database of the import, and the system identifier of this cluster
    name: str
    cluster: str
    # since new sessions are read-only, or None
    stopped_seconds: Optional[float]
    # a WAL position after the last write, when no table accepts writes any more
    fence: Optional[int]
    sealed: bool


class Slot(TypedDict):
    active: bool
    lost: bool
    confirmed: int
    retained: int


class SourceState(TypedDict):
    # survives a failover
    identity: str
    position: int
    claim: Optional[Claim]
    slot: Optional[Slot]
    # whether the publication has exactly the tables that can be followed
    is_published: bool
    blockers: list[str]
    notes: list[str]


class Staging(TypedDict, total=False):
    attempt: str
    # the following are recorded when the copy is complete
    source: str
    schema: str
    # the fence of an offline copy
    copied_at: Optional[int]
    comparison_seconds: int
    # whether the previous attempt has ended with different tables
    is_retry: bool
    outdated: bool
    different: list[str]
    # the fence and the server of a successful comparison
    verified: list


class TargetState(TypedDict):
    cluster: str
    # its system identifiers before major upgrades
    predecessors: list[str]
    # changes with each restart and failover
    server: str
    exists: bool
    is_imported: bool
    is_closed: bool
    staging: Optional[Staging]


class Situation(NamedTuple):
    name: str
    offline: bool
    cut_over: bool
    # None for a server that doesn't respond
    target: Optional[TargetState]
    source: Optional[SourceState]
    # None if it is unknown
    lag_seconds: Optional[float] = None
    others_ready: bool = True
    # after failed steps
    backs_off: bool = False
    schema_is_due: bool = False
    # whether this declaration of the import has finished before, or is removed
    has_ended: bool = False
    # whether the pause would have only the last changes to compare
    is_compared: bool = True
    comparison_is_due: bool = False


class Step(NamedTuple):
    phase: str
    message: str
    action: Optional[str] = None


def decide(now: Situation) -> Step:
    target, source = now.target, now.source
    claim = source['claim'] if source else None
    if target and target['is_imported']:
        return after_opening(now, target)
    if target and target['exists']:
        has_begun = claim and claim['name'] == now.name and is_of(target, claim) and not claim['sealed']
        return Step('blocked', 'the database exists already, and is never overwritten: import into another name, or drop it',
                    'release' if has_begun else None)
    if source is None:
        return Step('waiting', 'can\'t query the source')
    if target is None:
        if claim and claim['name'] == now.name and is_stopped(claim) and not claim['sealed'] and not now.cut_over:
            return Step('waiting', 'the cut-over is withdrawn', 'resume')
        return Step('waiting', 'can\'t query the primary')
    staging = target['staging']
    if staging and staging.get('source', source['identity']) != source['identity']:
        return Step('blocked', 'the source isn\'t the database that %s was copied from: connect the previous source, or %s'
                    % (staging['attempt'], WAY_BACK))
    if claim and not (claim['name'] == now.name and is_of(target, claim)):
        return Step('blocked', 'the source %s by another cluster (%s): if that has no newer data, %s'
                    % ('was replaced' if claim['sealed'] else 'is being imported', claim['name'], WAY_BACK))
    if staging and staging.get('different') and staging['is_retry'] and now.cut_over and not (claim and claim['sealed']):
        return Step('blocked', 'tables differ in two attempts (%s), and the source accepts writes: inspect %s, and remove cutOver to start again'
                    % (', '.join(staging['different']), staging['attempt']), 'release' if claim else None)
    if staging and (claim is None or claim['attempt'] != staging['attempt']):
        return Step('copying', 'the copy of the previous attempt is dropped', 'discard')
    if claim and claim['sealed']:
        return after_seal(target, claim)
    defect = defect_of(now.offline, source, claim, staging) if claim and staging else None
    if defect:
        return Step('copying', defect + ', so the import starts again', 'release')
    return before_seal(now, source, target)


def defect_of(offline: bool, source: SourceState, claim: Claim, staging: Staging) -> Optional[str]:
    """Returns why an attempt can't lead to a complete copy."""
    if 'source' not in staging:
        return 'the copy was interrupted'
    if staging.get('different'):
        return 'tables differ (%s)' % ', '.join(staging['different'])
    if offline != (staging['copied_at'] is not None):
        return 'offline has changed'
    if staging.get('outdated') or not (offline or source['is_published']):
        return 'the schema of the source has changed'
    if offline:
        return 'the source has accepted writes after the copy' if staging['copied_at'] != claim['fence'] else None
    if source['slot'] is None or source['slot']['lost']:
        return 'the source has lost the slot, by a failover or by max_slot_wal_keep_size'
    return None


def before_seal(now: Situation, source: SourceState, target: TargetState) -> Step:
    claim, staging = source['claim'], target['staging']
    may_stop = now.cut_over and not now.backs_off and not source['blockers'] and (now.offline or staging is not None)
    if claim and is_stopped(claim):
        return cut_over(now, source, target, claim) if may_stop else Step('waiting', 'the source accepts writes again', 'resume')
    if source['blockers']:
        return Step('blocked', '; '.join(source['blockers']))
    if now.backs_off:
        return Step('blocked', 'the next try is delayed')
    if claim is None:
        return Step('copying', 'the source is prepared', 'claim')
    if now.offline:
        ready = Step('ready', 'the cut-over stops writes during the whole copy')
    elif staging is None:
        return Step('copying', 'the schema and the tables are copied', 'copy')
    else:
        ready = following(now, source, staging)
    if ready.phase == 'ready' and not ready.action and may_stop and now.others_ready:
        return Step('cutting-over', 'writes are stopped at the source', 'fence')
    return ready


def following(now: Situation, source: SourceState, staging: Staging) -> Step:
    slot, check = source['slot'], 'check_schema' if now.schema_is_due else None
    assert slot
    lag = 'the lag is %d kB, and the source retains %d MB of WAL' % (max(source['position'] - slot['confirmed'], 0) >> 10, slot['retained'] >> 20)
    if not slot['active']:
        return Step('waiting', 'the subscription isn\'t connected (see the log of the primary): ' + lag, check or 'reconnect')
    if now.lag_seconds is None or now.lag_seconds > MAX_LAG_SECONDS:
        return Step('catching-up', lag, check)
    if not now.is_compared:
        return Step('catching-up', 'the tables are compared while the source accepts writes; ' + lag, check or 'compare')
    check = check or ('compare' if now.comparison_is_due else None)
    return Step('ready', '%s; the cut-over stops writes for about %d s' % (lag, staging['comparison_seconds']), check)


def cut_over(now: Situation, source: SourceState, target: TargetState, claim: Claim) -> Step:
    staging, slot = target['staging'], source['slot']
    if claim['fence'] is None:
        return Step('cutting-over', 'writes are stopped at the source', 'fence')
    if staging is None:
        return Step('cutting-over', 'the schema and the tables are copied', 'copy')
    if slot and not now.offline and slot['confirmed'] < claim['fence']:
        if (claim['stopped_seconds'] or 0) > CATCH_UP_SECONDS:
            return Step('waiting', 'the last changes haven\'t arrived, so the source accepts writes again', 'resume')
        return Step('cutting-over', 'the last changes are applied', None if slot['active'] else 'reconnect')
    if not is_verified(target, claim):
        return Step('cutting-over', 'the sequences are copied, and the tables compared', 'verify')
    return Step('cutting-over', 'all tables are equal', 'seal')


def after_seal(target: TargetState, claim: Claim) -> Step:
    """Clients may have written to the new database, so the source never accepts writes again automatically."""
    staging = target['staging']
    if not staging or 'source' not in staging or staging.get('different') or staging.get('outdated'):
        return Step('blocked', 'the import has finished before, and its database is lost: restore a backup, or %s' % WAY_BACK)
    if is_verified(target, claim):
        return Step('cutting-over', 'the database is opened', 'open')
    return Step('cutting-over', 'the tables are compared again on the new primary', 'verify')


def after_opening(now: Situation, target: TargetState) -> Step:
    """The database is complete only while the source is sealed. One that has served clients ever since its cut-over isn't closed."""
    is_in_use = now.has_ended and now.cut_over and not target['is_closed']
    if now.source is None:
        return Step('done', 'imported earlier') if is_in_use else Step('waiting', 'can\'t check that the source is still read-only')
    claim = now.source['claim']
    if claim and claim['sealed'] and is_of(target, claim) and not target['is_closed']:
        return Step('done', 'imported')
    if is_in_use:
        return Step('blocked', LEFT_OPEN + ': remove dataImport to keep it, or rename it to import again')
    return Step('blocked', 'the database is from an earlier import, and is closed, because the source has been writable since: rename or drop it to '
                'import again, or remove dataImport and run ALTER DATABASE with CONNECTION LIMIT -1 to keep it',
                None if target['is_closed'] else 'close')


def is_of(target: TargetState, claim: Claim) -> bool:
    return claim['cluster'] in (target['cluster'], *target.get('predecessors', []))


def is_stopped(claim: Claim) -> bool:
    return claim['stopped_seconds'] is not None


def is_verified(target: TargetState, claim: Claim) -> bool:
    """Another server may lack the last writes, and a crash empties unlogged tables."""
    return target['staging'] is not None and target['staging'].get('verified') == [claim['fence'], target['server']]
