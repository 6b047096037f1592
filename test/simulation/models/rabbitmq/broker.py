"""What RabbitMQ 4.3 does by itself and on command: Khepri, queues and their replicas, maintenance mode, joining and
forgetting nodes.
"""
from __future__ import annotations

from typing import TYPE_CHECKING, Any, NamedTuple

from simulation.models.rabbitmq import allowances
from simulation.models.rabbitmq.raft import Entry, Group, Replica
from simulation.models.rabbitmq.servers import BOOTING, RUNNING, STOPPED, Nodes, Server

if TYPE_CHECKING:
    from simulation.world import World

QUORUM, STREAM, CLASSIC = 'quorum', 'stream', 'classic'
# How long a new replica can take to copy a queue.
COPY_SECONDS = (0, 0, 5, 20, 45)
# Continuous membership reconciliation: its interval, and that after a change.
RECONCILE_SECONDS, TRIGGERED_SECONDS = 60, 10
STATISTICS_SECONDS = 5
# The docs: a message that is published just before its queue is deleted is lost.
JUST_BEFORE_SECONDS = 15


class Queue:
    """The state of its group is the ledger's bits. A classic queue is a group of one."""

    def __init__(self, broker: Broker, name: str, kind: str) -> None:
        self.broker, self.name, self.kind = broker, name, kind
        self.group = Group(broker.running, COPY_SECONDS if kind != CLASSIC else (0,), self.elected)
        self.published = self.consumed = 0
        self.published_at: dict[int, float] = {}
        self.reconcile_at = broker.world.now + RECONCILE_SECONDS
        # as its leader emitted them last
        self.statistics: dict = {}
        self.emitted_at, self.emitted_by = -float(STATISTICS_SECONDS), ''

    def elected(self, name: str, messages: int) -> None:
        """Raft can't keep a write of which a voter has lost its copy, unless that voter waits, as it does for quorum queues."""
        ledger = self.broker.world.ledger
        if self.kind != QUORUM:
            ledger.forgive(self.published & ~messages & ledger.endangered, allowances.STREAM_REPLICA.name)
        ledger.promoted('%s of the queue %s' % (name, self.name), messages | ~self.published)

    def just_published(self) -> int:
        since = self.broker.world.now - JUST_BEFORE_SECONDS
        return sum(write for write, at in self.published_at.items() if at >= since)

    def emit_statistics(self, entry: Entry) -> None:
        now = self.broker.world.now
        if now - self.emitted_at >= STATISTICS_SECONDS:
            self.emitted_at, self.emitted_by = now, self.group.leader or ''
            self.statistics = {'messages': bin(entry.state & ~self.consumed).count('1'), 'consumers': 0,
                               'message_stats': {'publish': len(self.published_at)}}


class Record(NamedTuple):
    """A queue in Khepri. Its nodes are updated after the members of its group."""

    queue: Queue
    nodes: frozenset[str]


