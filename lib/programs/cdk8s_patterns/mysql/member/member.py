"""The preStop hook of a MySQL member (hooks.py)."""
import time
from typing import NamedTuple, Optional

from ...common import kube_api, logger
from ...engine import hooks, scale_down
from ...engine.member import password_rotation, peers
from .. import group
from ..member_status import Status
from . import accounts, roles, shutdown

# The group rejects a switchover while a member is recovering.
TRIES = 20
# It always rejects a successor with a newer version, as in the last step of an upgrade, and elects one when this member has left.
NEWER_SUCCESSOR = 'not the lowest version'
LABEL_SECONDS = 1
# kube-proxy syncs once a second (role_label.py), and has just synced for the termination of this pod. A switchover shortly before the next sync
# takes effect soonest, and clients can use this member until then.
BEFORE_SYNC_SECONDS = 0.6
# Until that sync, writes to this member fail and clients retry. A server that is shutting down would accept connections and not respond.
AFTER_SYNC_SECONDS = 1.2
# For the hooks of the other stopping members, and their STOP GROUP_REPLICATION.
DEPARTURE_SECONDS, DEPARTURE_PAUSE_SECONDS = 45, 0.5


class Observation(NamedTuple):
    step: Optional[str]
    mine: Optional[Status]
    # Whether each pod is terminating.
    leaving: dict[str, bool]


class Member(hooks.Member):
    def __init__(self, name: str, domain: str) -> None:
        """`domain`: the DNS name of the headless Service."""
        super().__init__(name)
        self.domain = domain

    def observe(self, declared: Optional[int], away: bool) -> Observation:
        password_rotation.load(accounts.VARIABLES)
        terminating, _, primary = peers.see(self.name)
        mine = group.query_status()
        if mine is None and (not away or not declared or scale_down.is_force_deleted(self.name, terminating)):
            return Observation(None, mine, terminating)
        other = group.query_status('%s.%s' % (primary, self.domain)) if primary else None
        if mine is None:
            # its server is still starting, and without a group it may have the newest data
            return Observation(None if group.is_primary(other) else scale_down.HOLD, mine, terminating)
        primary_status = scale_down_status(other) if other else None
        if away:
            leader, following = scale_down.primary_and_followers(self.name, scale_down_status(mine), (primary, primary_status))
            if leader is None and scale_down.is_force_deleted(self.name, terminating) and mine['majority']:
                # NetworkPolicies block new connections of a force-deleted pod, and it may be killed at any moment
                leader, following = mine['primary'], scale_down_status(mine)['follows']
            answering = {name for name, one in terminating.items() if one}
            step = scale_down.before_removal(self.name, declared, leader, following, answering, (declared or 0) // 2)
        else:
            shutdown.begin()
            step = scale_down.before_stopping(self.name, scale_down_status(mine), terminating, (primary, primary_status), None)
        # a primary that stops with all other members becomes read-only: its commits would wait for votes that never arrive
        stops_writes = not away and step is None and group.is_writable(mine)
        return Observation('switchover' if stops_writes else step, mine, terminating)

    def switchover(self, seen: Observation, away: bool) -> None:
        if seen.mine is None:
            return
        successors = [name for name, state in sorted(seen.mine['group'].items())
                      if name != self.name and state == 'ONLINE' and not seen.leaving.get(name, True)]
        versions = seen.mine['versions']
        successors.sort(key=lambda name: versions.get(name) != versions.get(self.name))
        if successors:
            force_deleted = scale_down.is_force_deleted(self.name, seen.leaving)
            if not force_deleted:
                time.sleep(BEFORE_SYNC_SECONDS)
            self.promote(successors[0], seen.mine)
            if not force_deleted:
                time.sleep(AFTER_SYNC_SECONDS)
        if not away and group.is_primary(group.query_status()):
            group.set_read_only()
            if not successors and not scale_down.is_force_deleted(self.name, seen.leaving):
                self.await_departures(seen.leaving)

    def await_departures(self, leaving: dict[str, bool]) -> None:
        """A primary without a successor leaves last. Otherwise a stopping member would be elected, and accept writes that only it has."""
        until = time.monotonic() + DEPARTURE_SECONDS
        while time.monotonic() < until:
            mine = group.query_status()
            if mine is None or not group.is_primary(mine):
                return
            if not any(leaving.get(name) for name in mine['group'] if name != self.name):
                return
            time.sleep(DEPARTURE_PAUSE_SECONDS)

    def promote(self, successor: str, mine: Status) -> None:
        """Moves the primary label before the switchover, because kube-proxy needs about as long as the election. If the group may reject the
        switchover because a member is recovering or has another version, the label moves afterwards."""
        early = set(mine['group'].values()) == {'ONLINE'} and len(set(mine['versions'].values())) == 1
        for _ in range(TRIES):
            if early:
                label(successor, roles.PRIMARY, mine['view'])
            try:
                group.set_primary(mine['ids'][successor])
                if not early:
                    label(successor, roles.PRIMARY, mine['view'])
                label(self.name, roles.REPLICA)
                return
            except OSError as error:
                logger.warning('the switchover failed: %s' % error)
                is_final = NEWER_SUCCESSOR in str(error)
            if early:
                label(successor, roles.REPLICA)
            early = False
            now = None if is_final else group.query_status()
            if now is None or not group.is_primary(now) or successor not in now['group']:
                return
            time.sleep(1)


def label(name: str, role: str, view: Optional[str] = None) -> None:
    """Sets a role label. A failure is only logged, because each member's sidecar sets its label too."""
    try:
        roles.put(kube_api.read('namespace'), name, role, view, LABEL_SECONDS)
    except OSError as error:
        logger.warning('%s is not labelled: %s' % (name, error))


def scale_down_status(status: Status) -> dict:
    """Converts a status to the form that scale_down.py needs."""
    return {'is_primary': group.is_primary(status), 'works': group.is_writable(status),
            'follows': [name for name, state in status['group'].items() if state == 'ONLINE' and name != status['primary']]}
