"""The failover of one Sentinel: its election, the choice of a replica, and the promotion. Each takes a tick."""
from __future__ import annotations

from typing import TYPE_CHECKING, Callable

if TYPE_CHECKING:
    from simulation.models.valkey.sentinel import Instance, Sentinel

# The age up to which the last INFO of a replica counts, with and without a primary.
INFO_SECONDS, URGENT_INFO_SECONDS = 30, 5
TILT_SECONDS = 30


def candidates(me: Sentinel) -> list[Instance]:
    """The best one is first. It knows nothing of their data but the offset, whichever replication ID that is of."""
    now, is_down = me.world.now, me.is_down(me.primary)
    max_down = 10 * me.down_after + (max(now - me.primary.replied_at - me.down_after, 0) if is_down else 0)
    fit = [one for one in me.replicas.values() if one.link and one.priority and one.link_down_seconds <= max_down
           and now - one.info_at <= (URGENT_INFO_SECONDS if is_down else INFO_SECONDS)]
    me.world.random.shuffle(fit)
    return sorted(fit, key=lambda one: (one.priority, -one.offset))


class Failover:
    def __init__(self, me: Sentinel, manual: str | None) -> None:
        """`manual` is 'coordinated', or 'forced', which needs no election."""
        self.me, self.world, self.manual = me, me.world, manual
        me.current_epoch += 1
        me.attempted_at = self.since = me.world.now
        self.epoch = me.current_epoch
        self.step: Callable[[], None] = self.choose if manual == 'forced' else self.stand
        self.chosen = me.primary
        me.save()

    def tick(self) -> None:
        if self.world.now - self.since > self.me.timeout:
            self.me.failover = None
        else:
            self.step()

    def proceed(self, step: Callable[[], None]) -> None:
        self.step, self.since = step, self.world.now

    def stand(self) -> None:
        if self.me.is_enough(sum(map(self.gets_vote, [self.me, *self.me.linked_peers()]))):
            self.proceed(self.choose)
            if self.manual:
                self.choose()  # before an agent has noticed the election

    def gets_vote(self, voter: Sentinel) -> bool:
        if voter.primary.address != self.me.primary.address:
            return False
        if voter.vote[0] < self.epoch and voter.current_epoch <= self.epoch:
            voter.current_epoch, voter.vote, voter.attempted_at = self.epoch, (self.epoch, self.me), self.world.now
            voter.save()
        return voter.vote == (self.epoch, self.me)

    def choose(self) -> None:
        best = candidates(self.me)[:1]
        if not best:
            self.me.failover = None
            return
        self.chosen = best[0]
        self.world.count('model %s failover' % (self.manual or 'automatic'))
        if self.manual == 'coordinated':
            self.swap()
        else:
            self.me.reconfigure(self.chosen, None)
        self.proceed(self.await_promotion)

    def swap(self) -> None:
        """The server's FAILOVER: it pauses writes until the replica has all of them."""
        primary, replica = self.me.primary.link, self.chosen.link
        if primary and primary.upstream is None and replica.source is primary and replica.is_linked and primary.hears(replica):
            replica.receive(primary)
            primary.follow(self.chosen.address)
            replica.follow(None)
            self.interrupt()

    def interrupt(self) -> None:
        """In two of six switchovers, Sentinel stalls or crashes before it sees the new roles."""
        me, case = self.me, int(self.world.now) % 6
        if case > 1:
            return
        self.world.note('the Sentinel of %s %s' % (me.name, 'crashes' if case else 'stalls'))
        self.world.count('model interrupted switchover')
        if case:
            me.owner.end('sentinel', back_off=TILT_SECONDS)
        else:
            me.tilts_until = self.world.now + TILT_SECONDS

    def await_promotion(self) -> None:
        me = self.me
        if self.chosen.is_primary:
            for one in me.replicas.values():
                if one is not self.chosen:
                    me.reconfigure(one, self.chosen.address)
            me.switch(self.epoch, self.chosen.address)
