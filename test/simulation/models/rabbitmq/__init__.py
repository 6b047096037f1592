"""RabbitMQ behind the controller's HTTP client.

Left out: exchanges, policies, links, feature flags, plugins, alarms, settings, the administrator's password, backups,
and the stream coordinator's own Raft group. The members' shell scripts are modelled from their text (scripts.py).
"""
from __future__ import annotations

import contextlib
import functools
import re
from typing import Any, Callable, Iterator, cast

from cdk8s_patterns.common import http_client
from cdk8s_patterns.engine.controller import declaration
from cdk8s_patterns.rabbitmq.controller import bootstrap_permit, empty_port, hibernation, management
from cdk8s_patterns.rabbitmq.controller.engine import Engine
from simulation import model, seams
from simulation.api_server import NAMESPACE
from simulation.faults import HASTY_SCALING
from simulation.models.rabbitmq import allowances
from simulation.models.rabbitmq.broker import CLASSIC, QUORUM, Broker
from simulation.models.rabbitmq.clients import Clients
from simulation.models.rabbitmq.management_api import ManagementApi, parse
from simulation.models.rabbitmq.scripts import Scripts, member
from simulation.models.rabbitmq.servers import JOINING, SEEKING, Data, Server
from simulation.statefulset import Pod, Volume
from simulation.world import Restart, World, current

# The kubelet updates a mounted ConfigMap within about a minute, at the latest after two, and never for a terminating pod.
MOUNT_SECONDS = 60
LONG_COPY_SECONDS = 150
FORGET = re.compile(r'exec -n \S+ (\S+) -- rabbitmqctl forget_cluster_node rabbit@([\w-]+)')
REPLACE = re.compile(r'delete pvc/data-(\S+) pod/')


def request(method: str, url: str, body: Any = None, *, timeout: float = 5, **_: Any) -> Any:
    world, (name, path) = current(), parse(url)
    api = cast(Model, world.model).api
    what = '%s %s' % (method, path[0])
    return world.call(name, what, lambda: api.request(name, method, path, body, timeout), timeout)


def exchange(host: str, sent: bytes = empty_port.NAMES_REQUEST) -> bytes:
    """The spare epmd of an empty member, or the first member's receiver."""
    world, name = current(), host.partition('.')[0]

    def respond() -> bytes:
        server = world.cluster.running[name].server
        if server.phase != SEEKING or server.is_permitted:
            return b''
        if name != member(0):
            return empty_port.PORT.to_bytes(4, 'big')
        server.is_permitted = sent == bootstrap_permit.YES
        return bootstrap_permit.ASKS
    try:
        return world.call(name, 'epmd', respond, empty_port.TIMEOUT_SECONDS)
    except OSError:
        return b''


def cached(encode: Callable[[tuple], str]) -> Callable[[tuple], str]:
    """Only for speed. A path can contain a dictionary, which has no hash."""
    known: dict[str, str] = {}
    return lambda path: known.get(repr(path)) or known.setdefault(repr(path), encode(path))