class Broker:
    def __init__(self, world: World) -> None:
        self.world = world
        self.servers: dict[str, Server] = {}
        self.slow_until: dict[str, float] = {}
        self.booting = Nodes(world, (BOOTING, RUNNING), self.slow_until)
        self.running = Nodes(world, (RUNNING,), self.slow_until)
        self.khepris: list[Group] = []
        self.queues: list[Queue] = []

    def refresh(self) -> None:
        self.booting.refresh(self.servers)
        self.running.refresh(self.servers)

    def enter(self, server: Server, phase: str) -> None:
        server.phase, server.since = phase, self.world.now
        self.refresh()

    # Khepri's state is a dictionary by the paths of the management API, with ('queues', name) for a Record and
    # ('drained', node).

    def store(self, via: Server, key: tuple, value: Any) -> bool:
        """Writes to Khepri, or deletes with None. False if that times out."""
        def change(last: Entry) -> Entry:
            return last._replace(state={k: v for k, v in {**last.state, key: value}.items() if v is not None})
        return via.data.khepri.commit(via.name, change)

    def records(self, via: Server, *kinds: str) -> list[Record]:
        return [record for key, record in via.metadata.state.items()
                if key[0] == 'queues' and (not kinds or record.queue.kind in kinds)]

    def running_members(self, via: Server) -> list[str]:
        return sorted(via.metadata.members & self.running.peers.get(via.name, set()))

    def is_drained(self, via: Server, name: str) -> bool:
        return ('drained', name) in via.metadata.state

    def bootstrap(self, server: Server) -> None:
        self.world.ledger.bootstrapped(server.name)
        server.data.khepri = Group(self.booting, (0,))
        self.khepris.append(server.data.khepri)
        self.enter(server, BOOTING)
        server.data.khepri.start([server.name], {})

    def join(self, server: Server, seed: Server) -> bool:
        """A node that is already a member is removed and added again."""
        khepri = seed.data.khepri
        if server.name in seed.metadata.members and not khepri.remove(seed.name, server.name):
            return False
        phase = server.phase
        self.enter(server, BOOTING)
        if not khepri.add(seed.name, server.name, votes=True):
            self.enter(server, phase)
            return False
        server.data.khepri = khepri
        return True

    def boot(self, server: Server) -> None:
        """Needs a leader of Khepri that knows the node. Replicas that the volume lacks are started empty."""
        entry = server.data.khepri.current()
        if entry is None or server.metadata is not entry or server.name not in entry.members:
            return
        if not self.store(server, ('drained', server.name), None):
            return
        records = {record.queue.group: record for record in self.records(server) if server.name in record.nodes}
        for group, record in records.items():
            server.data.replicas.setdefault(group, Replica(Entry(0, 0, record.nodes, record.nodes, 0)))
        self.enter(server, RUNNING)
        for queue in self.queues:
            queue.reconcile_at = self.world.now + TRIGGERED_SECONDS

    def declare(self, via: Server, name: str, kind: str) -> bool:
        """Replicas are placed on all members that aren't drained, also on stopped ones. A majority of them has to run.
        """
        running = self.running_members(via)
        nodes = [node for node in sorted(via.metadata.members) if not self.is_drained(via, node)] or [via.name]
        if kind == CLASSIC:
            nodes = [self.world.random.choice([node for node in nodes if node in running] or [via.name])]
        started = [node for node in nodes if node in running]
        queue = Queue(self, name, kind)
        if 2 * len(started) <= len(nodes) or not self.store(via, ('queues', name), Record(queue, frozenset(nodes))):
            return False
        queue.group.start(nodes, 0)
        self.queues.append(queue)
        return True

    def delete(self, via: Server, queue: Queue) -> bool:
        if not self.store(via, ('queues', queue.name), None):
            return False
        if queue in self.queues:
            self.queues.remove(queue)
        return True

    def add_replica(self, via: Server, record: Record, name: str) -> None:
        """A stream refuses while one of its replicas lags."""
        queue, entry = record.queue, record.queue.group.current()
        if entry is None or name in record.nodes or name not in self.running_members(via) or not self.has_majority(via):
            return
        if queue.kind == STREAM and not self.are_current(queue, entry.members & set(queue.group.replicas)):
            return
        is_stream = queue.kind == STREAM
        if name in entry.members or queue.group.add(via.name, name, votes=is_stream, forced=is_stream):
            self.store(via, ('queues', queue.name), Record(queue, record.nodes | {name}))

    def delete_replicas(self, via: Server, name: str, kind: str) -> None:
        """Errors of single queues aren't reported. The stream coordinator is taken to have a majority when Khepri has.
        """
        for queue, nodes in self.records(via, kind):
            if name in nodes and self.has_majority(via) and queue.group.remove(via.name, name, forced=kind == STREAM):
                self.store(via, ('queues', queue.name), Record(queue, nodes - {name}))

    def has_majority(self, via: Server) -> bool:
        return via.data.khepri.commit(via.name, lambda last: last)

    def are_current(self, queue: Queue, names: Any) -> bool:
        entry, replicas = queue.group.replicate(), queue.group.replicas
        return entry is not None and all(name in replicas and replicas[name].entry.state == entry.state
                                         for name in names)

    def forget(self, via: Server, name: str) -> bool:
        """`forget_cluster_node`, which deletes the node's classic queues. A node that still boots is reset."""
        if name in self.running_members(via) or name not in via.metadata.members:
            return False
        self.delete_replicas(via, name, QUORUM)
        self.delete_replicas(via, name, STREAM)
        if not self.leave(via, name):
            return False
        for queue, nodes in self.records(via, CLASSIC):
            if name in nodes:
                self.delete(via, queue)
        return True

    def leave(self, via: Server, name: str) -> bool:
        server = self.servers.get(name)
        khepri = via.data.khepri
        if not khepri.remove(via.name, name):
            return False
        if server and server.data.khepri is khepri and khepri not in server.data.replicas:
            server.data.khepri = None
            self.enter(server, STOPPED)
        return True

    def has_spare_member(self, server: Server) -> bool:
        """`await_online_quorum_plus_one`."""
        online = self.running.peers[server.name]
        groups = [server.metadata.members,
                  *(nodes for _, nodes in self.records(server, QUORUM, STREAM) if server.name in nodes)]
        return all(len(nodes & online) > len(nodes) // 2 + 1 for nodes in groups)

    def tick(self) -> None:
        for khepri in self.khepris:
            khepri.replicate()
        for queue in self.queues:
            entry = queue.group.replicate()
            if entry is not None:
                queue.emit_statistics(entry)
                if queue.kind == QUORUM and queue.emitted_at == self.world.now:
                    self.repair_record(queue, entry)
                if queue.kind == QUORUM and self.world.now >= queue.reconcile_at:
                    self.reconcile_membership(queue, entry)

    def repair_record(self, queue: Queue, entry: Entry) -> None:
        """`repair_amqqueue_nodes`, which the leader calls with each emission of its statistics."""
        via = self.servers[queue.group.leader or '']
        record = via.metadata.state.get(('queues', queue.name))
        if record and record.queue is queue and record.nodes != entry.members:
            self.store(via, ('queues', queue.name), Record(queue, entry.members))

    def reconcile_membership(self, queue: Queue, entry: Entry) -> None:
        """The leader removes nodes that aren't members of the cluster, or adds one if that can lead to an odd number.
        """
        via = self.servers[queue.group.leader or '']
        record = via.metadata.state.get(('queues', queue.name))
        queue.reconcile_at = self.world.now + RECONCILE_SECONDS
        if record is None or record.queue is not queue or self.is_drained(via, via.name):
            return
        running, dangling = self.running_members(via), sorted(entry.members - via.metadata.members)
        new = [name for name in running if name not in entry.members and not self.is_drained(via, name)]
        if dangling:
            self.delete_replicas(via, dangling[0], QUORUM)
        elif new and (len(entry.members) % 2 == 0 or len(new) > 1):
            self.add_replica(via, record, self.world.random.choice(new))
        else:
            return
        queue.reconcile_at = self.world.now + TRIGGERED_SECONDS
