"""The controller's access to MySQL (hooks.py): observes the members, and provisions databases and users."""
import contextlib
import json
import os
import time
from typing import Any, Iterator, Optional

from ...engine.controller import state
from ...engine.controller.declaration import hosts, lacks_database, lacks_password, provisionable
from ...engine.controller.pods import claimed
from ...engine.objects import remove
from ...engine.observation import Twice, poll
from .. import group, reports, requirements, sql
from ..bootstrap_marker import UNPROVISIONED, Marker
from ..member_status import Status
from . import decision, password_hash, provisioning, tls_requirement, upgrade_check
from .keyless_tables import TABLES_PER_STEP, KeylessTables
from .login_cache import LoginCache
from .mysql_state import Findings, Keyless, Members, Upgrade, Want

# No failover waits for the controller, and a login on a busy node takes seconds.
STATUS_SECONDS = 10
PROVISION_SECONDS = 30
# Between two comparisons of the users' passwords with their Secrets.
PASSWORDS_SECONDS = 20
TABLES = 'tables for the upgrade'
DATABASES = 'select coalesce(json_arrayagg(schema_name), json_array()) from information_schema.schemata'


class Engine(decision.Decisions):
    STEPS = {'bootstrap': 'can\'t delete the bootstrap marker', 'add_keys': 'can\'t add a key to a table that has none'}
    DELETES = {'bootstrap': 'the bootstrap marker of a database of which no member has data'}
    MAX_PASSWORD_BYTES = group.MAX_PASSWORD_BYTES

    def __init__(self, namespace: str) -> None:
        super().__init__(namespace)
        # of the last observation
        self.want: Want
        self.leader: Optional[str] = None
        self.orphaned_marker: Twice[state.Marker] = Twice()
        self.sessions: dict[tuple[str, str], sql.Session] = {}
        self.keyless = KeylessTables()
        self.login_cache = LoginCache()
        self.check_passwords_at = 0.0
        # whether the primary's readiness waits for the provisioning
        self.is_restored = False
        self.password: Optional[str] = None
        # the UIDs of pods that haven't applied a changed password yet, and the names of those that rejected the last login
        self.unchanged: set[str] = set()
        self.denying: set[str] = set()
        # the error of each check whose last attempt has failed
        self.unchecked: dict[str, str] = {}

    def lacking_in_image(self, want: Want) -> list[str]:
        return requirements.lacking()

    def observe(self, want: Want, pods: dict[str, state.Pod]) -> Findings:
        self.want = want
        addresses = hosts(want, pods)
        statuses = poll(self.status, addresses)
        members: Members = {name: decision.as_member(status) if status else None for name, status in statuses.items()}
        self.leader = decision.leader(members)
        if self.leader is not None:
            self.check_databases(addresses[self.leader])
            self.check_passwords()
            self.login_cache.fill(want, [addresses[name] for name, status in statuses.items() if status])
        marker = Marker(self.namespace, want['name']).watched_object(self._watches)
        self.is_restored = bool(want.get('usesBackups')) and UNPROVISIONED in (marker or {}).get('data', {})
        if self.is_restored:
            self.provisioned = None
        orphaned = self.orphaned_marker.confirm(decision.orphaned_marker(want, members, marker))
        may_bootstrap = orphaned or (marker is None and decision.are_empty(want, members))
        return {
            'members': members, 'leader': self.leader, 'declared': want['members'], 'marker': (marker or {}).get('data'),
            'orphaned_marker': orphaned, 'claims': claimed(self.namespace, want['claims']) if may_bootstrap else {},
            'rejecting': self.rejecting(pods, addresses), 'reports': reports.read(self.namespace, want['name'], self._watches),
            **self.keyless_tables(), **self.upgrade(members), 'unchecked': dict(self.unchecked),
        }

    @contextlib.contextmanager
    def checking(self, what: str) -> Iterator[None]:
        """A failed check blocks no healing, but the controller isn't done until it succeeds."""
        try:
            yield
            self.unchecked.pop(what, None)
        except (OSError, ValueError) as error:
            self.unchecked[what] = 'can\'t check the %s: %s' % (what, error)

    def provision(self, want: Want) -> None:
        host = self.primary_host(want)
        provisioning.provision(lambda text: sql.run(text, host, PROVISION_SECONDS, 'provisioner'),
                               provisionable(want), want['databases'])
        if 'withoutTls' in want:
            tls_requirement.require_tls(lambda text: sql.run(text, host, PROVISION_SECONDS, 'provisioner'), want['withoutTls'])
            self.login_cache.due = 0.0
        if self.is_restored:
            Marker(self.namespace, want['name']).change({UNPROVISIONED: None})

    def act(self, step: str, argument: Any) -> None:
        if step == 'bootstrap':
            # without the marker, the member with the lowest ordinal bootstraps a group
            remove(Marker(self.namespace, self.want['name']).path, argument)
        elif step == 'add_keys':
            self.keyless.add_keys(self.as_provisioner, argument)

    def keyless_tables(self) -> Keyless:
        if self.leader is None or not self.want.get('addsKeys'):
            return {}
        with self.checking(decision.KEYS):
            self.keyless.search(self.as_provisioner, [database['name'] for database in provisionable(self.want)])
        return {'empty_keyless': self.keyless.empty[:TABLES_PER_STEP], 'other_keyless': self.keyless.others}

    def upgrade(self, members: Members) -> Upgrade:
        self.unchecked.pop(TABLES, None)
        if not upgrade_check.is_due(self.want, members):
            return {}
        with self.checking(TABLES):
            return {'hashing_tables': json.loads(self.as_provisioner(upgrade_check.SEARCH, PROVISION_SECONDS))}
        return {'hashing_tables': None}

    def as_provisioner(self, statements: str, seconds: int = STATUS_SECONDS) -> str:
        return self.session(self.primary_host(self.want), 'provisioner').line(statements, seconds)

    def primary_host(self, want: Want) -> str:
        if self.leader is None:
            raise OSError('there is no primary')
        return hosts(want, [self.leader])[self.leader]

    def status(self, name: str, host: str) -> Optional[Status]:
        try:
            status, denied = group.session_status(self.session(host), STATUS_SECONDS), False
        except (OSError, ValueError) as error:
            status, denied = None, sql.DENIED in str(error)
        (self.denying.add if denied else self.denying.discard)(name)
        return status

    def rejecting(self, pods: dict[str, state.Pod], addresses: dict[str, str]) -> list[str]:
        """Returns the members that reject the password of the Secret. Sessions survive a change, so it is tested by new logins."""
        previous, self.password = self.password, os.environ.get('ACTOR_PASSWORD')
        changed = previous not in (None, self.password)
        self.unchanged = {pod['uid'] for name, pod in pods.items() if (changed or pod['uid'] in self.unchanged) and denies(addresses[name])}
        return sorted(name for name, pod in pods.items() if pod['uid'] in self.unchanged or name in self.denying)

    def session(self, host: str, user: str = sql.USER) -> sql.Session:
        return self.sessions.setdefault((host, user), sql.Session(lambda: sql.command(host, user, STATUS_SECONDS), user))

    def check_databases(self, host: str) -> None:
        """Triggers provisioning if a declared database was dropped."""
        with self.checking('databases'):
            if lacks_database(self.want, json.loads(self.session(host).line(DATABASES, STATUS_SECONDS))):
                self.provisioned = None

    def check_passwords(self) -> None:
        """Triggers provisioning if a declared user was dropped, or got another password."""
        if self.provisioned is None or self.provisioned != self.want.get('digest') or time.monotonic() < self.check_passwords_at:
            return
        self.check_passwords_at = time.monotonic() + PASSWORDS_SECONDS
        with self.checking('passwords'):
            if lacks_password(self.want, json.loads(self.as_provisioner(provisioning.FOUND))['verifiers'], matches_hex):
                self.provisioned = None


def matches_hex(password: str, stored: str) -> bool:
    return password_hash.matches(password, bytes.fromhex(stored))


def denies(host: str) -> bool:
    try:
        sql.run('select 1', host, STATUS_SECONDS)
        return False
    except OSError as error:
        return sql.DENIED in str(error)
