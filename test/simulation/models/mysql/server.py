"""One mysqld and its data directory. replication.py has what the members of a group do together."""
from __future__ import annotations

import dataclasses
import json
from typing import TYPE_CHECKING, Callable, Union

from simulation.models.mysql.replication import Group, Seat

if TYPE_CHECKING:
    from simulation.models.mysql import Model

# A write of the ledger, or the name of a database that is created, with `-` if it is dropped.
Transaction = Union[int, str]
NEVER_CLONE = (1 << 63) - 1
# Of a join or a departure that the group doesn't confirm.
GROUP_TIMEOUT_SECONDS = 30


@dataclasses.dataclass(eq=False)
class Data:
    uuid: str
    # the UUID in its GTIDs
    source: str = ''
    # what it has received; the first `applied` are executed, and the first `purged` are in no binary log
    log: list[Transaction] = dataclasses.field(default_factory=list)
    applied: int = 0
    purged: int = 0
    writes: int = 0
    # SET PERSIST
    group_name: str = ''
    clone_threshold: int = NEVER_CLONE
    # performance_schema.clone_status. While the files are incomplete, gtid_executed is still that of the old data
    clone_state: str = ''
    is_incomplete: bool = False
    # the flag of shutdown.py
    files: set[str] = dataclasses.field(default_factory=set)

    def receive(self, log: list[Transaction]) -> None:
        for transaction in log[len(self.log):]:
            self.log.append(transaction)
            self.writes |= transaction if isinstance(transaction, int) else 0

    def apply(self) -> None:
        self.applied = len(self.log)

    def replace(self, log: list[Transaction]) -> None:
        self.log, self.writes = [], 0
        self.receive(log)
        self.apply()

    def gtids(self, count: int) -> str:
        return '%s:1%s' % (self.source, '-%d' % count if count > 1 else '') if count else ''

    def databases(self) -> list[str]:
        changes = {one.lstrip('-'): one for one in self.log[:self.applied] if isinstance(one, str)}
        return [name for name in changes.values() if name[0] != '-']


@dataclasses.dataclass(eq=False)
class Operation:
    """A statement that takes time. It continues if its client is gone."""

    ends_at: float
    finish: Callable[[], None]
    is_done: bool = False
    error: OSError | None = None


