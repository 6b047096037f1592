"""The controller's engine for PostgreSQL: observes the members, and executes steps through Patroni's REST API and SQL.

Patroni handles elections and replication. The controller adds shared settings, databases and users, the cleanup of the slots of removed members,
and recovery from states in which Patroni waits although no data is lost.
"""
import json
import os
import time
from typing import Any, Optional, cast

from ...common import authority
from ...common.log_once import LogOnce
from ...engine.controller import declaration
from ...engine.controller.pods import claimed
from ...engine.controller.state import Marker, Pod
from ...engine.objects import find, remove
from ...engine.observation import Twice, poll
from .. import password_hash, patroni_api, patroni_state, psql, requirements, upgrade_record
from . import damage, failover, logical_slots, major_upgrade, member_history, provisioning, settings, slot_copies, wal
from .archivers import Archivers
from .cluster_state import Database, Members, Want, responding
from .decision import Decisions
from .dynamic_config import CONTROLLER_KEY
from .primary_state import PRIMARY_STATE
from .steady_state import RecentAnswer, steady_state

# Patroni's log recommends a reinitialisation in this state too.
UNREADABLE = 'its data directory is neither empty nor readable by PostgreSQL'
UNSTARTABLE = 'its server doesn\'t start with the data that it has'
# Checks are three seconds apart: a minute, in which Patroni tries about twenty starts.
FAILED_CHECKS = 20
# Patroni responds to a failover request when there is a new primary, or after twenty seconds.
FAILOVER_SECONDS = 30
# Until each member has noticed a new primary. Checks can be closer together than Patroni's loops.
FOLLOW_SECONDS = 5
SLOT_RETRY_SECONDS = 30
# For each slot, so that advancing the anchors of a busy database takes only a small share of the reconcile loops.
ADVANCE_SECONDS = 20


