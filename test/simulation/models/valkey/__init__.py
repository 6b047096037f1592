"""Valkey with Sentinel. The real agents of all members, with their preStop hooks, run beside the real controller.

Left out: keys, memory limits, parameters, TLS, backups, full volumes, and the delay of kube-proxy.
"""
from __future__ import annotations

import contextlib
import copy
import re
from typing import Iterator

from cdk8s_patterns.valkey.controller.engine import Engine
from simulation import model
from simulation.models.valkey import allowances, surroundings
from simulation.models.valkey.daemon import digest
from simulation.models.valkey.failover import TILT_SECONDS
from simulation.models.valkey.member_pod import MemberPod
from simulation.models.valkey.promises import Promises
from simulation.models.valkey.server import Data, Server
from simulation.statefulset import Pod, Volume
from simulation.world import World

# To save time, the members skip ticks when nothing has changed for a while. No timeout is shorter than this while.
BUSY_SECONDS, IDLE_SECONDS = 7, 3
FORCE = re.compile(r'exec (\S+) -c agent -- touch (\S+?);?(?: |$)')


class Model(model.Model):
    ENGINE = Engine
    TICK_SECONDS = 1
    FAULTS = {'killed_server': 4, 'killed_sentinel': 1, 'killed_agent': 1.5, 'frozen_server': 1.5, 'stalled_sentinel': 1,
              'old_snapshot': 1.5}
    FIXED = ('purpose',)
    CONVERGENCE_SECONDS = 900

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.promises = Promises(self)
        self.is_sluggish = world.chance(0.4)
        # whether an apply deletes the Services of removed members
        self.prunes = world.chance(0.5)
        # the member for each address that a Service or a pod has ever had, and the addresses of the Services that exist
        self.owners: dict[str, str] = {}
        self.services: dict[str, str] = {}
        self.run_folders: dict[str, dict[str, str]] = {}
        self.acting: MemberPod | None = None
        self.were_in_sync: set[Server] = set()
        self.ids = self.changes = 0
        self.version: object = None
        self.changed_at = self.active_at = 0.0
        # a script's duration of the rewrite after a full sync
        self.rewrite_seconds: float | None = None

    @classmethod
    def install(cls) -> None:
        surroundings.install()

    def close(self) -> None:
        for owner in self.members():
            with self.running(owner):
                owner.end('agent')

    def new_id(self) -> str:
        self.ids += 1
        return 'id-%d' % self.ids

    def duration(self, *seconds: float) -> float:
        return self.world.random.choice(seconds if self.is_sluggish else seconds[:2])

    def members(self) -> list[MemberPod]:
        return [pod.server for pod in self.world.cluster.running.values()]

    def servers(self) -> list[Server]:
        return [owner.daemons['server'] for owner in self.members() if 'server' in owner.daemons]

    @contextlib.contextmanager
    def running(self, owner: MemberPod) -> Iterator[None]:
        before, self.acting = (self.acting, self.world.actor), owner
        self.world.actor = owner.name
        try:
            yield
        finally:
            self.acting, self.world.actor = before

    def reach(self, client: MemberPod, address: str | None) -> MemberPod | None:
        """NetworkPolicies block new connections of a force-deleted pod."""
        cluster, name = self.world.cluster, self.services.get(address or '') or self.pod_at(address)
        if name and cluster.is_reachable(name) and cluster.is_reachable(client.name) and self.world.connected(client.name, name):
            return cluster.running[name].server
        return None

    def pod_ip(self, pod: Pod) -> str:
        """Each pod has another one."""
        address = '10.1.%s.%s' % (pod.name[-1], pod.uid.rpartition('-')[2])
        self.owners[address] = pod.name
        return address

    def pod_at(self, address: str | None) -> str | None:
        pod = self.world.cluster.pods.get(self.owners.get(address or '', ''))
        return pod.name if pod and self.pod_ip(pod) == address else None

    def apply_services(self) -> None:
        declared = [name for name in self.world.want['members'] if name in self.world.variant.services]
        for address, name in list(self.services.items()):
            if self.prunes and name not in declared:
                self.world.api.delete('services', self.services.pop(address))
        for name in declared:
            if name not in self.services.values():
                address = '10.0.%s.%d' % (name[-1], len(self.owners))
                self.owners[address] = self.services[address] = name
                self.world.api.put('services', name, {'spec': {'clusterIP': address}})

    def start(self, pod: Pod) -> None:
        pod.server = MemberPod(self, pod)
        self.changes += 1

    def pre_stop(self, pod: Pod) -> bool:
        if pod.server.hook_until is None:
            self.promises.before_stop(pod.server)
        return pod.server.pre_stop()

    def stop(self, pod: Pod, clean: bool) -> None:
        owner, data = pod.server, pod.volume.data
        with self.running(owner):
            for container in ('server', 'sentinel', 'agent'):
                owner.end(container, clean)
        if clean:
            self.promises.after_stop(owner)
        if pod.node in self.world.cluster.down:
            del self.run_folders[pod.uid]
            data.written = data.synced

    def ready(self, pod: Pod) -> bool:
        return pod.server.is_ready()

    def tick(self) -> None:
        world = self.world
        version = self.changes, world.faults.changes, world.cluster.observed, len(world.cluster.pods)
        if version != self.version:
            self.version, self.changed_at = version, world.now
            self.apply_services()
        if world.now - self.changed_at > BUSY_SECONDS and world.now - self.active_at < IDLE_SECONDS:
            return
        self.active_at, members = world.now, self.members()
        world.random.shuffle(members)
        for owner in members:
            self.acting, world.actor = owner, owner.name
            owner.run_containers()
        self.run_daemons(members)
        for step in (MemberPod.watch, MemberPod.run_agent):
            for owner in members:
                self.acting, world.actor = owner, owner.name
                step(owner)
        self.write()
        self.promises.note_informed()

    def run_daemons(self, members: list[MemberPod]) -> None:
        for server in self.servers():
            server.tick()
            if server.is_linked:
                self.were_in_sync.add(server)
        sentinels = [owner.daemons['sentinel'] for owner in members if 'sentinel' in owner.daemons]
        for sentinel in sentinels:
            sentinel.monitor()
        # hello messages go to known Sentinels, and through each monitored server
        for sender in sentinels:
            for other in sentinels:
                has_news = (sender.epoch > other.epoch or sender.current_epoch > other.current_epoch
                            or other is not sender and sender.config['announce-ip'] not in other.peers)
                if has_news and (other in sender.linked_peers() or sender.servers() & other.servers()) and self.world.chance(0.7):
                    other.hello(sender)
        for sentinel in sentinels:
            sentinel.act()

    def write(self) -> None:
        """Clients find a server by its label or through its Sentinel, and stay connected."""
        for server in self.servers():
            sentinel = server.owner.daemons.get('sentinel')
            is_found = 'role' in server.owner.pod.labels or sentinel and self.owners[sentinel.primary.address] == server.name
            server.has_clients = server.has_clients or bool(server.listens and is_found)
            if server.has_clients and server.is_writable():
                self.promises.write(server)

    def primary_server(self) -> Server | None:
        primaries = [server for server in self.servers() if server.upstream is None]
        return max(primaries, key=lambda server: server.is_writable(), default=None)

    def primary(self) -> str | None:
        server = self.primary_server()
        return server.name if server else None

    def writes_on(self, volume: Volume) -> int:
        return volume.data.written

    def has_data(self, volume: Volume) -> bool:
        return bool(volume.data.written)

    def trouble(self) -> str | None:
        primary, want = self.primary_server(), self.world.want
        if primary is None or not primary.is_writable() or not primary.listens:
            return 'no member accepts writes'
        servers = [primary, *(one for one in primary.replicas if one.source is primary and one.is_linked and one.is_alive)]
        if sorted(one.name for one in servers) != want['members']:
            return 'only %s follow %s' % (', '.join(sorted(one.name for one in servers)), primary.name)
        labelled = [name for name, pod in self.world.cluster.pods.items() if 'role' in pod.labels]
        if labelled != [primary.name]:
            return 'the label is on %s' % (', '.join(labelled) or 'no pod')
        return next(filter(None, (self.member_trouble(one, primary) for one in servers)), None)

    def member_trouble(self, server: Server, primary: Server) -> str | None:
        sentinel, want = server.owner.daemons.get('sentinel'), self.world.want
        if not sentinel or self.services.get(sentinel.primary.address) != primary.name:
            return 'the Sentinel of %s doesn\'t monitor the primary' % server.name
        is_linked = self.world.cuts or len(sentinel.linked_peers()) == len(sentinel.peers)
        if len(sentinel.peers) + 1 != len(want['members']) or not is_linked:
            return 'the Sentinel of %s has other peers than the declared ones' % server.name
        if server is not primary and server.config['replica-priority'] == '0':
            return '%s can\'t be promoted' % server.name
        if ('timeout' in server.config) != self.world.props['parameter']:
            return '%s has other parameters than the declared ones' % server.name
        for account in want['databases']:
            if digest(self.world.api.secret(account['secretName']).get('password', '')) not in server.users.get(account['owner'], ()):
                return 'clients can\'t log in to %s' % server.name
        return None

    def resolve(self, why: str) -> bool:
        world, force = self.world, FORCE.search(why)
        removed = [name for name in world.cluster.volumes if name not in world.want['members'] and name in why]
        if removed and re.search('scale up again|declare this member', why):
            world.faults.apply({**world.props, 'members': 5 if max(removed) > 'orders-2' else 3})
            return self.manually('scale up')
        if force and world.ledger.destructions and force[1] in world.cluster.running:
            owner = world.cluster.running[force[1]].server
            world.ledger.forgive(~owner.pod.volume.data.written, allowances.ACCEPTED.name)
            owner.files[force[2]] = ''
            return self.manually('force a primary')
        return False

    def manually(self, command: str) -> bool:
        self.world.note('MANUAL ' + command)
        self.world.count('manual ' + command)
        self.changes += 1
        return True

    def victim(self) -> MemberPod | None:
        pod = self.world.faults.victim()
        return pod.server if pod else None

    def kill(self, container: str) -> str | None:
        owner = self.victim()
        if owner is None or container in owner.start_at:
            return None
        with self.running(owner):
            owner.end(container, back_off=self.world.random.choice((0, 0, 10, 40)))
        return owner.name

    def fault_killed_server(self) -> str | None:
        return self.kill('server')

    def fault_killed_sentinel(self) -> str | None:
        return self.kill('sentinel')

    def fault_killed_agent(self) -> str | None:
        return self.kill('agent')

    def fault_frozen_server(self) -> str | None:
        owner = self.victim()
        server = owner.server if owner else None
        if server is None or server.is_frozen:
            return None
        server.is_frozen = True
        return self.world.faults.lasting('the server of %s is frozen' % server.name, lambda: setattr(server, 'is_frozen', False))

    def fault_stalled_sentinel(self) -> str | None:
        owner = self.victim()
        if owner is None or 'sentinel' not in owner.daemons:
            return None
        owner.daemons['sentinel'].tilts_until = self.world.now + TILT_SECONDS
        return '%s is in TILT mode' % owner.name

    def roll_back(self, pod: Pod, snapshot: Data) -> None:
        self.world.faults.empty(pod)
        pod.volume.data, self.run_folders[pod.uid] = snapshot, {}

    def fault_old_snapshot(self) -> str | None:
        """A member returns with its volume as it was a while ago."""
        owner, faults = self.victim(), self.world.faults
        if owner is None or not self.world.cluster.has_claims:
            return None
        pod, snapshot = owner.pod, copy.deepcopy(owner.pod.volume.data)

        def restore() -> str | None:
            if self.world.cluster.running.get(pod.name) is not pod:
                return None
            self.roll_back(pod, snapshot)
            return pod.name + ' has the data of the snapshot'
        faults.after(self.world.random.choice((8, 15, 30)), restore)
        return 'a snapshot of ' + pod.name
