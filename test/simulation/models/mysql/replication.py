"""Group Replication in single-primary mode: views, failure detection, elections, delivery and distributed recovery.

A transaction is decided when a majority has it in memory. Members write it to their relay logs and apply it later, so
an acknowledged one may be on the primary's disk alone. The number of its GTID is its position in the log.

@see https://dev.mysql.com/doc/refman/8.4/en/group-replication-responses-failure.html
@see https://dev.mysql.com/doc/refman/8.4/en/group-replication-distributed-recovery.html
"""
from __future__ import annotations

import dataclasses
from typing import TYPE_CHECKING, NamedTuple

if TYPE_CHECKING:
    from simulation.models.mysql import Model
    from simulation.models.mysql.server import Server

SUSPICION_SECONDS = 5
# group_replication_unreachable_majority_timeout, and the retries of a recovery times their interval (config.ts).
MINORITY_SECONDS, RECOVERY_RETRY_SECONDS = 10, 25


class View(NamedTuple):
    """What a member last heard from its group."""

    id: str
    states: tuple[tuple[Seat, str], ...]
    primary: Seat | None


@dataclasses.dataclass(eq=False)
class Seat:
    """One incarnation of a member. It counts for the majority until it is expelled, even if its server is gone."""

    server: Server
    group: Group
    state: str = 'RECOVERING'
    view: View = View('', (), None)
    # since when each other member is silent, and those that it reports as UNREACHABLE
    silent: dict[Seat, float] = dataclasses.field(default_factory=dict)
    unreachable: tuple[Seat, ...] = ()
    minority_since: float | None = None
    # the earliest end of the recovery, and when it last had a donor
    recovered_at: float = 0
    served_at: float = 0

    def runs(self) -> bool:
        return self.server.seat is self and not self.server.is_frozen


