"""The members' shell scripts, modelled from their text: start.sh, permit.sh, rejoin.sh, maintenance.sh and stop.sh.
The scripts themselves don't run.
"""
from __future__ import annotations

from typing import Generator, Iterator

from simulation.models.rabbitmq.broker import CLASSIC, QUORUM, STREAM, Broker, Record
from simulation.models.rabbitmq.servers import BOOTING, JOINING, RUNNING, SEEKING, STOPPED, Server

MOST_MEMBERS = 7
MAINTENANCE_SECONDS = 5
PLACEMENT_SECONDS = 60
COMMAND_SECONDS, QUORUM_SECONDS, HOLD_SECONDS = 40, 75, 420
ASK_SECONDS, MOUNT_SECONDS = 20, 130
ORDERS = ('global-parameters', 'orders')


def member(ordinal: int) -> str:
    return 'orders-%d' % ordinal


class Scripts:
    def __init__(self, broker: Broker) -> None:
        self.broker, self.world = broker, broker.world

    def others(self, server: Server, ordinals: range | None = None) -> list[Server]:
        """The members that it reaches, by default the declared ones."""
        found = (self.broker.servers.get(member(ordinal)) for ordinal in ordinals or range(server.members))
        return [other for other in found
                if other and other is not server and self.world.connected(server.name, other.name)]

    def start(self, server: Server) -> None:
        data = server.data
        if data.left:
            data.reset()
            data.seed, data.left = None, False
        self.broker.enter(server, BOOTING if data.khepri else JOINING if data.seed else SEEKING)

    def step(self, server: Server) -> None:
        if server.phase == SEEKING:
            seed = self.seed(server)
            if seed == server.name and not server.is_permitted:
                return
            if seed and self.broker.servers[seed].listens and not self.is_placed(server):
                return
            server.is_held = seed is not None and not self.may_join(server, self.broker.servers[seed])
            server.data.seed = None if server.is_held else seed
            if server.data.seed:
                self.broker.enter(server, JOINING)
        elif server.phase == JOINING:
            self.discover(server)
        elif server.phase == BOOTING:
            self.broker.boot(server)
        elif server.phase == RUNNING and self.world.now >= server.next_maintenance:
            server.next_maintenance = self.world.now + MAINTENANCE_SECONDS
            self.maintain(server)

    def seed(self, server: Server) -> str | None:
        others = self.others(server)
        empty = [other for other in others if other.phase == SEEKING]
        seeds = [*(other for other in others if other.listens),
                 *(other for other in others if other.phase == JOINING and other.data.seed == other.name)]
        if seeds:
            return seeds[0].name
        return self.seed_beyond(server) if server.name == member(0) and len(empty) == server.members - 1 else None

    def seed_beyond(self, server: Server) -> str | None:
        running = self.others(server, range(server.members, MOST_MEMBERS))
        addressed = filter(self.has_address, map(member, range(server.members, MOST_MEMBERS)))
        empty = {other.name for other in running if other.phase == SEEKING}
        if len(empty) == len(running) and empty.issuperset(addressed):
            return server.name
        return next((other.name for other in running if other.listens), None)

    def is_placed(self, server: Server) -> bool:
        older = map(member, range(int(server.name.rpartition('-')[2])))
        return self.world.now - server.since >= PLACEMENT_SECONDS or all(map(self.has_address, older))

    def may_join(self, server: Server, seed: Server) -> bool:
        if server.is_forced or not seed.listens:
            return True
        return all(self.is_on_others(record, seed) for record in self.broker.records(seed, QUORUM) if server.name in record.nodes)

    def is_on_others(self, record: Record, seed: Server) -> bool:
        logs = {name: self.broker.servers[name].data.replicas.get(record.queue.group)
                for name in self.broker.running_members(seed) if name in record.nodes}
        replicas = {name: replica for name, replica in logs.items() if replica}
        numbers = [replica.entry.number for name, replica in replicas.items() if replica.is_voter(name)]
        size = len(record.nodes) - (len(replicas) - len(numbers))
        return size <= 1 or 2 * numbers.count(max(numbers, default=0)) >= size

    def has_address(self, name: str) -> bool:
        pod = self.world.cluster.pods.get(name)
        return pod is not None and pod.node is not None

    def discover(self, server: Server) -> None:
        """The server's peer discovery: the seed bootstraps, and the others retry until it has booted."""
        name = server.data.seed
        seed = self.broker.servers.get(name)
        if name == server.name:
            self.broker.bootstrap(server)
        elif seed and seed.phase == RUNNING and self.world.connected(server.name, name):
            self.broker.join(server, seed)

    def command_for(self, server: Server, key: str) -> str | None:
        source = server if server.listens else next((other for other in self.others(server) if other.listens), None)
        return source.metadata.state.get(ORDERS, {}).get('value', {}).get(key) if source else None

    def maintain(self, server: Server) -> None:
        verb, _, name = (self.command_for(server, server.name) or '').rpartition(' ')
        if verb == 'forget' and self.broker.forget(server, name):
            self.world.note('%s forgets %s' % (server.name, name))
            self.world.count('model forgotten node')
            for queue, nodes in self.broker.records(server, QUORUM):
                if name in nodes and len(nodes) > 1 and queue.published and queue.group.current() is None:
                    self.world.violate('vote', '%s is forgotten, and %s has no leader without it' % (name, queue.name))
        elif verb == 'copy streams to':
            for record in self.broker.records(server, STREAM):
                self.broker.add_replica(server, record, name)

    def stop(self, server: Server) -> Iterator[None]:
        """Yields wherever the hook waits. CLI calls fail at once unless the server runs."""
        began = self.world.now
        command = yield from self.await_command(server, began, COMMAND_SECONDS, ASK_SECONDS)
        while command not in ('end', 'leave') and server.phase == RUNNING and not (yield from self.drain(server, began)):
            command = yield from self.await_command(server, began, HOLD_SECONDS, HOLD_SECONDS)
        if command == 'leave':
            self.leave(server)

    def await_command(self, server: Server, began: float, limit: float, ask_at: float) -> Generator[None, None, str | None]:
        while (seconds := self.world.now - began) < limit:
            command = 'end' if self.is_awaited(server) else self.command_for(server, server.pod.uid)
            if command == 'leave':
                yield None  # the CLI starts
                command = 'hold' if self.has_classic_messages(server) else command
            if command not in (None, 'hold', 'drain', 'shed'):
                return command
            if command == 'drain' and server.phase == RUNNING:
                self.broker.store(server, ('drained', server.name), True)
            if command == 'shed' and server.phase == RUNNING:
                self.shed(server)
            if command:
                limit = ask_at = HOLD_SECONDS
            elif seconds >= ask_at:
                limit, ask_at = (HOLD_SECONDS, seconds + ASK_SECONDS) if self.may_be_removed(server, seconds) else (COMMAND_SECONDS, HOLD_SECONDS)
            yield None
        return None

    def may_be_removed(self, server: Server, seconds: float) -> bool:
        ordinal = int(server.name.rpartition('-')[2])
        if self.command_for(server, server.name) == 'return':
            return False
        if ordinal >= server.members:
            return True
        if ordinal == 0 or server.phase == SEEKING:
            return False
        first = next((other for other in self.others(server, range(1)) if other.phase != SEEKING), None)
        if first is None:
            return self.has_address(member(0))
        return first.hook is None and (ordinal >= first.members or seconds < MOUNT_SECONDS)

    def is_held(self, server: Server, began: float) -> bool:
        return self.world.now - began < HOLD_SECONDS and self.command_for(server, server.pod.uid) in ('hold', 'drain', 'shed', 'leave')

    def is_awaited(self, server: Server) -> bool:
        successor = self.world.cluster.pods.get(server.name)
        return successor is not None and successor is not server.pod and successor.volume is server.pod.volume

    def shed(self, server: Server) -> None:
        records = [record for record in self.broker.records(server, STREAM) if server.name in record.nodes]
        if all(self.broker.are_current(queue, nodes - {server.name}) for queue, nodes in records):
            self.broker.delete_replicas(server, server.name, STREAM)

    def has_classic_messages(self, server: Server) -> bool:
        replicas = server.data.replicas
        return any(replicas[queue.group].entry.state & ~queue.consumed
                   for queue in self.broker.queues if queue.kind == CLASSIC and queue.group in replicas)

    def leave(self, server: Server) -> None:
        """The stop, and `reset`, which needs Khepri's majority."""
        if server.phase != RUNNING:
            return
        if self.broker.leave(server, server.name):
            server.data.reset()
            server.data.left = True
            self.world.note('%s has left the cluster' % server.name)
            self.world.count('model member that left')
        self.broker.enter(server, STOPPED)

    def drain(self, server: Server, began: float) -> Generator[None, None, bool]:
        """Returns whether the member can stop."""
        until = self.world.now + QUORUM_SECONDS
        while self.world.now < until and server.phase == RUNNING and not self.broker.has_spare_member(server):
            if self.is_awaited(server):
                return True
            yield None
            if self.is_held(server, began):
                return False
        if server.phase == RUNNING:
            self.broker.store(server, ('drained', server.name), True)
        server.suspended = True
        return True