class Server:
    def __init__(self, model: Model, name: str, data: Data) -> None:
        self.model, self.world, self.name, self.data = model, model.world, name, data
        self.seat: Seat | None = None
        self.is_alive = self.read_only = True
        # super_read_only is off, although read_only is on
        self.admits_superusers = False
        self.has_failed = self.is_frozen = self.is_slow = self.is_promoted = self.offline = self.bootstraps = False
        self.expel_timeout, self.seeds, self.left_at = 0, [''], 0.0
        # START or STOP GROUP_REPLICATION, and CLONE INSTANCE
        self.operation: Operation | None = None
        self.clone: Operation | None = None

    def status(self) -> str:
        """The result of group.STATUS."""
        data, seat = self.data, self.seat
        members = [[data.uuid, self.name, 'ERROR', '']] if self.has_failed else []
        if seat:
            members = [[other.server.data.uuid, other.server.name,
                        'UNREACHABLE' if other in seat.unreachable else state,
                        'PRIMARY' if other is seat.view.primary else 'SECONDARY'] for other, state in seat.view.states]
        return json.dumps({
            'uuid': data.uuid, 'name': data.group_name, 'executed': data.gtids(data.applied),
            'purged': data.gtids(data.purged),
            'received': data.gtids(len(data.log)),
            'members': members, 'view': seat.view.id if seat else '',
            'versions': {member[1]: '9.7.4' for member in members},
            'read_only': self.super_read_only, 'offline': self.offline,
            'expel_timeout': self.expel_timeout, 'transaction_limit': 0, 'cache_size': 1 << 32,
            'bootstrap_settings': self.world.want['bootstrapSettings'],
            'cloning': data.clone_threshold == 1, 'cloned': data.clone_state == 'Completed',
        })

    def tick(self) -> None:
        for operation in (self.operation, self.clone):
            if operation and self.world.now >= operation.ends_at and not self.is_frozen:
                if operation is self.clone:
                    self.clone = None
                else:
                    self.operation = None
                self.model.changes += 1
                operation.is_done = True
                try:
                    operation.finish()
                except OSError as error:
                    operation.error = error

    def exit(self) -> None:
        self.is_alive, self.seat = False, None
        self.model.changes += 1

    def fail(self, reason: str) -> None:
        """The state ERROR, with group_replication_exit_state_action = OFFLINE_MODE."""
        self.world.note('%s is in the state ERROR: %s' % (self.name, reason))
        self.world.count('model error, ' + reason)
        self.left_at = self.world.now + (GROUP_TIMEOUT_SECONDS if 'majority' in reason else 0)
        self.depart()
        self.has_failed = self.offline = True

    def depart(self) -> None:
        """Without a majority, the others don't learn of it."""
        seat = self.seat
        if seat and seat.group.has_quorum(seat):
            if seat.state == 'ONLINE':
                self.data.receive(seat.group.log)
            seat.group.remove(seat)
        self.seat, self.read_only, self.is_promoted = None, True, False
        self.model.changes += 1

    def begin(self, seconds: float, finish: Callable[[], None]) -> Operation:
        if self.operation or self.clone:
            raise OSError('ERROR 3663 (HY000): another START, STOP or CLONE is running')
        self.operation = Operation(self.world.now + seconds, finish)
        return self.operation

    def stop_replication(self) -> Operation | None:
        def finish() -> None:
            self.depart()
            self.has_failed = False
        if not (self.seat or self.has_failed or self.operation):
            return None
        is_blocked = self.seat is not None and not self.seat.group.has_quorum(self.seat)
        return self.begin(GROUP_TIMEOUT_SECONDS if is_blocked else self.left_at - self.world.now, finish)

    def start_replication(self) -> Operation:
        if self.seat or self.has_failed:
            raise OSError('ERROR 3093 (HY000): the group is already running')
        self.set_super_read_only(True)
        if self.bootstraps:
            return self.begin(self.model.duration(0, 0, 3), self.bootstrap)
        return self.begin(self.model.duration(0, 3) if self.seed() else GROUP_TIMEOUT_SECONDS, self.join)

    def bootstrap(self) -> None:
        self.model.before_bootstrap(self)
        self.data.source = self.data.group_name
        self.model.groups.append(Group(self.model, self))

    def seed(self) -> Seat | None:
        """Returns a member that accepts this one. None does while its previous incarnation is in the group."""
        for name in self.seeds:
            server = self.model.reach(self.name, name)
            seat = server.seat if server else None
            if seat and seat.group.name == self.data.group_name and seat.group.is_complete(seat) and all(
                    other.server.name != self.name and self.world.connected(self.name, other.server.name)
                    for other in seat.group.seats):
                return seat
        return None

    def join(self) -> None:
        seed, data = self.seed(), self.data
        if seed is None:
            raise OSError('ERROR 3092 (HY000): timeout on joining the group')
        if data.log and (data.source != seed.group.name or len(data.log) > len(seed.group.log)):
            raise OSError('ERROR 3092 (HY000): this member has more executed transactions than the group')
        if data.is_incomplete:
            self.world.violate('divergence', '%s joins with an incomplete clone' % self.name)
        data.source = seed.group.name
        seed.group.add(self)

    def switch_to(self, uuid: str) -> None:
        seat = self.seat
        if not seat or not seat.group.is_complete(seat) or any(other.state != 'ONLINE' for other in seat.group.seats):
            raise OSError('ERROR 1123 (HY000): a member is joining or unreachable')
        chosen = next((other for other in seat.group.seats if other.server.data.uuid == uuid), None)
        if chosen is None:
            raise OSError('ERROR 1123 (HY000): the requested uuid is not a member of the group')
        self.world.count('model switchover')
        seat.group.elect(chosen)
        seat.group.announce()
        for other in seat.group.seats:
            seat.group.deliver(other)

    def commit(self, transaction: Transaction, dies: bool = False) -> None:
        """With `dies`, the group decides the transaction, and this server doesn't learn of it in time."""
        seat = self.seat
        if self.read_only:
            raise OSError('ERROR 1290 (HY000): the server is running with --super-read-only')
        if not seat or seat is not seat.group.primary or not seat.group.has_quorum(seat):
            raise OSError('no response')
        self.data.receive(seat.group.log)
        seat.group.log.append(transaction)
        if not dies:
            self.data.receive(seat.group.log)
            self.data.apply()

    @property
    def super_read_only(self) -> bool:
        return self.read_only and not self.admits_superusers

    def set_super_read_only(self, is_on: bool) -> None:
        """Switching it on also sets read_only, and switching it off leaves that as it is."""
        self.read_only, self.admits_superusers = self.read_only or is_on, not is_on
        self.model.changes += 1

    def begin_clone(self, donor: Server | None) -> Operation | None:
        """Removes the data first, which super_read_only prevents. The server restarts after a complete clone.

        @see https://dev.mysql.com/doc/refman/8.4/en/clone-plugin-failure-handling.html
        """
        data = self.data
        if self.clone:
            return None
        data.clone_state = 'Failed'
        self.model.changes += 1
        if donor is None:
            raise OSError('ERROR 3862 (HY000): clone donor error: connect failed')
        if self.super_read_only and data.applied:
            raise OSError('ERROR 1290 (HY000): the server is running with the --super-read-only option')
        self.model.before_clone(self)
        data.is_incomplete, data.writes = True, 0
        log, source = donor.data.log[:donor.data.applied], donor.data.source

        def finish() -> None:
            if self.model.reach(self.name, donor.name) is not donor:
                raise OSError('ERROR 3862 (HY000): clone donor error: connection lost')
            data.replace(log)
            data.source, data.purged, data.clone_state, data.is_incomplete = source, len(log), 'Completed', False
            self.world.note('%s has cloned %s' % (self.name, donor.name))
            self.exit()
        self.clone = Operation(self.world.now + self.model.duration(0, 3, 20), finish)
        return self.clone
