"""The management API of a member, as far as the controller uses it. Reads are from the member's own copy of Khepri,
which can be old.
"""
from __future__ import annotations

import functools
import urllib.error
import urllib.parse
from typing import Any

from simulation.models.rabbitmq import allowances
from simulation.models.rabbitmq.broker import CLASSIC, QUORUM, Broker, Record
from simulation.models.rabbitmq.servers import Server

DOMAIN = 'orders-headless.shop.svc'
VIRTUAL_HOST = 'shop'


@functools.lru_cache(maxsize=None)
def parse(url: str) -> tuple[str, tuple[str, ...]]:
    """The member and the path."""
    parts = urllib.parse.urlsplit(url)
    return parts.netloc.partition('.')[0], tuple(map(urllib.parse.unquote, parts.path.split('/')[2:]))


def node(name: str) -> str:
    return 'rabbit@%s.%s' % (name, DOMAIN)


def status(code: int, reason: str) -> urllib.error.HTTPError:
    return urllib.error.HTTPError('', code, reason, None, None)  # type: ignore[arg-type]


class ManagementApi:
    def __init__(self, broker: Broker) -> None:
        self.broker, self.world = broker, broker.world

    def request(self, name: str, method: str, path: tuple[str, ...], body: Any, timeout: float) -> Any:
        server = self.broker.servers.get(name)
        if server is None or not server.listens:
            raise ConnectionRefusedError('connection refused')
        if method == 'GET':
            found = self.get(server, path)
            if found is None:
                raise status(404, 'Not Found')
            return found
        if not self.change(server, method, path, body):
            self.world.time_out(timeout)
        return None

    def get(self, server: Server, path: tuple[str, ...]) -> Any:
        state, kind = server.metadata.state, path[0]
        if kind == 'health' and path[2] == 'quorum-queues-without-elected-leaders':
            if not all(self.knows_leader(server, record) for record in self.broker.records(server, QUORUM)):
                raise status(503, 'Detected quorum queues without an elected leader')
            return {'status': 'ok'}
        if kind == 'health':
            if self.broker.is_drained(server, server.name):
                raise status(503, 'this rabbit node is not currently available to serve')
            return {'status': 'ok'}
        if kind == 'nodes':
            running = self.broker.running.peers[server.name]
            return [{'name': node(name), 'running': name in running, 'being_drained': ('drained', name) in state}
                    for name in sorted(server.metadata.members)]
        if kind == 'queues':
            if len(path) == 1:
                return [self.describe(server, record) for record in self.broker.records(server)]
            if path[-1] == 'status':
                return self.replicas(server, state['queues', path[3]]) if ('queues', path[3]) in state else None
            return ('queues', path[2]) in state and self.describe(server, state['queues', path[2]]) or None
        if kind in ('feature-flags', 'deprecated-features'):
            return []
        if kind == 'overview':
            return {'node_tags': {}}
        if kind == 'users' and path[-1] == 'permissions':
            return [{**rights, 'vhost': key[1]} for key, rights in state.items()
                    if key[0] == 'permissions' and key[2] == path[1]]
        if len(path) == 1:
            return [{**found, 'name': key[1]} for key, found in state.items() if key[0] == kind]
        return state.get(path)

    def replicas(self, server: Server, record: Record) -> list[dict]:
        """`rabbit_quorum_queue:status`."""
        found = {name: self.broker.servers[name].data.replicas.get(record.queue.group)
                 for name in self.broker.running.peers[server.name]}
        numbers = {name: replica.entry.number for name, replica in found.items() if replica}
        return [{'Node Name': node(name), 'Last Written': numbers.get(name, ''), 'Commit Index': numbers.get(name, '')}
                for name in sorted(record.nodes)]

    def knows_leader(self, server: Server, record: Record) -> bool:
        """`leader_health_check` pings the leader that the node's own replica has seen."""
        group = record.queue.group
        return group in server.data.replicas and group.leader in self.broker.running.peers[server.name]

    def describe(self, server: Server, record: Record) -> dict:
        """Statistics are on the node that emitted them."""
        queue, nodes = record.queue, [node(name) for name in sorted(record.nodes)]
        statistics = queue.statistics if queue.emitted_by in self.broker.running.peers[server.name] else {}
        described = {'name': queue.name, 'vhost': VIRTUAL_HOST, 'type': queue.kind, 'arguments': {},
                     'node': nodes[0], **statistics}
        return described if queue.kind == CLASSIC else {**described, 'members': nodes}

    def change(self, server: Server, method: str, path: tuple[str, ...], body: Any) -> bool:
        broker = self.broker
        if path[-1] == 'grow':
            for record in broker.records(server, QUORUM):
                broker.add_replica(server, record, path[-2].partition('@')[2].partition('.')[0])
        elif path[-1] == 'shrink':
            broker.delete_replicas(server, path[-2].partition('@')[2].partition('.')[0], QUORUM)
        elif path[0] == 'queues' and method == 'PUT':
            exists = ('queues', path[2]) in server.metadata.state
            return exists or broker.declare(server, path[2], body['arguments']['x-queue-type'])
        elif path[0] == 'queues':
            return self.delete_queue(server, path[2])
        elif path[0] == 'users' and method == 'PUT':
            return broker.store(server, path, {**body, 'tags': list(filter(None, body['tags'].split(',')))})
        else:
            return broker.store(server, path, body)
        return True

    def delete_queue(self, server: Server, name: str) -> bool:
        record = server.metadata.state.get(('queues', name))
        if record is None:
            raise status(404, 'Not Found')
        queue, stored = record.queue, self.world.ledger.stored()
        if not self.broker.delete(server, queue):
            return False
        self.world.count('model deleted queue')
        if queue.published & stored & ~queue.consumed & ~queue.just_published():
            self.world.violate('last copy', 'the queue %s was deleted with messages' % name)
        self.world.ledger.forgive(queue.just_published(), allowances.LATE_MESSAGE.name)
        return True
