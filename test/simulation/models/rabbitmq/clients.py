"""Publishers with confirms, and consumers. Only `old` and `replies`, a classic queue that a client declares, are
consumed.
"""
from __future__ import annotations

from simulation.models.rabbitmq.broker import CLASSIC, Broker, Queue
from simulation.models.rabbitmq.servers import Server

CONSUMED = ('old', 'replies')
# For these, the probabilities of publishing and of consuming in each tick.
RATES = ((0, 0), (0.05, 0.3), (0.05, 0.02), (0.5, 1), (0.5, 0.05))


class Clients:
    def __init__(self, broker: Broker) -> None:
        self.broker, self.world = broker, broker.world
        self.publishes, self.consumes = self.world.random.choice(RATES)

    def connect(self) -> Server | None:
        servers = [server for server in self.broker.running.servers.values() if server.listens]
        return self.world.random.choice(servers) if servers else None

    def tick(self) -> None:
        server = self.connect()
        if server is None:
            return
        for queue, _ in self.broker.records(server):
            if self.world.chance(self.publishes if queue.name in CONSUMED else 0.7):
                self.publish(server, queue)
            elif queue.name in CONSUMED and self.world.chance(self.consumes):
                self.consume(queue)

    def publish(self, server: Server, queue: Queue) -> None:
        ledger = self.world.ledger
        write = ledger.write()
        if queue not in self.broker.queues:
            return
        if queue.group.commit(server.name, lambda last: last._replace(state=last.state | write)):
            queue.published |= write
            queue.published_at[write] = self.world.now
            ledger.acknowledge(write)

    def consume(self, queue: Queue) -> None:
        entry = queue.group.current()
        if entry is not None:
            queue.consumed |= entry.state
            self.world.ledger.consumed(entry.state)

    def declare_classic_queue(self) -> str | None:
        server = self.connect()
        if server is None or ('queues', 'replies') in server.metadata.state:
            return None
        if not self.broker.declare(server, 'replies', CLASSIC):
            return None
        group = self.broker.queues[-1].group
        return 'replies on ' + ''.join(name for name, one in self.broker.servers.items() if group in one.data.replicas)

    def finish(self) -> None:
        """What a user does on the advice of the controller: stops the publishers, and consumes the rest."""
        self.publishes, self.consumes = 0, 1