class Group:
    def __init__(self, model: Model, first: Server) -> None:
        self.model, self.world = model, model.world
        self.name, self.log = first.data.group_name, list(first.data.log)
        self.stamp, self.counter = int(self.world.now * 10) * 100 + len(model.groups), 0
        self.seats: list[Seat] = []
        self.primary: Seat | None = None
        self.view = View('', (), None)
        # all that may still believe that they are members
        self.believers: list[Seat] = []
        self.primary = self.add(first)

    def add(self, server: Server) -> Seat:
        now = self.world.now
        seat = server.seat = Seat(server, self, recovered_at=now + self.model.duration(0, 0, 3, 20), served_at=now)
        self.seats.append(seat)
        self.believers.append(seat)
        self.counter += 1
        self.announce()
        for member in self.seats:
            member.view = self.view
        return seat

    def remove(self, seat: Seat) -> None:
        self.seats.remove(seat)
        self.counter += 1
        if seat is self.primary:
            self.elect()
        self.announce()

    def elect(self, chosen: Seat | None = None) -> None:
        """With equal versions and weights, the lowest server UUID wins. It need not have applied the most."""
        online = [seat for seat in self.seats if seat.state == 'ONLINE']
        self.primary = chosen or min(online, key=lambda seat: seat.server.data.uuid, default=None)

    def announce(self) -> None:
        states = tuple((seat, seat.state) for seat in self.seats)
        self.view = View('%d:%d' % (self.stamp, self.counter), states, self.primary)
        self.model.changes += 1

    def hears(self, seat: Seat, other: Seat) -> bool:
        return other.runs() and self.world.connected(seat.server.name, other.server.name)

    def has_quorum(self, seat: Seat) -> bool:
        heard = [other for other in self.seats if self.hears(seat, other)]
        return seat in heard and len(heard) * 2 > len(self.seats)

    def is_complete(self, seat: Seat) -> bool:
        """A join and a switchover need all members."""
        return seat in self.seats and all(self.hears(seat, other) for other in self.seats)

    def may_continue(self) -> bool:
        """Whether it has a majority if all partitions end."""
        return sum(seat.server.seat is seat for seat in self.seats) * 2 > len(self.seats)

    def tick(self) -> None:
        if self.world.cuts or any(seat.silent or not seat.runs() for seat in (*self.believers, *self.seats)):
            self.believers = [seat for seat in self.believers if seat.server.seat is seat]
            for seat in self.believers:
                self.detect(seat)
            quorate = [seat for seat in self.seats if self.has_quorum(seat)]
            if quorate:
                self.expel(quorate[0])
            informed = [seat for seat in self.believers
                        if seat.runs() and any(self.hears(seat, other) for other in quorate)]
        else:
            informed = list(self.believers)
        for seat in informed:
            if seat in self.seats:
                self.deliver(seat)
            else:
                seat.server.fail('it was expelled')

    def detect(self, seat: Seat) -> None:
        if not seat.runs():
            return
        now = self.world.now
        seat.silent = {other: seat.silent.get(other, now) for other, _ in seat.view.states
                       if not self.hears(seat, other) or other in self.seats and seat not in self.seats}
        unreachable = tuple(other for other, since in seat.silent.items() if now - since >= SUSPICION_SECONDS)
        if unreachable != seat.unreachable:
            seat.unreachable = unreachable
            self.model.changes += 1
        if len(unreachable) * 2 < len(seat.view.states):
            seat.minority_since = None
        elif seat.minority_since is None:
            seat.minority_since = now
        elif now - seat.minority_since >= MINORITY_SECONDS:
            seat.server.fail('it has lost the majority')

    def expel(self, judge: Seat) -> None:
        """The suspicions of the first member that has a majority count."""
        for seat, since in judge.silent.items():
            if seat in self.seats and self.world.now - since >= SUSPICION_SECONDS + judge.server.expel_timeout:
                self.world.note('%s is expelled' % seat.server.name)
                self.world.count('model expulsion')
                self.remove(seat)

    def deliver(self, seat: Seat) -> None:
        server, data = seat.server, seat.server.data
        if seat.view is not self.view:
            seat.view = self.view
            self.model.changes += 1
        if seat.state == 'RECOVERING':
            self.recover(seat)
        elif len(data.log) < len(self.log):
            data.receive(self.log)
        if not server.is_slow:
            data.apply()
        is_writable = seat is self.primary and seat.state == 'ONLINE' and data.applied == len(self.log)
        if seat is not self.primary:
            server.read_only, server.is_promoted = True, False
        elif is_writable and not server.is_promoted:
            server.read_only, server.is_promoted = False, True
            self.model.changes += 1
            self.world.ledger.promoted(server.name, data.writes)

    def recover(self, seat: Seat) -> None:
        server, data, now = seat.server, seat.server.data, self.world.now
        online = [other.server for other in self.seats if other.state == 'ONLINE' and self.hears(seat, other)]
        donors = [donor for donor in online if donor.data.purged <= len(data.log)]
        if online and not donors:
            # the threshold doesn't apply if the binary logs are gone
            self.world.count('model clone within the group')
            # Group Replication does this for its own clone
            server.set_super_read_only(False)
            server.begin_clone(self.world.random.choice(online))
        elif not donors and seat is not self.primary:
            if now - seat.served_at >= RECOVERY_RETRY_SECONDS or 'ONLINE' not in dict(self.view.states).values():
                server.fail('its recovery has no donor')
        elif server.clone is None:
            seat.served_at = now
            if data.log != self.log[:len(data.log)]:
                self.world.violate('divergence', '%s joins with other transactions under the same GTIDs' % server.name)
            if now < seat.recovered_at:
                data.receive(self.log[:len(data.log) + 1])
                return
            data.receive(self.log)
            data.apply()
            data.source, seat.state = self.name, 'ONLINE'
            self.world.note('%s is ONLINE' % server.name)
            self.announce()
            seat.view = self.view