class Model(model.Model):
    ENGINE = Engine
    FAULTS = {'slow_member': 3, 'classic_queue': 3, 'scaling': 8, 'removal': 2, 'long_copy': 0, 'forced_scale_down': 0}
    ORDINARY = ('scaling', 'removal')
    DECISIONS = ('consume the messages',)
    WEIGHTS = {'system_password': 0}
    # a removed member is held for seven minutes
    CONVERGENCE_SECONDS = 1200

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.broker = Broker(world)
        self.api, self.scripts, self.clients = ManagementApi(self.broker), Scripts(self.broker), Clients(self.broker)
        self.cuts: list[tuple[str, str]] = []
        self.has_classic_queue = world.chance(0.25) and not world.script
        self.controller_hook: Iterator[float] | None = None
        self.must_keep_majority = False
        # the volumes beside which a script has forced a bootstrap
        self.given_up: list[Volume] = []

    @classmethod
    def install(cls) -> None:
        seams.replace(http_client, request=request)
        seams.replace(empty_port, exchange=exchange)
        seams.replace(management, encode_path=cached(management.encode_path))
        seams.replace(declaration, violation=functools.lru_cache(declaration.violation))

    def start(self, pod: Pod) -> None:
        pod.volume.data = pod.volume.data or Data()
        pod.server = self.broker.servers[pod.name] = Server(pod, self.world.now, self.world.props['members'])
        self.scripts.start(pod.server)

    def pre_stop(self, pod: Pod) -> bool:
        pod.server.hook = pod.server.hook or self.scripts.stop(pod.server)
        return next(pod.server.hook, True) is True

    def stop(self, pod: Pod, clean: bool) -> None:
        del self.broker.servers[pod.name]
        self.broker.refresh()

    def ready(self, pod: Pod) -> bool:
        return pod.server.listens

    def tick(self) -> None:
        if self.cuts != self.world.cuts:
            self.cuts = list(self.world.cuts)
            self.broker.refresh()
        for server in list(self.broker.servers.values()):
            self.update_mount(server)
            self.scripts.step(server)
        self.broker.tick()
        self.clients.tick()
        if self.has_classic_queue and len(self.broker.running.servers) == self.world.props['members']:
            self.has_classic_queue = self.clients.declare_classic_queue() is None

    def update_mount(self, server: Server) -> None:
        members, now = self.world.props['members'], self.world.now
        is_due = server.members == members or self.world.chance(2 * self.TICK_SECONDS / MOUNT_SECONDS)
        if not server.pod.leaving and (is_due or now - server.mounted_at >= 2 * MOUNT_SECONDS):
            server.members, server.mounted_at = members, now

    def holds_controller(self) -> bool:
        self.controller_hook = self.controller_hook or hibernation.pauses(NAMESPACE, self.world.cluster.name)
        with contextlib.suppress(Restart):
            if next(self.controller_hook, None):
                return True
        self.controller_hook = None
        return False

    def writes_on(self, volume: Volume) -> int:
        writes = 0
        for queue in self.broker.queues:
            if queue.group in volume.data.replicas:
                writes |= volume.data.replicas[queue.group].entry.state
        return writes

    def has_data(self, volume: Volume) -> bool:
        """The volume of a removed member that has stopped can keep a cluster that all declared members have lost."""
        return volume.data.khepri is not None and volume not in self.given_up

    def trouble(self) -> str | None:
        declared, servers = self.world.want['members'], self.broker.running.servers
        down = [name for name in declared if name not in servers]
        if down:
            return ', '.join(down) + ' not running'
        server = servers[declared[0]]
        is_split = any(servers[name].data.khepri is not server.data.khepri for name in declared)
        if is_split or server.metadata.members != set(declared):
            return 'the cluster has ' + ', '.join(sorted(server.metadata.members))
        return self.missing_definitions(server) or self.missing_replicas(server)

    def missing_definitions(self, server: Server) -> str | None:
        state, virtual_hosts = server.metadata.state, self.world.want['virtualHosts']
        keys = [('users', 'shop'), *(('queues', queue['name']) for one in virtual_hosts for queue in one['queues'])]
        missing = [' '.join(key) for key in keys if key not in state]
        if self.world.want['removed'] and ('queues', 'old') in state:
            return 'the queue old exists'
        return ', '.join(missing) + ' missing' if missing else None

    def missing_replicas(self, server: Server) -> str | None:
        for queue, nodes in self.broker.records(server):
            if queue.kind != CLASSIC and nodes != server.metadata.members:
                return 'the queue %s is on %s' % (queue.name, ', '.join(sorted(nodes)))
            if queue.kind != CLASSIC and queue.group.leader is None:
                return 'the queue %s has no leader' % queue.name
            empty = [name for name, replica in queue.group.replicas.items() if name in nodes and not replica.entry.number]
            if queue.kind == QUORUM and 0 < len(empty) < len(nodes):
                return 'the replica of %s on %s is empty' % (queue.name, empty[0])
        return None

    def fault_slow_member(self) -> str | None:
        pod = self.world.faults.victim()
        if pod is None:
            return None
        self.broker.slow_until[pod.name] = self.world.now + self.world.random.choice((6, 15, 40))
        return '%s replicates nothing until %d' % (pod.name, self.broker.slow_until[pod.name])

    def fault_long_copy(self) -> str | None:
        """Only with `--faults`. A volume of a healthy cluster with long queues is replaced."""
        if self.trouble():
            return None
        for queue, _ in self.broker.records(next(iter(self.broker.running.servers.values())), QUORUM):
            queue.group.copy_seconds = (LONG_COPY_SECONDS,)
        return self.world.faults.fault_lost_claim()

    def fault_forced_scale_down(self) -> str | None:
        """Only as the sole fault. A terminating member is force-deleted, and the kubelet lets its hook finish."""
        if self.trouble() or self.world.props['members'] != 3:
            return None
        name, self.must_keep_majority = self.world.want['members'][-1], True
        # a recall would hide the loss of the majority
        self.world.cluster.allows_scaling = False
        self.world.faults.apply({**self.world.props, 'members': 1})

        def force_delete() -> str | None:
            pods = self.world.cluster.pods
            return pods.pop(name).name + ' is force-deleted' if name in pods and pods[name].leaving else None
        self.world.faults.after(self.world.random.choice((3, 6, 9, 15)), force_delete)
        return 'members becomes 1'

    def fault_classic_queue(self) -> str | None:
        return self.clients.declare_classic_queue()

    def fault_scaling(self) -> str | None:
        """The docs require the same members after a hibernation."""
        return None if self.world.cluster.is_hibernated else self.change('members')

    def fault_removal(self) -> str | None:
        return self.change('old')

    def change(self, prop: str) -> str:
        before = self.world.props[prop]
        value = self.world.random.choice([value for value in self.world.variants.axes[prop] if value != before])
        self.world.faults.apply({**self.world.props, prop: value})
        return '%s from %s to %s' % (prop, before, value)

    def resolve(self, why: str) -> bool:
        if self.must_keep_majority and 'which has no majority now' in why:
            self.world.violate('vote', why)
        if self.has_lost_majority():
            self.world.end(allowances.LOST_MAJORITY.name)
        if self.start_empty(why):
            return True
        if self.has_lost_seed():
            self.world.end(allowances.LOST_SEED.name)
        remedies = self.delete_queue, self.consume, self.scale_up, self.forget, self.give_up_second_cluster, self.replace, self.force_join
        return any(remedy(why) for remedy in remedies)

    def has_lost_majority(self) -> bool:
        """docs/how-to/troubleshooting.md: the library doesn't force a majority."""
        volumes = {name: volume.data for name, volume in self.world.cluster.volumes.items() if volume.data}
        for khepri in self.broker.khepris:
            entries = {name: data.replicas[khepri].entry for name, data in volumes.items() if data.khepri is khepri}
            members = max(entries.values(), key=lambda entry: entry[:2]).members if entries else None
            if members and 2 * len(members.intersection(entries)) <= len(members):
                return True
        return False

    def has_lost_seed(self) -> bool:
        """start.sh takes a member that has a seed for one with data, so no new cluster starts until its claim is
        deleted too.
        """
        servers = self.broker.servers.values()
        has_data = any(server.data.khepri and server.metadata.number for server in servers)
        return any(server.phase == JOINING and not server.pod.volume.deleted for server in servers) and not has_data

    def start_empty(self, why: str) -> bool:
        """Only if no member has received any of the cluster's metadata."""
        has_data = any(server.data.khepri and server.metadata.number for server in self.broker.servers.values())
        if has_data or 'delete all claims and pods' not in why:
            return False
        return all(map(self.delete_claim, list(self.world.cluster.pods)))

    def manually(self, command: str) -> bool:
        self.world.note('MANUAL ' + command)
        self.world.count('manual ' + command)
        return True

    def delete_queue(self, why: str) -> bool:
        """The server forces the deletion without a majority. Only messages that have lost a copy may be lost."""
        server = self.clients.connect() if 'rabbitmqctl delete_queue' in why else None
        if server is None:
            return False
        for queue, _ in self.broker.records(server, QUORUM):
            if queue.group.leader is None and self.broker.delete(server, queue):
                self.world.ledger.forgive(queue.published & self.world.ledger.endangered, allowances.ACCEPTED.name)
                return self.manually('delete_queue')
        return False

    def consume(self, why: str) -> bool:
        is_finished = (self.clients.publishes, self.clients.consumes) == (0, 1)
        if is_finished or not re.search('consume its messages|is not deleted yet', why):
            return False
        self.clients.finish()
        return self.manually('consume the messages')

    def documented_steps(self, why: str) -> tuple[str, ...]:
        return ('scale up',) if HASTY_SCALING in self.world.counted and "hasn't removed its replica" in why else ()

    def scale_up(self, why: str) -> bool:
        if 'scale up again' not in why or (FORGET.search(why) and not self.world.is_ordinary() and self.world.chance(0.5)):
            return False
        self.world.faults.apply({**self.world.props, 'members': 5 if max(self.world.cluster.volumes) > 'orders-2' else 3})
        return self.manually('scale up')

    def forget(self, why: str) -> bool:
        command = FORGET.search(why)
        if not command or command[1] not in self.broker.running.servers:
            return False
        server = self.broker.servers[command[1]]
        for queue, nodes in self.broker.records(server, CLASSIC):
            self.world.ledger.forgive(queue.published if command[2] in nodes else 0, allowances.ACCEPTED.name)
        return self.manually('forget_cluster_node') and self.broker.forget(server, command[2])

    def give_up_second_cluster(self, why: str) -> bool:
        """Only if a bootstrap has really started one."""
        names = re.findall(r'pvc/data-(\S+)', why.partition('there are two clusters')[2].partition(';')[0])
        if not names or len(self.broker.khepris) < 2:
            return False
        for name in names:
            pod = self.world.cluster.pods[name]
            self.world.cluster.stop(pod)
            self.world.ledger.forgive(self.writes_on(pod.volume), allowances.ACCEPTED.name)
            self.delete_claim(name)
        return True

    def replace(self, why: str) -> bool:
        command = REPLACE.search(why)
        return command is not None and command[1] in self.world.cluster.pods and self.delete_claim(command[1])

    def force_join(self, why: str) -> bool:
        """`why` names the member, and its log names the command."""
        held = [server for server in self.broker.servers.values() if server.is_held and server.name in why]
        if not held:
            return False
        held[0].is_forced = True
        self.world.ledger.forgive(self.world.ledger.endangered, allowances.ACCEPTED.name)
        return self.manually('force-join')

    def delete_claim(self, name: str) -> bool:
        cluster = self.world.cluster
        cluster.volumes[name].deleted = True
        cluster.terminate(cluster.pods[name])
        return self.manually('replacement of a claim')
