"""The preStop hook of a Valkey member (hooks.py). It runs in the agent, while stop.sh waits."""
import contextlib
import time
from typing import Callable, NamedTuple, Optional

from ...common import logger
from ...engine import hooks, scale_down
from ...engine.member import peers
from ..member_status import PRIMARY, REPLICA, Status, View, primary_of
from . import server
from .local import Local
from .process import ALL_ADDRESSES

# For a Sentinel that can switch over. The primary serves meanwhile, and a stalled Sentinel needs 30 s (TILT).
PREPARE_SECONDS = 35
# For the change of roles, while writes pause, and then for the other members to follow.
DEMOTION_SECONDS, AGREEMENT_SECONDS = 6, 15
# Sentinel checks once a second whether the roles have changed.
NOTICE_SECONDS = 1.5
# Until kube-proxy has followed the label. This server refuses connections, but those to a removed pod hang.
REFUSING_SECONDS = 2


class Observation(NamedTuple):
    step: Optional[str]


class Member(hooks.Member):
    def __init__(self, local: Local) -> None:
        super().__init__(local.name)
        self.local, self.sentinel = local, local.sentinel

    def await_start(self) -> None:
        """If a hibernation interrupts a scale-down, Sentinel has to be able to promote a remaining member, although that is terminating."""
        with contextlib.suppress(OSError):
            remaining = peers.unfinished_scale_down(self.name)
            self.local.awaits_scale_down = bool(remaining) and not scale_down.is_scaled_down(self.name, remaining)

    def observe(self, declared: Optional[int], away: bool) -> Observation:
        self.local.awaits_scale_down = False
        leaving, _, labelled = peers.see(self.name)
        group = self.local.group()
        me, primary = group.me, primary_of(group.responding)
        if not away:
            other = group.peers.get(labelled)
            of_primary = labelled, other and scale_down_status(other)
            return Observation(scale_down.before_stopping(self.name, scale_down_status(me), leaving, of_primary, None))
        confirmations = self.local.server.confirmations(declared or 0)
        terminating = [name for name, one in leaving.items() if one]
        step = scale_down.before_removal(self.name, declared, primary['name'] if primary else None,
                                         primary['replicas'] if primary else [], terminating, confirmations)
        # until then, the primary needs more replicas for its writes, and this member's answer after a restart
        is_counted = declared and primary and primary['members'] > declared
        return Observation(step or (scale_down.HOLD if is_counted else None))

    def switchover(self, seen: Observation, away: bool) -> None:
        """Disconnects the clients first, because workers exit at READONLY or UNBLOCKED, but retry a connection."""
        local = self.local
        is_prepared = wait(lambda: not self.is_primary() or self.can_switch_over(), PREPARE_SECONDS, 0.3)
        if not is_prepared or not self.is_primary():
            logger.warning('no switchover: Sentinel has no quorum or no replica to promote, or has failed over')
            return
        # the other replicas, as far as the new primary needs them
        me = local.status()
        needed = min(len(me['replicas']) - 1, me['members'] // 2)
        epoch = self.last_election() + 1
        logger.info('switching over')
        try:
            # the connections of the replicas and the Sentinels remain
            local.server.call('CONFIG', 'SET', 'bind', '127.0.0.1')
            local.server.disconnect(local.desired.config['accounts'])
            self.sentinel.call('SENTINEL', 'FAILOVER', self.sentinel.group, 'COORDINATED')
            wait(lambda: local.status()['state'] == REPLICA, DEMOTION_SECONDS, 0.05)
            if local.status()['state'] == REPLICA:
                self.announce(epoch)
                wait(lambda: self.is_replaced(needed), AGREEMENT_SECONDS, 0.2)
                time.sleep(REFUSING_SECONDS)
        finally:
            if self.is_primary():
                logger.warning('the switchover has failed')
                local.server.call('CONFIG', 'SET', 'bind', ALL_ADDRESSES)

    def last_election(self) -> int:
        state = self.sentinel.state()
        return state.voted if state else 0

    def announce(self, epoch: int) -> None:
        """Reports the result of this election if Sentinel has crashed or stalled while the servers changed roles.

        The other Sentinels would promote another replica, which lacks the writes that the successor already accepts.
        """
        local = self.local
        if wait(lambda: local.status()['view']['epoch'] >= epoch, NOTICE_SECONDS, 0.05):
            return
        is_linked, successor = wait(lambda: local.status()['linked'], DEMOTION_SECONDS, 0.05), local.status()['upstream']
        if is_linked and successor and self.last_election() == epoch:
            logger.warning('Sentinel hasn\'t recorded its switchover to %s' % successor)
            local.switched = View(epoch=epoch, primary=successor)

    def is_primary(self) -> bool:
        me = self.local.status()
        return me['state'] == PRIMARY and me['view']['primary'] == self.name

    def can_switch_over(self) -> bool:
        """Sentinel chooses the successor, so all its candidates must be in sync and remain."""
        leaving, (_, info) = peers.see(self.name).leaving, self.local.observe()
        # a switchover to a frozen replica would pause writes until its timeout
        current = set(map(self.local.desired.name_of, server.current_replicas(info)))
        if self.sentinel.info('sentinel').get('sentinel_tilt') != '0' or self.sentinel.is_failing_over():
            return False
        candidates = self.sentinel.candidates()
        remain = all(name in current and not leaving.get(name, True) for name in candidates)
        return bool(candidates) and remain and self.sentinel.has_quorum()

    def is_replaced(self, needed: int) -> bool:
        """Whether all Sentinels know the new primary, and it has the replicas without which it rejects writes."""
        statuses = self.local.group().responding
        primary = primary_of(statuses)
        if primary is None or primary['name'] == self.name or any(one['view'] != primary['view'] for one in statuses):
            return False
        return len({*primary['replicas']} - {self.name}) >= needed


def wait(condition: Callable[[], bool], seconds: float, pause: float) -> bool:
    until = time.monotonic() + seconds
    while not condition():
        if time.monotonic() >= until:
            return False
        time.sleep(pause)
    return True


def scale_down_status(status: Status) -> dict:
    """Converts a status to the form that scale_down.py needs."""
    return {'is_primary': status['state'] == PRIMARY, 'works': True, 'follows': status['replicas']}
