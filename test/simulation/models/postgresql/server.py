"""The PostgreSQL server of a member: streaming replication, and commits that wait for `synchronous_standby_names`."""
from __future__ import annotations

from typing import TYPE_CHECKING, Any

from simulation.models.postgresql.data_directory import RECORD_BYTES, Data, Record
from simulation.statefulset import Pod

if TYPE_CHECKING:
    from simulation.models.postgresql import Model

# How often a connected standby receives nothing in a tick.
LAG = 0.3


class Server:
    def __init__(self, model: Model, pod: Pod) -> None:
        self.model, self.world, self.pod, self.name = model, model.world, pod, pod.name
        self.runs = self.is_primary = False
        # primary_conninfo, and the server to which the WAL receiver is connected
        self.upstream: str | None = None
        self.source: Server | None = None
        # synchronous_standby_names: `ANY confirmations (names)`, where no names are `*`
        self.confirmations = 0
        self.names: tuple[str, ...] = ()
        # the commits that haven't returned, and the position of the last one that has
        self.waiting: list[tuple[int, int]] = []
        self.confirmed = 0
        self.connections = 0
        # the end of WAL that it has received, but can't replay
        self.mismatched = 0

    @property
    def data(self) -> Data:
        return self.pod.volume.data

    def start(self, connections: int) -> None:
        self.runs, self.connections = True, connections

    def stop(self, clean: bool) -> None:
        """A clean shutdown writes a checkpoint, and sends all WAL to the connected standbys."""
        if self.runs and self.is_primary:
            self.world.note('the server of the primary %s stops' % self.name)
            if clean:
                self.append()
                for standby in self.receivers():
                    standby.receive(lag=0)
        for standby in self.receivers():
            standby.source = None
        self.runs = self.is_primary = False
        self.upstream, self.source, self.waiting, self.mismatched = None, None, [], 0

    def promote(self) -> None:
        """It takes the next timeline that it doesn't know, which another member may have taken already."""
        head = self.data.head
        self.append(timeline=head.timeline + 1, history=(*head.history, (head.timeline, head.position)))
        self.is_primary, self.upstream, self.source, self.confirmed = True, None, None, head.position
        self.mismatched = 0

    def append(self, size: int = RECORD_BYTES, **changes: Any) -> Record:
        head = self.data.head
        self.model.records += 1
        self.data.head = head._replace(previous=head, position=head.position + size, number=self.model.records, **changes)
        return self.data.head

    def commit(self) -> None:
        write = self.world.ledger.write()
        if not self.confirmations and not self.model.store.sync().leader:
            self.model.asynchronous |= write
        self.waiting.append((self.append(writes=self.data.head.writes | write).position, write))

    def receivers(self) -> list[Server]:
        return [pod.server.server for pod in self.world.cluster.running.values() if pod.server.server.source is self]

    def confirming(self) -> list[Server]:
        return [standby for standby in self.receivers() if not self.names or standby.name in self.names]

    def acknowledge(self) -> None:
        positions = sorted((standby.data.head.position for standby in self.confirming()), reverse=True)
        if len(positions) < self.confirmations:
            return
        flushed = positions[self.confirmations - 1] if self.confirmations else self.data.head.position
        while self.waiting and self.waiting[0][0] <= flushed:
            self.confirmed, write = self.waiting.pop(0)
            self.world.ledger.acknowledge(write)

    def receive(self, lag: float = LAG) -> None:
        """Connects if necessary, and receives and replays the WAL of its source. A running standby is a source too."""
        patroni = self.model.patroni(self.upstream)
        source = patroni.server if patroni and patroni.server.runs and self.world.connected(self.name, patroni.name) else None
        is_new = source is not self.source
        if source is None or (is_new and not self.connect(source)):
            self.source = None
            return
        self.source = source
        if source.data.head is not self.data.head and not self.world.chance(lag):
            self.data.head = source.data.head

    def connect(self, source: Server) -> bool:
        """The source sends what follows on a timeline with the same number, even if it is another fork."""
        own, other = self.data, source.data
        if not self.model.reaches(self.name, source.name) or other.damage or other.system != own.system or own.head.position < other.oldest:
            return False
        end = other.head.position if other.head.timeline == own.head.timeline else dict(other.head.history).get(own.head.timeline, 0)
        receives = own.head.position <= end and own.head.position < other.head.position and not other.head.includes(own.head)
        self.mismatched = (self.mismatched or other.head.position) if receives else 0
        return other.head.includes(own.head)