class Engine(Decisions):
    STEPS = {
        'configure': 'can\'t change the settings', 'restart': 'can\'t restart %s', 'failover': 'can\'t promote %s',
        'switchover': 'can\'t switch over from %s', 'reinitialize': 'can\'t reinitialise %s', 'bootstrap': 'can\'t bootstrap the database again',
        'maintain_slot': 'can\'t maintain a logical slot on %s', 'copy_slots': 'can\'t copy new logical slots to %s',
    }
    DELETES = {'reinitialize': 'the data of %s, which is copied from the primary again,',
               'bootstrap': 'the bootstrap marker of a database of which no member has data'}
    # Patroni fails over without the controller
    IDLE_PAUSE_SECONDS = 6
    # that of the current loop
    want: Want

    def __init__(self, namespace: str) -> None:
        super().__init__(namespace)
        self.leader: Optional[str] = None
        self.follow_until = 0.0
        self.members: Members = {}
        self.leaving: list[str] = []
        self.stale_marker: Twice[Marker] = Twice()
        self.reinitialized: set[str] = set()
        self.damaged: Twice[str] = Twice()
        self.slot_errors: dict[str, tuple[str, float]] = {}
        self.unread_slots: dict[str, str] = {}
        self.next_advance: dict[str, float] = {}
        self.copied: list[str] = []
        self.copy_until = 0.0
        self.archivers = Archivers(self.json)
        self.recent = RecentAnswer()
        self.imported: set[str] = set()
        self.log = LogOnce('WARNING')

    def lacking_in_image(self, want: Want) -> list[str]:
        return requirements.lacking(os.path.dirname(want['psql']), uses_backups=want['archives'] or want.get('standby') is not None)

    def observe(self, want: Want, pods: dict[str, Pod]) -> Database:
        self.want, self.leaving = want, sorted(set(pods) - set(want['members']))
        self.unread_slots = {}
        self.query_members()
        stored = self.stored('config')
        config = patroni_state.parse_config(stored)
        upgrade = upgrade_record.parse(stored)
        for pod in pods.values():
            if major_upgrade.is_kept(want, upgrade, pod):
                pod['outdated'] = False
        sync = patroni_state.parse_sync(self.stored('sync'))
        primary = self.recent.get(steady_state(want, self.leader, self.members, sync), self.primary_state)
        mark, (forked, uncompared) = self.blocking_marker(), self.forked()
        return {
            'members': self.members, 'leader': self.leader, 'config': config, 'paused': bool(config.get('pause')),
            'sync': sync, 'receivers': self.receivers(config, sync), 'upgrade': upgrade, 'major': primary.get('major'),
            'announced': patroni_state.announced(stored), 'last_primary': patroni_state.last_primary(stored), 'retained': primary.get('retained'),
            'last_timeline': upgrade_record.timeline_of(stored),
            'sql_error': primary.get('sql_error'), 'damaged': self.lost_files(primary.get('sql_error') is not None),
            'slots': primary['slots'], 'streaming': primary['streaming'], 'databases': primary.get('databases', []),
            'unrecoverable': self.unrecoverable(), 'failing': self.failing(), 'forked': forked, 'uncompared': uncompared,
            'overridden': primary.get('overridden', []), 'advanced': [name for name, at in self.next_advance.items() if time.monotonic() < at],
            'mark': mark, 'claims': claimed(self.namespace, want['claims']) if mark else {},
            'initdb': primary.get('initdb') or {}, 'missing_locale': not settings.has_locale(want['initdb'].get('locale', 'C')),
            'wal_level': primary.get('wal_level'), 'logical': self.logical() if settings.wal_level(config) == 'logical' else {},
            'archive': primary.get('archive'), 'replay_age': primary.get('replay_age', 0),
            'archive_backlogs': self.archivers.backlogs(self.members) if want.get('archives') else {},
            'query_errors': {**self.archivers.errors, **self.unread_slots},
            'copied': self.copied if time.monotonic() < self.copy_until else None,
            'slot_errors': {name: error for name, (error, until) in self.slot_errors.items() if time.monotonic() < until},
        }

    def receivers(self, config: dict, sync: patroni_state.Sync) -> list[str]:
        """Returns the recorded WAL receivers. A failover also needs the members that were added after the last record."""
        recorded = config.get(CONTROLLER_KEY, {}).get('receivers') or []
        return recorded if self.leader or sync['standbys'] else sorted({*recorded, *self.store().known_members()})

    def logical(self) -> dict[str, dict]:
        """Returns the logical slots of each healthy member that can be queried."""
        found = {}
        for name in (name for name, member in self.members.items() if self.healthy(member)):
            try:
                found[name] = self.json(name, logical_slots.SLOTS)
            except OSError as error:
                self.unread_slots[name] = str(error)
                self.log('can\'t read the slots of %s: %s' % (name, error), name)
        return found

    def store(self) -> patroni_state.Store:
        return patroni_state.Store(self.namespace, self.want['name'])

    def stored(self, suffix: str) -> dict:
        """Returns the annotations of one of Patroni's ConfigMaps."""
        path = self.store().path(suffix)
        return (self._watches.watched(path, lambda: find(path)) or {}).get('metadata', {}).get('annotations') or {}

    def query_members(self) -> None:
        before, found = self.members, poll(lambda _, host: self.member(host), self.hosts())
        self.members = {name: member_history.since(before.get(name), state) if state else None for name, state in found.items()}
        members = responding(self.members)
        self.reinitialized -= {name for name, member in members.items() if member['state'] == 'streaming'}
        leaders = [name for name, member in members.items() if member['role'] == 'leader']
        previous, self.leader = self.leader, leaders[0] if len(leaders) == 1 else None
        if self.leader != previous:
            self.follow_until = time.monotonic() + FOLLOW_SECONDS
        for name, member in members.items():
            if self.leader and member_history.is_ahead(before.get(name), member, members[self.leader]):
                member['state'], member['idle'] = 'running', True

    def hosts(self) -> dict[str, str]:
        """Returns the hosts of the declared members, and of removed members that still have a pod."""
        return declaration.hosts(self.want, self.leaving)

    def primary_host(self) -> str:
        if self.leader is None:
            raise OSError('there is no primary')
        return self.hosts()[self.leader]

    @staticmethod
    def member(host: str) -> Optional[patroni_state.Status]:
        """Returns the state of a member, or None if it doesn't respond."""
        status = patroni_api.status(host)
        return patroni_state.parse_member(status) if status else None

    def primary_state(self) -> dict:
        """Returns the primary's slots and WAL receivers, and checks that the provisioned databases and passwords still exist."""
        unknown: dict = {'slots': [], 'streaming': [], 'sql_error': None}
        if self.leader is None:
            return unknown
        try:
            answer = self.json(self.leader, PRIMARY_STATE)
        except OSError as error:
            # exhausted connections or a manually changed password must not block the other steps
            return dict(unknown, sql_error=str(error))
        imported, self.imported = self.imported, set(self.want.get('imported', [])).intersection(answer['databases'])
        if declaration.lacks_database(self.want, answer['databases']) or imported != self.imported:
            self.provisioned = None
        verifiers = answer.pop('verifiers', None)
        if verifiers and self.provisioned == self.want['digest'] and declaration.lacks_password(self.want, verifiers, password_hash.matches):
            self.provisioned = None
        return answer

    def lost_files(self, rejects: bool) -> Optional[str]:
        """Returns the error if the primary has rejected connections because of lost files in two checks, otherwise None."""
        return self.damaged.confirm(self.own_damage(self.leader) if rejects and self.leader else None)

    def own_damage(self, name: str) -> Optional[str]:
        """Returns the error if a member rejects connections because of lost files. None unless another member accepts one: the cause
        may then be a shared setting, such as a missing library."""
        error = self.damage(name)
        others = [other for other, member in self.members.items() if other != name and self.healthy(member)]
        return error if error and any(self.accepts_connections(other) for other in others) else None

    def accepts_connections(self, name: str) -> bool:
        try:
            self.sql('', member=name)
        except OSError:
            return False
        return True

    def damage(self, name: str) -> Optional[str]:
        return damage.damage(self.want['psql'], host=self.hosts()[name], user='postgres', dbname='postgres',
                             password=os.environ.get('PATRONI_SUPERUSER_PASSWORD', ''), **authority.libpq_parameters())

    def blocking_marker(self) -> Optional[Marker]:
        """Returns the bootstrap marker if all members were empty and stopped in two checks, so that it only blocks them. Otherwise None."""
        blocks = all(member and member['empty'] and member['state'] == 'stopped' and member['unlocked'] for member in self.members.values())
        return self.stale_marker.confirm(cast(Optional[Marker], self.store().bootstrap_marker()) if blocks else None)

    def unrecoverable(self) -> dict[str, str]:
        """Returns the members that can't replicate from the primary any more, each with the reason."""
        if self.leader is None or time.monotonic() < self.follow_until:
            return {}
        reasons = {name: UNREADABLE if member['stays_empty'] else self.why_unrecoverable(name, self.leader)
                   for name, member in self.members.items() if member and (member['idle'] or member['stays_empty'])}
        return {name: reason for name, reason in reasons.items() if reason}

    def failing(self) -> dict[str, str]:
        """Returns the members whose servers repeatedly fail to start or have lost files, each with the reason.
        Members that were just reinitialised are excluded: if a new copy fails too, the data isn't the cause."""
        candidates = {name: member for name, member in self.members.items() if member and name not in self.reinitialized}
        failed = {name: UNSTARTABLE for name, member in candidates.items() if member['failed'] >= FAILED_CHECKS}
        rejecting = {name: self.own_damage(name) for name, member in candidates.items() if member['rejecting']}
        return {**failed, **{name: 'its server rejects connections: ' + error for name, error in rejecting.items() if error}}

    def why_unrecoverable(self, name: str, leader: str) -> Optional[str]:
        members = responding(self.members)
        try:
            return wal.unrecoverable(self.json, members, name, leader) or (
                None if self.want['config']['postgresql']['use_pg_rewind'] else wal.diverged(self.json, members, name, leader))
        except OSError as error:
            # one server that rejects the query must not block the recovery of the others
            self.log('can\'t compare the WAL of %s: %s' % (name, error), name)
            return None

    def forked(self) -> tuple[list[str], Optional[str]]:
        """Without a primary, returns the idle members whose WAL differs from that of the most up-to-date member on the same timeline,
        and the error if they can't be compared."""
        idle = {name: member for name, member in self.members.items() if member and member['idle']}
        if self.leader is not None or not idle:
            return [], None
        most_up_to_date = failover.most_up_to_date(idle)
        try:
            return [name for name in idle if name != most_up_to_date and idle[name]['timeline'] == idle[most_up_to_date]['timeline']
                    and wal.differ(self.json, idle, name, most_up_to_date)], None
        except OSError as error:
            return [], str(error)

    def json(self, member: str, text: str) -> Any:
        """Returns the JSON result of a query on a member."""
        printed = self.sql(text, member=member)
        return json.loads(printed) if printed.strip() else None

    def sql(self, text: str, variables: Optional[dict[str, str]] = None, database: str = 'postgres', member: Optional[str] = None) -> str:
        """Runs SQL on a member, by default the primary, and returns the output."""
        host, session = (self.hosts()[member], 'any') if member else (self.primary_host(), 'read-write')
        connection = 'host=%s user=postgres dbname=%s connect_timeout=3 target_session_attrs=%s' % (host, database, session)
        return psql.run(self.want['psql'], connection, text, variables)

    def provision(self, want: Want) -> None:
        self.recent.forget()
        provisioning.provision(self.sql, declaration.provisionable(want), want)

    def maintain_slot(self, argument: Any) -> None:
        self.next_advance[argument['slot']] = time.monotonic() + ADVANCE_SECONDS * len(self.want['logicalSlots'])
        try:
            logical_slots.execute(self.sql, self.want, **argument)
            if argument['action'] in logical_slots.NEW_ANCHOR:
                self.copied, self.copy_until = [], time.monotonic() + slot_copies.PATIENCE_SECONDS
        except OSError as error:
            self.slot_errors[argument['slot']] = str(error), time.monotonic() + SLOT_RETRY_SECONDS

    def act(self, step: str, argument: Any) -> None:
        hosts = self.hosts()
        self.recent.forget()
        if step == 'configure':
            patroni_api.call(self.primary_host(), 'PATCH', '/config', argument)
        elif step == 'maintain_slot':
            self.maintain_slot(argument)
        elif step == 'copy_slots':
            self.copied.append(argument['member'])
            slot_copies.install(self.sql, **argument)
            patroni_api.call(hosts[argument['member']], 'POST', '/restart', {'role': 'replica'}, 60)
        elif step == 'restart':
            patroni_api.call(hosts[argument], 'POST', '/restart', {'restart_pending': True}, 60)
        elif step == 'failover':
            # through another member: the recipient polls the store, which is unsafe while it acquires the lock (patroni_api.py)
            via = next((name for name, member in self.members.items() if member and name != argument), argument)
            patroni_api.call(hosts[via], 'POST', '/failover', {'candidate': argument}, FAILOVER_SECONDS)
        elif step == 'switchover':
            patroni_api.call(hosts[argument['member']], 'POST', '/switchover', {'leader': argument['member']}, FAILOVER_SECONDS)
        elif step == 'reinitialize':
            self.reinitialized.add(argument['member'])
            patroni_api.call(hosts[argument['member']], 'POST', '/reinitialize', {'force': True})
        elif step == 'bootstrap':
            # the bootstrap marker is deleted last, so that an interrupted step is repeated
            for suffix in ('leader', 'failover', 'sync'):
                remove(self.store().path(suffix))
            remove(self.store().path('config'), argument)
