"""Names what keeps a source from being imported, and what the import treats differently or leaves out. import_catalog.py has the facts."""
from typing import Iterator, Sequence

from ...common.lists import abridged

# The first version with max_slot_wal_keep_size.
OLDEST_FOLLOWED = 13


def blockers(source: dict, target: dict, offline: bool, has_slot: bool) -> Iterator[str]:
    user = source['user']
    if source['major'] > target['major']:
        yield 'the source runs PostgreSQL %d: use this version, or a newer one' % source['major']
    missing = [name for name in source['extensions'] if name not in (*target['extensions'], 'pg_cron')]
    if missing:
        yield 'the image lacks the extensions %s: use an image that has them, or drop them in the source' % abridged(missing)
    if source['foreign_owners']:
        yield 'only the owners of the database and its tables can stop writes: connect as a superuser, or run GRANT %s TO %s' % (
            ', '.join(source['foreign_owners']), user)
    if source['hidden_rows']:
        yield 'row-level security hides rows of %s: run ALTER ROLE %s BYPASSRLS' % (abridged(source['hidden_rows']), user)
    if source['hidden_mappings']:
        yield '%s can\'t read the options of the user mappings for %s: connect as a superuser, or drop them and create them after the import' % (
            user, abridged(source['hidden_mappings']))
    if source['subscriptions']:
        yield 'the subscriptions %s write to the source, and aren\'t copied: disable them' % abridged(source['subscriptions'])
    obstacles = [] if offline else list(obstacles_to_following(source, has_slot))
    if obstacles:
        yield 'changes can\'t be followed, because %s: correct that, or set offline for a copy with downtime' % ', and '.join(obstacles)


def obstacles_to_following(source: dict, has_slot: bool) -> Iterator[str]:
    if source['major'] < OLDEST_FOLLOWED:
        yield 'the source is older than PostgreSQL %d' % OLDEST_FOLLOWED
        return
    if source['wal_level'] != 'logical':
        yield 'wal_level is %s instead of logical (RDS: rds.logical_replication)' % source['wal_level']
    if source['wal_limit'] == '-1':
        yield 'max_slot_wal_keep_size isn\'t set, so an abandoned slot would fill the disk of the source'
    if not source['may_replicate']:
        yield '%s lacks the attribute REPLICATION (RDS: the role rds_replication)' % source['user']
    if not source['has_capacity'] and not has_slot:
        yield 'max_replication_slots or max_wal_senders is exhausted'
    if source['has_large_objects']:
        yield 'the source has large objects'
    if source['replica_triggers']:
        yield 'triggers of %s would run again (ENABLE ALWAYS or REPLICA)' % abridged(source['replica_triggers'])


def notes(source: dict, target: dict, offline: bool, owner: str, logins: Sequence[str]) -> Iterator[str]:
    during_pause = [
        (source['unfollowed'], 'tables without a usable primary key or replica identity are copied while writes are stopped'),
        (source['usable_keys'], 'these statements in the source let the import follow such tables'),
        (source['unlogged'], 'unlogged tables are copied while writes are stopped'),
        (source['materialized'], 'materialized views are refreshed while writes are stopped'),
    ]
    always = [
        ([name for name in source['roles'] if name not in (*logins, 'postgres')],
         'passwords, attributes and settings of undeclared users aren\'t copied'),
        (source['superuser_owner'], '%s gets all privileges within the database, but is no superuser, unlike its owner in the source' % owner),
        (source['administrative'], '%s doesn\'t get these rights of the source\'s owner beyond the database' % owner),
        (source['definers'], 'these SECURITY DEFINER functions will run as %s, and no longer as a superuser' % owner),
        (source['settings'], 'these settings of the source\'s server differ here, unless you add them to parameters'),
        (source['invalid_indexes'], 'invalid indexes aren\'t copied'),
        (source['reordered'], 'the inherited columns of these tables come first in the copy, which changes SELECT *'),
        (source['publications'], 'publications and their slots aren\'t copied'),
        ([name for name in source['extensions'] if name == 'pg_cron'], 'the extension and its jobs aren\'t copied'),
    ]
    yield from ('%s: %s' % (text, abridged(names)) for names, text in (always if offline else during_pause + always) if names)
    if source['locale'] != target['locale'] and target['declares_locale']:
        yield 'the encoding and locale can change from %s to the declared %s, so text may sort differently: leave initdb out to keep them' % (
            source['locale'], target['locale'])
